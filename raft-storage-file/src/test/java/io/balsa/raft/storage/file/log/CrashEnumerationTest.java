package io.balsa.raft.storage.file.log;

import static io.balsa.raft.storage.file.fixture.Samples.contentsOf;
import static io.balsa.raft.storage.file.fixture.Samples.entries;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Samples.seededRandom;
import static io.balsa.raft.storage.file.fixture.Stores.endsInPowerCut;
import static io.balsa.raft.storage.file.fixture.Stores.storageWithRepair;
import static io.balsa.raft.storage.file.fixture.Stores.storageWithoutRepair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.FaultyDisk.Crash;
import io.balsa.raft.storage.file.fixture.FaultyDisk.PowerCut;
import io.balsa.raft.storage.file.fixture.Samples;
import io.balsa.raft.storage.file.fixture.Samples.Contents;
import io.balsa.raft.storage.file.fixture.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("CrashEnumerationTest: A power cut or other failure at any disk operation")
class CrashEnumerationTest {

    private static final int SAMPLES_PER_CRASH = 4;

    private static int crashPoints;
    private static int recoveries;

    @AfterAll
    static void print() {
        System.out.printf(
                "%d crash points (operation and mode), %d modes, %d recoveries%n",
                crashPoints, Crash.values().length, recoveries);
    }

    private interface Script {
        void run(Workload workload);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource(Crash.class)
    @DisplayName("loses no synced data and invents none, and the recovered state is durable")
    void everyOperationOfTheScript(Crash mode) {
        int crashes = crashAtEveryOperation(FaultyDisk::new, Workload::runLogScript, mode, this::recoverAndAppend);

        assertThat(crashes).isGreaterThan(80);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource(Crash.class)
    @DisplayName("loses no synced data while snapshots are taken, received and installed, and the log is compacted")
    void everyOperationWithSnapshots(Crash mode) {
        int crashes = crashAtEveryOperation(FaultyDisk::new, Workload::runSnapshotScript, mode, this::recoverAndAppend);

        assertThat(crashes).isGreaterThan(150);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource(Crash.class)
    @DisplayName("loses no synced data while segment files are reused")
    void everyOperationWithReusedSegments(Crash mode) {
        int crashes = crashAtEveryOperation(FaultyDisk::new, Workload::runReuseScript, mode, this::recoverAndAppend);

        assertThat(crashes).isGreaterThan(100);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource(Crash.class)
    @DisplayName("lets an interrupted transfer resume and yield the announced snapshot")
    void everyOperationOfATransfer(Crash mode) {
        crashAtEveryOperation(FaultyDisk::new, Workload::runSnapshotScript, mode, (workload, crashed) -> {
            FileStorage storage = storageWithRepair(crashed);
            open(storage);
            try (SnapshotSink sink = storage.receiveSnapshot(Workload.INTERRUPTED)) {
                LogPosition last = Workload.INTERRUPTED.last();
                sink.write(Samples.contents(last, Workload.LARGE_SNAPSHOT_BYTES).position((int) sink.position()));
                assertThat(sink.commit()).isEqualTo(Workload.INTERRUPTED);
            }
            FaultyDisk again = crashed.crash(Crash.LOSE_ALL, new Random(0));
            assertThat(contentsOf(again).state().snapshot().orElseThrow().index())
                    .isGreaterThanOrEqualTo(Workload.INTERRUPTED.index());
        });
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource(names = {"PROCESS_ONLY", "KEEP_RANDOM"})
    @DisplayName("loses no synced data while obsolete files cannot be removed")
    void everyOperationWithBusyFiles(Crash mode) {
        Supplier<FaultyDisk> disks = () -> {
            Random random = seededRandom(1);
            return new FaultyDisk().holding(name -> name.matches(".*[.](seg|snap)") && random.nextInt(3) > 0);
        };

        crashAtEveryOperation(disks, Workload::runSnapshotScript, mode, this::recoverAndAppend);
        crashAtEveryOperation(disks, Workload::runReuseScript, mode, this::recoverAndAppend);
    }

    @Tag("soak")
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    @DisplayName("loses no synced data in random scripts")
    void everyOperationOfRandomScripts(long seed) {
        for (Crash mode : Crash.values()) {
            crashAtEveryOperation(
                    FaultyDisk::new,
                    workload -> workload.runRandomScript(new Random(seed)),
                    mode,
                    this::recoverAndAppend);
        }
    }

    @Tag("soak")
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    @DisplayName("loses no synced data in random scripts with snapshots")
    void everyOperationOfRandomSnapshots(long seed) {
        for (Crash mode : Crash.values()) {
            crashAtEveryOperation(
                    FaultyDisk::new,
                    workload -> workload.runRandomSnapshotScript(seededRandom(seed)),
                    mode,
                    this::recoverAndAppend);
        }
    }

    @Test
    @DisplayName("makes this test fail on a disk that ignores file syncs")
    void noticesADiskThatIgnoresForce() {
        assertThatThrownBy(() -> crashAtEveryOperation(
                        () -> new FaultyDisk().ignoringForce(),
                        Workload::runLogScript,
                        Crash.LOSE_ALL,
                        this::recoverAndAppend))
                .isNotInstanceOf(PowerCut.class);
    }

    @Test
    @DisplayName("makes this test fail on a disk that ignores directory syncs")
    void noticesADiskThatIgnoresDirectorySyncs() {
        assertThatThrownBy(() -> crashAtEveryOperation(
                        () -> new FaultyDisk().ignoringDirectorySync(),
                        Workload::runLogScript,
                        Crash.LOSE_ALL,
                        this::recoverAndAppend))
                .isNotInstanceOf(PowerCut.class);
    }

    @Test
    @DisplayName("stops the storage and loses no synced data, if it is an I/O error")
    void everyOperationFails() {
        FaultyDisk intact = new FaultyDisk();
        new Workload(intact).runLogScript();
        int operations = intact.trace().size();
        for (int operation = 0; operation < operations; operation++) {
            FaultyDisk disk = new FaultyDisk().failAt(operation);
            Workload workload = new Workload(disk);

            assertThatThrownBy(workload::runLogScript)
                    .as("operation %d: %s", operation, disk.trace())
                    .isInstanceOf(StorageException.class);

            int count = disk.trace().size();
            assertThatThrownBy(workload::retrySync).isInstanceOf(RuntimeException.class);
            assertThat(disk.trace()).as("nothing is retried").hasSize(count);
            recoverAndAppend(workload, disk.crash(Crash.PROCESS_ONLY, new Random(0)));
        }
    }

    @Test
    @DisplayName("loses no synced data or committed snapshot, if it is an I/O error")
    @Tag("long")
    void everyOperationWithSnapshotsFails() {
        FaultyDisk intact = new FaultyDisk();
        new Workload(intact).runSnapshotScript();
        List<String> tolerated = new ArrayList<>();
        for (int operation = 0; operation < intact.trace().size(); operation++) {
            FaultyDisk disk = new FaultyDisk().failAt(operation);
            Workload workload = new Workload(disk);
            try {
                workload.runSnapshotScript();
                tolerated.add(disk.trace().get(operation));
            } catch (StorageException e) {
                assertThat(disk.trace()).hasSizeGreaterThan(operation);
            }
            recoverAndAppend(workload, disk.crash(Crash.PROCESS_ONLY, new Random(0)));
            recoverAndAppend(workload, disk.crash(Crash.LOSE_ALL, new Random(0)));
        }
        assertThat(tolerated)
                .as("only the deletion or reuse of obsolete files may fail silently")
                .allMatch(operation -> operation.matches("delete .*|rename log-.*"));
        assertThat(tolerated)
                .filteredOn(operation -> !operation.matches("(delete|rename) log-.*"))
                .hasSizeLessThan(10);
    }

    /** Cuts the power at every operation of the script, and passes each resulting disk to {@code check}. */
    private static int crashAtEveryOperation(
            Supplier<FaultyDisk> disks, Script script, Crash mode, BiConsumer<Workload, FaultyDisk> check) {
        int operation = 0;
        boolean cut = true;
        while (cut) {
            FaultyDisk disk = disks.get().cutPowerAt(operation);
            Workload workload = new Workload(disk);
            cut = endsInPowerCut(() -> script.run(workload));
            for (int sample = 0; sample < SAMPLES_PER_CRASH; sample++) {
                try {
                    check.accept(workload, disk.crash(mode, seededRandom(operation * 31L + sample)));
                } catch (RuntimeException | AssertionError e) {
                    List<String> trace = disk.trace();
                    throw new AssertionError(
                            mode + " at operation " + operation + ", sample " + sample + ", after "
                                    + trace.subList(Math.max(0, trace.size() - 12), trace.size()),
                            e);
                }
            }
            operation++;
            crashPoints++;
        }
        return operation - 1;
    }

    private void recoverAndAppend(Workload workload, FaultyDisk crashed) {
        recoveries += 4;
        Contents found = contentsOf(crashed);
        assertThat(workload.permits(found))
                .as(() -> "found " + found + ", but the model has " + workload)
                .isTrue();
        assertThat(found.state().termStarts()).isEqualTo(termStartsOf(found.entries()));
        assertThat(found.state().memberships())
                .isEqualTo(found.entries().stream()
                        .filter(entry -> entry.kind() == EntryKind.MEMBERSHIP)
                        .toList());

        FaultyDisk again = crashed.crash(Crash.LOSE_ALL, new Random(0));
        assertThat(contentsOf(again)).as("the recovered state is durable").isEqualTo(found);

        FaultyDisk next = again.crash(Crash.LOSE_ALL, new Random(0));
        FileStorage storage = storageWithoutRepair(next);
        StoredState state = open(storage);
        storage.append(run(state.last().index() + 1, 9, "after the crash"));
        storage.sync();
        List<LogEntry> expected = new ArrayList<>(found.entries());
        assertThat(state).isEqualTo(found.state());
        expected.addAll(entries(storage, state.last().index() + 1, state.last().index() + 1));
        assertThat(contentsOf(next.crash(Crash.LOSE_ALL, new Random(0))).entries())
                .isEqualTo(expected);
    }

    private static List<LogPosition> termStartsOf(List<LogEntry> entries) {
        List<LogPosition> starts = new ArrayList<>();
        for (LogEntry entry : entries) {
            if (starts.isEmpty() || starts.get(starts.size() - 1).term() != entry.term()) {
                starts.add(entry.position());
            }
        }
        return starts;
    }
}
