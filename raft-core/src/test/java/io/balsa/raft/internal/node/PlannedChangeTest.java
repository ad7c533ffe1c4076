package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.assertRefused;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.ForwardedFailure;
import io.balsa.raft.internal.core.message.ForwardedProposal;
import io.balsa.raft.internal.core.message.ForwardedResult;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.transport.Frame;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("PlannedChangeTest: With forwarding, when the leadership moves")
class PlannedChangeTest {

    private static final Duration MOMENT = Duration.ofMillis(200);

    private SteppedCluster cluster;
    private long leader;
    private long successor;
    private long third;

    private void start() {
        start(3, SteppedNode.config());
    }

    private void start(int size, RaftConfig.Builder config) {
        cluster = new SteppedCluster(size, config.forwardProposals(true).build());
        leader = cluster.awaitLeader();
        cluster.advance(MOMENT);
        successor = leader % size + 1;
        third = successor % size + 1;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Begins a transfer whose TimeoutNow is delayed, so that the leader refuses commands. */
    private void beginTransfer() {
        cluster.loses = cluster.loses.or(TimeoutNow.class::isInstance);
        var _ = cluster.node(leader).transferLeadership(successor);
        cluster.settle();
    }

    private void transfer() {
        CompletableFuture<NodeId> done = cluster.node(leader).transferLeadership(successor);
        cluster.settle();
        assertThat(done).isCompleted();
    }

    private void deliverDelayed() {
        List<Frame> delayed = List.copyOf(cluster.lost);
        cluster.lost.clear();
        cluster.loses = message -> false;
        delayed.forEach(cluster::deliver);
        cluster.advance(MOMENT);
    }

    private Predicate<Message> from(long id) {
        return message -> message.from().equals(NodeId.of(id));
    }

    @Test
    @DisplayName("a result that arrives after the transfer completes the command")
    void lateResult() {
        start();
        cluster.loses = ForwardedResult.class::isInstance;
        CompletableFuture<Applied> done = cluster.propose(third, "x");
        transfer();

        deliverDelayed();

        assertThat(done).isCompleted();
        assertThat(cluster.applied(third)).containsExactly("x");
    }

    @Test
    @DisplayName("a removed leader refuses commands at once, so that its clients move on")
    void removedLeaderHoldsNothing() {
        start();
        var _ = cluster.node(leader).membership().remove(leader);
        cluster.advance(MOMENT);

        assertThat(cluster.propose(leader, "x")).isCompletedExceptionally();
    }

    @Test
    @DisplayName("a result that arrives after the leader's removal completes the command")
    void removedLeader() {
        start();
        cluster.loses = ForwardedResult.class::isInstance;
        CompletableFuture<Applied> done = cluster.propose(third, "x");
        var _ = cluster.node(leader).membership().remove(leader);
        cluster.advance(MOMENT);
        assertThat(cluster.node(third).status().leader().orElseThrow().id()).isNotEqualTo(NodeId.of(leader));

        deliverDelayed();

        assertThat(done).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    @DisplayName(
            "the commands that the transfer refuses are applied in order, on the old leader, the successor and a third node")
    void refusedCommands(int offset) {
        start();
        long node = (leader - 1 + offset) % 3 + 1;
        beginTransfer();
        List<CompletableFuture<Applied>> all =
                List.of(cluster.propose(node, "a"), cluster.propose(node, "b"), cluster.propose(node, "c"));

        deliverDelayed();

        assertThat(all).allSatisfy(each -> assertThat(each).isCompleted());
        assertThat(cluster.applied(node)).containsExactly("a", "b", "c");
        cluster.assertNothingWaits();
    }

    @Test
    @DisplayName("a new command waits behind one that reaches the old leader late")
    void lateRefusal() {
        start();
        cluster.loses = ForwardedProposal.class::isInstance;
        CompletableFuture<Applied> older = cluster.propose(third, "older");
        transfer();
        cluster.loses = message -> false;
        CompletableFuture<Applied> newer = cluster.propose(third, "newer");

        deliverDelayed();

        assertThat(older).isCompleted();
        assertThat(newer).isCompleted();
        assertThat(cluster.applied(third)).containsExactly("older", "newer");
    }

    @Test
    @DisplayName("a command is not resent once a newer one has stopped waiting for it")
    void overtaken() {
        start();
        cluster.loses = ForwardedProposal.class::isInstance;
        CompletableFuture<Applied> older = cluster.propose(third, "older");
        transfer();
        cluster.loses = message -> false;
        CompletableFuture<Applied> newer = cluster.propose(third, "newer");
        cluster.advance(Duration.ofMillis(500));
        assertThat(newer).isCompleted();

        deliverDelayed();

        assertThat(failureOf(older)).isInstanceOf(NotLeaderException.class);
        assertThat(cluster.applied(third)).containsExactly("newer");
    }

    @Test
    @DisplayName("a refused command is not resent if a later one was applied")
    void laterCommandIsApplied() {
        start();
        cluster.loses = ForwardedFailure.class::isInstance;
        beginTransfer();
        CompletableFuture<Applied> refused = cluster.propose(third, "refused");
        cluster.advance(Duration.ofMillis(1100)); // the transfer fails
        var _ = cluster.propose(third, "later");
        cluster.lost.removeIf(frame -> MessageCodec.decode(frame.joined()) instanceof TimeoutNow);

        deliverDelayed();

        assertRefused(refused, Reason.TRANSFER_IN_PROGRESS);
        assertThat(cluster.applied(third)).containsExactly("later");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    @DisplayName("the old leader takes the held commands if its transfer fails")
    void failedTransfer(int offset) {
        start();
        long node = (leader - 1 + offset) % 3 + 1;
        beginTransfer();
        cluster.advance(Duration.ofMillis(500));
        CompletableFuture<Applied> held = cluster.propose(node, "x");

        cluster.advance(Duration.ofMillis(800));

        assertThat(held).isCompleted();
        assertThat(cluster.awaitLeader()).isEqualTo(leader);
        assertThat(cluster.applied(node)).containsExactly("x");
    }

    @Test
    @DisplayName("a command is held for no longer than maxQueueDelay")
    void maxQueueDelay() {
        start(3, SteppedNode.config().maxQueueDelay(MOMENT));
        beginTransfer();
        CompletableFuture<Applied> held = cluster.propose(third, "x");

        cluster.advance(MOMENT);

        assertRefused(held, Reason.TRANSFER_IN_PROGRESS);
        cluster.assertNothingWaits();
    }

    @Test
    @DisplayName("a held command that requires the old term is not appended in the new one")
    void fencedCommand() {
        start();
        long term = cluster.node(leader).status().term();
        beginTransfer();
        var _ = cluster.propose(third, "x");
        CompletableFuture<Applied> fenced = cluster.node(third).proposeInTerm(term, bytes("fenced"));
        cluster.settle();

        deliverDelayed();

        assertRefused(fenced, Reason.WRONG_TERM);
        assertThat(cluster.applied(third)).containsExactly("x");
        cluster.assertNothingWaits();
    }

    @Test
    @DisplayName("the commands that only the successor commits get their results")
    void uncommittedCommands() {
        start(5, SteppedNode.config());
        cluster.loses = from(leader)
                .and(message -> message instanceof AppendEntries && message.to().value() != successor);
        CompletableFuture<Applied> own = cluster.propose(leader, "own");
        CompletableFuture<Applied> forwarded = cluster.propose(third, "forwarded");
        assertThat(own).isNotDone();

        transfer();
        cluster.advance(MOMENT);

        assertThat(own).isCompleted();
        assertThat(forwarded).isCompleted();
        cluster.assertNothingWaits();
    }

    @Test
    @DisplayName("a command whose reply is lost has an unknown outcome after an election timeout, and is not resent")
    void lostReply() {
        start();
        cluster.loses = ForwardedResult.class::isInstance;
        CompletableFuture<Applied> done = cluster.propose(third, "x");
        transfer();

        cluster.advance(Duration.ofSeconds(1));

        assertThat(failureOf(done)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(cluster.sent(ForwardedProposal.class)).hasSize(1);
    }

    @Test
    @DisplayName("a leader that fell silent is not awaited beyond the election")
    void silentLeader() {
        start();
        long term = cluster.node(leader).status().term();
        cluster.stop(leader);
        CompletableFuture<Applied> done = cluster.propose(third, "x");

        while (cluster.node(third).status().term() == term) {
            cluster.advance(Duration.ofMillis(50));
        }

        assertThat(failureOf(done)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    @DisplayName("a command is kept from a leader that is known to be dead, and goes to the next one")
    void deadLeader() {
        start(3, SteppedNode.config().preVote(true));
        cluster.stop(leader);
        cluster.server(successor).running().receiver().onGone(NodeId.of(leader));
        cluster.server(third).running().receiver().onGone(NodeId.of(leader));
        CompletableFuture<Applied> done = cluster.propose(third, "x");

        cluster.advance(Duration.ofSeconds(1));

        assertThat(done).isCompleted();
    }

    @Test
    @DisplayName("a stopping leader sends the outcomes of the commands that it had accepted")
    void lastReplies() {
        start();
        cluster.loses = AppendEntries.class::isInstance;
        CompletableFuture<Applied> done = cluster.propose(third, "x");

        cluster.stop(leader);
        cluster.settle();

        assertThat(failureOf(done)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    @DisplayName("a closing node waits for its peers' commands, and then for two heartbeat intervals")
    void finishesPeersCommands() {
        start();
        cluster.server(leader).agents.block("apply");
        CompletableFuture<Applied> done = cluster.propose(third, "x");
        var _ = cluster.node(leader).transferLeadership(successor);
        cluster.settle();
        CompletableFuture<Void> finished = cluster.server(leader).node.finishPeersCommands();
        cluster.advance(Duration.ofMillis(1500));
        assertThat(finished).isNotDone();

        cluster.server(leader).agents.unblock("apply");
        cluster.settle();

        assertThat(done).isCompleted();
        assertThat(finished).isNotDone();
        cluster.advance(MOMENT);
        assertThat(finished).isCompleted();
    }

    @Test
    @DisplayName("a closing follower waits for its commands in flight, and redirects new ones")
    void finishesOwnCommands() {
        start();
        cluster.loses = ForwardedResult.class::isInstance;
        CompletableFuture<Applied> done = cluster.propose(third, "x");
        CompletableFuture<Void> finished = cluster.server(third).node.finishOwnCommands();
        assertThat(failureOf(cluster.propose(third, "y"))).isInstanceOf(NotLeaderException.class);
        assertThat(finished).isNotDone();

        deliverDelayed();

        assertThat(done).isCompleted();
        assertThat(finished).isCompleted();
    }
}
