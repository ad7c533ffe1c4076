package io.balsa.raft.storage.file.log;

import static io.balsa.raft.storage.file.fixture.Samples.entries;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Samples.runOfSize;
import static io.balsa.raft.storage.file.fixture.Stores.receiveSnapshot;
import static io.balsa.raft.storage.file.fixture.Stores.storageWithRepair;
import static io.balsa.raft.storage.file.fixture.Stores.takeSnapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("CompactionTest: A compacted log")
class CompactionTest {

    @TempDir
    Path directory;

    private static void install(FileStorage storage, LogPosition last) {
        storage.installSnapshot(receiveSnapshot(storage, last, 100));
        storage.sync();
    }

    private static List<String> segments(FaultyDisk disk) {
        return disk.list().stream().filter(FileNames::isSegment).toList();
    }

    @Test
    @DisplayName("keeps few files, and closes the deleted ones")
    void staysSmall() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = storageWithRepair(disk);
        open(storage);
        for (int i = 1; i <= 1000; i++) {
            storage.append(runOfSize(i, 1, 1000));
            if (i % 20 == 0) {
                storage.sync();
                assertThat(entries(storage, i - 5, i)).hasSize(6);
                takeSnapshot(storage, new LogPosition(i, 1), 100);
                storage.compact(i - 10);
            }
            assertThat(disk.list()).hasSizeLessThan(20);
            assertThat(disk.openFiles()).isLessThan(12);
        }

        storage.close();
        assertThat(disk.openFiles()).isZero();
        StoredState state = open(storageWithRepair(disk));
        assertThat(state.last()).isEqualTo(new LogPosition(1000, 1));
        assertThat(state.base().index()).isBetween(980L, 990L);
    }

    @Test
    @DisplayName("keeps the active segment and every segment with a needed entry")
    void keepsNeededSegments() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = storageWithRepair(disk);
        open(storage);
        storage.append(run(1, 1, "a", "b", "c"));
        storage.append(runOfSize(4, 1, 3800));
        storage.append(runOfSize(5, 1, 3800));
        storage.sync();
        takeSnapshot(storage, new LogPosition(5, 1), 100);
        assertThat(segments(disk)).hasSize(3);

        storage.compact(2);
        assertThat(segments(disk)).hasSize(3);
        storage.compact(3);
        assertThat(segments(disk)).hasSize(2);
        assertThat(entries(storage, 4, 5)).hasSize(2);
        assertThatThrownBy(() -> storage.read(3, 5, 1000)).hasMessageContaining("the log begins at entry 4");
        storage.compact(5);
        assertThat(segments(disk)).hasSize(1);
        assertThat(entries(storage, 5, 5)).as("the entry in the active segment").hasSize(1);
    }

    @Test
    @DisplayName("removes segments oldest first, each durably, and keeps two for reuse")
    void removesOldestFirst() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = storageWithRepair(disk);
        open(storage);
        for (int i = 1; i <= 5; i++) {
            storage.append(runOfSize(i, 1, 3800));
        }
        storage.sync();
        takeSnapshot(storage, new LogPosition(5, 1), 100);
        List<String> before = segments(disk).stream().sorted().toList();
        int operations = disk.trace().size();

        storage.compact(4);

        assertThat(disk.trace().subList(operations, disk.trace().size()))
                .containsExactly(
                        "delete " + before.get(0),
                        "sync directory",
                        "rename " + before.get(1),
                        "sync directory",
                        "rename " + before.get(2),
                        "sync directory",
                        "delete " + before.get(3));
    }

    @Test
    @DisplayName("moves its base forward if the base entry was replaced")
    void movesAReplacedBase() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = storageWithRepair(disk);
        open(storage);
        storage.append(run(1, 1, "a", "b", "c"));
        storage.append(runOfSize(4, 1, 3600));
        storage.append(runOfSize(5, 1, 3600));
        storage.append(run(4, 2, "replaces", "what the segment begins after", "and more"));
        storage.sync();
        takeSnapshot(storage, new LogPosition(5, 2), 100);
        storage.compact(5);
        storage.close();

        storage = storageWithRepair(disk);
        StoredState state = open(storage);

        assertThat(state.base()).isEqualTo(new LogPosition(4, 2));
        assertThat(state.last()).isEqualTo(new LogPosition(6, 2));
        assertThat(state.termStarts()).containsExactly(new LogPosition(5, 2));
        assertThat(entries(storage, 5, 6)).hasSize(2);
    }

    @Test
    @DisplayName("reopens without corruption after a snapshot replaced a longer log")
    void reopensAfterAnInstall() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = storageWithRepair(disk);
        open(storage);
        for (int i = 1; i <= 9; i++) {
            storage.append(runOfSize(i, 1, 3800));
        }
        storage.sync();

        install(storage, new LogPosition(5, 2));

        assertThat(segments(disk)).as("the old segments were deleted").hasSize(1);
        storage.append(run(6, 2, "new"));
        storage.close();
        StoredState state = open(storageWithRepair(disk));
        assertThat(state.base()).isEqualTo(new LogPosition(5, 2));
        assertThat(state.last()).isEqualTo(new LogPosition(6, 2));
    }

    @Test
    @DisplayName("gives a concurrent reader the entries, or reports that they were compacted")
    void servesConcurrentReads() throws ExecutionException, InterruptedException {
        FileStorage storage = storageWithRepair(new NioDisk(directory.resolve("busy")));
        open(storage);
        storage.append(run(1, 1, "1"));
        AtomicLong indexToRead = new AtomicLong(1);
        CompletableFuture<Long> reader = CompletableFuture.supplyAsync(() -> readUntilStopped(storage, indexToRead));

        for (int i = 2; i <= 3000; i++) {
            storage.append(run(i, 1, "" + i));
            indexToRead.set(i - i % 50);
            if (i % 50 == 0) {
                storage.sync();
                takeSnapshot(storage, new LogPosition(i, 1), 100);
                storage.compact(i - 1);
            }
        }
        indexToRead.set(-1);

        assertThat(reader.get()).isPositive();
        storage.close();
    }

    /** Reads the entries up to {@code indexToRead} again and again. A negative index stops it. */
    private static long readUntilStopped(FileStorage storage, AtomicLong indexToRead) {
        long reads = 0;
        long index = indexToRead.get();
        while (index >= 0) {
            try {
                for (LogEntry entry : entries(storage, Math.max(1, index - 20), index)) {
                    assertThat(entry.data()).asString().isEqualTo("" + entry.index());
                }
            } catch (CorruptionException e) {
                throw e;
            } catch (StorageException e) {
                assertThat(e).hasMessageContaining("was compacted into a snapshot");
            }
            reads++;
            index = indexToRead.get();
        }
        return reads + 1;
    }

    @Test
    @DisplayName("names its first entry when a read asks for an earlier one")
    void refusesAReadBelowItsStart() {
        FileStorage storage = storageWithRepair(new FaultyDisk());
        open(storage);
        install(storage, new LogPosition(100, 3));

        assertThatThrownBy(() -> storage.read(7, 200, 1000))
                .isInstanceOf(StorageException.class)
                .hasMessage("the log begins at entry 101, so entry 7 was compacted into a snapshot");
    }
}
