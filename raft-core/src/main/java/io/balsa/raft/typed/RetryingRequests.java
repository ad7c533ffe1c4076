package io.balsa.raft.typed;

import io.balsa.raft.Applied;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.Outcome;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionChannel;
import io.balsa.raft.SessionExpiredException;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.StateDivergedException;
import io.balsa.raft.UnresolvedCommandException;
import io.balsa.raft.internal.shared.session.SessionOwners;
import io.balsa.raft.internal.shared.support.NotStarted;
import io.balsa.raft.internal.shared.support.RelayFuture;
import io.balsa.raft.internal.shared.support.SessionQueues;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The requests of {@link Protocol#retryingClient}. Its session opens at the first command, and again after it has ended. Thread-safe. */
final class RetryingRequests {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private record Opening(
            CompletableFuture<RaftSession> session, Queue<BiConsumer<RaftSession, @Nullable Throwable>> waiting) {}

    private final RaftNode node;
    private final SessionRetry retry;
    private final Semaphore waitingBytes = new Semaphore(SessionQueues.MAX_SESSION_BYTES); // until the session opens
    private @Nullable Opening current; // guarded by this

    RetryingRequests(RaftNode node) {
        SessionRetry backoff = SessionRetry.backoff(TIMEOUT);
        this.node = node;
        retry = (channel, attempts, failure) ->
                isFinal(failure) ? Optional.empty() : backoff.after(channel, attempts, failure);
    }

    /** There is no other node to try. */
    private static boolean isFinal(Throwable failure) {
        return failure instanceof StateDivergedException
                || (failure instanceof NodeStoppedException && !NotStarted.marks(failure));
    }

    CompletableFuture<Applied> propose(byte[] command) {
        // A command that waits in the session's queue has not begun its retries, so it needs a limit of its own.
        RelayFuture<Applied> result = RelayFuture.within(TIMEOUT);
        proposeOnceOpen(command.clone(), result);
        return result;
    }

    private void proposeOnceOpen(byte[] command, RelayFuture<Applied> result) {
        Opening next = opening();
        CompletableFuture<RaftSession> opening = next.session;
        int bytes = opening.isDone()
                ? 0
                : Math.min(command.length + SessionQueues.COMMAND_OVERHEAD_BYTES, SessionQueues.MAX_SESSION_BYTES);
        if (bytes > 0 && !waitingBytes.tryAcquire(bytes)) {
            result.completeExceptionally(
                    new ProposalRefusedException(Reason.OVERLOADED, "too many commands wait for a session"));
            return;
        }
        result.dependOn(opening);
        BiConsumer<RaftSession, @Nullable Throwable> onOpened = (opened, failure) -> {
            waitingBytes.release(bytes);
            if (failure != null) {
                result.completeExceptionally(
                        isFinal(failure)
                                ? failure
                                : new ProposalRefusedException(
                                        Reason.TIMED_OUT, "no session has opened: " + failure.getMessage(), failure));
            } else if (!result.isDone()) {
                send(opened, command, result);
            }
        };
        if (opening.isDone()) {
            var _ = opening.whenComplete(onOpened);
        } else { // a future runs its callbacks in reverse, so each takes the oldest command
            next.waiting.add(onOpened);
            var _ = opening.whenComplete(
                    (opened, failure) -> next.waiting.remove().accept(opened, failure));
        }
    }

    private void send(RaftSession opened, byte[] command, RelayFuture<Applied> result) {
        CompletableFuture<Applied> sent = opened.propose(command);
        result.relay(sent);
        result.withdrawWhenDone(sent);
        var _ = sent.whenComplete((applied, failure) -> {
            switch (failure) {
                case null -> result.complete(applied);
                case SessionExpiredException expired -> {
                    forget(opened);
                    if (expired.outcome() == Outcome.NOT_APPLIED) {
                        proposeOnceOpen(command, result);
                    } else {
                        result.completeExceptionally(expired);
                    }
                }
                case UnresolvedCommandException unresolved -> {
                    opened.abandon(unresolved.sequence());
                    result.completeExceptionally(new OutcomeUnknownException(
                            "the retries ended with the command's outcome unknown", unresolved));
                }
                default -> result.completeExceptionally(failure);
            }
        });
    }

    private synchronized Opening opening() {
        if (current == null || current.session.isCompletedExceptionally()) {
            long expiry = SessionOwners.expiryOf(SessionOwners.SERVER);
            current = new Opening(RaftSession.open(node.sessions(), expiry, retry), new ConcurrentLinkedQueue<>());
        }
        return current;
    }

    private synchronized void forget(RaftSession ended) {
        if (current != null
                && current.session.state() == Future.State.SUCCESS
                && ended.equals(current.session.resultNow())) {
            current = null;
        }
    }

    CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
        RelayFuture<byte[]> result = new RelayFuture<>();
        read(policy, query.clone(), result, 1);
        return result;
    }

    private void read(ReadPolicy policy, byte[] query, RelayFuture<byte[]> result, int attempt) {
        CompletableFuture<byte[]> sent = node.query(policy, query);
        result.relay(sent);
        result.withdrawWhenDone(sent);
        var _ = sent.whenComplete((answer, failure) -> {
            Optional<CompletionStage<SessionChannel>> pause = failure instanceof RaftException
                    ? retry.after(node.sessions(), attempt, failure)
                    : Optional.empty();
            if (failure == null) {
                result.complete(answer);
            } else if (pause.isEmpty()) {
                result.completeExceptionally(failure);
            } else {
                var _ = pause.get()
                        .thenRun(() -> read(policy, query, result, attempt + 1))
                        .handle((_, thrown) -> thrown != null && result.completeExceptionally(thrown));
            }
        });
    }
}
