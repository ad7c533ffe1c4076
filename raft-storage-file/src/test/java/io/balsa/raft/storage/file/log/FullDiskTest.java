package io.balsa.raft.storage.file.log;

import static io.balsa.raft.storage.file.fixture.Samples.entries;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.runOfSize;
import static io.balsa.raft.storage.file.fixture.Samples.voted;
import static io.balsa.raft.storage.file.fixture.Stores.receiveSnapshot;
import static io.balsa.raft.storage.file.fixture.Stores.takeSnapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.Samples;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("FullDiskTest: A FileStorage on a full disk")
class FullDiskTest {

    private static final int SEGMENT_BYTES = 16 * 1024;
    private static final int RUN_BYTES = 1000;

    private final FaultyDisk disk = new FaultyDisk();
    private FileStorage storage = openStorage();

    private FileStorage openStorage() {
        FileStorage opened =
                FileStorage.builder(disk).segmentBytes(SEGMENT_BYTES).build();
        open(opened);
        return opened;
    }

    private FileStorage reopen() {
        storage.close();
        storage = openStorage();
        return storage;
    }

    /** Appends and syncs single entries until the disk is full, and returns the last accepted index. */
    private long appendUntilFull(long from) {
        long index = from;
        try {
            while (true) {
                storage.append(runOfSize(index, 1, RUN_BYTES));
                storage.sync();
                index++;
            }
        } catch (StorageFullException e) {
            assertThat(e)
                    .hasMessageContaining("no disk space for the log")
                    .hasMessageContaining("No space left on device");
            return index - 1;
        }
    }

    @Test
    @DisplayName("refuses a run without writing any of it, and accepts it once space is free")
    void refusesARunUntilSpaceIsFree() {
        disk.limitFreeSpace(0);
        long last = appendUntilFull(1);
        assertThat(last).isPositive();
        List<LogEntry> before = entries(storage, last);
        assertThat(appendUntilFull(last + 1)).as("the last index after a retry").isEqualTo(last);
        assertThat(storage.read(last, last + 1, 1 << 20)).hasSize(1);

        disk.removeSpaceLimit();
        storage.append(runOfSize(last + 1, 1, RUN_BYTES));
        storage.sync();

        assertThat(entries(storage, last)).isEqualTo(before);
        assertThat(entries(reopen(), last + 1)).hasSize((int) last + 1);
    }

    @Test
    @DisplayName("reports the full disk while its reserve still has space for writes in flight")
    void reportsTheFullDiskEarly() {
        assertThat(storage.hasRoom()).isTrue();
        disk.limitFreeSpace(0);
        long accepted = 0;
        while (storage.hasRoom()) {
            storage.append(runOfSize(++accepted, 1, RUN_BYTES));
            storage.sync();
        }
        long last = appendUntilFull(accepted + 1);

        assertThat(last - accepted)
                .as("entries written to the reserve's space")
                .isGreaterThan(SEGMENT_BYTES / RUN_BYTES / 2);
        assertThat(storage.hasRoom()).isFalse();
        disk.removeSpaceLimit();
        assertThat(storage.hasRoom()).isTrue();
        assertThat(entries(reopen(), last)).hasSize((int) last);
    }

    @Test
    @DisplayName("still stores term and vote, and closes cleanly")
    void storesTermAndVote() {
        storage.writeHardState(voted(1, 1));
        disk.limitFreeSpace(0);
        long last = appendUntilFull(1);

        storage.writeHardState(voted(7, 2));
        storage.sync();
        storage.close();

        storage = FileStorage.builder(disk).segmentBytes(SEGMENT_BYTES).build();
        assertThat(open(storage).hardState()).isEqualTo(voted(7, 2));
        assertThat(storage.recovery().orElseThrow().closed()).isTrue();
        assertThat(entries(storage, last)).hasSize((int) last);
    }

    /** Fills a segment, then reopens the storage, so that the CLOSED record takes the segment's last bytes. */
    private void fillSegmentExactly() {
        int runBytes =
                SEGMENT_BYTES - SegmentHeader.BYTES - 2 * RecordHeader.BYTES; // two headers: the run's and one more
        int header = runOfSize(1, 1, 0).sizeBytes();
        storage.append(runOfSize(1, 1, runBytes - header));
        storage.sync();
        assertThat(disk.list()).filteredOn(name -> name.endsWith(".seg")).hasSize(1);
        reopen();
    }

    @Test
    @DisplayName("stays usable after reopening with a segment that has no space for another record")
    void reopensWithAFullSegment() {
        fillSegmentExactly();
        SnapshotInfo snapshot = receiveSnapshot(storage, new LogPosition(99, 1), 100);
        assertThat(storage.hasRoom()).isTrue();
        disk.limitFreeSpace(0);
        assertThat(appendUntilFull(2)).as("the last accepted index").isEqualTo(1);
        assertThatThrownBy(() -> storage.installSnapshot(snapshot)).isInstanceOf(StorageFullException.class);
        storage.writeHardState(voted(3, 1));
        storage.sync();
        assertThat(entries(storage, 1)).hasSize(1);

        disk.removeSpaceLimit();
        storage.installSnapshot(snapshot);
        storage.append(runOfSize(100, 3, RUN_BYTES));
        storage.sync();
        assertThat(entries(reopen(), 100, 100)).hasSize(1);
    }

    @Test
    @DisplayName("reports that it cannot record a clean close, and loses nothing")
    void reportsAFailedClose() {
        fillSegmentExactly();
        storage.writeHardState(voted(5, 1));
        disk.limitFreeSpace(0);
        assertThatThrownBy(() -> storage.close())
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("could not be closed")
                .hasMessageContaining("No space left on device");

        storage = FileStorage.builder(disk).segmentBytes(SEGMENT_BYTES).build();
        assertThat(open(storage).hardState()).isEqualTo(voted(5, 1));
        assertThat(entries(storage, 1)).hasSize(1);
    }

    @Test
    @DisplayName("truncates nothing for a refused run, and accepts that run once space is free")
    void truncatesOnlyOnceTheRunFits() {
        disk.limitFreeSpace(0);
        long last = appendUntilFull(1);
        assertThatThrownBy(() -> storage.append(runOfSize(last, 2, 8 * SEGMENT_BYTES)))
                .isInstanceOf(StorageFullException.class);
        assertThat(entries(storage, last)).hasSize((int) last);

        disk.removeSpaceLimit();
        storage.append(runOfSize(last, 2, 8 * SEGMENT_BYTES));
        storage.sync();

        assertThat(reopen().read(last, last, 1).get(0).term()).isEqualTo(2);
    }

    @Test
    @DisplayName("deletes a segment that did not fit, and deletes its reserve on close")
    void leavesNothingBehind() {
        assertThat(storage.hasRoom()).isTrue();
        disk.limitFreeSpace(100);
        appendUntilFull(1);
        assertThat(disk.list()).noneMatch(name -> name.endsWith(FileNames.TEMPORARY));

        disk.removeSpaceLimit();
        assertThat(storage.hasRoom()).isTrue();
        assertThat(disk.list()).contains(FileNames.RESERVE);
        storage.close();

        assertThat(disk.list()).doesNotContain(FileNames.RESERVE);
    }

    @Test
    @DisplayName("deletes the reserve that a crash left behind")
    void deletesTheReserveAfterACrash() {
        assertThat(storage.hasRoom()).isTrue();
        FaultyDisk crashed = disk.crash(FaultyDisk.Crash.KEEP_ALL, Samples.seededRandom(1));
        assertThat(crashed.list()).contains(FileNames.RESERVE);

        FileStorage next =
                FileStorage.builder(crashed).segmentBytes(SEGMENT_BYTES).build();
        open(next);

        assertThat(crashed.list()).doesNotContain(FileNames.RESERVE);
    }

    @Test
    @DisplayName("stays usable after a failed snapshot, and takes it once space is free")
    void failsToTakeASnapshot() {
        disk.limitFreeSpace(0);
        long last = appendUntilFull(1);
        LogPosition position = new LogPosition(last, 1);
        assertThatThrownBy(() -> takeSnapshot(storage, position, 200_000))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("No space left on device");
        storage.writeHardState(voted(9, 1));
        storage.sync();

        disk.removeSpaceLimit();
        takeSnapshot(storage, position, 200_000);
        storage.compact(last);

        assertThat(storage.openSnapshot(position)).isPresent();
    }

    @Test
    @DisplayName("distinguishes a full disk from other I/O errors by the message")
    void recognisesAFullDisk() {
        assertThat(disk.isFull(new IOException("log-1: x", new IOException("No space left on device"))))
                .isTrue();
        assertThat(disk.isFull(new IOException("Disk quota exceeded"))).isTrue();
        assertThat(disk.isFull(new IOException("There is not enough space on the disk")))
                .isTrue();
        assertThat(disk.isFull(new IOException("Input/output error"))).isFalse();
        assertThat(disk.isFull(new IOException())).isFalse();
    }
}
