package io.balsa.raft.testkit.shared;

import static io.balsa.raft.testkit.shared.TestHost.run;
import static io.balsa.raft.testkit.shared.TestHost.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.SimulatedDisk;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests segments that are large enough to grow while they are written. */
class GrowingLogTest extends BothStores {
    private static final int SEGMENT_BYTES = 2 << 20;
    private static final int LARGE = 1200; // about 180 KiB

    private long synced;
    private int countdown = -1;

    GrowingLogTest() {
        super(SEGMENT_BYTES);
    }

    @ParameterizedTest
    @EnumSource
    void preallocatesOnlyForSmallBatches(Store store) {
        create(store);
        append(8, LARGE);
        long before = disk.usedBytes();

        append(1, LARGE);
        assertThat(disk.usedBytes() - before).isBetween(170L << 10, 190L << 10);

        append(100, 1);
        assertThat(disk.usedBytes() - before).isGreaterThan(400L << 10);
    }

    @Test
    void aSegmentThatGrewWithItsRecordsIsRecycled() throws IOException {
        create(Store.SINGLE);
        append(24, LARGE);

        try (SnapshotSink sink = storage.beginSnapshot(new LogPosition(synced, 1), 0, TestHost.MEMBERS)) {
            storage.compact(sink.commit().index());
        }
        assertThat(disk.list()).anyMatch(name -> name.endsWith(".seg.new"));
        append(12, LARGE);

        assertThat(disk.list()).noneMatch(name -> name.endsWith(".seg.new"));
        disk.crash(SimulatedDisk.Crash.LOSE_ALL, new Draws(0));
        assertThat(open(Store.SINGLE).last().index()).isEqualTo(synced);
    }

    @ParameterizedTest
    @EnumSource
    void aFullDiskRefusesALargeRunWhole(Store store) {
        create(store);
        disk.capacity(1_900_000);

        assertThatThrownBy(() -> append(11, LARGE)).isInstanceOf(StorageFullException.class);
        disk.capacity(Long.MAX_VALUE);
        append(1, 1);

        disk.crash(SimulatedDisk.Crash.KEEP_ALL, new Draws(0));
        assertThat(open(store).last().index()).isEqualTo(synced);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void aCrashAtAnyPointLosesNothingSynced(Store store) {
        SimulatedDisk.Crash[] modes = SimulatedDisk.Crash.values();
        boolean finished = false;
        for (int point = 0; !finished; point++) {
            create(store);
            countdown = point;
            try {
                append(13, LARGE);
                finished = true;
            } catch (SimulatedDisk.PowerCut expected) {
                assertThat(countdown).isNegative();
            }
            countdown = -1;
            Draws draws = new Draws(point);
            disk.crash(modes[draws.nextInt(modes.length)], draws);

            StoredState state = open(store);
            assertThat(state.last().index()).isIn(synced, synced + LARGE);
            assertThat(state.promised()).isEqualTo(state.last());
        }
    }

    private void create(Store store) {
        disk = new SimulatedDisk("disk", (operation, file) -> {
            if (countdown-- == 0) {
                throw new SimulatedDisk.PowerCut(0.4);
            }
        });
        synced = 0;
        open(store);
        storage.writeHardState(vote(1));
    }

    private void append(int batches, int entries) {
        for (int batch = 0; batch < batches; batch++) {
            storage.append(run(synced + 1, 1, entries));
            storage.sync();
            synced += entries;
        }
    }
}
