package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ClusterView;
import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ClusterViewTest {

    @AutoClose
    private final SteppedCluster cluster = new SteppedCluster(3, RaftConfig.defaults());

    private final long leader = cluster.awaitLeader();
    private final long follower = cluster.follower();
    private final Deque<ClusterView> views = new ArrayDeque<>();

    @Test
    void aFollowerHearsOfAMembershipOnlyOnceItIsCommitted() {
        follow();
        cluster.loses = message -> message instanceof AppendEntriesAccepted;
        var change = cluster.node(leader).membership().addLearner(4, "n4");
        cluster.advance(Duration.ofMillis(300));
        assertThat(cluster.node(follower).status().membership().members()).hasSize(4);
        assertThat(views).hasSize(1);
        assertThat(views.getLast().membership().members()).hasSize(3);

        cluster.loses = message -> false;
        cluster.advance(Duration.ofSeconds(3));

        assertThat(change).isCompletedWithValue(views.getLast().membership());
        assertThat(views.getLast().membershipIndex())
                .isEqualTo(cluster.node(leader).status().membershipIndex());
    }

    @Test
    void commandsChangeNoView() {
        follow();
        assertThat(cluster.propose(leader, "a")).isCompleted();
        cluster.advance(Duration.ofSeconds(3));

        assertThat(views)
                .extracting(ClusterView::leader)
                .containsExactly(cluster.node(leader).status().leader());
    }

    @Test
    void aSlowListenerSkipsToTheLatestView() {
        List<Runnable> tasks = new ArrayList<>();
        var registration = cluster.node(follower).onClusterChange(views::add, tasks::add);
        cluster.advance(Duration.ofSeconds(1));
        cluster.stop(leader);
        RaftStatus next = cluster.node(cluster.awaitLeader()).status();

        assertThat(tasks).hasSize(1);
        tasks.get(0).run();
        registration.close();

        assertThat(views)
                .containsExactly(new ClusterView(
                        next.term(),
                        next.leader(),
                        cluster.node(follower).status().membership(),
                        next.membershipIndex()));
    }

    @Test
    void aPartitionAndAStopBothClearTheLeader() {
        follow();
        cluster.loses = message -> true;
        cluster.advance(Duration.ofSeconds(3));
        assertThat(views.getLast().leader()).isEmpty();
        cluster.loses = message -> false;
        cluster.awaitLeader();
        assertThat(views.getLast().leader()).isPresent();

        cluster.stop(follower);

        assertThat(views.getLast().leader()).isEmpty();
    }

    @Test
    void aRemovedListenerHearsNothing() {
        follow().close();
        cluster.stop(follower);
        assertThat(views).hasSize(1);
    }

    @Test
    void aJoiningNodeNeverReportsItsSeeds() {
        cluster.start(4);
        cluster.node(4).onClusterChange(views::add, Runnable::run);
        var _ = cluster.node(leader).membership().addLearner(4, "n4");
        cluster.advance(Duration.ofSeconds(3));

        assertThat(views).isNotEmpty().allMatch(view -> view.membership().contains(NodeId.of(4)));
    }

    private LeadershipListener.Registration follow() {
        cluster.advance(Duration.ofSeconds(1));
        return cluster.node(follower).onClusterChange(views::add, Runnable::run);
    }
}
