package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.assertRefused;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.core.message.ForwardedResult;
import io.balsa.raft.internal.core.message.ReadReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.access.WatchDigest;
import io.balsa.raft.transport.Frame;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads while the leadership moves. */
final class HeldReadsTest {

    private static final Duration MOMENT = Duration.ofMillis(200);

    private final RaftConfig.Builder config = SteppedNode.config().forwardProposals(true);

    @AutoClose
    private SteppedCluster cluster;

    private long leader;
    private long successor;
    private long third;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void everyKindOfReadWaitsForTheSuccessor(long id) {
        start(config.preVote(true).leaseReads(true));
        beginElection(leader, successor);
        NodeRuntime node = cluster.server(id).node;
        List<CompletableFuture<?>> reads = List.of(
                node.read(ReadPolicy.LINEARIZABLE, () -> 1),
                node.read(ReadPolicy.LEASE, () -> 1),
                node.barrier(),
                NodeAccess.of(node)
                        .awaitDigestChange(
                                Optional.of(query -> query), new byte[1], WatchDigest.of(new byte[0]), MOMENT));
        cluster.advance(MOMENT);
        assertThat(reads).noneMatch(CompletableFuture::isDone);

        endElection();

        assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
        assertThat(cluster.server(id).running().waitingReads()).isZero();
    }

    @Test
    void aReadInFlightGetsAFreshIndexWithoutAwaitingTheOldLeadersReplies() {
        start(config);
        cluster.loses = message -> message.from().value() == leader
                && (message instanceof ReadReply || message instanceof ForwardedResult);
        CompletableFuture<Long> read = read(third);
        CompletableFuture<?> command = cluster.propose(third, "x");

        transfer(leader, successor);

        assertThat(read).isCompletedWithValue(cluster.node(successor).status().commitIndex());
        assertThat(command).isNotDone();
    }

    @Test
    void withoutForwardingAReadFailsAtOnce() {
        start(config.forwardProposals(false));

        beginElection(leader, successor);

        assertHasNoLeader(read(third));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 400})
    void aReadWaitsAsLongAsACommand(long maxQueueDelayMillis) {
        start(config.maxQueueDelay(Duration.ofMillis(maxQueueDelayMillis)));
        beginElection(leader, successor);
        cluster.loses = message -> true;
        cluster.advance(MOMENT);
        CompletableFuture<Long> read = read(third);
        CompletableFuture<?> command = cluster.propose(third, "x");

        while (!command.isDone()) {
            assertThat(read).isNotDone();
            cluster.advance(Duration.ofMillis(50));
        }

        assertHasNoLeader(read);
        assertHasNoLeader(read(third));
    }

    @Test
    void aReadThatLosesASecondLeaderKeepsItsDeadline() {
        start(config.maxQueueDelay(MOMENT.multipliedBy(2)));
        cluster.loses = ReadReply.class::isInstance;
        CompletableFuture<Long> read = read(third);
        transfer(leader, successor);
        cluster.advance(MOMENT);
        beginElection(successor, leader);
        assertThat(read).isNotDone();

        cluster.advance(MOMENT);

        assertHasNoLeader(read);
    }

    @Test
    void aReadIsNotRepeatedAgainAfterItsDeadline() {
        start(config.maxQueueDelay(MOMENT));
        cluster.loses = ReadReply.class::isInstance;
        CompletableFuture<Long> old = read(third);
        transfer(leader, successor);
        cluster.advance(MOMENT);
        CompletableFuture<Long> recent = read(third);

        transfer(successor, third);

        assertHasNoLeader(old);
        assertThat(recent).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aPartitionedNodeHoldsNoRead(long id) {
        start(config);
        cluster.loses = message -> true;
        cluster.advance(MOMENT);
        CompletableFuture<Long> read = read(id);

        while (cluster.node(id).status().leader().isPresent()) {
            cluster.advance(Duration.ofMillis(50));
        }

        assertHasNoLeader(read);
        assertHasNoLeader(read(id));
    }

    @Test
    void aRemovedLeaderHoldsNoRead() {
        start(config);

        var _ = cluster.node(leader).membership().remove(leader);
        cluster.advance(MOMENT);

        assertHasNoLeader(read(leader));
    }

    @Test
    void aHeldReadKeepsItsSlotUntilItIsCancelled() {
        start(config.maxPendingReads(1));
        beginElection(leader, successor);
        CompletableFuture<Long> cancelled = read(third);
        assertRefused(read(third), Reason.OVERLOADED);

        cancelled.cancel(false);
        CompletableFuture<Long> next = read(third);
        endElection();

        assertThat(next).isCompleted();
    }

    @Test
    void heldReadsLeaveSlotsToLocalReads() {
        start(config.maxPendingReads(4));
        beginElection(leader, successor);
        List<CompletableFuture<Long>> held = List.of(read(third), read(third));

        assertHasNoLeader(read(third));
        assertHasNoLeader(read(third));
        CompletableFuture<Integer> local = cluster.node(third).read(ReadPolicy.LOCAL, () -> 1);
        cluster.settle();

        assertThat(local).isCompletedWithValue(1);
        assertThat(held).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void aNodeThatBeginsToCloseRefusesItsHeldReads() {
        start(config);
        beginElection(leader, successor);
        CompletableFuture<Long> read = read(third);

        var _ = cluster.server(third).node.finishOwnCommands();
        cluster.settle();

        assertHasNoLeader(read);
    }

    @Test
    void aNodeThatStopsFailsItsHeldReads() {
        start(config);
        beginElection(leader, successor);
        CompletableFuture<Long> read = read(third);

        cluster.stop(third);

        assertThat(failureOf(read)).isInstanceOf(NodeStoppedException.class);
    }

    private void start(RaftConfig.Builder settings) {
        cluster = new SteppedCluster(3, settings.build());
        leader = cluster.awaitLeader();
        cluster.advance(MOMENT);
        successor = leader % 3 + 1;
        third = successor % 3 + 1;
    }

    /** Delays the votes, so that no node knows a leader. */
    private void beginElection(long from, long to) {
        long term = cluster.node(from).status().term();
        cluster.loses = cluster.loses.or(message -> message.term() > term && !(message instanceof RequestVote));
        transfer(from, to);
        assertThat(cluster.node(third).status().leader()).isEmpty();
    }

    private void endElection() {
        List<Frame> delayed = List.copyOf(cluster.lost);
        cluster.loses = message -> false;
        delayed.forEach(cluster::deliver);
    }

    private void transfer(long from, long to) {
        var _ = cluster.node(from).transferLeadership(to);
        cluster.settle();
    }

    private CompletableFuture<Long> read(long id) {
        CompletableFuture<Long> read = cluster.node(id).readIndex();
        cluster.settle();
        return read;
    }

    private static void assertHasNoLeader(CompletableFuture<?> read) {
        assertThat(failureOf(read)).isInstanceOf(NotLeaderException.class);
    }
}
