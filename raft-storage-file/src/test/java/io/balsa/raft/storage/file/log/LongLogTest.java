package io.balsa.raft.storage.file.log;

import static io.balsa.raft.storage.file.fixture.Samples.IDENTITY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.StoreInspection;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.Samples;
import io.balsa.raft.storage.file.fixture.Stores;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log with more runs than its index has rows. */
@Tag("long")
class LongLogTest {

    private static final int FEW_ROWS = 64;

    private final FaultyDisk disk = new FaultyDisk();

    @Test
    void threeMillionRunsNeedNoMoreRowsThanHalfAMillion() {
        RunIndex index = new RunIndex();
        long offset = 0;
        int earlyCapacity = 0;

        for (long entry = 1; entry <= 3_000_000; entry++) {
            EntryRun run = EntryRun.of(entry, 1, EntryKind.COMMAND, List.of(new byte[0]));
            index.add(run, offset);
            offset += RecordHeader.recordBytes(run.sizeBytes());
            earlyCapacity = entry == 500_000 ? index.capacity() : earlyCapacity;
        }

        assertThat(index.capacity()).isEqualTo(earlyCapacity).isLessThanOrEqualTo(260_000);
        assertThat(index.find(2_990_001, 3_000_000, Integer.MAX_VALUE))
                .as("the newest runs keep their rows")
                .hasSize(10_000);
    }

    @Test
    void aLongLogIsTruncatedCompactedReopenedAndInspected(@TempDir Path directory) {
        int count = 300_000;
        int replaced = 200_001;
        try (FileStorage storage = openIn(directory)) {
            storage.writeHardState(Samples.voted(2, 1));
            for (long index = 1; index <= count; index++) {
                storage.append(numbered(index, 1));
            }
            assertThat(storage.read(count, count, 1)).containsExactly(numbered(count, 1));

            storage.append(numbered(replaced, 2));
            storage.sync();
            Stores.takeSnapshot(storage, new LogPosition(100_000, 1), 10);
            storage.compact(100_000);

            assertThatThrownBy(() -> storage.read(1, 1, 1)).isInstanceOf(StorageException.class);
            assertThat(storage.read(replaced - 1, count, 1_000))
                    .containsExactly(numbered(replaced - 1, 1), numbered(replaced, 2));
        }

        try (FileStorage storage = openIn(directory)) {
            assertThat(storage.read(replaced - 1, count, 1_000))
                    .containsExactly(numbered(replaced - 1, 1), numbered(replaced, 2));
            for (long index = replaced + 1L; index <= 400_000; index++) {
                storage.append(numbered(index, 2));
            }
        }
        AtomicLong next = new AtomicLong(100_001);
        try (StoreInspection inspection = StoreInspection.of(directory)) {
            inspection.overview((done, total) -> {});
            inspection.entries(next.get(), Long.MAX_VALUE, entry -> {
                boolean isNext = ByteBuffer.wrap(entry.data()).getLong() == next.get()
                        && entry.term() == (next.get() < replaced ? 1 : 2);
                next.addAndGet(isNext ? 1 : 0);
            });
        }
        assertThat(next).hasValue(400_001);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void everyReadReturnsTheRunsThatWereAppendedLast(int seed) throws IOException {
        Random random = Samples.seededRandom(seed);
        List<EntryRun> log = writeRandomLog(random, seed % 2 == 0 ? 1 << 20 : 1 << 14);
        long last = log.get(log.size() - 1).lastIndex();
        RunIndex index = smallIndex();

        try (LogReader reader = new LogReader(disk, IDENTITY, segments())) {
            long next = 1;
            for (int i = 0; i < 1_000; i++) {
                long from = next <= last && random.nextBoolean() ? next : 1 + random.nextLong(last);
                long to = from + random.nextInt(1 << random.nextInt(9));
                int maxBytes = random.nextInt(1 << random.nextInt(20));

                List<EntryRun> read = reader.read(index.find(from, to, maxBytes), maxBytes);

                assertThat(read).isEqualTo(expected(log, from, to, maxBytes));
                next = read.get(read.size() - 1).lastIndex() + 1;
            }
        }
        assertThat(index.capacity()).isLessThan(log.size() / 4);
    }

    @Test
    void aFlippedBitIsReportedAtItsRecordAndNeverReturned() throws IOException {
        try (FileStorage storage = openOnDisk(1 << 16)) {
            for (long entry = 1; entry <= 200; entry++) {
                storage.append(numbered(entry, 1));
            }
        }
        RunIndex index = smallIndex();
        RunIndex.InStretch stretch = (RunIndex.InStretch) index.find(1, 1, 1).get(0);
        assertThat(stretch.lastIndex()).isGreaterThan(3);
        int recordBytes = (int) RecordHeader.recordBytes(numbered(1, 1).sizeBytes());
        byte[] segment = disk.bytes(FileNames.segment(0)).clone();

        for (int at = (int) stretch.offset(); at < stretch.end(); at++) {
            int inRecord = (int) (at - stretch.offset()) % recordBytes;
            long corrupt = 1 + (at - stretch.offset()) / recordBytes;
            for (int bit : new int[] {0x01, 0x08, 0x80}) {
                byte[] flipped = segment.clone();
                flipped[at] ^= (byte) bit;
                disk.replace(FileNames.segment(0), flipped);
                boolean isHead = inRecord < RecordHeader.BYTES + EntryRun.HEADER_BYTES;
                assertReads(index, corrupt, at - inRecord, isHead ? stretch.lastIndex() : corrupt);
            }
        }
    }

    /** Reads the first entries one by one, downwards, so that each is searched for. */
    private void assertReads(RunIndex index, long corrupt, long offset, long lastAffected) throws IOException {
        try (LogReader reader = new LogReader(disk, IDENTITY, segments())) {
            for (long entry = lastAffected + 2; entry >= 1; entry--) {
                try {
                    assertThat(reader.read(index.find(entry, entry, 1), 1)).containsExactly(numbered(entry, 1));
                    assertThat(entry).isNotEqualTo(corrupt);
                } catch (CorruptionException e) {
                    assertThat(entry).isBetween(corrupt, lastAffected);
                    assertThat(e.index()).isEqualTo(corrupt);
                    assertThat(e.offset()).isEqualTo(offset);
                }
            }
        }
    }

    /** Returns the runs that remain, as they were stored: each ends where the next begins. */
    private List<EntryRun> writeRandomLog(Random random, int segmentBytes) {
        List<EntryRun> log = new ArrayList<>();
        long last = 0;
        for (int incarnation = 0; incarnation < 3; incarnation++) {
            try (FileStorage storage = openOnDisk(segmentBytes)) {
                for (int i = 0; i < 500; i++) {
                    long first = random.nextInt(100) == 0 ? Math.max(1, last - random.nextInt(60)) : last + 1;
                    List<byte[]> payloads = new ArrayList<>();
                    for (int left = 1 + random.nextInt(3); left > 0; left--) {
                        byte[] payload = new byte[random.nextInt(random.nextInt(300) == 0 ? 150_000 : 40)];
                        random.nextBytes(payload);
                        payloads.add(payload);
                    }
                    EntryRun run = EntryRun.of(first, 1, EntryKind.COMMAND, payloads);
                    storage.append(run);
                    log.removeIf(earlier -> earlier.firstIndex() >= first);
                    log.add(run);
                    last = run.lastIndex();
                }
            }
        }
        return log;
    }

    private static List<EntryRun> expected(List<EntryRun> log, long from, long to, int maxBytes) {
        List<EntryRun> runs = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < log.size() && (bytes < maxBytes || runs.isEmpty()); i++) {
            EntryRun run = log.get(i);
            long first = Math.max(from, run.firstIndex());
            long last = Math.min(to, i + 1 < log.size() ? log.get(i + 1).firstIndex() - 1 : run.lastIndex());
            if (first <= last) {
                runs.add(run.slice(first, last));
                bytes += run.sizeBytes();
            }
        }
        return runs;
    }

    private RunIndex smallIndex() throws IOException {
        RunIndex index = new RunIndex(FEW_ROWS);
        for (SegmentHeader segment : segments()) {
            try (SegmentScan scan = SegmentScan.open(disk, segment, new SegmentScan.ReadBuffer())) {
                scan.walkFrom(
                        segment.base() + SegmentHeader.BYTES,
                        (header, run) -> run.ifPresent(whole -> index.add(whole, header.offset())));
            }
        }
        return index;
    }

    private List<SegmentHeader> segments() throws IOException {
        List<SegmentHeader> segments = new ArrayList<>();
        for (String name :
                disk.list().stream().filter(FileNames::isSegment).sorted().toList()) {
            segments.add(SegmentHeader.read(disk, name).orElseThrow());
        }
        return segments;
    }

    private FileStorage openOnDisk(int segmentBytes) {
        FileStorage storage =
                FileStorage.builder(disk).segmentBytes(segmentBytes).build();
        Samples.open(storage);
        storage.writeHardState(Samples.voted(1, 1));
        return storage;
    }

    private static FileStorage openIn(Path directory) {
        FileStorage storage = FileStorage.builder(new NioDisk(directory))
                .segmentBytes(4 << 20)
                .build();
        Samples.open(storage);
        return storage;
    }

    private static EntryRun numbered(long index, long term) {
        byte[] payload = ByteBuffer.allocate(Long.BYTES).putLong(index).array();
        return EntryRun.of(index, term, EntryKind.COMMAND, List.of(payload));
    }
}
