package io.balsa.raft.storage.file;

import static io.balsa.raft.storage.file.directory.FileNames.COMMITS;
import static io.balsa.raft.storage.file.fixture.Samples.IDENTITY;
import static io.balsa.raft.storage.file.fixture.Samples.INITIAL_MEMBERSHIP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.directory.CommitFile;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.FaultyDisk.Crash;
import io.balsa.raft.storage.file.fixture.GoldenFiles;
import io.balsa.raft.storage.file.fixture.Samples;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the commit record and the start of a repair in both file stores. */
class CommitRecordTest {

    private static final int GROUP = 7;
    private static final int BLOCK_BYTES = 4096;
    private static final LogPosition PROMISED = new LogPosition(Long.MAX_VALUE, 2);
    private static final CommitRecord CONTRADICTED = new CommitRecord(new LogPosition(5, 2), new LogPosition(9, 3));

    private final FaultyDisk disk = new FaultyDisk();

    enum Kind {
        SINGLE,
        SHARED
    }

    private record Opened(Storage storage, StoredState state, Runnable syncRecords) {

        void write(CommitRecord record) {
            storage.writeCommitRecord(record);
            syncRecords.run();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aCrashAtAnyPointLeavesTheOldRecordOrTheNewOne(Kind kind) {
        List<CommitRecord> records = List.of(CommitRecord.NONE, committed(1), committed(2), CONTRADICTED, committed(9));
        AtomicInteger done = new AtomicInteger();

        crashEverywhere(
                disk,
                running -> {
                    done.set(0);
                    Opened store = open(kind, running);
                    for (CommitRecord record : records.subList(1, records.size())) {
                        store.write(record);
                        done.incrementAndGet();
                    }
                },
                crashed -> assertThat(recordOn(kind, crashed))
                        .isIn(records.stream().skip(done.get()).limit(2).toList()));
    }

    @ParameterizedTest
    @EnumSource
    void aFailedSyncStopsTheStoreAndTheNextStartMakesWhatItReadsDurable(Kind kind) {
        Opened store = open(kind, disk);
        store.write(committed(1));
        disk.failAt(disk.trace().size() + 2);

        assertThatThrownBy(() -> store.write(committed(2))).isInstanceOf(StorageException.class);
        FaultyDisk restarted = disk.crash(Crash.PROCESS_ONLY, Samples.seededRandom(0));

        assertThatThrownBy(store.storage::checkIntact).isInstanceOf(StorageException.class);
        assertThat(recordOn(kind, restarted)).isEqualTo(committed(2));
        assertThat(recordOn(kind, afterPowerCut(restarted))).isEqualTo(committed(2));
    }

    @ParameterizedTest
    @EnumSource
    void aContradictionIsRecordedOnAFullDiskAndSurvivesOneCorruptCopy(Kind kind) {
        Storage storage = open(kind, disk).storage;
        disk.limitFreeSpace(0);

        storage.writeCommitRecord(CONTRADICTED);

        for (int at = 0; at < 2 * BLOCK_BYTES; at += at % BLOCK_BYTES < 64 ? 4 : BLOCK_BYTES - 64) {
            FaultyDisk corrupt = afterPowerCut(disk);
            corrupt.bytes(COMMITS)[at] ^= 1;
            assertThat(recordOn(kind, corrupt)).as("byte %d", at).isEqualTo(CONTRADICTED);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aStoreWithAnUnusableFileStartsWithoutARecordAndKeepsTheNext(Kind kind) {
        open(kind, disk).write(CONTRADICTED);
        byte[] garbage = new byte[5 * BLOCK_BYTES + 1];
        Samples.seededRandom(1).nextBytes(garbage);

        for (byte[] contents : List.of(new byte[0], Arrays.copyOf(disk.bytes(COMMITS), 40), garbage)) {
            FaultyDisk corrupt = disk.copy();
            corrupt.replace(COMMITS, contents);
            Opened store = open(kind, corrupt);

            assertThat(store.storage.commitRecord()).isEqualTo(CommitRecord.NONE);
            store.write(committed(1));
            assertThat(recordOn(kind, afterPowerCut(corrupt))).isEqualTo(committed(1));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aTruncatedCopyDoesNotReturnToHideALaterRecord(Kind kind) {
        open(kind, disk).write(CONTRADICTED);
        FaultyDisk truncated = disk.copy();
        truncated.replace(COMMITS, Arrays.copyOf(disk.bytes(COMMITS), 100));

        open(kind, truncated).write(committed(1));

        assertThat(recordOn(kind, afterPowerCut(truncated))).isEqualTo(committed(1));
    }

    @ParameterizedTest
    @EnumSource
    void anEarlierReleasesStoreOpensOnAFullDiskAndGetsItsRecordLater(Kind kind) {
        open(kind, disk);
        FaultyDisk full = disk.copy();
        full.remove(COMMITS);
        full.limitFreeSpace(0);
        Opened store = open(kind, full);

        assertThatThrownBy(() -> store.write(CONTRADICTED)).isInstanceOf(StorageFullException.class);
        store.syncRecords.run();
        full.removeSpaceLimit();
        store.write(CONTRADICTED);

        assertThat(recordOn(kind, afterPowerCut(full))).isEqualTo(CONTRADICTED);
    }

    @ParameterizedTest
    @EnumSource
    void aNewStoreInAHalfEmptiedDirectoryHasNoRecord(Kind kind) {
        open(kind, disk).write(CONTRADICTED);
        FaultyDisk emptied = new FaultyDisk();

        emptied.replace(COMMITS, disk.bytes(COMMITS));

        assertThat(recordOn(kind, emptied)).isEqualTo(CommitRecord.NONE);
    }

    @ParameterizedTest
    @EnumSource
    void anInspectionReadsTheRecord(Kind kind) {
        open(kind, disk).write(CONTRADICTED);

        try (StoreInspection inspection =
                StoreInspection.on(disk.copy(), kind == Kind.SHARED ? OptionalInt.of(GROUP) : OptionalInt.empty())) {
            assertThat(inspection.commitRecord()).isEqualTo(CONTRADICTED);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRepairIsDurableNoLaterThanTheNextEntry(Kind kind) {
        openAsItIs(kind, disk);

        crashEverywhere(
                disk,
                running -> {
                    Storage storage = openAsItIs(kind, running).storage;
                    storage.writeHardState(Samples.voted(2, 2));
                    storage.sync();
                    storage.beginRepair(PROMISED);
                    storage.beginRepair(new LogPosition(1, 1)); // must not lower the position
                    assertThat(storage.replaceInitialMembership(INITIAL_MEMBERSHIP))
                            .isFalse();
                    storage.append(Samples.run(1, 2, "a"));
                    storage.sync();
                },
                crashed ->
                        assertThat(openAsItIs(kind, crashed).state.promised()).isIn(LogPosition.ZERO, PROMISED));
    }

    @Test
    void aReopenedGroupSeesItsLatestRecordAndClosingTheHostSyncsIt() {
        try (SharedFileStorage host = host(disk)) {
            try (Storage group = group(host, GROUP)) {
                group.writeCommitRecord(committed(1));
            }

            assertThat(group(host, GROUP).commitRecord()).isEqualTo(committed(1));
        }
        assertThat(recordOn(Kind.SHARED, afterPowerCut(disk))).isEqualTo(committed(1));
    }

    @Test
    void aRecreatedGroupHasNoRecordEvenIfTheFileStillHoldsTheOldOne() {
        SharedFileStorage host = host(disk);
        try (Storage group = group(host, GROUP)) {
            group.writeCommitRecord(CONTRADICTED);
        }

        host.delete(GROUP);
        Storage afterCrash = host(afterPowerCut(disk)).group(GROUP);
        afterCrash.open(new NodeIdentity(IDENTITY.cluster(), IDENTITY.node(), 2), INITIAL_MEMBERSHIP);

        assertThat(afterCrash.commitRecord()).isEqualTo(CommitRecord.NONE);
        assertThat(group(host, GROUP).commitRecord()).isEqualTo(CommitRecord.NONE);
    }

    @Test
    void manyGroupsShareTheirSyncsAndNeedNoDiskSpace() {
        SharedFileStorage host = host(disk);
        List<Storage> groups =
                IntStream.range(0, 200).mapToObj(id -> group(host, id)).toList();
        disk.limitFreeSpace(0);
        disk.trace().clear();

        groups.forEach(group -> group.beginRepair(PROMISED));
        groups.forEach(Storage::sync);
        groups.forEach(group -> group.writeCommitRecord(committed(1)));
        host.syncCommitRecords();

        assertThat(disk.trace()).filteredOn(step -> step.startsWith("force")).hasSize(3);
        assertThat(group(host(afterPowerCut(disk)), 199).commitRecord()).isEqualTo(committed(1));
    }

    @Test
    void oneBusyGroupOfTenThousandCostsOneBlockAndIdleOnesNothing() throws IOException {
        try (CommitFile file = new CommitFile(disk, 1)) {
            IntStream.range(0, 10_000).forEach(group -> file.put(group, 1, committed(group)));
            file.syncUnlessFull();
            disk.trace().clear();

            file.put(5_000, 1, committed(5_001));
            file.syncUnlessFull();
            file.put(1, 1, committed(1));
            file.syncUnlessFull();
        }

        assertThat(disk.trace())
                .filteredOn(step -> !step.startsWith("preallocate"))
                .containsExactly("write 4096 to commits", "force commits");
    }

    @Test
    void theFileHasItsGoldenBytesWhichOnlyItsOwnStoreAccepts() throws IOException {
        Opened store = open(Kind.SHARED, disk);

        store.write(CONTRADICTED);
        store.write(committed(10));

        GoldenFiles.assertGolden(COMMITS, disk.bytes(COMMITS));
        assertThat(recordOn(Kind.SHARED, disk.copy())).isEqualTo(committed(10));
        try (CommitFile foreign = new CommitFile(disk, 2)) {
            assertThat(foreign.get(GROUP, IDENTITY.storeId())).isEqualTo(CommitRecord.NONE);
        }
    }

    /** Cuts the power at each operation of the work and after the last, in each crash mode. */
    private static void crashEverywhere(FaultyDisk before, Consumer<FaultyDisk> work, Consumer<FaultyDisk> verify) {
        boolean cut = true;
        for (int operation = 0; cut; operation++) {
            FaultyDisk running = before.copy().cutPowerAt(operation);
            try {
                work.accept(running);
                cut = false;
            } catch (FaultyDisk.PowerCut expected) {
                // The disk now holds the state to recover.
            }
            for (Crash mode : Crash.values()) {
                verify.accept(running.crash(mode, Samples.seededRandom(operation)));
            }
        }
    }

    private static Opened open(Kind kind, Disk disk) {
        Opened store = openAsItIs(kind, disk);
        fillIfEmpty(store.storage, store.state);
        return store;
    }

    /** Appends the entries that the tests record as committed. A log without them would count as corrupt. */
    private static void fillIfEmpty(Storage storage, StoredState state) {
        if (state.last().index() == 0) {
            storage.writeHardState(Samples.voted(4, 2));
            storage.append(Samples.run(1, 4, "abcdefghij".split("", 10)));
            storage.sync();
        }
    }

    private static Opened openAsItIs(Kind kind, Disk disk) {
        if (kind == Kind.SINGLE) {
            Storage storage =
                    FileStorage.builder(disk).segmentBytes(BLOCK_BYTES).build();
            return new Opened(storage, Samples.open(storage), () -> {});
        }
        SharedFileStorage host = host(disk);
        Storage storage = host.group(GROUP);
        return new Opened(storage, Samples.open(storage), host::syncCommitRecords);
    }

    private static SharedFileStorage host(Disk disk) {
        SharedFileStorage host =
                SharedFileStorage.builder(disk).segmentBytes(BLOCK_BYTES).build();
        host.open(IDENTITY);
        return host;
    }

    private static Storage group(SharedFileStorage host, int id) {
        Storage group = host.group(id);
        fillIfEmpty(group, Samples.open(group));
        return group;
    }

    private static CommitRecord recordOn(Kind kind, Disk disk) {
        return open(kind, disk).storage.commitRecord();
    }

    private static FaultyDisk afterPowerCut(FaultyDisk disk) {
        return disk.crash(Crash.LOSE_ALL, Samples.seededRandom(0));
    }

    private static CommitRecord committed(long index) {
        return new CommitRecord(new LogPosition(index, 4), LogPosition.ZERO);
    }
}
