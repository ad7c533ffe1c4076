package io.balsa.raft.storage.file.log;

import static io.balsa.raft.storage.file.fixture.Samples.contentsOf;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.seededRandom;
import static io.balsa.raft.storage.file.fixture.Samples.voted;
import static io.balsa.raft.storage.file.fixture.Stores.endsInPowerCut;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.FaultyDisk.Crash;
import io.balsa.raft.storage.file.fixture.Samples;
import io.balsa.raft.storage.file.fixture.Samples.Contents;
import io.balsa.raft.storage.file.fixture.Workload;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("RecoveryCrashTest: A second power cut at any operation of a recovery")
class RecoveryCrashTest {

    private static int crashes;
    private static int interruptedRecoveries;
    private static int recoveries;

    @AfterAll
    static void print() {
        System.out.printf(
                "%d crashes (every operation, in each of %d modes), %d power cuts of their recoveries, %d recoveries%n",
                crashes, Crash.values().length, interruptedRecoveries, recoveries);
    }

    @Tag("soak")
    @ParameterizedTest(name = "after {0}")
    @EnumSource(Crash.class)
    @DisplayName("loses no synced data, and the next recovery finds the same state")
    void everyOperationOfTheRecovery(Crash mode) {
        everyOperationOfTheRecovery(mode, Workload::runLogScript);
    }

    @Tag("soak")
    @ParameterizedTest(name = "after {0}")
    @EnumSource(Crash.class)
    @DisplayName("loses no synced data with snapshots, including one that the recovery installs")
    void everyOperationOfTheRecoveryOfSnapshots(Crash mode) {
        everyOperationOfTheRecovery(mode, Workload::runSnapshotScript);
    }

    @Tag("soak")
    @ParameterizedTest(name = "after {0}")
    @EnumSource(Crash.class)
    @DisplayName("loses no synced data with reused segment files")
    void everyOperationOfTheRecoveryOfReusedSegments(Crash mode) {
        everyOperationOfTheRecovery(mode, Workload::runReuseScript);
    }

    private static void everyOperationOfTheRecovery(Crash mode, Consumer<Workload> script) {
        int before = crashes;
        int cutsBefore = interruptedRecoveries;
        boolean cut = true;
        for (int operation = 0; cut; operation++) {
            FaultyDisk disk = new FaultyDisk().cutPowerAt(operation);
            Workload workload = new Workload(disk);
            cut = endsInPowerCut(() -> script.accept(workload));
            crashes++;
            String what = mode + " at operation " + operation;
            cutPowerAtEachRecoveryStep(workload, disk.crash(mode, seededRandom(operation)), mode, what);
        }
        assertThat(crashes - before).as("operations of the script").isGreaterThan(80);
        assertThat(interruptedRecoveries - cutsBefore)
                .as("power cuts during recovery")
                .isGreaterThan(200 * Crash.values().length);
    }

    @Test
    @DisplayName("keeps a vote that two killed processes wrote without syncing it")
    void voteOfTwoKilledProcesses() {
        FaultyDisk voting = killedAt("force hard-state", new FaultyDisk(), disk -> {
            FileStorage storage = FileStorage.on(disk);
            open(storage);
            storage.writeHardState(voted(1, 1));
        });
        FaultyDisk recovering = killedAt("force hard-state", voting, Samples::contentsOf);

        assertThat(contentsOf(recovering).state().hardState()).isEqualTo(voted(1, 1));
        assertThat(contentsOf(recovering.crash(Crash.LOSE_ALL, seededRandom(0)))
                        .state()
                        .hardState())
                .isEqualTo(voted(1, 1));
    }

    @Test
    @DisplayName("never leaves the files of a new store without their identity")
    void creationByTwoKilledProcesses() {
        FaultyDisk creating = killedAt("rename identity.new", new FaultyDisk(), Samples::contentsOf);
        FaultyDisk recovering = killedAt("rename log-0000000000000000.seg.new", creating, Samples::contentsOf);

        for (int seed = 0; seed < 50; seed++) {
            Contents found = contentsOf(recovering.crash(Crash.KEEP_RANDOM, seededRandom(seed)));

            assertThat(found.entries()).isEmpty();
        }
    }

    /** The disk after its process was killed at this operation, without a power cut. */
    private static FaultyDisk killedAt(String operation, FaultyDisk start, Consumer<FaultyDisk> process) {
        FaultyDisk disk;
        int number = 0;
        do {
            FaultyDisk next = start.crash(Crash.PROCESS_ONLY, seededRandom(0)).cutPowerAt(number);
            assertThat(endsInPowerCut(() -> process.accept(next)))
                    .as("the process reaches '%s'; its operations: %s", operation, next.trace())
                    .isTrue();
            disk = next;
        } while (!disk.trace().get(number++).equals(operation));
        return disk.crash(Crash.PROCESS_ONLY, seededRandom(0));
    }

    private static void cutPowerAtEachRecoveryStep(Workload workload, FaultyDisk crashed, Crash mode, String what) {
        Contents undisturbed = recover(workload, crashed.crash(Crash.PROCESS_ONLY, new Random(0)), what);
        boolean cut = true;
        for (int operation = 0; cut; operation++) {
            FaultyDisk again = crashed.crash(Crash.PROCESS_ONLY, new Random(0)).cutPowerAt(operation);
            cut = endsInPowerCut(() -> contentsOf(again));
            for (Crash next : Crash.values()) {
                interruptedRecoveries += cut ? 1 : 0;
                String secondCrash = what + ", then " + next + " at operation " + operation + " of the recovery";
                Contents found = recover(workload, again.crash(next, seededRandom(operation)), secondCrash);
                // After a process crash, unsynced data was still visible, so the second crash may lose it.
                if (mode != Crash.PROCESS_ONLY) {
                    assertThat(found).as(secondCrash).isEqualTo(undisturbed);
                }
            }
        }
    }

    /** Recovers twice, with the loss of all unsynced data in between. */
    private static Contents recover(Workload workload, FaultyDisk disk, String what) {
        recoveries += 2;
        Contents found = contentsOf(disk);
        assertThat(workload.permits(found))
                .as(() -> what + ": found " + found + ", but the model has " + workload)
                .isTrue();
        assertThat(contentsOf(disk.crash(Crash.LOSE_ALL, new Random(0))))
                .as("%s, after a second recovery", what)
                .isEqualTo(found);
        return found;
    }
}
