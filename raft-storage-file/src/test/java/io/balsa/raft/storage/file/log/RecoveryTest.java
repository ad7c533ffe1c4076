package io.balsa.raft.storage.file.log;

import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Samples.runOfSize;
import static io.balsa.raft.storage.file.fixture.Samples.seededRandom;
import static io.balsa.raft.storage.file.fixture.Samples.voted;
import static io.balsa.raft.storage.file.fixture.Stores.endsInPowerCut;
import static io.balsa.raft.storage.file.fixture.Stores.flip;
import static io.balsa.raft.storage.file.fixture.Stores.receiveSnapshot;
import static io.balsa.raft.storage.file.fixture.Stores.recordBytes;
import static io.balsa.raft.storage.file.fixture.Stores.storageWithoutRepair;
import static io.balsa.raft.storage.file.fixture.Stores.takeSnapshot;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.Recovery;
import io.balsa.raft.storage.file.Recovery.Snapshots;
import io.balsa.raft.storage.file.Recovery.Tail;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.FaultyDisk.Crash;
import io.balsa.raft.storage.file.fixture.Samples;
import io.balsa.raft.storage.file.fixture.Workload;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("RecoveryTest: The recovery report")
class RecoveryTest {

    private static final String FIRST_SEGMENT = FileNames.segment(0);

    private static Recovery reportOfNewStore() {
        return new Recovery(
                /* founded= */ true,
                /* closed= */ false,
                /* slotLost= */ false,
                /* segments= */ 1,
                /* runs= */ 0,
                new Tail(/* cutRuns= */ 0, /* cutBytes= */ 0, /* rewrittenBytes= */ 0),
                /* deletedSegments= */ 0,
                /* deletedFiles= */ 0,
                Snapshots.NONE,
                Optional.empty());
    }

    private static Recovery recoveryOf(FaultyDisk disk) {
        FileStorage storage = storageWithoutRepair(disk);
        open(storage);
        Recovery recovery = storage.recovery().orElseThrow();
        storage.close();
        return recovery;
    }

    /** A store that is still open. It has a vote, a batch of one run, and a batch of two runs. */
    private static FaultyDisk twoBatches() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = storageWithoutRepair(disk);
        open(storage);
        storage.writeHardState(voted(1, 1));
        storage.append(run(1, 1, "a", "b"));
        storage.sync();
        storage.append(run(3, 1, "c"));
        storage.append(run(4, 1, "d"));
        storage.sync();
        return disk;
    }

    @Test
    @DisplayName("is available once the store is open, and after it is closed")
    void isAvailableOnceOpen() {
        FileStorage storage = storageWithoutRepair(new FaultyDisk());
        assertThat(storage.recovery()).isEmpty();

        open(storage);

        assertThat(storage.recovery()).hasValue(reportOfNewStore());
        storage.close();
        assertThat(storage.recovery()).hasValue(reportOfNewStore());
    }

    @Test
    @DisplayName("shows no cleanup after a clean close")
    void nothingAfterAClose() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = storageWithoutRepair(disk);
        open(storage);
        storage.append(run(1, 1, "a"));
        storage.append(runOfSize(2, 1, 4000));
        storage.close();

        assertThat(recoveryOf(disk))
                .isEqualTo(new Recovery(
                        /* founded= */ false,
                        /* closed= */ true,
                        /* slotLost= */ false,
                        /* segments= */ 2,
                        /* runs= */ 2,
                        new Tail(0, 0, 0),
                        /* deletedSegments= */ 0,
                        /* deletedFiles= */ 0,
                        Snapshots.NONE,
                        Optional.empty()));
    }

    @Test
    @DisplayName("shows the last batch as rewritten if no record marks it as durable")
    void lastBatchRewritten() {
        Recovery recovery = recoveryOf(twoBatches().crash(Crash.LOSE_ALL, new Random(0)));

        long lastBatch = recordBytes(3, "c") + recordBytes(4, "d");
        assertThat(recovery)
                .isEqualTo(new Recovery(
                        /* founded= */ false,
                        /* closed= */ false,
                        /* slotLost= */ false,
                        /* segments= */ 1,
                        /* runs= */ 3,
                        new Tail(0, 0, lastBatch),
                        /* deletedSegments= */ 0,
                        /* deletedFiles= */ 0,
                        Snapshots.NONE,
                        Optional.empty()));
    }

    @Test
    @DisplayName("shows a truncated torn tail, with the number of runs in it")
    void tornTail() {
        FaultyDisk disk = twoBatches().crash(Crash.LOSE_ALL, new Random(0));
        long lastBatch = SegmentHeader.BYTES + recordBytes(1, "a", "b");
        flip(disk, FIRST_SEGMENT, lastBatch + RecordHeader.BYTES + 30);

        Recovery recovery = recoveryOf(disk);

        assertThat(recovery.runs()).isEqualTo(1);
        assertThat(recovery.cutRuns()).isEqualTo(2);
        assertThat(recovery.cutBytes())
                .isBetween(recordBytes(3, "c") + RecordHeader.BYTES, recordBytes(3, "c") + recordBytes(4, "d"));
        assertThat(recoveryOf(disk).cutBytes()).as("the next time").isZero();
    }

    @Test
    @DisplayName("shows truncated bytes but no run if the last record's header is torn")
    void tornHeader() {
        FaultyDisk disk = twoBatches().crash(Crash.LOSE_ALL, new Random(0));
        flip(disk, FIRST_SEGMENT, SegmentHeader.BYTES + recordBytes(1, "a", "b") + recordBytes(3, "c") + 20);

        Recovery recovery = recoveryOf(disk);

        assertThat(recovery.runs()).isEqualTo(2);
        assertThat(recovery.cutRuns()).isZero();
        assertThat(recovery.cutBytes()).isPositive();
    }

    @Test
    @DisplayName("shows a corrupt hard-state slot")
    void slotLost() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = storageWithoutRepair(disk);
        open(storage);
        storage.writeHardState(voted(1, 1));
        storage.close();
        flip(disk, FileNames.HARD_STATE, 100);

        assertThat(recoveryOf(disk).slotLost()).isTrue();
        assertThat(recoveryOf(disk).slotLost()).as("the slot was repaired").isFalse();
    }

    @Test
    @DisplayName("shows the newest snapshot, and the corrupt and partial ones")
    void snapshots() {
        FaultyDisk disk = twoBatches().crash(Crash.LOSE_ALL, new Random(0));
        FileStorage storage = storageWithoutRepair(disk);
        open(storage);
        takeSnapshot(storage, new LogPosition(2, 1), 0);
        takeSnapshot(storage, new LogPosition(4, 1), 0);
        storage.receiveSnapshot(Samples.announced(new LogPosition(9, 1), 10)).close();
        storage.close();
        flip(disk, FileNames.snapshot(new LogPosition(4, 1)), 100);

        Snapshots report = recoveryOf(disk).snapshots();

        assertThat(report.newest()).hasValue(new LogPosition(2, 1));
        assertThat(report.damaged()).singleElement().asString().contains("the snapshot header is corrupt");
        assertThat(report.logRestarted()).isFalse();
        assertThat(report.part()).hasValue(new LogPosition(9, 1));
        assertThat(report.deleted()).isEqualTo(1);
        assertThat(recoveryOf(disk).snapshots())
                .as("the next time")
                .isEqualTo(new Snapshots(
                        Optional.of(new LogPosition(2, 1)),
                        List.of(),
                        /* logRestarted= */ false,
                        Optional.of(new LogPosition(9, 1)),
                        0));
    }

    @Test
    @DisplayName("shows a log that restarted after a snapshot, and the deletion of an older partial snapshot")
    void logRestarted() {
        FaultyDisk disk = twoBatches().crash(Crash.LOSE_ALL, new Random(0));
        FileStorage storage = storageWithoutRepair(disk);
        open(storage);
        LogPosition last = new LogPosition(9, 2);
        receiveSnapshot(storage, last, 10);
        storage.receiveSnapshot(Samples.announced(new LogPosition(8, 2), 10)).close();
        storage.close();

        assertThat(recoveryOf(disk).snapshots())
                .isEqualTo(new Snapshots(Optional.of(last), List.of(), /* logRestarted= */ true, Optional.empty(), 1));
        assertThat(recoveryOf(disk).snapshots())
                .as("the next time")
                .isEqualTo(new Snapshots(Optional.of(last), List.of(), /* logRestarted= */ false, Optional.empty(), 0));
    }

    @Test
    @DisplayName("shows every possible outcome at least once when two scripts crash at each operation")
    @Tag("long")
    void everyOutcomeOccurs() {
        Map<String, Integer> seen = new TreeMap<>();
        for (Crash mode : Crash.values()) {
            countOutcomesOfCrashes(seen, mode, Workload::runLogScript);
            countOutcomesOfCrashes(seen, mode, Workload::runSnapshotScript);
        }
        System.out.println("recoveries: " + seen);
        assertThat(seen)
                .containsOnlyKeys(
                        "all",
                        "created",
                        "closed",
                        "slot lost",
                        "runs cut",
                        "bytes cut",
                        "bytes rewritten",
                        "segments deleted",
                        "files deleted",
                        "snapshot found",
                        "snapshots deleted",
                        "log restarted",
                        "part kept");
    }

    private static void countOutcomesOfCrashes(Map<String, Integer> seen, Crash mode, Consumer<Workload> script) {
        boolean cut = true;
        for (int operation = 0; cut; operation++) {
            FaultyDisk disk = new FaultyDisk().cutPowerAt(operation);
            cut = endsInPowerCut(() -> script.accept(new Workload(disk)));
            for (int draw = 0; draw < 4; draw++) {
                countOutcomes(seen, recoveryOf(disk.crash(mode, seededRandom(operation * 31L + draw))));
            }
        }
    }

    private static void countOutcomes(Map<String, Integer> seen, Recovery recovery) {
        count(seen, "all", /* happened= */ true);
        count(seen, "created", recovery.created());
        count(seen, "closed", recovery.closed());
        count(seen, "slot lost", recovery.slotLost());
        count(seen, "runs cut", recovery.cutRuns() > 0);
        count(seen, "bytes cut", recovery.cutBytes() > 0);
        count(seen, "bytes rewritten", recovery.rewrittenBytes() > 0);
        count(seen, "segments deleted", recovery.deletedSegments() > 0);
        count(seen, "files deleted", recovery.deletedFiles() > 0);
        count(seen, "snapshot found", recovery.snapshots().newest().isPresent());
        count(seen, "snapshot corrupt", !recovery.snapshots().damaged().isEmpty());
        count(seen, "snapshots deleted", recovery.snapshots().deleted() > 0);
        count(seen, "log restarted", recovery.snapshots().logRestarted());
        count(seen, "part kept", recovery.snapshots().part().isPresent());
    }

    private static void count(Map<String, Integer> seen, String what, boolean happened) {
        if (happened) {
            seen.merge(what, 1, Integer::sum);
        }
    }
}
