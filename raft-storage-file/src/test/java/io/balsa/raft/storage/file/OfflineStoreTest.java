package io.balsa.raft.storage.file;

import static io.balsa.raft.storage.file.fixture.Samples.IDENTITY;
import static io.balsa.raft.storage.file.fixture.Samples.INITIAL_MEMBERSHIP;
import static io.balsa.raft.storage.file.fixture.Samples.announced;
import static io.balsa.raft.storage.file.fixture.Samples.contents;
import static io.balsa.raft.storage.file.fixture.Samples.contentsOf;
import static io.balsa.raft.storage.file.fixture.Samples.membership;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Samples.voted;
import static io.balsa.raft.storage.file.fixture.Stores.endsInPowerCut;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.DamagedSnapshotException;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.OfflineStore.ForcedMembership;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.FaultyDisk.Crash;
import io.balsa.raft.storage.file.fixture.Samples;
import io.balsa.raft.storage.file.fixture.Samples.Contents;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("OfflineStoreTest: An OfflineStore")
class OfflineStoreTest {

    private static final LogPosition LAST = new LogPosition(70, 4);
    private static final SnapshotInfo EXPORTED = announced(LAST, 100_000);
    private static final Membership SOLE_VOTER = Membership.ofVoters(List.of(Member.of(1, "http://10.0.0.1:7001")));

    @TempDir
    Path directory;

    private static InputStream exported() {
        return new ByteArrayInputStream(contents(LAST, 100_000).array());
    }

    @Test
    @DisplayName("creates a store whose log continues after an exported snapshot")
    void seeds() {
        Disk disk = new NioDisk(directory.resolve("seeded"));
        OfflineStore.on(disk).seed(IDENTITY, EXPORTED, exported());
        FileStorage storage = FileStorage.on(disk);

        StoredState state = open(storage);

        assertThat(state.identity()).isEqualTo(IDENTITY);
        assertThat(state.initialMembership()).isEqualTo(INITIAL_MEMBERSHIP);
        assertThat(state.hardState()).isEqualTo(new HardState(4, Optional.empty()));
        assertThat(state.base()).isEqualTo(LAST);
        assertThat(state.last()).isEqualTo(LAST);
        assertThat(state.snapshot()).hasValue(EXPORTED);
        storage.append(run(71, 4, "next"));
        storage.close();
        try (FileStorage reopened = FileStorage.on(disk)) {
            assertThat(open(reopened).last()).isEqualTo(new LogPosition(71, 4));
            Samples.requireUnchanged(reopened, EXPORTED);
        }
    }

    @Test
    @DisplayName("refuses to seed an existing store")
    void refusesToSeedAnExistingStore() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = FileStorage.on(disk);
        open(storage);
        assertThatThrownBy(() -> OfflineStore.on(disk).seed(IDENTITY, EXPORTED, exported()))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("in use");
        storage.close();

        assertThatThrownBy(() -> OfflineStore.on(disk).seed(IDENTITY, EXPORTED, exported()))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("a store already exists in memory");
    }

    @Test
    @DisplayName("refuses to seed from contents that do not match the snapshot")
    void refusesToSeedWrongContents() {
        FaultyDisk disk = new FaultyDisk();
        byte[] other = contents(LAST, 100_000).array();
        other[70_000] ^= 1;

        for (byte[] wrong : List.of(other, new byte[10])) {
            assertThatThrownBy(() -> OfflineStore.on(disk).seed(IDENTITY, EXPORTED, new ByteArrayInputStream(wrong)))
                    .isInstanceOf(DamagedSnapshotException.class)
                    .hasMessageContaining("export it again");
        }

        assertThat(disk.list()).containsExactly(FileNames.LOCK);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(Crash.class)
    @DisplayName("seeds atomically, whenever the power is cut")
    void seedsAtomically(Crash mode) {
        int crashesWithStore = 0;
        int crashesWithoutStore = 0;
        boolean cut = true;
        for (int operation = 0; cut; operation++) {
            FaultyDisk disk = new FaultyDisk().cutPowerAt(operation);
            cut = endsInPowerCut(() -> OfflineStore.on(disk).seed(IDENTITY, EXPORTED, exported()));
            for (int sample = 0; sample < 10; sample++) {
                FaultyDisk crashed = disk.crash(mode, Samples.seededRandom(operation * 31L + sample));
                boolean isStore = crashed.list().contains(FileNames.IDENTITY);
                if (!isStore) {
                    OfflineStore.on(crashed).seed(IDENTITY, EXPORTED, exported());
                }
                crashesWithStore += isStore ? 1 : 0;
                crashesWithoutStore += isStore ? 0 : 1;
                assertThat(contentsOf(crashed).state().snapshot()).hasValue(EXPORTED);
                assertThat(contentsOf(crashed.crash(Crash.LOSE_ALL, Samples.seededRandom(0)))
                                .state()
                                .hardState()
                                .currentTerm())
                        .isEqualTo(4);
            }
        }
        assertThat(crashesWithStore).isPositive();
        assertThat(crashesWithoutStore).isPositive();
    }

    /** A store in term 2 whose log ends in term 1. */
    private static FaultyDisk survivor() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = FileStorage.on(disk);
        open(storage);
        storage.writeHardState(voted(1, 1));
        storage.append(run(1, 1, "a", "b"));
        storage.writeHardState(voted(2, 3));
        storage.close();
        return disk;
    }

    @Test
    @DisplayName("forces a membership 10,000 terms above its current term")
    void forcesAMembership() {
        FaultyDisk disk = survivor();

        ForcedMembership forced = OfflineStore.on(disk).forceMembership(SOLE_VOTER);

        assertThat(forced)
                .isEqualTo(new ForcedMembership(IDENTITY, INITIAL_MEMBERSHIP, SOLE_VOTER, new LogPosition(3, 10_002)));
        Contents found = contentsOf(disk);
        assertThat(found.state().hardState()).isEqualTo(new HardState(10_002, Optional.empty()));
        assertThat(found.state().last()).isEqualTo(new LogPosition(3, 10_002));
        assertThat(found.entries().get(2).kind()).isEqualTo(EntryKind.MEMBERSHIP);
        assertThat(Membership.decode(found.entries().get(2).data()))
                .isEqualTo(Membership.ofVoters(
                        List.of(SOLE_VOTER.member(IDENTITY.node()).orElseThrow().withStore(IDENTITY.storeId()))));
    }

    @ParameterizedTest
    @CsvSource({
        "4, 1000004",
        "1000005, 2000005",
        "1999999000, 2000000000",
        "2000000000, 2000000001",
        "2147483647, 2147483648",
        "4294967295, 4294967296",
        "4294967300, 4294967301"
    })
    @DisplayName("skips a million terms in a restore without a usable clock, but none near the limit of a stamp")
    void raisesTheTermOfARestore(long term, long expected) {
        LogPosition last = new LogPosition(70, term);
        for (OfflineStore store : withoutAClock()) {
            store.seed(
                    IDENTITY,
                    announced(last, 100),
                    new ByteArrayInputStream(contents(last, 100).array()));

            assertThat(store.forceMembership(SOLE_VOTER).entry()).isEqualTo(new LogPosition(71, expected));
        }
    }

    private static List<OfflineStore> withoutAClock() {
        InstantSource unset = InstantSource.fixed(Instant.EPOCH);
        return List.of(
                OfflineStore.on(new FaultyDisk()).withClock(unset),
                OfflineStore.on(new FaultyDisk(), 7).withClock(unset));
    }

    /** A node's store and a group's, as restored from a backup in this term. */
    private static List<OfflineStore> restored(long term) {
        LogPosition last = new LogPosition(70, term);
        List<OfflineStore> stores = withoutAClock();
        for (OfflineStore store : stores) {
            store.seed(
                    IDENTITY,
                    announced(last, 100),
                    new ByteArrayInputStream(contents(last, 100).array()));
            store.forceMembership(SOLE_VOTER);
        }
        return stores;
    }

    @ParameterizedTest
    @CsvSource({
        "4, 1010004, 1020004",
        "1998985000, 1999995000, 2000000000",
        "1998995000, 2000000000, 2000000001",
        "4294967295, 4294967297, 4294967298"
    })
    @DisplayName("skips 10,000 terms each time that a node or group is forced, but none near the limit of a stamp")
    void raisesTheTermOfASurvivor(long backupTerm, long first, long second) {
        for (OfflineStore store : restored(backupTerm)) {
            assertThat(store.forceMembership(SOLE_VOTER).entry().term()).isEqualTo(first);
            assertThat(store.forceMembership(SOLE_VOTER).entry().term()).isEqualTo(second);
        }
    }

    @Test
    @DisplayName("restores an earlier backup in a term above those of survivors that were forced since")
    void restoreOutranksForcedSurvivors() {
        OfflineStore survivor = OfflineStore.on(survivor());
        survivor.forceMembership(SOLE_VOTER);
        long forcedTerm = survivor.forceMembership(SOLE_VOTER).entry().term();
        LogPosition backup = new LogPosition(2, 1);
        OfflineStore restored = OfflineStore.on(new FaultyDisk());
        restored.seed(
                IDENTITY,
                announced(backup, 100),
                new ByteArrayInputStream(contents(backup, 100).array()));

        long restoredTerm = restored.forceMembership(SOLE_VOTER).entry().term();

        assertThat(forcedTerm).isEqualTo(20_002);
        assertThat(restoredTerm).isGreaterThan(1_000_000);
    }

    @Test
    @DisplayName("counts a seeded store that has since got an entry as a survivor")
    void joinerIsASurvivor() {
        FaultyDisk disk = new FaultyDisk();
        OfflineStore.on(disk).seed(IDENTITY, EXPORTED, exported());
        try (FileStorage storage = FileStorage.on(disk)) {
            open(storage);
            storage.append(run(71, 4, "next"));
        }

        assertThat(OfflineStore.on(disk).forceMembership(SOLE_VOTER).entry()).isEqualTo(new LogPosition(72, 10_004));
    }

    @Test
    @DisplayName("counts a store that has voted as a survivor, even if its log is empty")
    void voterIsASurvivor() {
        FaultyDisk disk = new FaultyDisk();
        OfflineStore.on(disk).seed(IDENTITY, EXPORTED, exported());
        try (FileStorage storage = FileStorage.on(disk)) {
            open(storage);
            storage.writeHardState(voted(5, 2));
        }

        assertThat(OfflineStore.on(disk).forceMembership(SOLE_VOTER).entry()).isEqualTo(new LogPosition(71, 10_005));
    }

    @Test
    @DisplayName("reports the previous membership from the log, or else from the snapshot")
    void reportsThePreviousMembership() {
        FaultyDisk disk = new FaultyDisk();
        OfflineStore.on(disk).seed(IDENTITY, EXPORTED, exported());
        OfflineStore unsetClock = OfflineStore.on(disk).withClock(InstantSource.fixed(Instant.EPOCH));
        assertThat(unsetClock.forceMembership(SOLE_VOTER).before()).isEqualTo(EXPORTED.membership());

        FileStorage storage = FileStorage.on(disk);
        open(storage);
        storage.append(membership(72, 1_000_009));
        storage.close();

        ForcedMembership forced = OfflineStore.on(disk).forceMembership(SOLE_VOTER);

        assertThat(forced.before()).isEqualTo(INITIAL_MEMBERSHIP);
        assertThat(forced.entry())
                .as("the forced entry, in a term above the log's last term")
                .isEqualTo(new LogPosition(73, 1_010_009));
    }

    @Test
    @DisplayName("refuses to force a membership that is joint or lacks its node as a voter")
    void refusesAnInvalidMembership() {
        FaultyDisk disk = survivor();
        Membership others = Membership.ofVoters(List.of(Member.of(2, "b")));
        Membership joint = new Membership(
                INITIAL_MEMBERSHIP.members(),
                INITIAL_MEMBERSHIP.voters(),
                INITIAL_MEMBERSHIP.voters(),
                INITIAL_MEMBERSHIP.learners());

        for (Membership wrong : List.of(others, joint)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> OfflineStore.on(disk).forceMembership(wrong));
        }

        assertThat(contentsOf(disk).state().last()).isEqualTo(new LogPosition(2, 1));
    }

    @Test
    @DisplayName("refuses to force a membership on a store that is in use or missing")
    void refusesAStoreInUseOrMissing() {
        FaultyDisk disk = survivor();
        open(FileStorage.on(disk));

        assertThatThrownBy(() -> OfflineStore.on(disk).forceMembership(SOLE_VOTER))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("in use by another server");
        assertThatThrownBy(() -> OfflineStore.on(new NioDisk(directory.resolve("nothing")))
                        .forceMembership(SOLE_VOTER))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("missing");
        assertThatThrownBy(() -> OfflineStore.on(new FaultyDisk()).forceMembership(SOLE_VOTER))
                .isInstanceOf(StorageException.class)
                .hasMessage("there is no store in memory");
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    @DisplayName("makes the new term durable before the forced entry, whenever the power is cut")
    @Tag("long")
    void syncsTheTermBeforeTheForcedEntry(Crash mode) {
        boolean cut = true;
        for (int operation = 0; cut; operation++) {
            FaultyDisk disk =
                    survivor().crash(Crash.KEEP_ALL, Samples.seededRandom(0)).cutPowerAt(operation);
            cut = endsInPowerCut(() -> OfflineStore.on(disk).forceMembership(SOLE_VOTER));
            for (int sample = 0; sample < 10; sample++) {
                Contents found = contentsOf(disk.crash(mode, Samples.seededRandom(operation * 31L + sample)));
                boolean forced = found.state().last().index() == 3;
                assertThat(found.state().last()).isEqualTo(forced ? new LogPosition(3, 10_002) : new LogPosition(2, 1));
                assertThat(forced || cut)
                        .as("the entry is durable once the call returns")
                        .isTrue();
                if (forced) {
                    assertThat(found.state().hardState()).isEqualTo(new HardState(10_002, Optional.empty()));
                }
            }
        }
    }
}
