package io.balsa.raft.coordination;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.Outcome;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.StateDivergedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** One request with its retries, one attempt at a time. Completing or cancelling the result ends it. */
final class Exchange<T> {

    /** Which failures a request is repeated after. */
    enum Kind {
        /** A query: after every transient failure. */
        READ,
        /** A command that must not be applied twice: only after a transient failure that certainly had no effect. */
        AT_MOST_ONCE,
        /** A command that may be applied twice: after every transient failure. */
        IDEMPOTENT,
        /** An idempotent command that must not be given up: after every failure. */
        INSISTENT
    }

    /** A timeout that never passes. */
    static final long FOREVER = Long.MAX_VALUE;

    static final String NEEDS_FORWARDING = "a Coordinator on a follower needs RaftConfig.forwardProposals(true)";

    private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long FIRST_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Environment environment;
    private final Kind kind;
    private final long timeoutNanos;
    private final Supplier<CompletableFuture<T>> send;
    private final long startNanos;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private volatile CompletableFuture<T> current = result;

    private Exchange(Environment environment, Kind kind, long timeoutNanos, Supplier<CompletableFuture<T>> send) {
        this.environment = environment;
        this.kind = kind;
        this.timeoutNanos = timeoutNanos;
        this.send = send;
        startNanos = environment.nanoTime();
    }

    /** Sends the first attempt, and returns the result or the last failure. */
    static <T> CompletableFuture<T> start(
            Environment environment, Kind kind, long timeoutNanos, Supplier<CompletableFuture<T>> send) {
        Exchange<T> exchange = new Exchange<>(environment, kind, timeoutNanos, send);
        Futures.whenDone(exchange.result, (_, _) -> exchange.abandonAttempt());
        exchange.attempt(FIRST_BACKOFF_NANOS);
        return exchange.result;
    }

    private void abandonAttempt() {
        CompletableFuture<T> attempt = current;
        if (!attempt.isDone()) {
            attempt.cancel(false);
        }
    }

    private void attempt(long backoffNanos) {
        if (result.isDone()) {
            return;
        }
        CompletableFuture<T> attempt = Futures.map(Futures.start(send), value -> value);
        current = attempt;
        long limitNanos = kind == Kind.AT_MOST_ONCE ? remainingNanos() : Math.min(remainingNanos(), ATTEMPT_NANOS);
        Environment.Timer timer = environment.schedule(limitNanos, () -> attempt.completeExceptionally(timedOut()));
        Futures.whenDone(attempt, (value, failure) -> {
            timer.cancel();
            if (failure == null) {
                result.complete(value);
            } else {
                onFailure(failure, backoffNanos);
            }
        });
        if (result.isDone()) {
            abandonAttempt();
        }
    }

    private long remainingNanos() {
        return timeoutNanos - (environment.nanoTime() - startNanos);
    }

    private RaftException timedOut() {
        String message =
                "no reply from the cluster within " + (environment.nanoTime() - startNanos) / 1_000_000 + " ms";
        return kind == Kind.READ
                ? new ProposalRefusedException(ProposalRefusedException.Reason.TIMED_OUT, message)
                : new OutcomeUnknownException(message);
    }

    private void onFailure(Throwable failure, long backoffNanos) {
        if (result.isDone()) {
            return;
        }
        // An attempt that began just before the timeout would turn a certain refusal into an unknown outcome.
        if (mayRepeatAfter(failure) && remainingNanos() > 2 * backoffNanos) {
            long delayNanos = backoffNanos / 2 + environment.randomId() % (backoffNanos / 2);
            environment.schedule(delayNanos, () -> attempt(Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS)));
        } else {
            result.completeExceptionally(withRemedy(failure));
        }
    }

    private boolean mayRepeatAfter(Throwable failure) {
        if (kind == Kind.INSISTENT) {
            return true;
        } else if (failure instanceof ProposalRefusedException refused) {
            return refused.reason().isRetryable();
        } else if (failure instanceof NodeStoppedException || failure instanceof StateDivergedException) {
            return false;
        }
        return failure instanceof RaftException raft
                && (kind != Kind.AT_MOST_ONCE || raft.outcome() == Outcome.NOT_APPLIED);
    }

    private Throwable withRemedy(Throwable failure) {
        if (kind != Kind.READ
                && failure instanceof NotLeaderException refusal
                && refusal.leader().isPresent()) {
            NotLeaderException explained = new NotLeaderException(refusal.leader()); // the original may be shared
            explained.addSuppressed(new IllegalStateException(NEEDS_FORWARDING));
            return explained;
        }
        return failure;
    }
}
