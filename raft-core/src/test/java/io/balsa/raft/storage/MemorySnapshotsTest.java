package io.balsa.raft.storage;

import static io.balsa.raft.storage.EntryRunTest.run;
import static io.balsa.raft.storage.MemoryStorageTest.INITIAL_MEMBERSHIP;
import static io.balsa.raft.storage.MemoryStorageTest.SELF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Covers the snapshot behaviour of {@link MemoryStorage} that the testkit's conformance suite does not. */
@DisplayName("MemorySnapshotsTest: Snapshots in memory")
class MemorySnapshotsTest {

    private final MemoryStorage memory = new MemoryStorage();

    @BeforeEach
    void open() {
        memory.open(SELF, INITIAL_MEMBERSHIP);
    }

    private StoredState crashAndReopen() {
        memory.loseUnsynced();
        return memory.open(SELF, INITIAL_MEMBERSHIP);
    }

    private SnapshotInfo takeSnapshot(long index, long term) {
        try (SnapshotSink sink = memory.beginSnapshot(new LogPosition(index, term), 0, INITIAL_MEMBERSHIP)) {
            return sink.commit();
        }
    }

    @Test
    @DisplayName("are kept as long as they are among the newest two")
    void areKeptIfTheyAreAmongTheNewestTwo() {
        memory.append(run(1, 1, "a", "b", "c"));
        takeSnapshot(1, 1);
        takeSnapshot(2, 1);
        takeSnapshot(3, 1);

        assertThat(memory.openSnapshot(new LogPosition(1, 1))).isEmpty();
        assertThat(memory.openSnapshot(new LogPosition(2, 1))).isPresent();
        assertThat(memory.openSnapshot(new LogPosition(3, 1))).isPresent();
    }

    @Test
    @DisplayName("survive a crash once committed, even if the recovered log does not reach them")
    void surviveACrash() {
        memory.append(run(1, 1, "a"));
        memory.sync();
        memory.append(run(2, 1, "b", "c"));
        SnapshotInfo taken = takeSnapshot(3, 1);

        StoredState state = crashAndReopen();

        assertThat(state.snapshot()).hasValue(taken);
        assertThat(state.base()).isEqualTo(new LogPosition(3, 1));
        assertThat(state.last()).isEqualTo(new LogPosition(3, 1));
        assertThat(state.hardState()).isEqualTo(new HardState(1, Optional.empty()));
    }

    @Test
    @DisplayName("replace the compacted entries durably at the next sync")
    void replaceTheLogOnceSynced() {
        memory.append(run(1, 1, "a", "b", "c"));
        memory.sync();
        takeSnapshot(2, 1);
        memory.compact(2);
        assertThat(crashAndReopen().base()).isEqualTo(LogPosition.ZERO);

        memory.compact(2);
        memory.sync();

        assertThat(crashAndReopen().base()).isEqualTo(new LogPosition(2, 1));
        assertThat(memory.read(3, 3, 1000)).containsExactly(run(3, 1, "c"));
    }

    @Test
    @DisplayName("cannot be committed through a sink from before a crash")
    void cannotBeCommittedAfterACrash() {
        SnapshotSink sink = memory.beginSnapshot(new LogPosition(1, 1), 0, INITIAL_MEMBERSHIP);
        memory.loseUnsynced();

        assertThatIllegalStateException().isThrownBy(sink::commit);
        sink.close();
        memory.open(SELF, INITIAL_MEMBERSHIP);
        assertThat(takeSnapshot(1, 1).index()).isEqualTo(1);
    }
}
