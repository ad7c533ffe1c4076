package io.balsa.raft.testkit;

import static io.balsa.raft.testkit.FileSetStore.copied;
import static io.balsa.raft.testkit.FileSetStore.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests file sets (snapshots that consist of several files) under a power cut or an I/O error at every disk operation.
 */
@Tag("long")
class FileSetCrashTest {

    private static final int SEEDS = Integer.getInteger("files.crashSeeds", 1);

    private long operationsUntilFault;
    private long lastCommittedSnapshot;

    private FileSetStore newStore(SimulatedDisk.Faults fault) throws IOException {
        operationsUntilFault = Long.MAX_VALUE;
        lastCommittedSnapshot = 0;
        return new FileSetStore((operation, file) -> {
            if (operation != SimulatedDisk.Operation.READ && operationsUntilFault-- == 0) {
                fault.before(operation, file);
            }
        });
    }

    private FileSetStore storeThatLosesPower() throws IOException {
        return newStore((operation, file) -> {
            throw new SimulatedDisk.PowerCut(0.7);
        });
    }

    private boolean isInterrupted(int operation, SimulatedDisk.Step scenario) {
        operationsUntilFault = operation;
        try {
            scenario.run();
        } catch (SimulatedDisk.PowerCut | IOException | StorageException e) {
            assertThat(operationsUntilFault).as("failed without a fault: %s", e).isNegative();
        }
        boolean hit = operationsUntilFault < 0;
        operationsUntilFault = Long.MAX_VALUE;
        return hit;
    }

    private static byte[] expected(long index) throws IOException {
        return stream(copied("shared", 900), copied("own", 600 + (int) index));
    }

    private void takeAndReceive(FileSetStore store) throws IOException {
        SnapshotFile shared = store.linked("shared", 900);
        for (int index = 1; index <= 3; index++) {
            lastCommittedSnapshot =
                    store.take(index, shared, copied("own", 600 + index)).index();
        }
        store.storage.compact(3);
        store.receive(9, expected(9), 400);
        lastCommittedSnapshot = 9;
    }

    private void assertRecovers(FileSetStore store) throws IOException {
        long newest = store.restart().snapshot().map(SnapshotInfo::index).orElse(0L);
        assertThat(newest).isGreaterThanOrEqualTo(lastCommittedSnapshot);
        assertThat(store.storage.recovery().orElseThrow().snapshots().damaged()).isEmpty();
        if (newest > 0) {
            assertThat(store.format()).isEqualTo(2);
            assertThat(store.read(newest)).isEqualTo(ByteBuffer.wrap(expected(newest)));
        }
        store.receive(9, expected(9), 400);
        store.disk.crash(SimulatedDisk.Crash.LOSE_ALL, new Draws(1));
        store.restart();
        assertThat(store.read(9)).isEqualTo(ByteBuffer.wrap(expected(9)));
        assertThat(store.files("file")).hasSize(1 + store.files("snapshot").size());
    }

    @ParameterizedTest
    @EnumSource(SimulatedDisk.Crash.class)
    void aCommittedFileSetSurvivesAndAnyOtherIsWholeOrAbsent(SimulatedDisk.Crash mode) throws IOException {
        boolean hit = true;
        for (int run = 0; hit; run++) {
            FileSetStore store = storeThatLosesPower();
            hit = isInterrupted(run / SEEDS, () -> takeAndReceive(store));

            store.disk.crash(mode, new Draws(run));

            assertRecovers(store);
        }
    }

    @Test
    void aFailedOperationLosesNoFileSet() throws IOException {
        boolean hit = true;
        for (int run = 0; hit; run++) {
            FileSetStore store = newStore((operation, file) -> {
                throw new IOException("Input/output error");
            });

            hit = isInterrupted(run, () -> takeAndReceive(store));

            assertRecovers(store);
        }
    }

    @ParameterizedTest
    @EnumSource(SimulatedDisk.Crash.class)
    void anInterruptedDiscardCanBeRepeatedAndKeepsTheVoteAndTheFormerLogEnd(SimulatedDisk.Crash mode)
            throws IOException {
        Consumer<Storage> discard = storage -> storage.discardOnOpen(FileSetStore.IDENTITY.storeId());
        boolean hit = true;
        for (int run = 0; hit; run++) {
            FileSetStore store = storeThatLosesPower();
            store.take(2, copied("a", 10));
            store.take(3, copied("a", 20));
            store.storage.compact(3);
            hit = isInterrupted(run / SEEDS, () -> store.restart(discard));

            store.disk.crash(mode, new Draws(run));
            StoredState state = store.restart(discard);

            assertThat(state.snapshot()).isEmpty();
            assertThat(state.last()).isEqualTo(LogPosition.ZERO);
            // promised() is where the log ended before any loss to corruption.
            assertThat(state.promised()).isEqualTo(new LogPosition(5, 1));
            assertThat(state.hardState().votedFor()).hasValue(NodeId.of(2));
        }
    }
}
