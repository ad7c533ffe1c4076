package io.balsa.raft.storage.file;

import static io.balsa.raft.storage.file.fixture.Samples.entries;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Samples.runOfSize;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Covers the behaviour of {@link FileStorage} that the testkit's conformance suite does not. */
@DisplayName("FileStorageTest: A FileStorage")
class FileStorageTest {

    private static final int SMALL_SEGMENT = 4096;

    @TempDir
    Path directory;

    @Test
    @DisplayName("does no I/O until it is opened")
    void touchesNothingUntilItIsOpened() {
        FileStorage.open(directory.resolve("untouched")).close();

        assertThat(directory.resolve("untouched")).doesNotExist();
    }

    @Test
    @DisplayName("refuses a run that would leave a gap, and stays usable")
    void refusesAGap() {
        FileStorage storage = FileStorage.open(directory.resolve("gap"));
        open(storage);
        storage.append(run(1, 1, "a"));

        assertThatThrownBy(() -> storage.append(run(3, 1, "c"))).isInstanceOf(IllegalArgumentException.class);

        storage.append(run(2, 1, "b"));
        storage.sync();
        assertThat(entries(storage, 2)).hasSize(2);
        storage.close();
    }

    @Test
    @DisplayName("refuses calls after it is closed")
    void refusesCallsAfterClose() {
        FileStorage storage = FileStorage.open(directory.resolve("closed"));
        open(storage);
        storage.close();

        assertThatThrownBy(() -> storage.append(run(1, 1, "a")))
                .isInstanceOf(StorageException.class)
                .hasMessageEndingWith("is closed");
        assertThatThrownBy(() -> storage.read(1, 1, 1)).isInstanceOf(StorageException.class);
    }

    @Test
    @DisplayName("writes a batch with one write and one sync")
    void writesABatchAtOnce() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = FileStorage.on(disk);
        open(storage);
        int before = disk.trace().size();

        for (int i = 1; i <= 100; i++) {
            storage.append(run(i, 1, "entry " + i));
        }
        storage.sync();
        storage.sync();

        assertThat(disk.trace().subList(before, disk.trace().size()))
                .hasSize(2)
                .satisfiesExactly(
                        write -> assertThat(write).startsWith("write "),
                        sync -> assertThat(sync).startsWith("force log-"));
    }

    @Test
    @DisplayName("preallocates only a part of its first segment")
    void startsWithASmallSegment() {
        FaultyDisk disk = new FaultyDisk();

        open(FileStorage.on(disk));

        assertThat(disk.bytes(FileNames.segment(0)).length).isEqualTo(256 * 1024);
    }

    @Tag("long")
    @Test
    @DisplayName("preallocates in steps, so that most syncs do not change the file size")
    void preallocatesInSteps() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = FileStorage.on(disk);
        open(storage);

        for (int i = 1; i <= 2000; i++) {
            storage.append(runOfSize(i, 1, 4000));
            storage.sync();
        }

        assertThat(disk.trace().stream().filter(operation -> operation.startsWith("preallocate log-")))
                .hasSize(32); // 8 MB in steps of 256 KiB
    }

    @Test
    @DisplayName("starts a new segment when one is full, and gives an oversized run a segment of its own")
    void continuesInNewSegments() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage =
                FileStorage.builder(disk).segmentBytes(SMALL_SEGMENT).build();
        open(storage);

        storage.append(runOfSize(1, 1, 3000));
        storage.append(runOfSize(2, 1, 3000));
        storage.append(runOfSize(3, 1, 30_000));
        storage.append(runOfSize(4, 1, 10));
        storage.sync();

        assertThat(disk.list().stream().filter(FileNames::isSegment)).hasSize(4);
        assertThat(entries(storage, 4)).hasSize(4);
    }

    @Test
    @DisplayName("keeps few files open, however many segments there are, and none when it is closed")
    void keepsFewFilesOpen() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage =
                FileStorage.builder(disk).segmentBytes(SMALL_SEGMENT).build();
        open(storage);
        for (int i = 1; i <= 100; i++) {
            storage.append(runOfSize(i, 1, 3000));
        }
        storage.sync();

        List<LogEntry> read = entries(storage, 100);
        storage.close();

        assertThat(read).hasSize(100);
        assertThat(disk.mostOpenFiles()).isLessThanOrEqualTo(12);
        assertThat(disk.openFiles()).isZero();
    }

    @Test
    @DisplayName("serves reads during appends and truncations")
    void isReadDuringAppends() throws ExecutionException, InterruptedException {
        FileStorage storage = FileStorage.builder(new NioDisk(directory.resolve("busy")))
                .segmentBytes(64 * 1024)
                .build();
        open(storage);
        storage.append(run(1, 1, "1"));
        AtomicLong last = new AtomicLong(1);
        CompletableFuture<Long> reader = CompletableFuture.supplyAsync(() -> readUntilStopped(storage, last));

        long next = 2;
        for (int i = 0; i < 3000; i++) {
            // Every hundredth append starts a new term, which replaces the last entries.
            next = i % 100 == 99 ? next - 50 : next;
            storage.append(run(next, 1 + i / 100, "" + next, "" + (next + 1)));
            next += 2;
            last.set(Math.max(1, next - 60)); // stays below the entries that the next truncation replaces
            if (i % 10 == 0) {
                storage.sync();
            }
        }
        last.set(-1);

        assertThat(reader.get()).isPositive();
        storage.close();
    }

    /** Reads the entries just before index {@code last} again and again. A negative index stops it. */
    private static long readUntilStopped(FileStorage storage, AtomicLong last) {
        long reads = 0;
        do {
            long from = Math.max(1, last.get() - 20);
            long expected = from;
            for (EntryRun run : storage.read(from, from + 19, 100_000)) {
                for (LogEntry entry : run.entries()) {
                    assertThat(entry.index()).isEqualTo(expected);
                    assertThat(entry.data()).asString().isEqualTo("" + expected);
                    expected++;
                }
            }
            reads++;
        } while (last.get() >= 0);
        return reads;
    }

    @Test
    @DisplayName("stays usable after a read was interrupted")
    void survivesAnInterruptedRead() {
        FileStorage storage = FileStorage.open(directory.resolve("interrupted"));
        open(storage);
        storage.append(run(1, 1, "a"));
        storage.sync();
        Thread.currentThread().interrupt();

        Throwable thrown = catchThrowable(() -> storage.read(1, 1, 100));
        boolean interrupted = Thread.interrupted();

        assertThat(thrown).isInstanceOf(StorageException.class);
        assertThat(interrupted).isTrue();
        storage.append(run(2, 1, "b"));
        storage.sync();
        assertThat(entries(storage, 2)).hasSize(2);
        storage.close();
    }
}
