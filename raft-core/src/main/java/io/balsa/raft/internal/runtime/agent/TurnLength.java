package io.balsa.raft.internal.runtime.agent;

import java.util.concurrent.TimeUnit;

/**
 * How long a group may keep an apply thread of a host. The turns shrink until the wait for a thread is short, but not below half of what
 * the other groups take. Beside long commands, a shorter turn would shorten no wait, and would only starve its group. Thread-safe; a lost
 * update does no harm.
 */
public final class TurnLength {
    /** The longest turn, and that of a group with its own thread. */
    public static final long FULL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Shorter turns would cost more than they save. */
    private static final long MIN_NANOS = FULL_NANOS / 10;

    /** Each turn counts by its length, so that many light groups do not hide a few slow ones. */
    private volatile long meanNanos = 2 * FULL_NANOS;

    /** The turn of a group whose wait should change by this factor. */
    public long nanos(double factor) {
        return Math.clamp((long) (meanNanos * Math.max(0.5, factor)), MIN_NANOS, FULL_NANOS);
    }

    /** Adds a turn to a mean that covers about {@code memoryNanos} of the threads' time. */
    public void add(long nanos, long memoryNanos) {
        long mean = meanNanos;
        meanNanos = mean + (long) ((nanos - mean) * Math.min(1, (double) nanos / memoryNanos));
    }
}
