package io.balsa.raft.storage.file;

import static io.balsa.raft.storage.file.fixture.Samples.IDENTITY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.FaultyDisk.Crash;
import io.balsa.raft.storage.file.fixture.FaultyDisk.PowerCut;
import io.balsa.raft.storage.file.fixture.Samples;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Restores several groups into one shared store. */
class HostRestoreTest {

    private static final InstantSource CLOCK = InstantSource.fixed(Instant.ofEpochSecond(1_800_000_000));
    private static final String ADDRESS = "http://10.0.0.1:7001";
    private static final int BYTES = 100;
    private static final SortedMap<Integer, SnapshotInfo> SNAPSHOTS =
            new TreeMap<>(Map.of(0, snapshot(0), 7, snapshot(7)));

    @Test
    void aPartlyRestoredStoreIsRefusedUntilTheRestoreIsRepeated() {
        FaultyDisk disk = interruptedAtGroup7();

        assertThat(disk.list()).contains("identity.restoring").doesNotContain("identity");
        assertThatThrownBy(() -> SharedFileStorage.on(disk).open(IDENTITY)).hasMessageContaining("partly restored");
        assertThatThrownBy(() -> Samples.open(FileStorage.on(disk))).hasMessageContaining("partly restored");
        assertThatThrownBy(() -> OfflineStore.on(disk, 9).seed(IDENTITY, snapshot(9), contents(9)))
                .hasMessageContaining("partly restored");

        List<Integer> opened = new ArrayList<>();
        OfflineStore.on(disk).withClock(CLOCK).restoreGroups(IDENTITY, ADDRESS, SNAPSHOTS, group -> {
            opened.add(group);
            return contents(group);
        });
        assertThat(opened).containsExactly(7);
        assertRestored(disk);
    }

    @Test
    void aRestoreIsNotResumedWithOtherArguments() {
        FaultyDisk disk = interruptedAtGroup7();
        OfflineStore store = OfflineStore.on(disk);

        for (Map<Integer, SnapshotInfo> other : List.of(Map.of(0, snapshot(1)), Map.of(7, snapshot(7)))) {
            assertThatThrownBy(() ->
                            store.restoreGroups(IDENTITY, ADDRESS, new TreeMap<>(other), HostRestoreTest::contents))
                    .hasMessageContaining("another store");
        }
        assertThatThrownBy(() -> store.restoreGroups(IDENTITY, ADDRESS + "0", SNAPSHOTS, HostRestoreTest::contents))
                .hasMessageContaining("another store");
    }

    @Test
    void aStoreThatAHostCreatedIsLeftAlone() {
        FaultyDisk disk = new FaultyDisk();
        try (SharedFileStorage storage = SharedFileStorage.on(disk)) {
            storage.open(IDENTITY);
        }

        assertThatThrownBy(() -> restore(disk)).hasMessageContaining("another store");

        try (SharedFileStorage storage = SharedFileStorage.on(disk)) {
            storage.open(IDENTITY);
            assertThat(storage.groups()).isEmpty();
        }
    }

    @Test
    void theCatalogGrowsDuringARestore(@TempDir Path directory) {
        SnapshotInfo small = snapshot(0);
        SnapshotInfo large = new SnapshotInfo(
                small.last(), small.membershipIndex(), Samples.largeMembership(), BYTES, small.checksum());
        SortedMap<Integer, SnapshotInfo> snapshots = new TreeMap<>();
        IntStream.range(0, 40).forEach(group -> snapshots.put(group, large));

        OfflineStore.on(new NioDisk(directory)).restoreGroups(IDENTITY, ADDRESS, snapshots, group -> contents(0));

        assertThat(StoreInspection.groups(directory)).hasSize(40);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(Crash.class)
    void aPowerCutAtAnyPointLeavesACompleteRestoreOrOneThatCanBeRepeated(Crash mode) {
        int complete = 0;
        int partial = 0;
        for (int operation = 0; ; operation++) {
            FaultyDisk disk = new FaultyDisk().cutPowerAt(operation);
            try {
                restore(disk);
                break;
            } catch (PowerCut e) {
                FaultyDisk crashed = disk.crash(mode, Samples.seededRandom(operation));
                if (crashed.list().contains(FileNames.IDENTITY)) {
                    assertRestored(crashed.copy());
                    complete++;
                }
                partial += crashed.list().contains(FileNames.RESTORING) ? 1 : 0;
                restore(crashed);
                assertRestored(crashed.crash(Crash.LOSE_ALL, Samples.seededRandom(0)));
            }
        }

        assertThat(complete).isPositive();
        assertThat(partial).isPositive();
    }

    private static FaultyDisk interruptedAtGroup7() {
        FaultyDisk disk = new FaultyDisk();
        assertThatThrownBy(() -> OfflineStore.on(disk)
                        .withClock(CLOCK)
                        .restoreGroups(IDENTITY, ADDRESS, SNAPSHOTS, group -> {
                            if (group == 7) {
                                throw new IOException("unreadable");
                            }
                            return contents(group);
                        }))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("unreadable");
        return disk;
    }

    private static void restore(Disk disk) {
        OfflineStore.on(disk).withClock(CLOCK).restoreGroups(IDENTITY, ADDRESS, SNAPSHOTS, HostRestoreTest::contents);
    }

    private static void assertRestored(Disk disk) {
        try (SharedFileStorage host = SharedFileStorage.on(disk)) {
            host.open(IDENTITY);
            assertThat(host.groups()).isEqualTo(SNAPSHOTS.keySet());
            SNAPSHOTS.forEach((group, snapshot) -> {
                NodeIdentity replica =
                        new NodeIdentity(NodeIdentity.groupName(IDENTITY.cluster(), group), IDENTITY.node(), 1);
                try (Storage storage = host.group(group)) {
                    StoredState state = storage.open(replica, snapshot.membership());
                    assertThat(state.snapshot()).hasValue(snapshot);
                    assertThat(state.last().index()).isEqualTo(snapshot.index() + 1);
                    // One more if a power cut came between the term and the entry.
                    assertThat(state.last().term()).isBetween(100_000_000L, 100_000_001L);
                    assertThat(Membership.decode(state.memberships().get(0).data())
                                    .members()
                                    .values())
                            .extracting(Member::address)
                            .containsExactly(ADDRESS);
                }
            });
        }
    }

    private static SnapshotInfo snapshot(int group) {
        return Samples.announced(new LogPosition(70 + group, 4), BYTES);
    }

    private static InputStream contents(int group) {
        return new ByteArrayInputStream(
                Samples.contents(snapshot(group).last(), BYTES).array());
    }
}
