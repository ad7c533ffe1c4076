package io.balsa.raft.testkit.shared;

import static io.balsa.raft.testkit.shared.TestHost.run;
import static io.balsa.raft.testkit.shared.TestHost.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which writes may use the space that a store reserves for a full disk. */
class ReservesTest extends BothStores {

    private static final int SEGMENT_BYTES = 64 << 10;

    private long last;

    ReservesTest() {
        super(SEGMENT_BYTES);
    }

    @Test
    void aSnapshotUsesTheGarbageCollectionReserveAndFreesTheLog() {
        open(Store.SHARED);
        disk.capacity(12L * SEGMENT_BYTES);
        assertThatThrownBy(this::appendUntilFull).isInstanceOf(StorageFullException.class);

        snapshot(last, SEGMENT_BYTES * 3 / 2);
        storage.compact(last);
        host.collect();

        assertThat(storage.hasRoom()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void aSnapshotUsesTheReserveForWrites(Store store) {
        open(store);
        append();
        disk.capacity(disk.usedBytes());

        snapshot(last, SEGMENT_BYTES / 2);

        assertThat(storage.openSnapshot(new LogPosition(last, 1))).isPresent();
    }

    @ParameterizedTest
    @EnumSource
    void aSnapshotTakesTheSpaceOfAnOlderOneButNeverOfTheNewest(Store store) {
        open(store);
        append();
        snapshot(1, 4 * SEGMENT_BYTES);
        snapshot(2, 4 * SEGMENT_BYTES);
        disk.capacity(disk.usedBytes());

        snapshot(3, 4 * SEGMENT_BYTES);
        assertThatThrownBy(() -> snapshot(4, 8 * SEGMENT_BYTES)).isInstanceOf(StorageException.class);

        disk.crash(SimulatedDisk.Crash.LOSE_ALL, new Draws(0));
        assertThat(open(store).snapshot().orElseThrow().index()).isEqualTo(3);
    }

    @ParameterizedTest
    @EnumSource
    void noOpsFitAfterEachRestartEvenIfAnotherProgramTakesAllFreeSpace(Store store) {
        open(store);
        append();
        disk.capacity(disk.usedBytes());
        assertThatThrownBy(this::appendUntilFull).isInstanceOf(StorageFullException.class);

        for (long term = 2; term < 12; term++) {
            close(store);
            disk.capacity(disk.usedBytes());
            open(store);
            assertThat(storage.hasRoom()).isFalse();
            storage.writeHardState(vote(term));
            storage.append(EntryRun.of(++last, term, EntryKind.NO_OP, List.of(new byte[200])));
            storage.sync();
        }

        assertThatThrownBy(() -> storage.append(run(last + 1, 11, 5))).isInstanceOf(StorageFullException.class);
        disk.crash(SimulatedDisk.Crash.LOSE_ALL, new Draws(0));
        assertThat(open(store).last()).isEqualTo(new LogPosition(last, 11));
    }

    /** Appends and syncs, and then checks for free space, as the log thread does. */
    private void append() {
        storage.append(run(last + 1, 1, 5));
        last += 5;
        storage.sync();
        storage.hasRoom();
    }

    private void appendUntilFull() {
        for (int run = 0; run < 10_000; run++) {
            append();
        }
    }
}
