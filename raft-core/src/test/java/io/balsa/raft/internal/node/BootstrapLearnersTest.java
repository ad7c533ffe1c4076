package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.StorageException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("BootstrapLearnersTest: Initial learners")
class BootstrapLearnersTest {

    private static final Member ONE = Member.of(1, "local:1");
    private static final Member TWO = Member.of(2, "local:2");
    private static final Member THREE = Member.of(3, "local:3");
    private static final Membership ONE_VOTER = Membership.of(List.of(ONE), List.of(TWO, THREE));

    private static RaftRole roleOf(SteppedCluster cluster, long id) {
        return cluster.server(id).node.status().role();
    }

    @Test
    @DisplayName("receive the log, do not count toward a quorum, and can be promoted later")
    void learn() {
        try (SteppedCluster cluster =
                new SteppedCluster(ONE_VOTER, SteppedNode.config().build())) {
            assertThat(cluster.awaitLeader()).isEqualTo(1);
            cluster.stop(2);
            cluster.stop(3);
            assertThat(cluster.propose(1, "alone")).isCompleted();

            cluster.start(2);
            cluster.awaitLeader();
            assertThat(roleOf(cluster, 2)).isEqualTo(RaftRole.LEARNER);
            cluster.advance(Duration.ofSeconds(1));
            assertThat(cluster.applied(2)).containsExactly("alone");

            var promoted = cluster.server(1).node.membership().promote(2);
            cluster.settle();
            assertThat(promoted)
                    .isCompletedWithValueMatching(now -> now.isVoter(TWO.id()) && now.isLearner(THREE.id()));
            assertThat(roleOf(cluster, 2)).isEqualTo(RaftRole.FOLLOWER);
        }
    }

    @Test
    @DisplayName("never campaign, however long there is no leader")
    void waitForALeader() {
        try (SteppedCluster cluster =
                new SteppedCluster(ONE_VOTER, SteppedNode.config().build())) {
            cluster.stop(1);
            cluster.sent.clear();

            cluster.advance(Duration.ofMinutes(10));

            assertThat(cluster.sent(PreVote.class)).isEmpty();
            assertThat(cluster.sent(RequestVote.class)).isEmpty();
            assertThat(roleOf(cluster, 2)).isEqualTo(RaftRole.LEARNER);
        }
    }

    @Test
    @DisplayName("cannot become voters by a restart with another list: the node refuses to start and names both lists")
    void keepTheirRole() {
        MemoryStorage store = new MemoryStorage();
        Membership voters = Membership.ofVoters(List.of(ONE, TWO, THREE));
        try (SteppedNode founder =
                new SteppedNode(ONE_VOTER, SteppedNode.config().build(), store)) {
            founder.start();
        }

        try (SteppedNode other = new SteppedNode(voters, SteppedNode.config().build(), store)) {
            assertThatThrownBy(other::start)
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("bootstrapped with the members [1] and the learners [2, 3]")
                    .hasMessageContaining("built with [1, 2, 3];");
        }
        try (SteppedNode again = new SteppedNode(ONE_VOTER, SteppedNode.config().build(), store)) {
            assertThat(again.start().status().membership().learners()).containsExactly(NodeId.of(2), NodeId.of(3));
        }
    }
}
