package io.balsa.raft.storage.file;

import static io.balsa.raft.storage.file.fixture.Samples.IDENTITY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.FaultyDisk.Crash;
import io.balsa.raft.storage.file.fixture.FaultyDisk.PowerCut;
import io.balsa.raft.storage.file.fixture.Samples;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Creates a store from a backup and the entries after it. */
class OfflineReplayTest {

    private static final int BYTES = 100;
    private static final SnapshotInfo BACKUP = Samples.announced(new LogPosition(70, 4), BYTES);
    private static final List<EntryRun> RUNS =
            List.of(Samples.run(71, 4, "a", "b"), Samples.run(73, 6, "c"), Samples.runOfSize(74, 6, 10_000));

    private record Entries(List<EntryRun> runs, long highestTerm) implements OfflineStore.LaterEntries {

        @Override
        public void forEachRun(Consumer<EntryRun> sink) {
            runs.forEach(sink);
        }
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    @Tag("long")
    void aPowerCutAtAnyPointLeavesTheWholeStoreOrOneThatNodesRefuse(Crash mode) {
        cutPowerEverywhere(mode, RUNS);
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    @Tag("long")
    void soDoesAPowerCutInARestoreWithoutEntries(Crash mode) {
        cutPowerEverywhere(mode, List.of());
    }

    private static void cutPowerEverywhere(Crash mode, List<EntryRun> runs) {
        int refused = 0;
        for (int operation = 0; ; operation++) {
            FaultyDisk disk = new FaultyDisk().cutPowerAt(operation);
            try {
                replay(disk, runs);
                assertComplete(disk.crash(Crash.LOSE_ALL, Samples.seededRandom(0)), runs);
                break;
            } catch (PowerCut e) {
                FaultyDisk crashed = disk.crash(mode, Samples.seededRandom(operation));
                if (!crashed.list().contains(FileNames.IDENTITY)) {
                    if (!List.of(FileNames.LOCK).containsAll(crashed.list())) { // otherwise as empty as before
                        assertRefused(crashed);
                        refused++;
                    }
                    replay(crashed, runs);
                }
                assertComplete(crashed, runs);
            }
        }

        assertThat(refused).isGreaterThan(20);
    }

    @Test
    void aPowerCutWhileTheReplayIsRepeatedLeavesNoStoreEither() {
        FaultyDisk interrupted = new FaultyDisk();
        assertThatThrownBy(() -> replay(interrupted, List.of(RUNS.get(0), RUNS.get(2))))
                .hasMessageContaining("cannot follow");

        for (int operation = 0; ; operation++) {
            FaultyDisk disk = interrupted.copy().cutPowerAt(operation);
            try {
                replay(disk, RUNS);
                break;
            } catch (PowerCut e) {
                List<Crash> kinds = List.of(Crash.values());
                FaultyDisk crashed = disk.crash(kinds.get(operation % kinds.size()), Samples.seededRandom(operation));
                if (!crashed.list().contains(FileNames.IDENTITY)) {
                    assertRefused(crashed);
                    replay(crashed, RUNS);
                }
                assertComplete(crashed, RUNS);
            }
        }
    }

    @Test
    void anInterruptedReplayRefusesASeedAndGivesWayToARestoreWithoutEntries() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        disk.create(FileNames.RESTORING).close();
        assertThatThrownBy(() -> OfflineStore.on(disk).seed(IDENTITY, BACKUP, InputStream.nullInputStream()))
                .hasMessageContaining("partly restored");
        assertThatThrownBy(() -> replay(disk, List.of(RUNS.get(0), RUNS.get(2))))
                .hasMessageContaining("cannot follow");

        replay(disk, List.of());

        assertComplete(disk, List.of());
    }

    @Test
    void anExistingStoreIsLeftAlone() {
        FaultyDisk disk = new FaultyDisk();
        replay(disk, RUNS);

        assertThatThrownBy(() -> replay(disk, List.of())).hasMessageContaining("already exists");

        assertComplete(disk, RUNS);
    }

    private static void replay(Disk disk, List<EntryRun> runs) {
        ByteArrayInputStream contents =
                new ByteArrayInputStream(Samples.contents(BACKUP.last(), BYTES).array());
        assertThat(OfflineStore.on(disk)
                        .withClock(InstantSource.fixed(Instant.EPOCH))
                        .replay(
                                IDENTITY,
                                "http://10.0.0.1:7001",
                                BACKUP,
                                contents,
                                runs.isEmpty() ? OfflineStore.LaterEntries.NONE : new Entries(runs, 9)))
                .isEqualTo(forcedAfter(runs));
    }

    private static LogPosition forcedAfter(List<EntryRun> runs) {
        return runs.isEmpty() ? new LogPosition(71, 1_000_004) : new LogPosition(75, 1_000_009);
    }

    private static void assertRefused(FaultyDisk disk) {
        assertThatThrownBy(() -> Samples.open(FileStorage.on(disk.copy()))).hasMessageContaining("partly restored");
    }

    private static void assertComplete(FaultyDisk disk, List<EntryRun> runs) {
        assertThat(disk.list()).doesNotContain(FileNames.RESTORING);
        try (Storage storage = FileStorage.builder(disk).repairFromPeers(false).build()) {
            StoredState state = Samples.open(storage);
            assertThat(state.snapshot()).hasValue(BACKUP);
            assertThat(state.last()).isEqualTo(forcedAfter(runs));
            assertThat(state.hardState().currentTerm())
                    .isEqualTo(forcedAfter(runs).term());
            assertThat(Samples.entries(storage, 71, forcedAfter(runs).index() - 1))
                    .isEqualTo(
                            runs.stream().flatMap(run -> run.entries().stream()).toList());
            assertThat(Samples.entries(
                            storage,
                            forcedAfter(runs).index(),
                            forcedAfter(runs).index()))
                    .extracting(LogEntry::kind)
                    .containsExactly(EntryKind.MEMBERSHIP);
        }
    }
}
