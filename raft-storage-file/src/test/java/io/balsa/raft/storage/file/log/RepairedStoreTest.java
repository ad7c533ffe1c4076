package io.balsa.raft.storage.file.log;

import static io.balsa.raft.storage.file.fixture.Samples.IDENTITY;
import static io.balsa.raft.storage.file.fixture.Samples.INITIAL_MEMBERSHIP;
import static io.balsa.raft.storage.file.fixture.Samples.announced;
import static io.balsa.raft.storage.file.fixture.Samples.entries;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Samples.runOfSize;
import static io.balsa.raft.storage.file.fixture.Samples.seededRandom;
import static io.balsa.raft.storage.file.fixture.Samples.voted;
import static io.balsa.raft.storage.file.fixture.Stores.flip;
import static io.balsa.raft.storage.file.fixture.Stores.receiveSnapshot;
import static io.balsa.raft.storage.file.fixture.Stores.secondSegment;
import static io.balsa.raft.storage.file.fixture.Stores.storageWithRepair;
import static io.balsa.raft.storage.file.fixture.Stores.takeSnapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.OfflineStore;
import io.balsa.raft.storage.file.Recovery;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.FaultyDisk.Crash;
import io.balsa.raft.storage.file.fixture.Stores;
import io.balsa.raft.storage.file.fixture.Workload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("RepairedStoreTest: A store that has lost entries to corruption")
class RepairedStoreTest {

    /** The index that {@code promised()} reports if the store cannot tell where its log ended before the loss. */
    private static final long UNKNOWN_END = Long.MAX_VALUE;

    private static final String FIRST_SEGMENT = FileNames.segment(0);
    private static final LogPosition LAST = new LogPosition(9, 2);
    private static final long SECOND_RECORD = SegmentHeader.BYTES + Stores.recordBytes(1, "a", "b");
    private static final Membership SOLE_VOTER = Membership.ofVoters(List.of(Member.of(1, "http://10.0.0.1:7001")));

    /** A cleanly closed store with nine entries in two segments, and a vote in term 2. */
    private static FaultyDisk store() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = storageWithRepair(disk);
        open(storage);
        storage.writeHardState(voted(1, 1));
        storage.append(run(1, 1, "a", "b"));
        storage.sync();
        storage.append(runOfSize(3, 1, 2000));
        storage.append(runOfSize(4, 1, 1000));
        storage.sync();
        storage.writeHardState(voted(2, 3));
        storage.append(runOfSize(5, 2, 1500));
        storage.sync();
        storage.append(run(6, 2, "f", "g"));
        storage.append(run(8, 2, "h", "i"));
        storage.sync();
        storage.close();
        return disk;
    }

    private static List<LogEntry> allEntries() {
        FileStorage storage = storageWithRepair(store());
        open(storage);
        return entries(storage, LAST.index());
    }

    private static List<String> setAside(FaultyDisk disk) {
        return disk.list().stream().filter(FileNames::isSetAside).sorted().toList();
    }

    @Test
    @DisplayName("ends before the corruption, and records how far its log reached")
    void recordsItsFormerEnd() {
        FaultyDisk disk = store();
        flip(disk, FIRST_SEGMENT, SECOND_RECORD + 100);
        FileStorage storage = storageWithRepair(disk);

        StoredState found = open(storage);

        // The corrupt record began at index 3, so two entries are left. promised() is where the log ended before.
        assertThat(found.last()).isEqualTo(new LogPosition(2, 1));
        assertThat(found.promised()).isEqualTo(LAST);
        assertThat(found.hardState()).as("the term and vote survive").isEqualTo(voted(2, 3));
        assertThat(entries(storage, 2)).isEqualTo(allEntries().subList(0, 2));
        Recovery.Mending repair = storage.recovery().flatMap(Recovery::repair).orElseThrow();
        assertThat(repair.promised()).isEqualTo(LAST);
        assertThat(repair.damage().orElseThrow())
                .as("the description of the corruption")
                .contains(FIRST_SEGMENT, "log index 3");
        assertThat(repair.setAside())
                .as("the files that keep the removed data of both segments")
                .containsExactlyElementsOf(setAside(disk))
                .hasSize(2);
    }

    @Test
    void isRepairedOrRefusedAsTheSettingSays() {
        FaultyDisk disk = store();
        flip(disk, FIRST_SEGMENT, SECOND_RECORD + 100);
        FileStorage.Builder builder = FileStorage.builder(disk).segmentBytes(Workload.SEGMENT_BYTES);

        FileStorage off = builder.repairFromPeers(false).build();
        FileStorage on = builder.repairFromPeers(true).build();

        assertThatThrownBy(() -> open(off)).isInstanceOf(CorruptionException.class);
        assertThat(open(on).promised()).isEqualTo(LAST);
    }

    @Test
    @DisplayName("keeps the corrupt files until the lost entries are appended again, and then deletes them")
    void isRepaired() {
        FaultyDisk disk = store();
        byte[] before = disk.bytes(FIRST_SEGMENT).clone();
        flip(disk, FIRST_SEGMENT, SECOND_RECORD + 100);
        FileStorage storage = storageWithRepair(disk);
        open(storage);
        storage.append(runOfSize(3, 1, 2000));
        storage.sync();
        storage.close();

        FileStorage again = storageWithRepair(disk);
        StoredState partlyRepaired = open(again);
        assertThat(partlyRepaired.last()).isEqualTo(new LogPosition(3, 1));
        assertThat(partlyRepaired.promised()).isEqualTo(LAST);
        assertThat(setAside(disk)).hasSize(2);
        before[(int) SECOND_RECORD + 100] ^= 0x10;
        assertThat(disk.bytes(FIRST_SEGMENT + FileNames.SET_ASIDE)).isEqualTo(before);
        again.append(runOfSize(4, 1, 1000));
        again.append(runOfSize(5, 2, 1500));
        again.append(run(6, 2, "f", "g", "h", "i"));
        again.sync();
        again.close();

        FileStorage whole = storageWithRepair(disk);
        StoredState repaired = open(whole);
        assertThat(repaired.promised()).isEqualTo(LAST).isEqualTo(repaired.last());
        assertThat(entries(whole, 9)).isEqualTo(allEntries());
        assertThat(whole.recovery().flatMap(Recovery::repair)).isEmpty();
        assertThat(disk.list()).noneMatch(FileNames::isSetAside).doesNotContain(FileNames.REPAIR_MARKER);
    }

    @Test
    @DisplayName("records an unknown end in its current term if the end of the log is lost")
    void recordsAnUnknownEnd() {
        FaultyDisk disk = store();
        String second = secondSegment(disk);
        disk.replace(
                second, Arrays.copyOf(disk.bytes(second), SegmentHeader.BYTES + (int) RecordHeader.recordBytes(1600)));

        StoredState found = open(storageWithRepair(disk));

        assertThat(found.promised()).isEqualTo(new LogPosition(UNKNOWN_END, 2));
    }

    @Test
    @DisplayName("continues in a new segment if the next one is corrupt or missing")
    void corruptSegmentHeader() {
        FaultyDisk corrupt = store();
        FaultyDisk missing = store();
        String second = secondSegment(corrupt);
        flip(corrupt, second, 20);
        missing.remove(second);

        for (FaultyDisk disk : List.of(corrupt, missing)) {
            FileStorage storage = storageWithRepair(disk);
            StoredState found = open(storage);
            assertThat(found.last().term()).isEqualTo(1);
            assertThat(entries(storage, found.last().index()))
                    .isEqualTo(allEntries().subList(0, (int) found.last().index()));
            storage.append(runOfSize(found.last().index() + 1, 3, 10));
            storage.sync();
            storage.close();
            assertThat(open(storageWithRepair(disk)).last())
                    .isEqualTo(new LogPosition(found.last().index() + 1, 3));
        }
        assertThat(open(storageWithRepair(storeWithCorruptHeader(second))).promised())
                .isEqualTo(LAST);
    }

    private static FaultyDisk storeWithCorruptHeader(String file) {
        FaultyDisk disk = store();
        flip(disk, file, 20);
        return disk;
    }

    @Test
    @DisplayName("restarts its log if the first segment header is lost")
    void restartsItsLog() {
        FaultyDisk disk = store();
        flip(disk, FIRST_SEGMENT, 20);
        FileStorage storage = storageWithRepair(disk);

        StoredState found = open(storage);

        assertThat(found.last()).isEqualTo(LogPosition.ZERO);
        assertThat(found.promised()).isEqualTo(LAST);
        assertThat(found.hardState()).isEqualTo(voted(2, 3));
        storage.append(run(1, 1, "a", "b"));
        storage.sync();
        storage.close();
        assertThat(open(storageWithRepair(disk)).last()).isEqualTo(new LogPosition(2, 1));
    }

    /** A store with five entries, whose log is compacted up to a snapshot at entry 4. */
    private static FaultyDisk compactedStore() {
        return compactedStore(INITIAL_MEMBERSHIP);
    }

    /** The snapshot names several voters, whatever the initial membership. */
    private static FaultyDisk compactedStore(Membership initial) {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = storageWithRepair(disk);
        storage.open(IDENTITY, initial);
        storage.writeHardState(voted(1, 1));
        storage.append(runOfSize(1, 1, 2000));
        storage.append(runOfSize(2, 1, 3000));
        storage.append(runOfSize(3, 1, 3000));
        storage.append(runOfSize(4, 1, 3000));
        storage.append(run(5, 1, "e"));
        storage.sync();
        LogPosition covered = new LogPosition(4, 1);
        assertThat(takeSnapshot(storage, covered, 30)).isEqualTo(announced(covered, 30));
        storage.compact(4);
        storage.sync();
        storage.close();
        return disk;
    }

    @Test
    @DisplayName("discards its log if the snapshot before it is corrupt, and records where the log ended")
    void corruptSnapshot() {
        FaultyDisk disk = compactedStore();
        flip(disk, FileNames.snapshot(new LogPosition(4, 1)), 530);
        FileStorage storage = storageWithRepair(disk);

        StoredState found = open(storage);

        assertThat(found.snapshot()).isEmpty();
        assertThat(found.last()).isEqualTo(LogPosition.ZERO);
        assertThat(found.promised()).isEqualTo(new LogPosition(5, 1));
        LogPosition covered = new LogPosition(7, 2);
        storage.installSnapshot(receiveSnapshot(storage, covered, 40));
        storage.sync();
        storage.close();
        StoredState repaired = open(storageWithRepair(disk));
        assertThat(repaired.last()).isEqualTo(covered).isEqualTo(repaired.promised());
        assertThat(disk.list()).doesNotContain(FileNames.REPAIR_MARKER);
    }

    @Test
    @DisplayName("is repaired if only the header of its corrupt snapshot names its peers")
    void peersInACorruptSnapshot() {
        Membership alone = Membership.ofVoters(List.of(new Member(IDENTITY.node(), "http://10.0.0.1:7001")));
        FaultyDisk disk = compactedStore(alone);
        flip(disk, FileNames.snapshot(new LogPosition(4, 1)), 530);

        StoredState found = storageWithRepair(disk).open(IDENTITY, alone);

        assertThat(found.last()).isEqualTo(LogPosition.ZERO);
        assertThat(found.promised()).isEqualTo(new LogPosition(5, 1));
    }

    @Test
    @DisplayName("is refused if the only header that named its peers is corrupt")
    void peersInACorruptHeader() {
        Membership alone = Membership.ofVoters(List.of(new Member(IDENTITY.node(), "http://10.0.0.1:7001")));
        FaultyDisk disk = compactedStore(alone);
        flip(disk, FileNames.snapshot(new LogPosition(4, 1)), 100);
        FaultyDisk before = disk.copy();

        assertThatThrownBy(() -> storageWithRepair(disk).open(IDENTITY, alone)).isInstanceOf(CorruptionException.class);
        assertThat(disk.contents()).isEqualTo(before.contents());
    }

    @Test
    @DisplayName("still records its original end after a second loss")
    void twoLosses() {
        FaultyDisk disk = store();
        flip(disk, secondSegment(disk), SegmentHeader.BYTES + 100);
        flip(disk, FIRST_SEGMENT, SECOND_RECORD + 100);
        LogPosition first = open(storageWithRepair(disk.copy())).promised();
        FileStorage storage = storageWithRepair(disk);
        open(storage);
        storage.append(runOfSize(3, 1, 100));
        storage.append(runOfSize(4, 1, 100));
        storage.sync();
        storage.close();
        flip(disk, FIRST_SEGMENT, SECOND_RECORD + 70);

        StoredState found = open(storageWithRepair(disk));

        assertThat(found.last()).isEqualTo(new LogPosition(2, 1));
        assertThat(found.promised()).isEqualTo(first).isEqualTo(LAST);
    }

    @Test
    @DisplayName("records an unknown end in the current term if the repair marker is corrupt too")
    void corruptMarker() {
        FaultyDisk disk = store();
        flip(disk, FIRST_SEGMENT, SECOND_RECORD + 100);
        open(storageWithRepair(disk));
        FaultyDisk crashed = disk.crash(Crash.PROCESS_ONLY, new Random(0));
        flip(crashed, FileNames.REPAIR_MARKER, 100);
        FileStorage storage = storageWithRepair(crashed);
        assertThat(open(storage).promised()).isEqualTo(new LogPosition(UNKNOWN_END, 2));
        storage.writeHardState(voted(5, 2));
        storage.sync();
        storage.close();

        assertThat(open(storageWithRepair(crashed)).promised()).isEqualTo(new LogPosition(UNKNOWN_END, 2));
    }

    @Test
    @DisplayName("records that a repair of unknown extent has ended, and then deletes the corrupt files")
    void finishedRepair() {
        FaultyDisk disk = store();
        flip(disk, secondSegment(disk), 20);
        open(storageWithRepair(disk));
        FaultyDisk crashed = disk.crash(Crash.PROCESS_ONLY, new Random(0));
        flip(crashed, FileNames.REPAIR_MARKER, 100);
        FileStorage storage = storageWithRepair(crashed);
        assertThat(open(storage).promised().index()).isEqualTo(UNKNOWN_END);

        storage.finishRepair();
        FaultyDisk restarted = crashed.crash(Crash.LOSE_ALL, new Random(0));

        StoredState found = open(storageWithRepair(restarted));
        assertThat(found.promised()).isEqualTo(found.last());
        assertThat(restarted.contents().keySet()).noneMatch(FileNames::isSetAside);
    }

    @Test
    @DisplayName("is refused if it is the only voter")
    void soleVoter() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = storageWithRepair(disk);
        storage.open(IDENTITY, SOLE_VOTER);
        storage.append(run(1, 1, "a"));
        storage.sync();
        storage.append(run(2, 1, "b"));
        storage.sync();
        storage.close();
        flip(disk, FIRST_SEGMENT, SegmentHeader.BYTES + 60);
        FaultyDisk before = disk.copy();

        assertThatThrownBy(() -> storageWithRepair(disk).open(IDENTITY, SOLE_VOTER))
                .isInstanceOf(CorruptionException.class);
        assertThat(disk.contents()).isEqualTo(before.contents());
    }

    @Test
    @DisplayName("is refused if term and vote are lost too")
    void hardStateLost() {
        FaultyDisk disk = store();
        flip(disk, FIRST_SEGMENT, SECOND_RECORD + 100);
        flip(disk, FileNames.HARD_STATE, 100);
        flip(disk, FileNames.HARD_STATE, HardStateFile.SLOT_DISTANCE + 100L);

        assertThatThrownBy(() -> open(storageWithRepair(disk)))
                .hasMessageContaining("both term and vote slots are corrupt");
    }

    @Test
    @DisplayName("refuses a forced membership")
    void refusesAForcedMembership() {
        FaultyDisk disk = store();
        flip(disk, FIRST_SEGMENT, SECOND_RECORD + 100);
        open(storageWithRepair(disk));
        FaultyDisk crashed = disk.crash(Crash.PROCESS_ONLY, new Random(0));

        assertThatThrownBy(() -> OfflineStore.on(crashed).forceMembership(SOLE_VOTER))
                .hasMessageContaining("choose another survivor");
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource(Crash.class)
    @DisplayName("keeps its former end and its vote if the power is cut at any step of the repair")
    void everyOperation(Crash mode) {
        List<FaultyDisk> stores = new ArrayList<>();
        for (long position : new long[] {20, SegmentHeader.BYTES + 60, SECOND_RECORD + 100}) {
            FaultyDisk disk = store();
            flip(disk, FIRST_SEGMENT, position);
            stores.add(disk);
        }
        stores.add(storeWithCorruptHeader(secondSegment(store())));
        FaultyDisk missing = store();
        missing.remove(secondSegment(missing));
        stores.add(missing);
        FaultyDisk snapshot = compactedStore();
        flip(snapshot, FileNames.snapshot(new LogPosition(4, 1)), 530);
        stores.add(snapshot);

        int cuts = stores.stream()
                .mapToInt(corrupt -> cutPowerAtEachStep(corrupt, mode))
                .sum();

        assertThat(cuts).isGreaterThan(100);
    }

    private static int cutPowerAtEachStep(FaultyDisk corrupt, Crash mode) {
        StoredState expected = open(storageWithRepair(corrupt.copy()));
        for (int operation = 0; ; operation++) {
            FaultyDisk disk = corrupt.copy().cutPowerAt(operation);
            boolean cut = Stores.endsInPowerCut(() -> open(storageWithRepair(disk)));
            FaultyDisk crashed = disk.crash(mode, seededRandom(operation));
            FileStorage storage = storageWithRepair(crashed);
            StoredState found = open(storage);
            String what = "cut at operation " + operation + " of " + disk.trace();
            assertThat(found.promised()).as(what).isEqualTo(expected.promised());
            assertThat(found.hardState()).as(what).isEqualTo(expected.hardState());
            assertThat(found.last()).as(what).isEqualTo(expected.last());
            assertThat(entries(storage, found.base().index() + 1, found.last().index()))
                    .as(what)
                    .isEqualTo(expectedEntries(found));
            FaultyDisk twice = crashed.crash(Crash.LOSE_ALL, new Random(0));
            assertThat(open(storageWithRepair(twice)))
                    .as("after a second recovery, " + what)
                    .isEqualTo(found);
            if (!cut) {
                return operation;
            }
        }
    }

    private static List<LogEntry> expectedEntries(StoredState found) {
        return allEntries().subList(0, (int) found.last().index());
    }
}
