package io.balsa.raft.storage.file.log;

import static io.balsa.raft.storage.file.fixture.Samples.entries;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Samples.runOfSize;
import static io.balsa.raft.storage.file.fixture.Stores.takeSnapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.StoreInspection;
import io.balsa.raft.storage.file.StoreReport;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.FaultyDisk.Crash;
import io.balsa.raft.storage.file.fixture.Samples;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("ReusedSegmentsTest: A log that reuses its compacted segments")
class ReusedSegmentsTest {

    private static final int SEGMENT_BYTES = 16 * 1024;
    private static final int RUN_BYTES = 1000;
    private static final int RUNS_IN_A_SEGMENT = 14;

    private final FaultyDisk disk = new FaultyDisk();
    private FileStorage storage = openStorage(disk);
    private long lastIndex;

    private static FileStorage openStorage(Disk disk) {
        FileStorage opened = FileStorage.builder(disk)
                .segmentBytes(SEGMENT_BYTES)
                .repairFromPeers(false)
                .build();
        open(opened);
        return opened;
    }

    /** Appends runs of one entry each, syncing each. */
    private void append(int runs) {
        for (int i = 0; i < runs; i++) {
            storage.append(runOfSize(++lastIndex, 1, RUN_BYTES));
            storage.sync();
        }
    }

    /** Fills this many segments, with a snapshot and a compaction after each. */
    private void fill(int segments) {
        for (int i = 0; i < segments; i++) {
            append(RUNS_IN_A_SEGMENT);
            takeSnapshot(storage, new LogPosition(lastIndex, 1), 100);
            storage.compact(lastIndex);
        }
    }

    private List<String> spares() {
        return disk.list().stream()
                .filter(name -> name.endsWith(".seg" + FileNames.TEMPORARY))
                .toList();
    }

    private String activeSegment() {
        return disk.list().stream()
                .filter(FileNames::isSegment)
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    /** Leaves the log in the middle of a file that is full of records of an earlier segment. */
    private void appendIntoAReusedFile() {
        fill(5);
        append(3);
        assertThat(SegmentHeader.decode(ByteBuffer.wrap(disk.bytes(activeSegment()), 0, SegmentHeader.BYTES)
                        .slice()))
                .hasValueSatisfying(header -> assertThat(header.reused()).isTrue());
    }

    @Test
    @DisplayName("neither zero-fills nor creates files, and keeps at most two spares")
    void neitherZeroFillsNorCreatesFiles() {
        fill(4);
        long zeros = disk.zerosWritten();
        int operations = disk.trace().size();

        for (int i = 0; i < 20; i++) {
            fill(1);
            assertThat(spares()).hasSizeLessThanOrEqualTo(2);
        }

        assertThat(disk.zerosWritten()).isEqualTo(zeros);
        assertThat(disk.trace().subList(operations, disk.trace().size()))
                .noneMatch(operation -> operation.startsWith("create log-"))
                .anyMatch(operation -> operation.startsWith("rename log-"));
        assertThat(entries(storage, lastIndex - 5, lastIndex)).hasSize(6);
    }

    @Test
    @DisplayName("creates new files until the first compaction")
    void createsFilesAtFirst() {
        append(3 * RUNS_IN_A_SEGMENT);

        assertThat(disk.trace())
                .filteredOn(name -> name.startsWith("create log-"))
                .hasSize(3);
        assertThat(disk.list()).noneMatch(name -> name.endsWith(FileNames.TEMPORARY));
    }

    @Test
    @DisplayName("does not mistake stale records for a torn tail after a crash")
    void ignoresStaleRecords(@TempDir Path copy) throws IOException {
        appendIntoAReusedFile();
        FaultyDisk crashed = disk.crash(Crash.KEEP_ALL, new Random(0));

        for (String name : crashed.list()) {
            Files.write(copy.resolve(name), crashed.bytes(name));
        }

        StoreReport report;
        try (StoreInspection inspection = StoreInspection.of(copy)) {
            report = inspection.verify(StoreInspection.Progress.NONE);
        }
        FileStorage next = openStorage(crashed);

        assertThat(report.isSound()).isTrue();
        assertThat(report.log().last().index()).isEqualTo(lastIndex);
        assertThat(report.log().tornRuns()).isZero();
        assertThat(next.recovery()).hasValueSatisfying(recovery -> {
            assertThat(recovery.cutBytes()).isZero();
            assertThat(recovery.cutRuns()).isZero();
        });
        assertThat(entries(next, lastIndex - 2, lastIndex)).isEqualTo(entries(storage, lastIndex - 2, lastIndex));
    }

    @Test
    @DisplayName("never recovers a record of a truncated torn tail, even if its predecessor is written again")
    void neverRecoversATruncatedTornTail() {
        appendIntoAReusedFile();
        EntryRun lost = run(lastIndex + 1, 1, "lost");
        int before = disk.trace().size();
        storage.append(lost);
        storage.append(run(lastIndex + 2, 1, "found without the one before it"));
        storage.sync();
        assertThat(disk.trace().subList(before, disk.trace().size())).hasSize(2);
        FaultyDisk crashed = disk.crash(Crash.KEEP_ALL, new Random(0));
        byte[] bytes = crashed.bytes(activeSegment());
        bytes[positionOf(bytes, lost)] ^= 1;
        crashed.replace(activeSegment(), bytes);

        FileStorage next = openStorage(crashed);
        assertThat(next.recovery()).hasValueSatisfying(recovery -> {
            assertThat(recovery.cutRuns()).isEqualTo(1);
            assertThat(recovery.cutBytes()).isPositive();
        });
        next.append(lost);
        next.sync();
        FaultyDisk again = crashed.crash(Crash.KEEP_ALL, new Random(0));

        LogPosition end = Samples.contentsOf(again).state().last();
        assertThat(end).isEqualTo(lost.lastPosition());
    }

    /** The position of this run's record in its segment. */
    private static int positionOf(byte[] segment, EntryRun run) {
        int at = SegmentHeader.BYTES;
        while (!ByteBuffer.wrap(segment, at + RecordHeader.BYTES, run.sizeBytes())
                .equals(run.encoded())) {
            at += RecordHeader.ALIGNMENT;
        }
        return at;
    }

    @Test
    @DisplayName("reports corruption of synced records in a reused file")
    void reportsCorruption() {
        appendIntoAReusedFile();
        FaultyDisk crashed = disk.crash(Crash.KEEP_ALL, new Random(0));
        byte[] bytes = crashed.bytes(activeSegment());
        bytes[SegmentHeader.BYTES + RecordHeader.BYTES + 50] ^= 1;
        crashed.replace(activeSegment(), bytes);

        assertThatThrownBy(() -> openStorage(crashed))
                .isInstanceOf(CorruptionException.class)
                .hasMessageContaining("the log ends here, but at least");
    }

    @Test
    @DisplayName("releases its spares for appends when the disk is full")
    void releasesSparesForTheLog() {
        fill(6);
        assertThat(storage.hasRoom()).isTrue();
        long spares = spares().size();
        disk.limitFreeSpace(0);
        long lastBefore = lastIndex;

        assertThatThrownBy(() -> append(1000)).isInstanceOf(StorageFullException.class);

        assertThat(spares).isPositive();
        assertThat(lastIndex - lastBefore).isGreaterThan((spares + 1) * (RUNS_IN_A_SEGMENT - 1));
        assertThat(spares()).isEmpty();
        assertThat(storage.hasRoom()).isFalse();
        disk.removeSpaceLimit();
        storage.append(run(lastIndex, 1, "space is free again"));
        storage.close();
        assertThat(entries(openStorage(disk), lastIndex, lastIndex)).hasSize(1);
    }

    @Test
    @DisplayName("releases its spares for a snapshot when the disk is full")
    void releasesSparesForASnapshot() {
        fill(6);
        storage.append(run(++lastIndex, 1, "not covered yet"));
        storage.sync();
        assertThat(spares()).isNotEmpty();
        disk.limitFreeSpace(SEGMENT_BYTES / 2);

        int before = spares().size();
        takeSnapshot(storage, new LogPosition(lastIndex, 1), SEGMENT_BYTES);
        assertThat(spares()).hasSizeLessThan(before);

        storage.compact(lastIndex);
        storage.close();
        assertThat(open(FileStorage.on(disk)).snapshot())
                .hasValueSatisfying(newest -> assertThat(newest.index()).isEqualTo(lastIndex));
    }

    @Test
    @DisplayName("deletes its spares on close, and at startup after a crash")
    void leavesNothingBehind() {
        fill(6);
        assertThat(spares()).isNotEmpty();
        FaultyDisk crashed = disk.crash(Crash.KEEP_ALL, new Random(0));

        storage.close();
        FileStorage next = openStorage(crashed);

        assertThat(spares()).isEmpty();
        assertThat(crashed.list()).noneMatch(name -> name.endsWith(FileNames.TEMPORARY));
        assertThat(next.recovery().orElseThrow().deletedFiles()).isPositive();
        assertThat(openStorage(disk).recovery().orElseThrow().deletedFiles()).isZero();
    }
}
