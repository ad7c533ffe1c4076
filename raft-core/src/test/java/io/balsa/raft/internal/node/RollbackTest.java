package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.RepairRequest;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Disks that return to an earlier image (ADR 133). */
class RollbackTest {

    private static final Duration WHILE = Duration.ofSeconds(10);
    private static final SupportedLevels LEVEL_4 = new SupportedLevels(4, 1, 1);

    @AutoClose
    private SteppedCluster cluster;

    private long first;
    private long second;
    private long third;

    RollbackTest() {
        bootstrap(SupportedLevels.DEFAULT);
    }

    private void bootstrap(SupportedLevels levels) {
        RaftConfig config = SteppedNode.config()
                .snapshots(SnapshotConfig.builder().trailingEntries(0).build())
                .build();
        cluster = new SteppedCluster(SteppedNode.voters(1, 2, 3), config, levels, parts -> parts);
        nameNodes();
        write(1, "shared");
    }

    private void nameNodes() {
        first = cluster.awaitLeader();
        second = first % 3 + 1;
        third = second % 3 + 1;
    }

    /** Replaces the cluster with one that was upgraded and has not activated level 5. */
    private void upgradeFromLevel4() {
        cluster.close();
        bootstrap(LEVEL_4);
        cluster.levels = SupportedLevels.DEFAULT;
        List.of(first, second, third).forEach(id -> restart(id, cluster.stores.get(id)));
        nameNodes();
        write(1, "upgraded");
        assertThat(cluster.server(first).running().history().headerWriter().levels())
                .contains(LEVEL_4.highest());
    }

    private void write(int count, String command) {
        for (int i = 0; i < count; i++) {
            var _ = cluster.propose(cluster.awaitLeader(), command);
        }
        cluster.advance(WHILE);
    }

    /** Stops the node, copies its store, and starts it again. */
    private MemoryStorage image(long id) {
        NodeIdentity identity = cluster.node(id).identity();
        cluster.stop(id);
        MemoryStorage copy = new MemoryStorage();
        try (copy;
                MemoryStorage original = cluster.stores.get(id)) {
            StoredState state = original.open(identity, SteppedNode.voters(1, 2, 3));
            copy.open(identity, state.initialMembership());
            copy.writeHardState(state.hardState());
            original.read(1, state.last().index(), Integer.MAX_VALUE).forEach(copy::append);
            copy.sync();
            copy.writeCommitRecord(original.commitRecord());
        }
        cluster.start(id);
        return copy;
    }

    private void restart(long id, MemoryStorage store) {
        cluster.stop(id);
        cluster.stores.put(id, store);
        cluster.start(id);
    }

    private void compact(long id) {
        cluster.server(id).recorder.takesSnapshots = true;
        CompletableFuture<SnapshotInfo> snapshot = cluster.node(id).snapshots().trigger();
        cluster.advance(WHILE);
        assertThat(snapshot).isCompleted();
    }

    private void assertCatchesUp(long id, long leader, long term) {
        cluster.sent.clear();
        cluster.advance(WHILE);
        assertThat(cluster.applied(id)).isEqualTo(cluster.applied(leader));
        assertThat(cluster.node(id).health().problems()).isEmpty();
        assertThat(cluster.node(id).status().term()).isEqualTo(term);
        assertThat(cluster.sent(RepairRequest.class))
                .as("requests that end a repair")
                .isNotEmpty();
    }

    @Test
    void aShorterLogCatchesUpUnderAnIdleLeader() {
        MemoryStorage image = image(second);
        write(5, "later");

        restart(second, image);

        assertCatchesUp(second, first, cluster.node(first).status().term());
    }

    @ParameterizedTest
    @CsvSource({"0, false", "5, false", "5, true"})
    void aLongerConflictingTailIsReplaced(int laterWrites, boolean compacted) {
        cluster.loses = message -> message.from().value() == first;
        for (int i = 0; i < 20; i++) {
            var _ = cluster.propose(first, "never committed");
        }
        cluster.advance(Duration.ofMillis(200));
        MemoryStorage image = image(first);
        long tail = cluster.node(first).status().lastIndex();
        long leader = cluster.awaitLeader();
        cluster.loses = message -> false;
        write(laterWrites, "later");
        if (compacted) {
            compact(leader);
        }
        assertThat(cluster.node(leader).status().lastIndex()).isLessThan(tail);

        restart(first, image);

        assertCatchesUp(first, leader, cluster.node(leader).status().term());
    }

    @Test
    void aFollowerGivesNoVoteUntilItHasCaughtUpAlsoAfterARestart() {
        MemoryStorage image = image(second);
        cluster.stop(third);
        write(1, "precious");
        cluster.loses = message -> message instanceof AppendEntries;
        restart(second, image);
        cluster.advance(Duration.ofMillis(500));
        cluster.stop(first);
        cluster.loses = message -> false;

        restart(second, image);
        cluster.start(third);
        cluster.advance(WHILE);

        assertThat(cluster.node(second).health().has(Kind.CANNOT_VOTE)).isTrue();
        assertThat(cluster.node(third).status().leader()).isEmpty();
        cluster.start(first);
        cluster.advance(WHILE);
        assertThat(cluster.applied(second)).containsExactly("shared", "precious");
    }

    @ParameterizedTest
    @CsvSource({
        "1, false, false",
        "20, false, false",
        "1, true, false",
        "1, false, true",
        "20, false, true",
        "20, true, true"
    })
    @Tag("long")
    void theLastCopySurvivesTheRollbackOfAMajority(int laterWrites, boolean ownCompacted, boolean leaderCompacted) {
        MemoryStorage secondImage = image(second);
        cluster.awaitLeader(); // two followers that restart together could depose the leader
        MemoryStorage thirdImage = image(third);
        write(5, "precious");
        if (ownCompacted) {
            compact(first);
            write(1, "precious");
        }
        List<String> acknowledged = cluster.applied(first);
        cluster.stop(first);
        restart(second, secondImage);
        restart(third, thirdImage);
        write(laterWrites, "other");
        if (leaderCompacted) {
            compact(cluster.awaitLeader());
        }

        cluster.start(first);
        cluster.advance(WHILE);

        assertThat(cluster.node(first).health().problems())
                .extracting(RaftHealth.Problem::kind)
                .containsExactly(Kind.STOPPED, Kind.CONTRADICTED);
        for (int restarts = 0; restarts < 2; restarts++) {
            restart(first, cluster.stores.get(first));
            assertStandsAside(first);
            assertThat(cluster.applied(first)).isEqualTo(acknowledged);
        }
    }

    @Test
    void aSnapshotIsCheckedBelowLevel5() {
        upgradeFromLevel4();

        theLastCopySurvivesTheRollbackOfAMajority(20, false, true);
    }

    private void assertStandsAside(long id) {
        cluster.sent.clear();
        cluster.advance(WHILE);
        RaftNode node = cluster.node(id);
        assertThat(cluster.sent).noneMatch(message -> message.from().value() == id);
        assertThat(node.health().live()).isTrue();
        assertThat(node.health().ready()).isFalse();
        assertThat(node.health().has(Kind.CONTRADICTED)).isTrue();
        assertThatThrownBy(() -> node.read(ReadPolicy.LOCAL, () -> 1).getNow(1)).hasMessageContaining("contradicted");
        assertThatThrownBy(() -> cluster.propose(id, "refused").getNow(null)).hasMessageContaining("contradicted");
    }

    @Test
    void aSecondLeaderOfTheTermIsALastingContradiction() {
        cluster.deliver(new Heartbeat(cluster.node(first).status().term(), NodeId.of(second), NodeId.of(first), 0, 1));

        restart(first, cluster.stores.get(first));

        assertStandsAside(first);
    }
}
