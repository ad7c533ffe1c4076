package io.balsa.raft;

import static io.balsa.raft.SessionCluster.notLeader;
import static io.balsa.raft.SessionCluster.unknown;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRefusal;
import io.balsa.raft.internal.shared.session.SessionRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@DisplayName("RaftSessionTest: A client's session")
class RaftSessionTest {

    private final SessionCluster cluster = new SessionCluster();
    private final RaftSession session = open(SessionRetry.times(3));

    @Test
    @DisplayName("uses the index of its opening entry as its id, and numbers its commands from 1")
    void isOpened() {
        assertThat(session.id()).isEqualTo(1);
        assertThat(session.nextSequence()).isEqualTo(1);
        assertThat(session.unresolved()).isEmpty();
    }

    @Test
    @DisplayName("returns a command's index, term and result")
    void proposes() {
        Applied applied = session.propose(bytes("a")).join();

        assertThat(applied.index()).isEqualTo(2);
        assertThat(applied.term()).isEqualTo(SessionCluster.TERM);
        assertThat(applied.result()).isEqualTo(bytes("a"));
    }

    @Test
    @DisplayName("does not take another client's result for that of its first attempt")
    void refusesTheResultOfAnotherClient() {
        RaftSession sameId = RaftSession.resume(cluster::propose, session.id(), 1, SessionRetry.never());
        sameId.propose(bytes("a")).join();

        assertThat(session.propose(bytes("a")))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(SequenceReusedException.class);
    }

    @Test
    @DisplayName("acknowledges received results with the next request, so that the cluster can discard them")
    void acknowledges() {
        for (int i = 0; i < 10; i++) {
            session.propose(bytes("x" + i)).join();
        }
        assertThat(cluster.keptCount()).isEqualTo(1);

        session.keepAlive().join();

        assertThat(cluster.keptCount()).isZero();
    }

    @Test
    @DisplayName("acknowledges nothing beyond a command that is still in flight")
    void acknowledgesInOrder() {
        Runnable first = cluster.hold();
        CompletableFuture<Applied> held = session.propose(bytes("a"));
        session.propose(bytes("b")).join();
        session.propose(bytes("c")).join();
        assertThat(acknowledgedByLastRequest()).isZero();

        first.run();
        assertThat(held).isCompleted();
        session.propose(bytes("d")).join();

        assertThat(acknowledgedByLastRequest()).isEqualTo(3);
    }

    @Nested
    @DisplayName("repeats a command whose outcome is unknown")
    class Repeats {

        @Test
        @DisplayName("and gets the first result: it was applied once")
        void getsTheFirstResult() {
            cluster.loseTheAnswer(unknown());

            Applied applied = session.propose(bytes("a")).join();

            assertThat(applied.index()).isEqualTo(2);
            assertThat(applied.result()).isEqualTo(bytes("a"));
            assertThat(cluster.ran).containsExactly("a");
        }

        @Test
        @DisplayName("and gets it applied if the first attempt was lost")
        void hasItApplied() {
            cluster.lose(unknown()).lose(new TimeoutException("no answer"));

            assertThat(session.propose(bytes("a")).join().index()).isEqualTo(2);
            assertThat(cluster.ran).containsExactly("a");
        }

        @Test
        @DisplayName("on the channel that the retry policy chooses, and keeps using that channel")
        void switchesChannel() {
            SessionCluster gone = new SessionCluster();
            gone.lose(unknown());
            List<Integer> attempts = new ArrayList<>();
            RaftSession moving = RaftSession.resume(gone::propose, session.id(), 1, (channel, attempt, failure) -> {
                attempts.add(attempt);
                return Optional.of(CompletableFuture.completedFuture(cluster::propose));
            });

            moving.propose(bytes("a")).join();
            moving.propose(bytes("b")).join();

            assertThat(cluster.ran).containsExactly("a", "b");
            assertThat(gone.requests).hasSize(1);
            assertThat(attempts).containsExactly(1);
        }

        @Test
        @DisplayName("at the time that the retry policy chooses, without a thread of its own")
        void waits() {
            CompletableFuture<SessionChannel> later = new CompletableFuture<>();
            RaftSession delayed = open((channel, attempt, failure) -> Optional.of(later));
            cluster.lose(unknown());
            CompletableFuture<Applied> answer = delayed.propose(bytes("a"));
            assertThat(answer).isNotDone();

            later.complete(cluster::propose);

            assertThat(answer).isCompleted();
        }

        @Test
        @DisplayName("on the channel that the session has moved to meanwhile, not on the policy's earlier choice")
        void followsTheMove() {
            SessionCluster gone = new SessionCluster();
            CompletableFuture<SessionChannel> later = new CompletableFuture<>();
            gone.lose(unknown());
            RaftSession moved = RaftSession.resume(
                    gone::propose, session.id(), 1, (channel, attempt, failure) -> Optional.of(later));
            CompletableFuture<Applied> answer = moved.propose(bytes("a"));

            moved.moveTo(cluster::propose);
            later.complete(gone::propose);

            assertThat(answer).isCompleted();
            assertThat(cluster.ran).containsExactly("a");
        }

        @Test
        @DisplayName("but reports the last failure if the command was certainly not applied and the policy gives up")
        void givesUpWhatWasNotApplied() {
            cluster.lose(notLeader()).lose(notLeader()).lose(notLeader());

            assertFails(session.propose(bytes("a")), NotLeaderException.class);
            assertThat(session.unresolved()).isEmpty();
            session.propose(bytes("b")).join();
            assertThat(acknowledgedByLastRequest()).isEqualTo(1);
            assertThat(cluster.ran).containsExactly("b");
        }
    }

    @Nested
    @DisplayName("keeps a command that it could not resolve:")
    class Unresolved {

        @Test
        @DisplayName("its outcome is unknown, even if the last attempts were certainly not applied")
        void staysUnknown() {
            cluster.lose(unknown()).lose(notLeader()).lose(notLeader());

            assertFails(session.propose(bytes("a")), UnresolvedCommandException.class)
                    .satisfies(e -> assertThat(e.sequence()).isEqualTo(1))
                    .satisfies(e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN))
                    .satisfies(e -> assertThat(e).hasCauseInstanceOf(NotLeaderException.class));
            assertThat(session.unresolved()).containsOnlyKeys(1L);
        }

        @Test
        @DisplayName("it can be resolved later, with the first result")
        void isResolved() {
            cluster.loseTheAnswer(unknown()).lose(unknown()).lose(unknown());
            assertFails(session.propose(bytes("a")), UnresolvedCommandException.class);
            session.propose(bytes("b")).join();
            session.propose(bytes("c")).join();

            assertThat(session.resolve(1).join().index()).isEqualTo(2);
            assertThat(cluster.ran).containsExactly("a", "b", "c");
            assertThat(session.unresolved()).isEmpty();
        }

        @Test
        @DisplayName("it can be resolved by another process, on another node")
        void isResolvedElsewhere() {
            cluster.loseTheAnswer(unknown()).lose(unknown()).lose(unknown());
            assertFails(session.propose(bytes("a")), UnresolvedCommandException.class);

            RaftSession other = RaftSession.resume(
                    cluster::propose, session.id(), session.nextSequence(), session.unresolved(), SessionRetry.never());

            assertThat(other.resolve(1).join().index()).isEqualTo(2);
            assertThat(other.propose(bytes("b")).join().result()).isEqualTo(bytes("b"));
            assertThat(cluster.ran).containsExactly("a", "b");
        }

        @Test
        @DisplayName("resolving it may fail as well, and be tried again")
        void isTriedAgain() {
            RaftSession withoutRetries = open(SessionRetry.never());
            cluster.loseTheAnswer(unknown()).lose(notLeader());
            assertFails(withoutRetries.propose(bytes("a")), UnresolvedCommandException.class);

            assertFails(withoutRetries.resolve(1), UnresolvedCommandException.class);
            assertThat(withoutRetries.resolve(1).join().result()).isEqualTo(bytes("a"));
            assertThat(cluster.ran).containsExactly("a");
        }

        @Test
        @DisplayName("resolving it while it is in flight returns the same future, and it cannot be abandoned")
        void sharesTheFutureInFlight() {
            Runnable held = cluster.hold();
            CompletableFuture<Applied> first = session.propose(bytes("a"));

            assertThat(session.resolve(1)).isSameAs(first);
            assertThatIllegalStateException().isThrownBy(() -> session.abandon(1));
            held.run();
            assertThat(first).isCompleted();
        }

        @Test
        @DisplayName("it can be abandoned: after the next request it is not applied any more")
        void isAbandoned() {
            List<byte[]> late = new ArrayList<>();
            RaftSession withoutRetries = RaftSession.resume(
                    request -> {
                        late.add(request);
                        return CompletableFuture.failedFuture(unknown());
                    },
                    session.id(),
                    1,
                    SessionRetry.never());
            assertFails(withoutRetries.propose(bytes("a")), UnresolvedCommandException.class);
            withoutRetries.moveTo(cluster::propose);
            withoutRetries.abandon(1);
            withoutRetries.keepAlive().join();

            assertThat(cluster.apply(late.get(0)))
                    .isEqualTo(new SessionAnswer.Refused(SessionRefusal.ALREADY_ACKNOWLEDGED).encode());
            assertThat(cluster.ran).isEmpty();
        }

        @Test
        @DisplayName("a command that has completed, or was never proposed, cannot be resolved")
        void resolvesOnlyUnresolvedCommands() {
            session.propose(bytes("a")).join();

            assertThatIllegalArgumentException().isThrownBy(() -> session.resolve(1));
            assertThatIllegalArgumentException().isThrownBy(() -> session.resolve(2));
            assertThatIllegalArgumentException().isThrownBy(() -> session.abandon(1));
        }
    }

    @Nested
    @DisplayName("fails, each with its own reason:")
    class Fails {

        @Test
        @DisplayName("expired, and certainly not applied, if the command was proposed once")
        void expiredBefore() {
            cluster.skip(1_000);

            assertFails(session.propose(bytes("a")), SessionExpiredException.class)
                    .satisfies(e -> assertThat(e.session()).isEqualTo(session.id()))
                    .satisfies(e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
            int requests = cluster.requests.size();
            assertFails(session.propose(bytes("b")), SessionExpiredException.class);
            assertThat(cluster.requests).hasSize(requests);
        }

        @Test
        @DisplayName("expired, with an unknown outcome, if the command may have been applied before")
        void expiredMeanwhile() {
            CompletableFuture<SessionChannel> later = new CompletableFuture<>();
            RaftSession delayed = open((channel, attempt, failure) -> Optional.of(later));
            cluster.loseTheAnswer(unknown());
            CompletableFuture<Applied> answer = delayed.propose(bytes("a"));
            cluster.skip(1_000);
            later.complete(cluster::propose);

            assertFails(answer, SessionExpiredException.class)
                    .satisfies(e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
        }

        @Test
        @DisplayName("a keep-alive of an expired session")
        void keepAliveAfterExpiry() {
            cluster.skip(1_000);

            assertFails(session.keepAlive(), SessionExpiredException.class);
        }

        @Test
        @DisplayName("but does not expire while keep-alives arrive in time")
        void keepsAlive() {
            for (int i = 0; i < 10; i++) {
                cluster.skip(90);
                session.keepAlive().join();
            }

            assertThat(session.propose(bytes("a")).join().result()).isEqualTo(bytes("a"));
        }

        @Test
        @DisplayName("the number was used for another command")
        void reused() {
            session.propose(bytes("a")).join();
            RaftSession restarted = RaftSession.resume(cluster::propose, session.id(), 1, SessionRetry.never());

            assertFails(restarted.propose(bytes("b")), SequenceReusedException.class)
                    .satisfies(e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
            assertThat(cluster.ran).containsExactly("a");
        }

        @Test
        @DisplayName("the number was used and acknowledged")
        void acknowledged() {
            session.propose(bytes("a")).join();
            session.keepAlive().join();
            RaftSession restarted = RaftSession.resume(cluster::propose, session.id(), 1, SessionRetry.never());

            assertFails(restarted.propose(bytes("b")), SequenceReusedException.class)
                    .satisfies(e -> assertThat(e.sequence()).isEqualTo(1))
                    .satisfies(e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
        }

        @Test
        @DisplayName("applied, but the result was too long to keep")
        void dropped() {
            cluster.loseTheAnswer(unknown());

            assertFails(session.propose(bytes("x".repeat(5_000))), ResultDroppedException.class)
                    .satisfies(e -> assertThat(e.index()).isEqualTo(2))
                    .satisfies(e -> assertThat(e.term()).isEqualTo(SessionCluster.TERM))
                    .satisfies(e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
            assertThat(session.unresolved()).isEmpty();
        }

        @Test
        @DisplayName("the cluster remembers too many commands: refused, or unresolved if it was proposed before")
        void clusterOverloaded() {
            byte[] full = new SessionAnswer.Refused(SessionRefusal.TOO_MANY_UNACKNOWLEDGED).encode();
            cluster.answer(full);
            assertFails(session.propose(bytes("a")), ProposalRefusedException.class);
            cluster.lose(unknown()).answer(full);

            assertFails(session.propose(bytes("b")), UnresolvedCommandException.class)
                    .satisfies(e -> assertThat(e).hasCauseInstanceOf(ProposalRefusedException.class));
            assertThat(session.unresolved()).containsOnlyKeys(2L);
        }

        @Test
        @DisplayName("unresolved, if the channel throws or returns a malformed or unexpected reply")
        void brokenChannel() {
            RaftSession withoutRetries = open(SessionRetry.never());
            cluster.refuse(new IllegalStateException("broken"));
            assertFails(withoutRetries.propose(bytes("a")), UnresolvedCommandException.class);
            cluster.answer(new byte[] {9, 9});
            assertFails(withoutRetries.propose(bytes("b")), UnresolvedCommandException.class);
            cluster.answer(new SessionAnswer.KeptAlive().encode());
            assertFails(withoutRetries.propose(bytes("c")), UnresolvedCommandException.class);

            assertThat(withoutRetries.unresolved()).containsOnlyKeys(1L, 2L, 3L);
            assertThat(withoutRetries.resolve(3).join().result()).isEqualTo(bytes("c"));
        }

        @Test
        @DisplayName("with the last attempt's failure, if the retry policy throws or its future fails")
        void brokenPolicy() {
            RaftSession broken = open((channel, attempt, failure) -> {
                throw new IllegalStateException("policy");
            });
            cluster.lose(notLeader());
            assertFails(broken.propose(bytes("a")), NotLeaderException.class);
            RaftSession closing = open((channel, attempt, failure) ->
                    Optional.of(CompletableFuture.failedFuture(new IllegalStateException("closing"))));
            cluster.lose(notLeader());
            assertFails(closing.propose(bytes("a")), NotLeaderException.class);
        }

        @Test
        @DisplayName("it cannot be opened")
        void cannotBeOpened() {
            cluster.lose(notLeader());
            assertFails(RaftSession.open(cluster::propose, 100, SessionRetry.never()), NotLeaderException.class);
            cluster.answer(new SessionAnswer.Closed().encode());
            assertFails(RaftSession.open(cluster::propose, 100, SessionRetry.never()), IllegalStateException.class);
        }

        @Test
        @DisplayName("wrong arguments throw at once")
        void wrongArguments() {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> RaftSession.open(cluster::propose, 0, SessionRetry.never()));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> RaftSession.resume(cluster::propose, 0, 1, SessionRetry.never()));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> RaftSession.resume(cluster::propose, 1, 0, SessionRetry.never()));
            TreeMap<Long, byte[]> ahead = new TreeMap<>();
            ahead.put(5L, bytes("a"));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> RaftSession.resume(cluster::propose, 1, 5, ahead, SessionRetry.never()));
            assertThatIllegalArgumentException().isThrownBy(() -> SessionRetry.times(0));
            assertThatIllegalArgumentException().isThrownBy(() -> SessionRetry.times(101));
        }
    }

    @Test
    @DisplayName("can be ended twice, and refuses commands afterwards")
    void ends() {
        session.end().join();
        session.end().join();

        assertThat(cluster.sessions()).isZero();
        assertFails(session.propose(bytes("a")), SessionExpiredException.class);
    }

    @Test
    @DisplayName("is used by many threads at once, with answers that are lost, and each command is applied once")
    void isUsedByManyThreads() {
        AtomicInteger calls = new AtomicInteger();
        SessionChannel lossy = request -> {
            int call = calls.incrementAndGet();
            if (call % 7 == 0) {
                return CompletableFuture.failedFuture(call % 2 == 0 ? unknown() : notLeader());
            }
            CompletableFuture<byte[]> answer = cluster.propose(request);
            return call % 5 == 0 ? CompletableFuture.failedFuture(unknown()) : answer;
        };
        RaftSession retrying = RaftSession.resume(lossy, session.id(), 1, SessionRetry.times(100));
        List<CompletableFuture<Void>> threads = new ArrayList<>();
        for (int thread = 0; thread < 4; thread++) {
            String name = "t" + thread + ".";
            threads.add(CompletableFuture.runAsync(() -> {
                for (int i = 0; i < 200; i++) {
                    byte[] command = bytes(name + i);
                    assertThat(retrying.propose(command).join().result()).isEqualTo(command);
                }
            }));
        }
        threads.forEach(CompletableFuture::join);

        assertThat(cluster.ran).hasSize(800).doesNotHaveDuplicates();
        assertThat(retrying.unresolved()).isEmpty();
        assertThat(retrying.nextSequence()).isEqualTo(801);
    }

    private RaftSession open(SessionRetry retry) {
        return RaftSession.open(cluster::propose, 100, retry).join();
    }

    private long acknowledgedByLastRequest() {
        return ((SessionRequest.Command) cluster.requests.get(cluster.requests.size() - 1)).acknowledgedUpTo();
    }

    private static <E extends Throwable> ThrowableAssert<E> assertFails(CompletableFuture<?> future, Class<E> type) {
        assertThat(future).isCompletedExceptionally();
        Throwable failure = null;
        try {
            future.get();
        } catch (ExecutionException e) {
            failure = e.getCause();
        } catch (InterruptedException e) {
            throw new CompletionException(e);
        }
        assertThat(failure).isInstanceOf(type);
        return new ThrowableAssert<>(type.cast(failure));
    }
}
