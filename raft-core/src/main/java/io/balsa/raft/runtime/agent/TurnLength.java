package io.balsa.raft.runtime.agent;

import java.util.concurrent.TimeUnit;

/**
 * How long a group may keep an apply thread of a crowded host: half as long as the others do. If all can stop at any time, the turns
 * shrink until the wait is short. If some run long commands, a shorter turn would shorten no wait, and would only starve its group.
 * Thread-safe; a lost update does no harm.
 */
public final class TurnLength {
    /** The turn of a group that has not waited long for its thread. */
    public static final long FULL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Shorter turns would cost more than they save. */
    private static final long MIN_NANOS = FULL_NANOS / 10;

    /** Each turn counts by its length, so that many light groups do not hide a few slow ones. */
    private volatile long meanNanos = 2 * FULL_NANOS;

    public long nanos() {
        return Math.max(MIN_NANOS, Math.min(FULL_NANOS, meanNanos / 2));
    }

    /** Adds a turn to a mean that covers about {@code memoryNanos} of the threads' time. */
    public void add(long nanos, long memoryNanos) {
        long mean = meanNanos;
        meanNanos = mean + (long) ((nanos - mean) * Math.min(1, (double) nanos / memoryNanos));
    }
}
