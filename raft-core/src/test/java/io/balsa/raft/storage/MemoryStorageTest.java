package io.balsa.raft.storage;

import static io.balsa.raft.storage.EntryRunTest.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Covers the behaviour of {@link MemoryStorage} that the testkit's conformance suite does not. */
@DisplayName("MemoryStorageTest: A MemoryStorage")
class MemoryStorageTest {

    static final NodeIdentity SELF = new NodeIdentity("orders", NodeId.of(1), 4711);
    static final Membership INITIAL_MEMBERSHIP = Membership.ofVoters(List.of(Member.of(1, "a"), Member.of(2, "b")));
    private static final HardState VOTED = new HardState(3, Optional.of(NodeId.of(2)));

    private final MemoryStorage memory = new MemoryStorage();

    @BeforeEach
    void open() {
        memory.open(SELF, INITIAL_MEMBERSHIP);
    }

    /** Simulates a machine crash and returns the recovered state. */
    private StoredState crashAndReopen() {
        memory.loseUnsynced();
        return memory.open(SELF, INITIAL_MEMBERSHIP);
    }

    @Test
    @DisplayName("keeps its initial membership")
    void keepsInitialMembership() {
        memory.close();

        StoredState state = memory.open(SELF, Membership.ofVoters(List.of(Member.of(1, "ignored"))));

        assertThat(state.initialMembership()).isEqualTo(INITIAL_MEMBERSHIP);
    }

    @Test
    @DisplayName("refuses a second open while it is in use")
    void refusesASecondOpen() {
        assertThatExceptionOfType(StorageException.class)
                .isThrownBy(() -> memory.open(SELF, INITIAL_MEMBERSHIP))
                .withMessage("This store is in use by orders/n1/1267; close that server before orders/n1/1267 is"
                        + " started on it, or give each server a store of its own.");
    }

    @Test
    @DisplayName("refuses another identity, and names its owner")
    void refusesAnotherOwner() {
        memory.close();

        assertThatExceptionOfType(StorageException.class)
                .isThrownBy(() -> memory.open(new NodeIdentity("invoices", NodeId.of(2), 1), INITIAL_MEMBERSHIP))
                .withMessage("This store belongs to node 1 of cluster 'orders', not to node 2 of cluster"
                        + " 'invoices'; give each server a store of its own.");
    }

    @Test
    @DisplayName("refuses calls before it is opened")
    void refusesCallsBeforeOpen() {
        assertThatIllegalStateException().isThrownBy(() -> new MemoryStorage().append(run(1, 1, "x")));
    }

    @Test
    @DisplayName("refuses calls after it is closed")
    void refusesCallsAfterClose() {
        memory.close();

        assertThatIllegalStateException().isThrownBy(() -> memory.writeHardState(VOTED));
        assertThatIllegalStateException().isThrownBy(() -> memory.append(run(1, 1, "x")));
        assertThatIllegalStateException().isThrownBy(memory::sync);
        assertThatIllegalStateException().isThrownBy(() -> memory.read(1, 1, 1));
    }

    @Test
    @DisplayName("refuses a run that leaves a gap, and names both positions")
    void refusesAGap() {
        memory.append(run(1, 1, "a"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> memory.append(run(3, 1, "c")))
                .withMessage("a run that begins at 3 leaves a gap after the last entry, 1/1");
    }

    @Test
    @DisplayName("refuses a run of an earlier term than the entry before it")
    void refusesADecreasingTerm() {
        memory.append(run(1, 2, "a"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> memory.append(run(2, 1, "b")))
                .withMessage("terms must not decrease, but 2/1 COMMAND (33 bytes) would follow 1/2 COMMAND (33 bytes)");
    }

    @Test
    @DisplayName("splits the first run of a read at the byte limit")
    void splitsTheFirstRun() {
        memory.append(run(1, 1, "a", "b", "c", "d"));

        assertThat(memory.read(2, 4, run(2, 1, "b", "c").sizeBytes())).containsExactly(run(2, 1, "b", "c"));
    }

    @Test
    @DisplayName("omits a later run that exceeds the byte limit")
    void doesNotSplitALaterRun() {
        EntryRun first = run(1, 1, "a");
        memory.append(first);
        memory.append(run(2, 1, "b", "c"));

        assertThat(memory.read(1, 3, 2 * first.sizeBytes())).containsExactly(first);
    }

    @Test
    @DisplayName("keeps unsynced writes across a clean close")
    void keepsUnsyncedWritesOnClose() {
        memory.append(run(1, 1, "a"));
        memory.close();

        assertThat(memory.open(SELF, INITIAL_MEMBERSHIP).last()).isEqualTo(new LogPosition(1, 1));
    }

    @Test
    @DisplayName("reverts to the last sync in a crash")
    void losesUnsyncedWritesInACrash() {
        memory.writeHardState(VOTED);
        memory.append(run(1, 1, "a"));
        memory.sync();
        memory.writeHardState(new HardState(4, Optional.empty()));
        memory.append(run(2, 4, "b"));

        StoredState state = crashAndReopen();

        assertThat(state.hardState()).isEqualTo(VOTED);
        assertThat(state.last()).isEqualTo(new LogPosition(1, 1));
    }

    @Test
    @DisplayName("undoes an unsynced truncation in a crash")
    void undoesAnUnsyncedTruncation() {
        memory.append(run(1, 1, "a", "b", "c"));
        memory.sync();
        memory.append(run(2, 2, "B"));

        StoredState state = crashAndReopen();

        assertThat(state.last()).isEqualTo(new LogPosition(3, 1));
        assertThat(memory.read(1, 3, Integer.MAX_VALUE)).containsExactly(run(1, 1, "a", "b", "c"));
    }

    @Test
    @DisplayName("keeps a synced truncation in a crash")
    void keepsASyncedTruncation() {
        memory.append(run(1, 1, "a", "b", "c"));
        memory.sync();
        memory.append(run(2, 2, "B"));
        memory.sync();

        assertThat(crashAndReopen().last()).isEqualTo(new LogPosition(2, 2));
    }

    @Test
    @DisplayName("treats everything that open recovered as synced")
    void keepsTheStateThatOpenReturned() {
        memory.append(run(1, 1, "a"));
        memory.writeHardState(VOTED);
        memory.close();
        StoredState opened = memory.open(SELF, INITIAL_MEMBERSHIP);

        assertThat(crashAndReopen()).isEqualTo(opened);
    }

    @Test
    @DisplayName("accepts new entries in place of those that a crash lost")
    void acceptsNewEntriesAfterACrash() {
        memory.append(run(1, 1, "lost"));
        crashAndReopen();

        memory.append(run(1, 2, "kept"));
        memory.sync();

        assertThat(crashAndReopen().termStarts()).containsExactly(new LogPosition(1, 2));
    }
}
