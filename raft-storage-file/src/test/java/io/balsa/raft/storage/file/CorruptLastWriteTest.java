package io.balsa.raft.storage.file;

import static io.balsa.raft.storage.file.fixture.Samples.IDENTITY;
import static io.balsa.raft.storage.file.fixture.Samples.INITIAL_MEMBERSHIP;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.FaultyDisk.Crash;
import io.balsa.raft.storage.file.fixture.Samples;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how both file stores tell a corrupt last write from a torn one by the commit record. */
class CorruptLastWriteTest {

    private static final int GROUP = 7;
    private static final int SEGMENT_BYTES = 4096;
    private static final String TEXT = "precious";
    private static final Membership SOLE_VOTER = Membership.ofVoters(List.of(Member.of(1, "local:1")));
    private static final LogPosition FIRST = new LogPosition(1, 1);
    private static final LogPosition LOST = new LogPosition(2, 2);
    private static final LogPosition UNKNOWN_END = new LogPosition(Long.MAX_VALUE, 2);

    private FaultyDisk disk = new FaultyDisk();
    private Membership members = INITIAL_MEMBERSHIP;

    enum Kind {
        SINGLE,
        SHARED
    }

    private record Opened(Storage storage, StoredState state, Runnable syncRecords) {

        void append(EntryRun run) {
            storage.append(run);
            storage.sync();
        }

        void record(LogPosition committed) {
            storage.writeCommitRecord(new CommitRecord(committed, LogPosition.ZERO));
            syncRecords.run();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFlippedBitAnywhereInACommittedWriteBeginsARepair(Kind kind) {
        Opened store = begin(kind);
        byte[] before = disk.bytes(segment()).clone();
        store.append(Samples.run(2, 2, TEXT));
        store.record(LOST);
        byte[] after = disk.bytes(segment());
        assertThat(after).isNotEqualTo(before);

        for (int at = 0; at < after.length; at++) {
            if (after[at] != (at < before.length ? before[at] : 0)) {
                FaultyDisk corrupt = afterPowerCut(disk);
                corrupt.bytes(segment())[at] ^= 1;

                StoredState state = open(kind, corrupt).state;

                assertThat(state.last()).as("byte %d", at).isEqualTo(FIRST);
                assertThat(state.promised()).as("byte %d", at).isEqualTo(UNKNOWN_END);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCommittedWriteThatLeftNoTraceBeginsARepair(Kind kind) {
        Opened store = begin(kind);
        byte[] before = disk.bytes(segment()).clone();
        store.append(Samples.run(2, 2, TEXT));
        store.record(LOST);
        disk = afterPowerCut(disk);

        disk.replace(segment(), Arrays.copyOf(before, disk.bytes(segment()).length));

        assertThat(open(kind, disk).state.promised()).isEqualTo(UNKNOWN_END);
    }

    @ParameterizedTest
    @EnumSource
    void theLongerLogThatTheLostWriteReplacedDoesNotHideTheLoss(Kind kind) {
        Opened store = begin(kind);
        store.append(Samples.run(2, 1, "a", "b", "c"));
        store.append(Samples.run(2, 2, TEXT));
        store.record(LOST);

        corruptAfterPowerCut();

        assertThat(open(kind, disk).state.promised()).isEqualTo(UNKNOWN_END);
    }

    @ParameterizedTest
    @EnumSource
    void aWriteBeyondTheCommitRecordIsTornEvenOnASoleVoter(Kind kind) {
        members = SOLE_VOTER;
        writeAndCorrupt(kind, FIRST);

        assertThat(inspect(kind).refusals()).isEmpty();
        StoredState state = open(kind, disk).state;

        assertThat(state.last()).isEqualTo(FIRST);
        assertThat(state.promised()).isEqualTo(FIRST);
    }

    @ParameterizedTest
    @EnumSource
    void aSnapshotThatCoversTheWriteMakesItsLossHarmless(Kind kind) {
        members = SOLE_VOTER;
        Opened store = begin(kind);
        store.append(Samples.run(2, 2, TEXT));
        store.record(LOST);
        try (SnapshotSink sink = store.storage.beginSnapshot(LOST, 0, members)) {
            sink.write(Samples.contents(LOST, 100));
            sink.commit();
        }

        corruptAfterPowerCut();
        StoredState state = open(kind, disk).state;

        assertThat(state.last()).isEqualTo(LOST);
        assertThat(state.promised()).isEqualTo(LOST);
    }

    @ParameterizedTest
    @EnumSource
    void theRepairSurvivesACrashAtAnyPointOfTheStart(Kind kind) {
        writeAndCorrupt(kind, LOST);

        boolean cut = true;
        for (int operation = 0; cut; operation++) {
            FaultyDisk running = disk.copy().cutPowerAt(operation);
            try {
                open(kind, running);
                cut = false;
            } catch (FaultyDisk.PowerCut expected) {
                // The disk now holds the state to recover.
            }
            for (Crash mode : Crash.values()) {
                FaultyDisk crashed = running.crash(mode, Samples.seededRandom(operation));
                assertThat(open(kind, crashed).state.promised()).isEqualTo(UNKNOWN_END);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theRepairOutlastsALowerCommitRecordAndEndsWhenTheLeaderHasResentTheLog(Kind kind) {
        writeAndCorrupt(kind, LOST);
        open(kind, disk).record(FIRST);
        disk = afterPowerCut(disk);
        Opened store = open(kind, disk);
        assertThat(store.state.promised()).isEqualTo(UNKNOWN_END);

        store.append(Samples.run(2, 2, TEXT));
        store.storage.finishRepair();
        store.storage.sync();

        assertThat(open(kind, afterPowerCut(disk)).state.promised()).isEqualTo(LOST);
    }

    @ParameterizedTest
    @EnumSource
    void anInspectionReportsTheLossUntilARepairAccountsForIt(Kind kind) {
        writeAndCorrupt(kind, LOST);

        assertThat(inspect(kind).refusals())
                .singleElement()
                .extracting(CorruptionException::index)
                .isEqualTo(2L);
        open(kind, disk);

        assertThat(inspect(kind).refusals()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aSoleVoterIsRefusedUnchangedAndTheWayOutWorks(Kind kind) {
        members = SOLE_VOTER;
        writeAndCorrupt(kind, LOST);
        var contents = disk.contents();
        OfflineStore offline = kind == Kind.SINGLE ? OfflineStore.on(disk) : OfflineStore.on(disk, GROUP);

        assertThatThrownBy(() -> open(kind, disk))
                .isInstanceOf(CorruptionException.class)
                .hasMessageContainingAll(
                        "was durable and committed", "'balsa restore'", "'commits'", "'balsa force-membership'");
        assertThatThrownBy(() -> offline.forceMembership(members)).isInstanceOf(CorruptionException.class);
        assertThat(disk.contents()).isEqualTo(contents);

        disk.remove(FileNames.COMMITS);
        offline.forceMembership(members);

        assertThat(open(kind, disk).state.last()).isEqualTo(new LogPosition(2, 10_002));
    }

    @ParameterizedTest
    @EnumSource
    void aStoreThatHasLostTheCommitsTermTooIsRefused(Kind kind) {
        begin(kind).record(new LogPosition(2, 3));

        assertThatThrownBy(() -> open(kind, afterPowerCut(disk))).isInstanceOf(CorruptionException.class);
    }

    @Test
    void aHostRepairsEachGroupThatLostACommitAndLeavesTheOthersAlone() {
        SharedFileStorage host = host(disk);
        List<Opened> groups = List.of(group(host, 0), group(host, 1), group(host, 2));
        groups.forEach(CorruptLastWriteTest::writeFirst);
        groups.get(0).record(FIRST);
        groups.get(1).storage.append(Samples.run(2, 2, TEXT));
        groups.get(2).append(Samples.run(2, 2, "intact, but behind the corrupt run"));
        groups.subList(1, 3).forEach(group -> group.record(LOST));

        corruptAfterPowerCut();
        SharedFileStorage restarted = host(disk);

        assertThat(List.of(0, 1, 2))
                .map(id -> group(restarted, id).state.promised())
                .containsExactly(FIRST, UNKNOWN_END, UNKNOWN_END);
    }

    private void writeAndCorrupt(Kind kind, LogPosition committed) {
        Opened store = begin(kind);
        store.append(Samples.run(2, 2, TEXT));
        store.record(committed);
        corruptAfterPowerCut();
    }

    private Opened begin(Kind kind) {
        Opened store = open(kind, disk);
        writeFirst(store);
        return store;
    }

    private static void writeFirst(Opened store) {
        store.storage.writeHardState(Samples.voted(2, 1));
        store.append(Samples.run(1, 1, "first"));
    }

    private void corruptAfterPowerCut() {
        disk = afterPowerCut(disk);
        byte[] bytes = disk.bytes(segment());
        bytes[new String(bytes, ISO_8859_1).indexOf(TEXT)] ^= 1;
        disk.replace(segment(), bytes);
    }

    private String segment() {
        return disk.list().stream()
                .filter(name -> name.endsWith(".seg"))
                .sorted()
                .findFirst()
                .orElseThrow();
    }

    private StoreReport inspect(Kind kind) {
        try (StoreInspection inspection =
                StoreInspection.on(disk.copy(), kind == Kind.SHARED ? OptionalInt.of(GROUP) : OptionalInt.empty())) {
            return inspection.verify(StoreInspection.Progress.NONE);
        }
    }

    private Opened open(Kind kind, Disk on) {
        if (kind == Kind.SHARED) {
            return group(host(on), GROUP);
        }
        Storage storage = FileStorage.builder(on).segmentBytes(SEGMENT_BYTES).build();
        return new Opened(storage, storage.open(IDENTITY, members), () -> {});
    }

    private static SharedFileStorage host(Disk on) {
        SharedFileStorage host =
                SharedFileStorage.builder(on).segmentBytes(SEGMENT_BYTES).build();
        host.open(IDENTITY);
        return host;
    }

    private Opened group(SharedFileStorage host, int id) {
        Storage storage = host.group(id);
        return new Opened(storage, storage.open(IDENTITY, members), host::syncCommitRecords);
    }

    private static FaultyDisk afterPowerCut(FaultyDisk running) {
        return running.crash(Crash.LOSE_ALL, Samples.seededRandom(0));
    }
}
