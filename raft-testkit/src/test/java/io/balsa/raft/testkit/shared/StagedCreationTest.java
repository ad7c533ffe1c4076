package io.balsa.raft.testkit.shared;

import static io.balsa.raft.testkit.shared.TestHost.HOST;
import static io.balsa.raft.testkit.shared.TestHost.MEMBERS;
import static io.balsa.raft.testkit.shared.TestHost.run;
import static io.balsa.raft.testkit.shared.TestHost.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.shared.io.StagedCreation;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.disk.SimulatedDisk.Crash;
import io.balsa.raft.testkit.disk.SimulatedDisk.Operation;
import io.balsa.raft.testkit.disk.SimulatedDisk.PowerCut;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Groups that are created in memory, and made durable together by the first that is opened. */
class StagedCreationTest {

    private static final int GROUPS = 36;
    private static final int BATCH = 12; // more than a new catalog has room for
    private static final long FIRST_STORE_ID = 1000; // unlike the ids that TestHost.open passes

    private final List<Operation> operations = new ArrayList<>();
    private int operationsUntilCrash = -1;
    private boolean syncsFail;

    private SimulatedDisk newDisk() {
        return new SimulatedDisk("disk", (operation, file) -> {
            operations.add(operation);
            if (syncsFail && operation == Operation.FORCE) {
                throw new IOException("injected");
            }
            if (operation != Operation.READ && operationsUntilCrash-- == 0) {
                throw new PowerCut(0.5);
            }
        });
    }

    private static boolean stage(TestHost host, int id) {
        return ((StagedCreation) host.storage.group(id))
                .stage(new NodeIdentity("shop." + id, HOST.node(), FIRST_STORE_ID + id), MEMBERS);
    }

    @Test
    void stagedGroupsShareOneCommitOfTheCatalog() {
        TestHost host = new TestHost(newDisk());
        operations.clear();

        assertThat(List.of(0, 1, 2)).allMatch(id -> stage(host, id));
        assertThat(operations).isEmpty();
        List.of(0, 1, 2).forEach(host::open);

        assertThat(operations).containsExactly(Operation.WRITE, Operation.WRITE, Operation.FORCE, Operation.FORCE);
    }

    @Test
    void aGroupThatExistsIsNotStagedAgain() {
        TestHost host = new TestHost(newDisk());
        host.open(0);
        host.group(0).close();

        assertThat(stage(host, 0)).isFalse();

        assertThat(host.open(0).identity().storeId()).isZero();
    }

    @Test
    void noStagedGroupOpensAfterAFailedSync() {
        TestHost host = new TestHost(newDisk());
        assertThat(List.of(0, 1)).allMatch(id -> stage(host, id));

        syncsFail = true;
        assertThatThrownBy(() -> host.open(0)).isInstanceOf(StorageException.class);
        syncsFail = false;

        assertThatThrownBy(() -> host.open(1)).isInstanceOf(StorageException.class);
        assertThatThrownBy(host.storage::checkIntact).isInstanceOf(StorageException.class);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aCrashAtAnyOperationLeavesEachGroupWholeOrAbsent(Crash mode) {
        boolean finished = false;
        for (int point = 0; !finished; point++) {
            SimulatedDisk disk = newDisk();
            TestHost host = new TestHost(disk);
            Set<Integer> staged = new TreeSet<>();
            Set<Integer> opened = new TreeSet<>();

            operationsUntilCrash = point;
            try {
                createInBatches(host, staged, opened);
                finished = true;
                assertThat(staged).hasSizeBetween(BATCH, GROUPS - 1);
            } catch (PowerCut expected) {
                // The recovery is checked below.
            }
            operationsUntilCrash = -1;
            disk.crash(mode, new Draws(point));

            TestHost recovered = new TestHost(disk);
            assertThat(recovered.storage.groups().containsAll(opened))
                    .as("point %d", point)
                    .isTrue();
            for (int id : recovered.storage.groups()) {
                StoredState state = recovered.open(id);
                assertThat(state.identity().storeId()).isEqualTo(staged.contains(id) ? FIRST_STORE_ID + id : id);
                assertThat(state.initialMembership()).isEqualTo(MEMBERS);
                assertThat(state.promised()).isEqualTo(state.last());
            }
        }
    }

    /** Group 0 votes and appends meanwhile, so that its syncs commit parts of batches. */
    private static void createInBatches(TestHost host, Set<Integer> staged, Set<Integer> opened) {
        for (int first = 0; first < GROUPS; first += BATCH) {
            for (int id = first; id < first + BATCH; id++) {
                if (stage(host, id)) {
                    staged.add(id);
                }
                if (first > 0 && id == first + 1) {
                    host.group(0).writeHardState(vote(first));
                    host.group(0).append(run(first / BATCH, first, 1));
                    host.group(0).sync();
                }
            }
            for (int id = first; id < first + BATCH; id++) {
                host.open(id);
                opened.add(id);
            }
        }
    }
}
