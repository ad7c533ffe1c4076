package io.balsa.raft.internal.feature.watch;

import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.TimeBudget;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/**
 * Runs the work for watches in short time slices, and pauses between slices for as long as the time budget demands.
 * Used by the apply thread only.
 */
public final class WatchPace {

    /** The longest that the work at one pace delays a command, apart from one evaluation. */
    private static final long SLICE_NANOS = TimeUnit.MICROSECONDS.toNanos(250);

    private final Clock clock;
    private final TimeBudget budget;
    private long restEndNanos;

    public WatchPace(Clock clock, TimeBudget budget) {
        this.clock = clock;
        this.budget = budget;
        restEndNanos = clock.nanoTime();
    }

    long nowNanos() {
        return clock.nanoTime();
    }

    /** The time until the next slice may start; not positive if it may start now. */
    long restNanos(long nowNanos) {
        return restEndNanos - nowNanos;
    }

    /** Repeats a step, which receives the time, until it returns false or the slice ends. */
    void runSlice(LongPredicate step) {
        long startNanos = clock.nanoTime();
        long nowNanos = startNanos;
        while (nowNanos - startNanos < SLICE_NANOS && step.test(nowNanos)) {
            nowNanos = clock.nanoTime();
        }
        restEndNanos = nowNanos + budget.charge(startNanos, nowNanos);
    }
}
