package io.balsa.raft.internal.runtime.agent;

import java.util.concurrent.TimeUnit;

/**
 * Limits background work to a tenth of one thread: each slice of work incurs a rest of nine times its length. Thread-safe.
 *
 * <p>The groups of a host share one budget. Each waits only for the rest that was owed when its own slice ended, so they take turns.
 */
public final class TimeBudget {

    private static final int SHARE = 10;

    /** This much rest may stay owed. Light work then never rests, although the scheduler preempts some of its slices. */
    private static final long CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Shorter rests are deferred. */
    private static final long MIN_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long MAX_REST_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A longer slice is taken for a pause of the process, unless it follows another within {@link #MAX_REST_NANOS}. */
    private static final long LONG_SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private boolean used;
    private long restEndNanos;
    private long trustedFromNanos;

    /** Accounts for a slice, and returns how long the caller must rest after it. */
    public synchronized long charge(long startNanos, long endNanos) {
        if (!used) {
            used = true;
            restEndNanos = startNanos;
            trustedFromNanos = startNanos;
        }
        long spentNanos = endNanos - startNanos;
        boolean isLong = spentNanos > LONG_SLICE_NANOS;
        if (isLong && startNanos - trustedFromNanos >= 0) {
            spentNanos = LONG_SLICE_NANOS;
        }
        long owedNanos = Math.max(0, restEndNanos - (endNanos - spentNanos));
        long restNanos = Math.min(MAX_REST_NANOS, owedNanos + (SHARE - 1) * spentNanos);
        restEndNanos = endNanos + restNanos;
        if (isLong) {
            trustedFromNanos = restEndNanos + MAX_REST_NANOS;
        }
        long dueNanos = restNanos - CREDIT_NANOS;
        return dueNanos < MIN_REST_NANOS ? 0 : dueNanos;
    }
}
