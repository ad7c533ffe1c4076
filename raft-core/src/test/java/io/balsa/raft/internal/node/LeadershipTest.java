package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.BatchConfig;
import io.balsa.raft.LeadershipListener;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.TimeoutNow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class LeadershipTest {

    @AutoClose
    private final SteppedCluster cluster =
            new SteppedCluster(3, RaftConfig.builder().forwardProposals(true).build());

    private final long leader = cluster.awaitLeader();
    private final long follower = cluster.follower();
    private final long term = cluster.node(leader).status().term();
    private final List<String> calls = new ArrayList<>();
    private final LeadershipListener listener = new LeadershipListener() {
        @Override
        public void leadershipGained(long gained) {
            calls.add("gained " + gained);
        }

        @Override
        public void leadershipLost(long lost) {
            calls.add("lost " + lost);
        }
    };

    @Test
    void aGainWaitsUntilTheLeaderHasCaughtUp() {
        cluster.node(follower).onLeadership(listener, Runnable::run);
        cluster.loses = message -> message instanceof AppendEntries && message.term() > term;

        transfer(leader, follower);
        assertThat(calls).isEmpty();
        cluster.loses = message -> false;
        cluster.advance(Duration.ofSeconds(3));

        assertThat(calls).containsExactly("gained " + (term + 1));
    }

    @Test
    void aPartitionedLeaderReportsTheLoss() {
        cluster.node(leader).onLeadership(listener, Runnable::run);

        cluster.loses = message -> true;
        cluster.advance(Duration.ofSeconds(3));

        assertThat(calls).containsExactly("gained " + term, "lost " + term);
    }

    @Test
    void closingReportsTheLossEvenIfTheExecutorIsShutDown() {
        cluster.node(leader).onLeadership(listener, task -> {
            throw new RejectedExecutionException();
        });

        cluster.stop(leader);

        assertThat(calls).containsExactly("gained " + term, "lost " + term);
    }

    @Test
    void aFailedNodeReportsTheLoss() {
        try (LocalCluster alone = new LocalCluster(1);
                RaftNode node = alone.builder(1, command -> {
                            throw new IllegalStateException("broken");
                        })
                        .build()) {
            node.onLeadership(listener, Runnable::run);
            node.onLeadership(gained -> {
                var _ = node.propose(bytes("x"));
            });

            node.start();

            assertThat(node.terminated()).failsWithin(Duration.ofSeconds(10));
            assertThat(calls).containsExactly("gained 1", "lost 1");
        }
    }

    @Test
    void aRemovedListenerGetsItsLossAndNothingMore() {
        cluster.node(leader).onLeadership(listener, Runnable::run).close();

        transfer(leader, follower);
        transfer(follower, leader);

        assertThat(calls).containsExactly("gained " + term, "lost " + term);
    }

    @Test
    void aSlowListenerSkipsWholeTermsButNoLoss() {
        List<Runnable> tasks = new ArrayList<>();
        var registration = cluster.node(leader).onLeadership(listener, tasks::add);
        tasks.remove(0).run();

        for (int i = 0; i < 2; i++) {
            transfer(leader, follower);
            transfer(follower, leader);
        }
        tasks.remove(0).run();

        assertThat(tasks).isEmpty();
        assertThat(calls).containsExactly("gained " + term, "lost " + term, "gained " + (term + 4));
        registration.close();
    }

    @Test
    void aThrowingListenerHarmsNeitherTheNodeNorOtherListeners() {
        cluster.node(follower)
                .onLeadership(
                        gained -> {
                            throw new IllegalStateException("broken");
                        },
                        Runnable::run);
        cluster.node(follower).onLeadership(listener, Runnable::run);

        transfer(leader, follower);

        assertThat(calls).containsExactly("gained " + (term + 1));
    }

    @Test
    void anEarlierTermIsFencedAfterDepositionAndAfterReelection() {
        RaftNode node = cluster.node(leader);
        transfer(leader, follower);
        cluster.assertRefused(node.proposeInTerm(term, bytes("deposed")), Reason.WRONG_TERM);
        transfer(follower, leader);

        var plain = node.propose(bytes("plain"));
        var stale = node.proposeInTerm(term, bytes("stale"));
        var current = node.proposeInTerm(term + 2, bytes("current"));

        cluster.assertRefused(stale, Reason.WRONG_TERM);
        assertThat(plain).isCompleted();
        assertThat(current).isCompletedWithValueMatching(applied -> applied.term() == term + 2);
        assertThat(cluster.applied(leader)).containsExactly("plain", "current");
        cluster.assertNothingWaits();
    }

    @Test
    void aCommandHeldInABatchDoesNotOutliveItsTerm() {
        cluster.node(leader).batching(new BatchConfig(100, 1 << 16, Duration.ofSeconds(1)));
        var held = cluster.node(leader).proposeInTerm(term, bytes("held"));
        cluster.settle();
        assertThat(held).isNotDone();

        cluster.deliver(new TimeoutNow(term, NodeId.of(leader), NodeId.of(follower)));
        transfer(follower, leader);
        cluster.advance(Duration.ofSeconds(2));

        assertThat(held).isCompletedExceptionally();
        assertThat(cluster.applied(leader)).isEmpty();
    }

    @Test
    void anUnsetTermIsNotTakenAsUnconditional() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.node(leader).proposeInTerm(0, bytes("x")));
    }

    private void transfer(long from, long to) {
        var _ = cluster.node(from).transferLeadership(to);
        cluster.advance(Duration.ofMillis(200));
        assertThat(cluster.node(to).status().isLeader()).isTrue();
    }
}
