package io.balsa.raft.testkit.shared;

import static io.balsa.raft.testkit.shared.TestHost.SEGMENT_BYTES;
import static io.balsa.raft.testkit.shared.TestHost.run;
import static io.balsa.raft.testkit.shared.TestHost.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.disk.SimulatedDisk.Operation;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the I/O cost, disk use, concurrency and directory handling of a shared store. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SharedFileStorageTest {

    private final List<Operation> operations = new ArrayList<>();
    private Runnable duringSync = () -> {};
    private final SimulatedDisk disk = new SimulatedDisk("disk", (operation, file) -> {
        operations.add(operation);
        if (operation == Operation.FORCE || operation == Operation.SYNC_DIRECTORY) {
            Runnable action = duringSync;
            duringSync = () -> {};
            action.run();
            duringSync = action;
        }
    });

    @TempDir
    private Path directory;

    private TestHost crashAndReopen() {
        duringSync = () -> {};
        disk.crash(SimulatedDisk.Crash.LOSE_ALL, new Draws(0));
        return new TestHost(disk);
    }

    @Test
    void thousandsOfGroupsShareWritesAndSyncs() {
        int groups = 2000;
        try (TestHost host = new TestHost(SharedFileStorage.builder(disk))) {
            IntStream.range(0, groups).forEach(host::open);
        }
        assertThat(Collections.frequency(operations, Operation.FORCE)).isLessThan(2 * groups + 50);
        TestHost host = new TestHost(SharedFileStorage.builder(disk));
        assertThat(host.group(0).hasRoom()).isTrue();
        operations.clear();
        IntStream.range(0, groups).forEach(host::open);
        assertThat(operations).isEmpty();

        for (int id = 0; id < groups; id++) {
            host.group(id).writeHardState(vote(1));
            host.group(id).append(run(1, 1, 1));
        }
        for (int id = 0; id < groups; id++) {
            host.group(id).sync();
            assertThat(host.group(id).hasRoom()).isTrue();
        }

        assertThat(operations)
                .hasSizeLessThan(10)
                .filteredOn(Operation.FORCE::equals)
                .hasSize(3);
        assertThat(crashAndReopen().runs(groups - 1, 1)).containsExactly(run(1, 1, 1));
    }

    @Test
    void reopeningAGroupWithASnapshotOnlyReads() {
        try (TestHost host = new TestHost(disk)) {
            host.group(0).append(run(1, 1, 2));
            host.compact(/* id= */ 0, /* index= */ 1, /* term= */ 1);
        }
        TestHost host = new TestHost(disk);
        operations.clear();

        assertThat(host.open(0).snapshot()).isPresent();
        assertThat(operations).containsOnly(Operation.READ);
    }

    @Test
    void anIdleGroupDoesNotMakeTheLogGrowWithoutBound() {
        TestHost host = new TestHost(disk);
        host.group(0).append(run(1, 1, 1));

        for (int index = 1; index <= 2000; index++) {
            host.group(1).append(run(index, 1, 1));
            for (int id : host.storage.groupsToCompact()) {
                host.compact(id, index, 1);
            }
            host.storage.collect();
            assertThat(disk.usedBytes()).isLessThan(14L * SEGMENT_BYTES);
        }

        assertThat(crashAndReopen().runs(0, 1)).containsExactly(run(1, 1, 1));
    }

    @Test
    void votesDeletionsAndGarbageCollectionWorkOnAFullDisk() {
        TestHost host = new TestHost(disk);
        disk.capacity(15L * SEGMENT_BYTES);
        List<EntryRun> kept = new ArrayList<>();
        assertThatThrownBy(() -> {
                    for (int index = 1; index < 1000; index++) {
                        host.group(0).append(run(index, 1, 1));
                        kept.add(run(index, 1, 1));
                        host.group(1).append(run(index, 1, 3));
                        host.group(1).hasRoom();
                    }
                })
                .isInstanceOf(StorageFullException.class);
        disk.capacity(disk.usedBytes());
        assertThat(host.group(0).hasRoom()).isFalse();

        for (int term = 1; term <= 100; term++) {
            host.group(0).writeHardState(vote(term));
            host.group(0).sync();
        }
        assertThatThrownBy(() -> IntStream.range(2, 100).forEach(host::open)).isInstanceOf(StorageFullException.class);
        host.group(1).close();
        host.storage.delete(1);
        host.collect();

        assertThat(host.group(0).hasRoom()).isTrue();
        disk.capacity(0);
        TestHost restarted = crashAndReopen();
        assertThat(restarted.open(0).hardState()).isEqualTo(vote(100));
        assertThat(restarted.runs(0, 1)).isEqualTo(kept);
    }

    @Test
    void openingGroupsAndWritingTheLogInterleaveAtAnySync() {
        TestHost host = new TestHost(disk);
        host.open(0);
        AtomicInteger term = new AtomicInteger();
        AtomicInteger created = new AtomicInteger(1);
        Runnable write = () -> {
            host.group(0).writeHardState(vote(term.incrementAndGet()));
            host.group(0).append(run(1, term.get(), 9));
            host.group(0).sync();
            host.collect();
        };
        Runnable open = () -> {
            host.open(1);
            host.open(created.incrementAndGet());
        };

        for (int round = 1; round <= 60; round++) {
            duringSync = () -> {};
            host.group(1).append(run(round, 1, 1));
            duringSync = round % 2 == 0 ? write : open;
            (round % 2 == 0 ? open : write).run();
        }

        TestHost restarted = crashAndReopen();
        assertThat(restarted.storage.groups()).hasSize(created.get() + 1);
        assertThat(restarted.open(0).hardState()).isEqualTo(vote(term.get()));
        assertThat(restarted.runs(0, 1)).containsExactly(run(1, term.get(), 9));
        assertThat(restarted.runs(1, 1)).hasSize(60);
    }

    @Test
    void lookUpsDoNotWaitForASync() {
        TestHost host = new TestHost(disk);
        host.group(0).writeHardState(vote(1));
        host.group(0).append(run(1, 1, 1));
        List<Boolean> results = new ArrayList<>();
        duringSync = () -> results.add(CompletableFuture.supplyAsync(() -> !host.storage.isDeleted(0)
                        && host.storage.initialMembership(0).isPresent())
                .join());

        host.group(0).sync();

        assertThat(results).containsExactly(true, true, true);
    }

    @Test
    @Tag("long")
    void readsScrubsAndDeletionsRunDuringGarbageCollection() {
        try (TestHost host = new TestHost(new NioDisk(directory))) {
            host.group(0).append(run(1, 1, 2));
            host.open(1);
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
                for (int term = 1; term < 400; term++) {
                    host.group(1).append(run(1, term, 9));
                    host.collect();
                }
            });

            for (int round = 0; !writer.isDone(); round++) {
                assertThat(host.runs(0, 1)).containsExactly(run(1, 1, 2));
                host.storage.scrub();
                host.storage.checkIntact();
                if (round % 200 == 0) {
                    host.open(2);
                    host.group(2).close();
                    host.storage.delete(2);
                }
            }

            writer.join();
            assertThat(host.storage.corruptGroups()).isEmpty();
        }
    }

    @Test
    void snapshotFilesAreLinkedAndAreDeletedWithTheirGroup() throws IOException {
        Path table = Files.writeString(directory.resolve("1.sst"), "rows");
        Path store = directory.resolve("store");
        try (TestHost host = new TestHost(new NioDisk(store))) {
            host.group(7).writeHardState(vote(3));
            host.group(7).append(run(1, 1, 1));
            assertThat(store.resolve("group-7")).doesNotExist();
            try (SnapshotSink sink = host.group(7).beginSnapshot(new LogPosition(1, 1), 0, TestHost.MEMBERS)) {
                sink.writeFiles(List.of(SnapshotFile.immutable(table)), () -> {});
                SnapshotInfo taken = sink.commit();
                assertThat(host.open(7).snapshot()).hasValue(taken);
            }
            assertThat(store.resolve("group-7")).isDirectoryContaining("glob:**/file-*.dat");
            assertThatThrownBy(() -> host.storage.delete(7)).hasMessageContaining("it is open");

            host.group(7).close();
            host.storage.delete(7);

            assertThat(store.resolve("group-7")).doesNotExist();
            assertThat(host.storage.isDeleted(7)).isTrue();
            assertThat(host.open(7).hardState()).isEqualTo(vote(3));
        }
    }

    @Test
    void aDeletedSegmentStopsAllGroups() throws IOException {
        TestHost host = new TestHost(disk);
        host.open(0);
        disk.delete("wal-00000000.seg");

        assertThatThrownBy(host.storage::checkIntact).hasMessageContaining("wal-00000000.seg is missing");
        assertThatThrownBy(host.group(0)::sync).isInstanceOf(StorageException.class);
    }

    @Test
    void theTwoStoragesRefuseEachOthersDirectories() throws IOException {
        Disk single = disk.directory("single");
        Disk shared = disk.directory("shared");
        try (FileStorage storage = FileStorage.on(single)) {
            storage.open(TestHost.HOST, TestHost.MEMBERS);
        }
        new TestHost(shared).close();
        operations.clear();

        assertThatThrownBy(() -> new TestHost(single)).hasMessageContaining("open it with FileStorage");
        assertThatThrownBy(() -> FileStorage.on(shared).open(TestHost.HOST, TestHost.MEMBERS))
                .hasMessageContaining("open it with SharedFileStorage");
        assertThat(operations).containsOnly(Operation.READ);
        for (Disk store : List.of(single, shared)) {
            store.delete("identity");
            assertThatThrownBy(() -> new TestHost(store)).isInstanceOf(CorruptionException.class);
            assertThatThrownBy(() -> FileStorage.on(store).open(TestHost.HOST, TestHost.MEMBERS))
                    .isInstanceOf(CorruptionException.class);
        }
    }

    @Test
    void aFullDiskFailsTheStoreOnlyIfANewDirectoryWasNotSynced() {
        AtomicInteger attempts = new AtomicInteger();
        AtomicReference<Disk> root = new AtomicReference<>();
        root.set(new SimulatedDisk("disk", (operation, file) -> {
            if (file.equals("group-0") && attempts.incrementAndGet() <= 2) {
                if (attempts.get() == 2) {
                    root.get().directory(file).createDirectory();
                }
                throw new IOException("No space left on device");
            }
        }));
        TestHost host = new TestHost(root.get());
        host.group(0).append(run(1, 1, 1));

        assertThatThrownBy(() -> host.compact(/* id= */ 0, /* index= */ 1, /* term= */ 1))
                .isInstanceOf(StorageFullException.class);
        host.group(0).sync();
        assertThatThrownBy(() -> host.compact(/* id= */ 0, /* index= */ 1, /* term= */ 1))
                .hasMessageContaining("No space");

        assertThatThrownBy(() -> host.compact(/* id= */ 0, /* index= */ 1, /* term= */ 1))
                .hasMessageContaining("can no longer be used");
    }

    @Test
    void aLargeCatalogIsScrubbedOnlyAFewTimesAMinute() {
        TestHost host = new TestHost(SharedFileStorage.builder(disk));
        IntStream.range(0, 2000).forEach(host::open);
        int readingSteps = 0;

        for (long nanos = 0; nanos < TimeUnit.MINUTES.toNanos(1); ) {
            operations.clear();
            nanos += host.storage.scrub();
            readingSteps += operations.isEmpty() ? 0 : 1;
        }

        assertThat(readingSteps).isBetween(4, 16);
    }

    @Test
    void aCompactionIsDurableOnceItsSegmentIsRetired() {
        TestHost host = new TestHost(disk);
        host.group(0).append(run(1, 1, 20));
        host.group(0).append(run(21, 1, 20));
        host.compact(/* id= */ 0, /* index= */ 20, /* term= */ 1);

        host.collect();

        assertThat(crashAndReopen().runs(0, 21)).containsExactly(run(21, 1, 20));
    }

    @Test
    void aGroupDeletedWhileTheCollectorCopiesItStaysDeleted() throws IOException {
        TestHost host = new TestHost(disk);
        host.group(0).append(run(1, 1, 20));
        host.group(0).close();
        IntStream.rangeClosed(1, 6).forEach(term -> host.group(1).append(run(1, term, 20)));
        duringSync = () -> {
            if (!host.storage.isDeleted(0)) {
                host.storage.delete(0);
            }
        };

        host.collect();

        assertThat(disk.list()).doesNotContain("wal-00000000.seg");
        assertThat(crashAndReopen().runs(0, 1)).isEmpty();
    }
}
