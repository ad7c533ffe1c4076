package io.balsa.raft;

import io.balsa.raft.internal.shared.support.SharedThreads;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Decides whether, where and when a {@link RaftSession} retries a failed request. The session has no threads or clock,
 * so the returned stage supplies any delay. Start with {@link #backoff()}, and add {@link #routing} unless the channel
 * reaches the leader by itself, as a node with {@link RaftConfig#forwardProposals} does:
 *
 * <pre>{@code
 * SessionRetry retry = SessionRetry.backoff().routing((channel, failure) ->
 *         failure instanceof NotLeaderException e && e.leader().isPresent() ? channelTo(e.leader().get()) : nextChannel());
 * }</pre>
 */
@FunctionalInterface
public interface SessionRetry {

    /** The most attempts that {@link #times} allows; more are useless without backoff. */
    int MAX_TIMES = 100;

    /**
     * Called after each failed attempt, on the thread that completed it. Must not block. Not called for a command
     * that a {@link CommandValidator} refused.
     *
     * @param channel the session's current channel
     * @param attempts the attempts so far, at least 1
     * @param failure the last failure: a {@link RaftException} or the channel's own exception
     * @return a stage that yields the channel for this and later requests, unless the session was moved meanwhile. An
     *     empty result or a failed stage ends the retries
     */
    Optional<CompletionStage<SessionChannel>> after(SessionChannel channel, int attempts, Throwable failure);

    /**
     * This policy, with the channel chosen anew after each delay.
     *
     * @param router maps the current channel and the last failure to the next channel; must not block
     */
    default SessionRetry routing(BiFunction<SessionChannel, Throwable, SessionChannel> router) {
        Objects.requireNonNull(router, "router");
        return (channel, attempts, failure) ->
                after(channel, attempts, failure).map(stage -> stage.thenApply(next -> router.apply(next, failure)));
    }

    /** The default policy: {@link #backoff(Duration)} for 30 seconds. */
    static SessionRetry backoff() {
        return backoff(Duration.ofSeconds(30));
    }

    /**
     * Retries on the current channel after delays that double from 10 to 320 ms, plus up to 25 % of jitter. Does not retry a
     * refusal that is not {@linkplain ProposalRefusedException.Reason#isRetryable retryable}. Retries start, and their
     * futures may complete, on one timer thread shared by the process: neither the channel nor callbacks may block.
     *
     * @param total the sum of the delays, excluding jitter and the attempts themselves; positive
     */
    static SessionRetry backoff(Duration total) {
        return backoff(total, SharedThreads::afterJittered);
    }

    /**
     * Like {@link #backoff(Duration)}, but on the caller's timer and without jitter.
     *
     * @param timer returns a stage that completes after the given delay
     */
    static SessionRetry backoff(Duration total, Function<Duration, ? extends CompletionStage<?>> timer) {
        return new BackoffRetry(total, timer);
    }

    /** Never retries. */
    static SessionRetry never() {
        return (_, _, _) -> Optional.empty();
    }

    /**
     * Retries immediately on the current channel. Suits channels that back off or find the leader themselves.
     *
     * @param attempts the total, 1 to {@value #MAX_TIMES}
     */
    static SessionRetry times(int attempts) {
        if (attempts < 1 || attempts > MAX_TIMES) {
            throw new IllegalArgumentException("attempts must be 1 to " + MAX_TIMES + ", not " + attempts);
        }
        return (channel, made, _) ->
                made < attempts ? Optional.of(CompletableFuture.completedFuture(channel)) : Optional.empty();
    }
}
