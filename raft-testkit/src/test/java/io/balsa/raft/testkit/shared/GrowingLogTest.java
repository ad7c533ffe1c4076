package io.balsa.raft.testkit.shared;

import static io.balsa.raft.testkit.shared.TestHost.run;
import static io.balsa.raft.testkit.shared.TestHost.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests segments that are large enough to grow while they are written. */
class GrowingLogTest extends BothStores {
    private static final int SEGMENT_BYTES = 2 << 20;
    private static final int LARGE_BATCH_ENTRIES = 1200; // about 180 KiB

    private long lastSyncedIndex;
    private int operationsUntilPowerCut = -1;

    GrowingLogTest() {
        super(SEGMENT_BYTES);
    }

    @ParameterizedTest
    @EnumSource
    void preallocatesOnlyForSmallBatches(Store store) {
        create(store);
        append(8, LARGE_BATCH_ENTRIES);
        long before = disk.usedBytes();

        append(1, LARGE_BATCH_ENTRIES);
        assertThat(disk.usedBytes() - before).isBetween(170L << 10, 190L << 10);

        append(100, 1);
        assertThat(disk.usedBytes() - before).isGreaterThan(400L << 10);
    }

    @Test
    void aSegmentThatGrewWithItsRecordsIsRecycled() throws IOException {
        create(Store.SINGLE);
        append(24, LARGE_BATCH_ENTRIES);

        snapshot(lastSyncedIndex, 0);
        storage.compact(lastSyncedIndex);
        assertThat(disk.list()).anyMatch(name -> name.endsWith(".seg.new"));
        append(12, LARGE_BATCH_ENTRIES);

        assertThat(disk.list()).noneMatch(name -> name.endsWith(".seg.new"));
        disk.crash(SimulatedDisk.Crash.LOSE_ALL, new Draws(0));
        assertThat(open(Store.SINGLE).last().index()).isEqualTo(lastSyncedIndex);
    }

    @ParameterizedTest
    @EnumSource
    void aFullDiskStoresNoPartOfALargeBatch(Store store) {
        create(store);
        disk.capacity(1_900_000);

        assertThatThrownBy(() -> append(11, LARGE_BATCH_ENTRIES)).isInstanceOf(StorageFullException.class);
        disk.capacity(Long.MAX_VALUE);
        append(1, 1);

        disk.crash(SimulatedDisk.Crash.KEEP_ALL, new Draws(0));
        assertThat(open(store).last().index()).isEqualTo(lastSyncedIndex);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void aCrashAtAnyPointLosesNothingSynced(Store store) {
        SimulatedDisk.Crash[] modes = SimulatedDisk.Crash.values();
        boolean finished = false;
        for (int point = 0; !finished; point++) {
            create(store);
            operationsUntilPowerCut = point;
            try {
                append(13, LARGE_BATCH_ENTRIES);
                finished = true;
            } catch (SimulatedDisk.PowerCut expected) {
                assertThat(operationsUntilPowerCut).isNegative();
            }
            operationsUntilPowerCut = -1;
            Draws draws = new Draws(point);
            disk.crash(modes[draws.nextInt(modes.length)], draws);

            StoredState state = open(store);
            assertThat(state.last().index()).isIn(lastSyncedIndex, lastSyncedIndex + LARGE_BATCH_ENTRIES);
            // promised() is where the log ended before any loss to corruption.
            assertThat(state.promised()).isEqualTo(state.last());
        }
    }

    private void create(Store store) {
        disk = new SimulatedDisk("disk", (operation, file) -> {
            if (operationsUntilPowerCut-- == 0) {
                throw new SimulatedDisk.PowerCut(0.4);
            }
        });
        lastSyncedIndex = 0;
        open(store);
        storage.writeHardState(vote(1));
    }

    private void append(int batches, int entries) {
        for (int batch = 0; batch < batches; batch++) {
            storage.append(run(lastSyncedIndex + 1, 1, entries));
            storage.sync();
            lastSyncedIndex += entries;
        }
    }
}
