package io.balsa.raft;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Exponential backoff. The time spent follows from the attempt count, so requests share it without state or a clock. */
final class BackoffRetry implements SessionRetry {

    private static final Duration FIRST_DELAY = Duration.ofMillis(10);
    private static final int MAX_DOUBLINGS = 5;

    private final Duration total;
    private final Function<Duration, ? extends CompletionStage<?>> timer;

    BackoffRetry(Duration total, Function<Duration, ? extends CompletionStage<?>> timer) {
        if (total.isNegative() || total.isZero()) {
            throw new IllegalArgumentException("the total backoff must be positive, not " + total);
        }
        this.total = total;
        this.timer = Objects.requireNonNull(timer, "timer");
    }

    @Override
    public Optional<CompletionStage<SessionChannel>> after(SessionChannel channel, int attempts, Throwable failure) {
        int doublings = Math.min(attempts - 1, MAX_DOUBLINGS);
        Duration delay = FIRST_DELAY.multipliedBy(1L << doublings);
        // The doubling delays so far add up to this delay less the first; each capped one adds this delay again.
        Duration spent = delay.multipliedBy((long) attempts - doublings).minus(FIRST_DELAY);
        Duration left = total.minus(spent);
        boolean permanent = failure instanceof ProposalRefusedException refused
                && !refused.reason().isRetryable();
        if (permanent || left.isNegative() || left.isZero()) {
            return Optional.empty();
        }
        return Optional.of(timer.apply(left.compareTo(delay) < 0 ? left : delay).thenApply(_ -> channel));
    }
}
