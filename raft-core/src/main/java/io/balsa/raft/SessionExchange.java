package io.balsa.raft;

import io.balsa.raft.internal.shared.session.FailureMessage;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.internal.shared.support.CurrentCaller;
import io.balsa.raft.internal.shared.support.LocalChannel;
import io.balsa.raft.internal.shared.support.RelayFuture;
import io.balsa.raft.internal.shared.support.SessionQueues;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One request of a session, proposed until it is answered or the caller's policy gives up. Attempts never overlap: each
 * starts from the completion of an earlier future. The futures thus order all access to the fields, which need no lock.
 */
final class SessionExchange {

    /** Receives the request's outcome: either {@link #onAnswer} or {@link #onGivenUp} is called, once. */
    interface Asker {

        /**
         * The request was answered.
         *
         * @param isRepeated whether an attempt before this one may have been applied
         */
        void onAnswer(SessionAnswer answer, boolean isRepeated);

        /**
         * No attempt was answered.
         *
         * @param mayBeApplied whether any of them may have been applied, or may yet be
         */
        void onGivenUp(Throwable failure, boolean mayBeApplied);

        /** Whether the caller has cancelled the request or let it time out. */
        boolean isCancelled();

        /** An attempt has reached a node with these limits. */
        default void onReached(SessionQueues limits) {}

        /** An attempt has failed, and may be retried. */
        default void onAttemptFailed() {}

        /** Whether a request that no attempt has applied is too old for a retry. Asked before and after each backoff. */
        default boolean isTooLateAfter(Throwable failure) {
            return false;
        }
    }

    private final AtomicReference<SessionChannel> route;
    private final SessionRetry retry;
    private final ContextLoader loader;
    private final Supplier<byte[]> request;
    private final Asker asker;
    private final RelayFuture<?> outcome;
    private boolean mayBeApplied;
    private int attempts;

    /**
     * An exchange that was not begun.
     *
     * @param route where the session's requests go; a retry may change it
     * @param loader what the retry policy and the later attempts see
     * @param request encoded anew for each attempt
     * @param mayBeApplied whether the request was made before
     * @param outcome the future that the asker completes
     */
    SessionExchange(
            AtomicReference<SessionChannel> route,
            SessionRetry retry,
            ContextLoader loader,
            Supplier<byte[]> request,
            boolean mayBeApplied,
            Asker asker,
            RelayFuture<?> outcome) {
        this.outcome = outcome;
        this.route = route;
        this.retry = retry;
        this.loader = loader;
        this.request = request;
        this.mayBeApplied = mayBeApplied;
        this.asker = asker;
    }

    private SessionChannel channel() {
        return Objects.requireNonNull(route.get());
    }

    /** Sends the request once. A failure leads to the next attempt, if the retry policy allows one. */
    void attempt() {
        attempts++;
        CompletableFuture<byte[]> answer;
        try {
            answer = Objects.requireNonNull(
                    CurrentCaller.ofSession(asker::onReached, this::propose), "the session channel returned null");
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        outcome.relay(answer);
        var _ = answer.whenComplete((bytes, failure) -> {
            if (failure == null) {
                onAnswered(bytes);
            } else {
                loader.run(() -> onFailed(causeOf(failure)));
            }
        });
    }

    private CompletableFuture<byte[]> propose() {
        SessionChannel channel = channel();
        return channel instanceof LocalChannel node
                ? node.proposeUnshared(request.get())
                : channel.propose(request.get());
    }

    private void onAnswered(byte[] bytes) {
        SessionAnswer answer;
        try {
            answer = SessionAnswer.decode(bytes);
        } catch (RuntimeException e) {
            asker.onGivenUp(e, true); // the reply cannot be decoded, so a retry would not help
            return;
        }
        asker.onAnswer(answer, mayBeApplied);
    }

    private void onFailed(Throwable failure) {
        boolean certain = failure instanceof RaftException e && e.outcome() == Outcome.NOT_APPLIED;
        mayBeApplied |= !certain;
        if (failure instanceof ProposalRefusedException refused
                && refused.reason() == ProposalRefusedException.Reason.INVALID) {
            // If a validator refused this attempt, another node's may have accepted an earlier one.
            asker.onGivenUp(
                    failure,
                    mayBeApplied && FailureMessage.parse(failure.getMessage()).isEmpty());
            return;
        }
        asker.onAttemptFailed();
        if (!mayBeApplied && asker.isTooLateAfter(failure)) {
            asker.onGivenUp(failure, mayBeApplied);
            return;
        }
        SessionChannel current = channel();
        Optional<CompletionStage<SessionChannel>> again;
        try {
            again = Objects.requireNonNull(retry.after(current, attempts, failure), "the retry policy returned null");
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
            again = Optional.empty();
        }
        if (again.isEmpty()) {
            asker.onGivenUp(failure, mayBeApplied);
            return;
        }
        var _ = again.get().whenComplete((next, _) -> loader.run(() -> onNext(current, next, failure)));
    }

    private void onNext(SessionChannel current, @Nullable SessionChannel next, Throwable failure) {
        // A request that may be in the log is still retried: only its outcome frees its sequence number.
        if (next == null || (!mayBeApplied && (asker.isCancelled() || asker.isTooLateAfter(failure)))) {
            asker.onGivenUp(failure, mayBeApplied);
        } else {
            route.compareAndSet(current, next); // unless the session has been moved meanwhile
            attempt();
        }
    }

    private static Throwable causeOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
