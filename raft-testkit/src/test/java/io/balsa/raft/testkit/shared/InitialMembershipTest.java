package io.balsa.raft.testkit.shared;

import static io.balsa.raft.testkit.shared.TestHost.MEMBERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryHostStorage;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StorageFullException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.disk.SimulatedDisk.Crash;
import io.balsa.raft.testkit.disk.SimulatedDisk.Operation;
import io.balsa.raft.testkit.disk.SimulatedDisk.PowerCut;
import io.balsa.raft.testkit.draws.Draws;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replaces the initial membership of the library's own storages, which the conformance suite allows to refuse. */
class InitialMembershipTest extends BothStores implements SimulatedDisk.Faults {

    private static final Membership SMALL = membership(3, 1);
    private static final Membership LARGE = membership(9, 1000); // more than a new catalog has space for

    private int operationsLeft = -1;
    private boolean cutsPower;

    InitialMembershipTest() {
        super(TestHost.SEGMENT_BYTES);
    }

    private static Membership membership(int voters, int addressLength) {
        return Membership.ofVoters(LongStream.rangeClosed(1, voters)
                .mapToObj(id -> Member.of(id, id + "x".repeat(addressLength)).withStore(-id))
                .toList());
    }

    @Override
    public void before(Operation operation, String file) throws IOException {
        if (operationsLeft-- == 0) {
            if (cutsPower) {
                throw new PowerCut(0.5);
            }
            throw new IOException("Input/output error");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPowerCutAtAnyOperationLeavesTheOldMembershipOrTheNew(Store store) {
        cutsPower = true;
        for (Crash crash : Crash.values()) {
            failAtEveryOperation(store, crash, SMALL);
            failAtEveryOperation(store, crash, LARGE);
        }
    }

    @ParameterizedTest
    @EnumSource
    void anErrorAtAnyOperationIsReported(Store store) {
        failAtEveryOperation(store, Crash.LOSE_ALL, SMALL);
        failAtEveryOperation(store, Crash.LOSE_ALL, LARGE);
    }

    private void failAtEveryOperation(Store store, Crash crash, Membership next) {
        int operation = 0;
        for (boolean replaced = false; !replaced; operation++) {
            disk = new SimulatedDisk("disk", this);
            open(store);
            storage.writeHardState(TestHost.vote(4));
            storage.sync();

            replaced = replaceFailingAt(operation, next);
            disk.crash(crash, new Draws(operation));

            StoredState found = open(store);
            assertThat(found.initialMembership())
                    .as("%s at operation %d", crash, operation)
                    .isIn(replaced ? List.of(next) : List.of(MEMBERS, next));
            assertThat(found.identity()).isEqualTo(TestHost.HOST);
            assertThat(found.hardState()).isEqualTo(TestHost.vote(4));
            assertThat(storage.replaceInitialMembership(next)).isTrue();
        }
        assertThat(operation).isGreaterThan(4);
    }

    private boolean replaceFailingAt(int operation, Membership next) {
        operationsLeft = operation;
        try {
            assertThat(storage.replaceInitialMembership(next)).isTrue();
            assertThat(operationsLeft).as("no fault was hidden").isNotNegative();
            return true;
        } catch (PowerCut | StorageException e) {
            assertThat(operationsLeft).as("the fault caused %s", e).isNegative();
            return false;
        } finally {
            operationsLeft = -1;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFullDiskChangesNothingAndLeavesTheStoreUsable(Store store) {
        open(store);
        disk.capacity(disk.usedBytes());

        assertThatThrownBy(() -> storage.replaceInitialMembership(LARGE)).isInstanceOf(StorageFullException.class);
        storage.writeHardState(TestHost.vote(4));
        storage.sync();

        disk.capacity(Long.MAX_VALUE);
        close(store);
        assertThat(open(store).initialMembership()).isEqualTo(MEMBERS);
    }

    @ParameterizedTest
    @EnumSource
    void aStoreThatLostItsEntriesIsNotEmpty(Store store) {
        open(store);
        storage.writeHardState(TestHost.vote(1));
        storage.append(TestHost.run(1, 1, 3));
        storage.sync();
        snapshot(3, 10);
        close(store);

        StoredState found = open(store, unopened -> unopened.discardOnOpen(TestHost.HOST.storeId()));

        assertThat(found.last()).isEqualTo(LogPosition.ZERO);
        assertThat(found.snapshot()).isEmpty();
        assertThat(storage.replaceInitialMembership(SMALL)).isFalse();
    }

    @Test
    void theUpgradeToFileSetsKeepsTheReplacement(@TempDir Path directory) throws IOException {
        open(Store.SINGLE);
        storage.replaceInitialMembership(SMALL);
        storage.writeHardState(TestHost.vote(1));
        storage.append(TestHost.run(1, 1, 1));

        try (SnapshotSink sink = storage.beginSnapshot(new LogPosition(1, 1), 0, MEMBERS)) {
            sink.writeFiles(List.of(SnapshotFile.copied(Files.writeString(directory.resolve("table"), "a"))), () -> {});
            sink.commit();
        }
        close(Store.SINGLE);

        assertThat(open(Store.SINGLE).initialMembership()).isEqualTo(SMALL);
    }

    @Test
    void aHostReplacesMembershipsWhileOtherGroupsAreCreatedAndDeleted(@TempDir Path directory) {
        try (TestHost busy = new TestHost(new NioDisk(directory))) {
            busy.open(0);
            CompletableFuture<Void> others = CompletableFuture.runAsync(() -> {
                for (int group = 1; group <= 20; group++) {
                    busy.group(group).close();
                    if (group % 2 == 1) {
                        busy.storage.delete(group);
                    }
                }
            });
            for (int round = 1; round <= 20; round++) {
                assertThat(busy.group(0).replaceInitialMembership(membership(5, 40 * round)))
                        .isTrue();
                assertThat(busy.storage.initialMembership(0)).contains(membership(5, 40 * round));
            }
            others.join();
        }

        try (TestHost restarted = new TestHost(new NioDisk(directory))) {
            assertThat(restarted.storage.groups()).containsExactly(0, 2, 4, 6, 8, 10, 12, 14, 16, 18, 20);
            assertThat(restarted.storage.initialMembership(0)).contains(membership(5, 800));
            assertThat(restarted.storage.initialMembership(20)).contains(MEMBERS);
        }
    }

    @Test
    void aHostInMemoryReportsTheReplacement() {
        try (MemoryHostStorage memory = new MemoryHostStorage()) {
            memory.open(TestHost.HOST);
            MemoryStorage group = memory.group(3);
            group.open(TestHost.HOST, MEMBERS);

            assertThat(group.replaceInitialMembership(SMALL)).isTrue();
            group.loseUnsynced();

            assertThat(memory.initialMembership(3)).contains(SMALL);
        }
    }
}
