package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.assertRefused;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.Outcome;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.ForwardId;
import io.balsa.raft.internal.core.message.ForwardedFailure;
import io.balsa.raft.internal.core.message.ForwardedProposal;
import io.balsa.raft.internal.core.message.ForwardedResult;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.storage.EntryKind;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The outcome of a proposal that a follower forwards, as the cluster and the follower's caller see it. */
@DisplayName("ForwardingTest: A proposal submitted to a follower")
class ForwardingTest {

    private final SteppedCluster cluster = new SteppedCluster(
            3,
            SteppedNode.config()
                    .forwardProposals(true)
                    .maxCommandBytes(200)
                    .maxPendingBytes(1000)
                    .build());
    private long leader;
    private long follower;

    @BeforeEach
    void elect() {
        leader = cluster.awaitLeader();
        follower = cluster.follower();
    }

    @AfterEach
    void close() {
        cluster.loses = message -> false;
        cluster.close();
    }

    private static void assertUnknown(CompletableFuture<?> future) {
        assertThat(failureOf(future))
                .isInstanceOfSatisfying(
                        OutcomeUnknownException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
    }

    private <M extends Message> M lastOf(Class<M> kind) {
        List<M> all = cluster.sent(kind);
        return all.get(all.size() - 1);
    }

    private ForwardedProposal passedOn() {
        return lastOf(ForwardedProposal.class);
    }

    /** A proposal as if another incarnation of the server {@code from} had forwarded it. */
    private ForwardedProposal proposalOfOtherIncarnation(long from, long to, long number, byte[] command) {
        return new ForwardedProposal(
                cluster.server(to).node.status().term(),
                id(from),
                id(to),
                new ForwardId(99, number),
                EntryKind.COMMAND,
                command);
    }

    private static NodeId id(long id) {
        return NodeId.of(id);
    }

    private ForwardedFailure lastFailure() {
        return lastOf(ForwardedFailure.class);
    }

    @Test
    @DisplayName("is appended by the leader, and completes with the state machine's result")
    void isApplied() {
        long next = cluster.server(leader).node.status().lastIndex() + 1;
        CompletableFuture<Applied> done = cluster.propose(follower, "x");
        cluster.advance(Duration.ofMillis(200));

        assertThat(done)
                .isCompletedWithValueMatching(
                        applied -> new String(applied.result(), StandardCharsets.UTF_8).equals("x")
                                && applied.index() == next
                                && applied.term()
                                        == cluster.server(leader).node.status().term());
        assertThat(cluster.applied(1)).containsExactly("x");
        cluster.assertNothingWaits();
    }

    @Test
    @DisplayName("waits out a pause of the commits, but gets an unknown outcome if they stay stalled")
    @Tag("long")
    void leaderCannotCommit() {
        // A leader of three would step down, because the others can elect a leader without it.
        try (SteppedCluster pair = new SteppedCluster(
                2, SteppedNode.config().forwardProposals(true).build())) {
            long stuck = pair.awaitLeader();
            pair.advance(Duration.ofSeconds(1));
            pair.loses = message -> message instanceof AppendEntries;
            CompletableFuture<Applied> done = pair.propose(pair.follower(), "x");

            pair.advance(Duration.ofSeconds(14));
            assertThat(done).isNotDone();
            pair.advance(Duration.ofSeconds(4));

            assertThat(pair.node(stuck).status().isLeader()).isTrue();
            assertUnknown(done);
            pair.loses = message -> false;
        }
    }

    @Test
    @DisplayName("may outlast a client's attempt only while the follower hears its leader")
    void outlastsAnAttemptWhileTheLeaderIsHeard() {
        Duration attempt = Duration.ofMillis(800);
        NodeRuntime node = cluster.server(follower).node;
        cluster.loses = message -> message instanceof AppendEntries;
        var _ = cluster.propose(follower, "x");
        cluster.advance(attempt);
        assertThat(NodeAccess.of(node).onlyAwaitsLeader(attempt.toNanos())).isTrue();

        cluster.loses = message -> true;
        cluster.advance(attempt.dividedBy(2));

        assertThat(NodeAccess.of(node).onlyAwaitsLeader(attempt.toNanos())).isFalse();
    }

    @Test
    @DisplayName("may outlast an attempt that ends before the leader's first notice")
    void outlastsAShortAttempt() {
        Duration attempt = Duration.ofMillis(300);
        cluster.advance(Duration.ofSeconds(1));
        cluster.loses = message -> message instanceof AppendEntries;
        var _ = cluster.propose(follower, "x");

        cluster.advance(attempt);

        assertThat(NodeAccess.of(cluster.server(follower).node).onlyAwaitsLeader(attempt.toNanos()))
                .isTrue();
    }

    @Test
    @DisplayName("does not outlast a client's attempt if it never reached the leader")
    void endsWithTheAttemptIfLost() {
        Duration attempt = Duration.ofMillis(800);
        cluster.loses = message -> message instanceof ForwardedProposal;
        var _ = cluster.propose(follower, "x");

        cluster.advance(attempt);

        assertThat(NodeAccess.of(cluster.server(follower).node).onlyAwaitsLeader(attempt.toNanos()))
                .isFalse();
    }

    @Test
    @DisplayName("completes only after the follower has applied it, so that the caller reads its own writes")
    void readsItsWrites() {
        cluster.loses = message ->
                message.to().equals(id(follower)) && (message instanceof AppendEntries || message instanceof Heartbeat);
        CompletableFuture<Applied> done = cluster.propose(follower, "x");
        assertThat(cluster.sent(ForwardedResult.class)).hasSize(1);
        assertThat(cluster.applied(leader)).containsExactly("x");
        assertThat(done).isNotDone();

        List<String> read = new ArrayList<>();
        var _ = done.thenCompose(applied ->
                        cluster.server(follower).node.read(ReadPolicy.LOCAL, () -> cluster.applied(follower)))
                .thenAccept(read::addAll);
        cluster.loses = message -> false;
        cluster.advance(Duration.ofMillis(500));

        assertThat(done).isCompleted();
        assertThat(read).containsExactly("x");
        cluster.assertNothingWaits();
    }

    @Test
    @DisplayName("is refused if forwarding is disabled or no leader is known")
    void isRefused() {
        cluster.stop(leader);
        cluster.advance(Duration.ofSeconds(3));
        cluster.loses = message -> true;
        cluster.advance(Duration.ofSeconds(3));
        long alone = follower;

        CompletableFuture<Applied> refused = cluster.propose(alone, "x");

        assertThat(failureOf(refused)).isInstanceOf(NotLeaderException.class);
        assertThat(cluster.sent(ForwardedProposal.class)).isEmpty();
        try (SteppedCluster plain = new SteppedCluster(3, SteppedNode.config().build())) {
            assertThat(failureOf(plain.propose(plain.follower(), "x"))).isInstanceOf(NotLeaderException.class);
            assertThat(plain.sent(ForwardedProposal.class)).isEmpty();
        }
    }

    @Test
    @DisplayName("has an unknown outcome if the reply times out, and is never forwarded again")
    void answerIsLost() {
        cluster.loses = ForwardedResult.class::isInstance;
        CompletableFuture<Applied> done = cluster.propose(follower, "x");
        cluster.advance(Duration.ofMillis(1900));
        assertThat(done).isNotDone();

        cluster.advance(Duration.ofMillis(100));

        assertUnknown(done);
        cluster.advance(Duration.ofSeconds(10));
        assertThat(cluster.sent(ForwardedProposal.class)).hasSize(1);
        assertThat(cluster.applied(follower)).containsExactly("x");
        cluster.assertNothingWaits();
    }

    @Test
    @DisplayName("may take longer if it is large, but not for ever")
    void largeCommand() {
        try (SteppedCluster large = new SteppedCluster(
                3, SteppedNode.config().forwardProposals(true).build())) {
            large.loses = ForwardedProposal.class::isInstance;
            CompletableFuture<Applied> done = large.propose(large.follower(), "x".repeat(512 << 10));

            large.advance(Duration.ofMillis(5900));
            assertThat(done).isNotDone();
            large.advance(Duration.ofMillis(100));
            assertUnknown(done);
        }
    }

    @Test
    @DisplayName("has an unknown outcome when the leader is lost meanwhile")
    void leaderIsLost() {
        cluster.loses = ForwardedProposal.class::isInstance;
        CompletableFuture<Applied> done = cluster.propose(follower, "x");

        long term = cluster.server(leader).node.status().term();
        cluster.server(follower).running().receiver().onGone(id(leader));
        cluster.deliver(new Heartbeat(term + 5, id(leader), id(follower), 0, 1));

        assertUnknown(done);
        cluster.assertNothingWaits();
    }

    @Test
    @DisplayName("stays pending if it was forwarded to the new leader, while those sent to the lost leader fail")
    void nextLeader() {
        cluster.loses = message -> message instanceof ForwardedProposal || message instanceof ForwardedFailure;
        CompletableFuture<Applied> lost = cluster.propose(follower, "x");
        long term = cluster.server(leader).node.status().term();
        cluster.server(follower).running().receiver().onGone(id(leader));
        cluster.server(follower)
                .running()
                .receiver()
                .onFrame(
                        id(leader),
                        Sender.GROUP,
                        cluster.frameOf(new Heartbeat(term + 5, id(leader), id(follower), 0, 1))
                                .joined());

        CompletableFuture<Applied> next = cluster.propose(follower, "y");

        assertUnknown(lost);
        assertThat(next).isNotDone();
        assertThat(passedOn().term()).isEqualTo(term + 5);
    }

    @Test
    @DisplayName("has an unknown outcome when its own server is stopped, even if the leader has applied it")
    void serverIsStopped() {
        cluster.loses = message -> message instanceof ForwardedProposal
                || (message.to().equals(id(follower)) && message instanceof AppendEntries);
        CompletableFuture<Applied> lost = cluster.propose(follower, "x");
        cluster.loses = message ->
                message.to().equals(id(follower)) && (message instanceof AppendEntries || message instanceof Heartbeat);
        CompletableFuture<Applied> applied = cluster.propose(follower, "y");
        assertThat(cluster.sent(ForwardedResult.class)).hasSize(1);
        RunningNode running = cluster.server(follower).running();

        cluster.stop(follower);

        assertUnknown(lost);
        assertUnknown(applied);
        assertThat(running.pendingBytes()).isZero();
    }

    @Test
    @DisplayName("is appended once, even if the network duplicates it")
    void comesTwice() {
        CompletableFuture<Applied> done = cluster.propose(follower, "x");
        ForwardedProposal frame = passedOn();

        cluster.deliver(frame);
        cluster.deliver(frame);
        cluster.advance(Duration.ofMillis(200));

        assertThat(done).isCompleted();
        assertThat(cluster.applied(leader)).containsExactly("x");
        assertThat(cluster.sent(ForwardedResult.class)).hasSize(1);
        assertThat(cluster.sent(ForwardedFailure.class)).isEmpty();
        cluster.assertNothingWaits();
    }

    @Test
    @DisplayName(
            "is appended after more restarts than the leader remembers, unlike a duplicate from a forgotten process")
    @Tag("long")
    void survivesManyRestarts() {
        var _ = cluster.propose(follower, "first");
        ForwardedProposal delayed = passedOn();
        for (long process = 1; process <= 1100; process++) {
            ForwardId id = new ForwardId(process, delayed.id().number() + process);
            cluster.deliver(
                    new ForwardedProposal(delayed.term(), id(follower), id(leader), id, EntryKind.COMMAND, bytes("x")));
            cluster.settle();
        }
        cluster.stop(follower);
        cluster.start(follower);
        cluster.advance(Duration.ofMillis(500));

        CompletableFuture<Applied> done = cluster.propose(follower, "last");
        cluster.deliver(delayed);
        cluster.advance(Duration.ofMillis(200));

        assertThat(done).isCompleted();
        assertThat(cluster.applied(leader)).hasSize(1102).containsOnlyOnce("first", "last");
        assertThat(cluster.node(leader).status().term()).isEqualTo(delayed.term());
        assertThat(lastFailure().reason()).isEqualTo(ForwardedFailure.Reason.UNKNOWN);
    }

    @Test
    @DisplayName("is not appended by a later leader, or by the same server in a later term, if it arrives late")
    void comesLate() {
        var _ = cluster.propose(follower, "x");
        ForwardedProposal late = passedOn();
        CompletableFuture<?> handedOver = cluster.server(leader).node.transferLeadership(follower);
        cluster.advance(Duration.ofSeconds(1));
        assertThat(handedOver).isCompleted();
        assertThat(cluster.awaitLeader()).isEqualTo(follower);

        cluster.deliver(late); // to the one that took it, and follows now
        CompletableFuture<?> back = cluster.server(follower).node.transferLeadership(leader);
        cluster.advance(Duration.ofSeconds(1));
        assertThat(back).isCompleted();
        assertThat(cluster.awaitLeader()).isEqualTo(leader);
        cluster.deliver(late); // to the one that took it, and leads again
        cluster.advance(Duration.ofSeconds(1));

        assertThat(cluster.applied(leader)).containsExactly("x");
        assertThat(cluster.sent(ForwardedFailure.class)).isEmpty(); // it knows that it took it
    }

    @Test
    @DisplayName("is refused by a non-leader, which names the leader and does not forward it again")
    void isNeverPassedOnTwice() {
        ForwardedProposal misled = proposalOfOtherIncarnation(leader, follower, 1, bytes("x"));

        cluster.deliver(misled);
        cluster.advance(Duration.ofSeconds(1));

        assertThat(lastFailure().reason()).isEqualTo(ForwardedFailure.Reason.NOT_LEADER);
        assertThat(lastFailure().leader()).contains(id(leader));
        assertThat(cluster.sent(ForwardedProposal.class)).isEmpty();
        assertThat(cluster.applied(leader)).isEmpty();
    }

    @Test
    @DisplayName("is reported as unknown, not refused, by a restarted server that may have appended it")
    void leaderIsRestarted() {
        cluster.loses = ForwardedResult.class::isInstance;
        var _ = cluster.propose(follower, "x");
        ForwardedProposal frame = passedOn();
        cluster.stop(leader);
        cluster.start(leader);
        cluster.loses = message -> false;

        cluster.deliver(frame);

        assertThat(lastFailure().reason()).isEqualTo(ForwardedFailure.Reason.UNKNOWN);
    }

    @Test
    @DisplayName("is reported as unknown, not refused, by a wiped server that may have appended it")
    void leaderIsWiped() {
        cluster.loses = ForwardedResult.class::isInstance;
        var _ = cluster.propose(follower, "x");
        ForwardedProposal frame = passedOn();
        cluster.stop(leader);
        cluster.wipe(leader);
        cluster.start(leader);
        cluster.loses = message -> false;
        cluster.deliver(
                lastOf(AppendEntriesAccepted.class)); // the node hears of the term that it led, but of no leader
        assertThat(cluster.server(leader).node.status().term()).isEqualTo(frame.term());

        cluster.deliver(frame);

        assertThat(lastFailure().reason()).isEqualTo(ForwardedFailure.Reason.UNKNOWN);
    }

    @Test
    @DisplayName("is refused by an overloaded leader, which accepts proposals again once it has capacity")
    void overloaded() {
        cluster.loses = message -> message instanceof AppendEntries;
        for (int i = 0; i < 3; i++) {
            var _ = cluster.server(leader).node.propose(bytes(200));
        }
        cluster.settle();

        CompletableFuture<Applied> refused = cluster.server(follower).node.propose(bytes(200));
        cluster.settle();
        assertRefused(refused, Reason.OVERLOADED);
        ForwardedProposal again = passedOn();
        cluster.loses = message -> false;
        cluster.advance(Duration.ofMillis(500));
        cluster.assertNothingWaits();

        cluster.deliver(again); // the duplicate stays refused, even if the leader now has capacity
        CompletableFuture<Applied> taken = cluster.server(follower).node.propose(bytes(200));
        cluster.advance(Duration.ofMillis(500));

        assertThat(taken).isCompleted();
        assertThat(cluster.applied(leader)).hasSize(4);
        cluster.assertNothingWaits();
    }

    @Test
    @DisplayName("also counts toward the follower's own maxPendingBytes")
    void countsWhereItWasMade() {
        cluster.loses = message -> message instanceof ForwardedProposal;
        for (int i = 0; i < 3; i++) {
            assertThat(cluster.server(follower).node.propose(bytes(200))).isNotDone();
        }

        assertRefused(cluster.server(follower).node.propose(bytes(200)), Reason.OVERLOADED);
        cluster.advance(Duration.ofSeconds(3));
        cluster.assertNothingWaits();
    }

    @Test
    @DisplayName("is refused if it is too large for the follower or for the leader")
    void tooLarge() {
        assertRefused(cluster.server(follower).node.propose(bytes(201)), Reason.TOO_LARGE);
        assertThat(cluster.sent(ForwardedProposal.class)).isEmpty();

        cluster.deliver(proposalOfOtherIncarnation(follower, leader, 1, bytes(201)));
        assertThat(lastFailure().reason()).isEqualTo(ForwardedFailure.Reason.TOO_LARGE);

        cluster.loses = ForwardedProposal.class::isInstance;
        CompletableFuture<Applied> refused = cluster.propose(follower, "x");
        cluster.deliver(new ForwardedFailure(
                1, id(leader), id(follower), passedOn().id(), ForwardedFailure.Reason.TOO_LARGE, Optional.empty()));
        assertRefused(refused, Reason.TOO_LARGE);
    }

    @Test
    @DisplayName("is refused if the leader hands over for longer than an election timeout")
    void transfer() {
        cluster.loses = AppendEntries.class::isInstance;
        var _ = cluster.server(leader).node.membership().remove(leader); // cannot commit
        cluster.settle();
        CompletableFuture<Applied> refused = cluster.propose(follower, "x");
        cluster.advance(Duration.ofMillis(950));
        assertThat(refused).isNotDone();

        cluster.advance(Duration.ofMillis(50));

        assertRefused(refused, Reason.TRANSFER_IN_PROGRESS);
        cluster.assertNothingWaits();
    }

    @Test
    @DisplayName("ignores a result that is meant for another incarnation, or comes from another node")
    void foreignAnswers() {
        cluster.loses = ForwardedProposal.class::isInstance;
        CompletableFuture<Applied> done = cluster.propose(follower, "x");
        ForwardId own = passedOn().id();
        long third = 6 - leader - follower;

        for (Message foreign : List.of(
                failure(leader, new ForwardId(own.incarnation() + 1, own.number())),
                failure(third, own),
                failure(leader, new ForwardId(own.incarnation(), own.number() + 1)))) {
            cluster.deliver(foreign);
            assertThat(done).isNotDone();
        }
        cluster.deliver(failure(leader, own));
        cluster.deliver(failure(leader, own));
        cluster.advance(Duration.ofSeconds(1)); // no other leader appears

        assertThat(failureOf(done))
                .isInstanceOfSatisfying(
                        NotLeaderException.class,
                        e -> assertThat(e.leader())
                                .hasValueSatisfying(
                                        member -> assertThat(member.id()).isEqualTo(id(third))));
        cluster.assertNothingWaits();
    }

    private ForwardedFailure failure(long from, ForwardId answered) {
        return new ForwardedFailure(
                1,
                id(from),
                id(follower),
                answered,
                ForwardedFailure.Reason.NOT_LEADER,
                Optional.of(id(6 - leader - follower)));
    }

    @Test
    @DisplayName("may be a session command, which is applied once even if its reply is lost")
    void sessions() {
        CompletableFuture<RaftSession> opening =
                RaftSession.open(cluster.server(follower).node.sessions(), 1000, SessionRetry.never());
        cluster.advance(Duration.ofMillis(200));
        RaftSession session = opening.join();
        cluster.loses = ForwardedResult.class::isInstance;
        CompletableFuture<Applied> lost = session.propose(bytes("x"));
        cluster.advance(Duration.ofSeconds(3));
        assertThat(lost).isCompletedExceptionally();
        cluster.loses = message -> false;

        CompletableFuture<Applied> resolved = session.resolve(1);
        cluster.advance(Duration.ofMillis(200));

        assertThat(resolved.join().result()).isEqualTo(bytes("x"));
        assertThat(cluster.applied(leader)).containsExactly("x");
        cluster.deliver(new ForwardedProposal(
                cluster.server(leader).node.status().term(),
                id(follower),
                id(leader),
                new ForwardId(99, 1),
                EntryKind.SESSION,
                bytes("nonsense")));
        cluster.assertNothingWaits();
        assertThat(cluster.server(leader).node.terminated()).isNotDone();
    }
}
