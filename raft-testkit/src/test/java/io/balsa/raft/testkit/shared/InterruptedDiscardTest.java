package io.balsa.raft.testkit.shared;

import static io.balsa.raft.testkit.shared.TestHost.vote;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests crashes while a replica discards its log and snapshots in order to rebuild from a peer. The replica's snapshots
 * list it as the only voter. Only the log, which is being discarded, shows that it has a peer.
 */
class InterruptedDiscardTest {
    /** The index that {@code promised()} reports if the store cannot tell where its log ended before the loss. */
    private static final long UNKNOWN_END = Long.MAX_VALUE;

    private static final Membership ALONE = Membership.ofVoters(List.of(Member.of(1, "a")));
    private static final LogPosition LAST = new LogPosition(5, 1);

    enum Store {
        SINGLE,
        SINGLE_WITHOUT_REPAIR,
        SHARED,
        SHARED_WITHOUT_REPAIR
    }

    private SimulatedDisk disk;
    private TestHost host;
    private int operationsUntilPowerCut = -1;

    @ParameterizedTest
    @EnumSource
    void aDiscardHappensCompletelyOrNotAtAll(Store store) {
        crashAtEveryOperation(store, SimulatedDisk.Crash.KEEP_RANDOM);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void aDiscardIsAtomicInEveryCrashMode(SimulatedDisk.Crash mode) {
        crashAtEveryOperation(Store.SINGLE_WITHOUT_REPAIR, mode);
        crashAtEveryOperation(Store.SHARED_WITHOUT_REPAIR, mode);
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE", "SHARED"})
    void aRepairThatDropsTheLogDoesNotPreventTheDiscard(Store store) throws IOException {
        fill(store);
        disk.delete((store == Store.SHARED ? "group-0/" : "") + "snapshot-0000000000000003-0000000000000001.snap");

        assertDiscarded(discard(store));
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE", "SHARED"})
    void aLogUnderRepairCanBeRepairedAgain(Store store) throws IOException {
        fill(store);
        discard(store);
        disk.crash(SimulatedDisk.Crash.LOSE_ALL, new Draws(0));
        for (String name : disk.list()) {
            if (name.endsWith(".seg")) {
                disk.delete(name);
            }
        }

        StoredState state = storage(store).open(TestHost.HOST, ALONE);

        assertThat(state.last()).isEqualTo(LogPosition.ZERO);
        // promised() is where the log ended before any loss to corruption.
        assertThat(state.promised()).isEqualTo(new LogPosition(UNKNOWN_END, 1));
    }

    private void crashAtEveryOperation(Store store, SimulatedDisk.Crash mode) {
        boolean interrupted = true;
        for (int point = 0; interrupted; point++) {
            Draws draws = new Draws(point);
            fill(store);
            interrupted = cutPowerAt(point, () -> discard(store));
            disk.crash(mode, draws);
            cutPowerAt(draws.nextInt(40), () -> storage(store).open(TestHost.HOST, ALONE));
            disk.crash(SimulatedDisk.Crash.KEEP_RANDOM, draws);

            StoredState state = storage(store).open(TestHost.HOST, ALONE);
            if (state.last().equals(LAST)) {
                assertThat(state.snapshot().orElseThrow().index()).isEqualTo(3);
            } else {
                assertDiscarded(state);
            }
            disk.crash(SimulatedDisk.Crash.LOSE_ALL, draws);
            assertDiscarded(discard(store));
        }
    }

    private boolean cutPowerAt(int point, Runnable action) {
        operationsUntilPowerCut = point;
        try {
            action.run();
            return false;
        } catch (SimulatedDisk.PowerCut expected) {
            return true;
        } finally {
            operationsUntilPowerCut = -1;
        }
    }

    private void fill(Store store) {
        disk = new SimulatedDisk("disk", (operation, file) -> {
            if (operation != SimulatedDisk.Operation.READ && operationsUntilPowerCut-- == 0) {
                throw new SimulatedDisk.PowerCut(0.5);
            }
        });
        Storage storage = storage(store);
        storage.open(TestHost.HOST, ALONE);
        storage.writeHardState(vote(1));
        for (int index = 1; index < LAST.index(); index++) {
            storage.append(EntryRun.of(index, 1, EntryKind.COMMAND, List.of(new byte[2500])));
        }
        storage.append(EntryRun.of(LAST.index(), 1, EntryKind.MEMBERSHIP, List.of(TestHost.MEMBERS.encode())));
        storage.sync();
        for (int index : List.of(1, 3)) {
            try (SnapshotSink sink = storage.beginSnapshot(new LogPosition(index, 1), 0, ALONE)) {
                storage.compact(sink.commit().index());
            }
        }
        storage.close();
        if (host != null) {
            host.close();
        }
    }

    private Storage storage(Store store) {
        if (store == Store.SINGLE || store == Store.SINGLE_WITHOUT_REPAIR) {
            host = null;
            return FileStorage.builder(disk)
                    .segmentBytes(TestHost.SEGMENT_BYTES)
                    .repairFromPeers(store == Store.SINGLE)
                    .build();
        }
        host = new TestHost(SharedFileStorage.builder(disk)
                .segmentBytes(TestHost.SEGMENT_BYTES)
                .repairFromPeers(store == Store.SHARED));
        return host.storage.group(0);
    }

    private StoredState discard(Store store) {
        Storage storage = storage(store);
        storage.discardOnOpen(TestHost.HOST.storeId());
        return storage.open(TestHost.HOST, ALONE);
    }

    private static void assertDiscarded(StoredState state) {
        assertThat(state.snapshot()).isEmpty();
        assertThat(state.last()).isEqualTo(LogPosition.ZERO);
        assertThat(state.promised()).isEqualTo(LAST);
        assertThat(state.hardState()).isEqualTo(vote(1));
    }
}
