package io.balsa.raft.internal.shared.support;

import java.util.concurrent.TimeUnit;

/**
 * A caller's timeout for a command. The timeout runs in real
 * time, whatever clock the node has.
 *
 * @param endNanos in the terms of {@link System#nanoTime}
 * @param timeoutNanos the whole timeout
 */
public record Deadline(long endNanos, long timeoutNanos) {

    /** A busy group takes about this long from appending a command to its result. */
    private static final long RESULT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The deadline of a timeout that begins now. */
    static Deadline of(long timeoutNanos) {
        long boundedNanos = Math.clamp(timeoutNanos, 0, Long.MAX_VALUE / 4);
        return new Deadline(System.nanoTime() + boundedNanos, boundedNanos);
    }

    /** The end of a local or remote caller's timeout that is kept for the result. A short timeout keeps only a quarter of itself. */
    public static long resultNanos(long timeoutNanos) {
        return Math.min(RESULT_NANOS, timeoutNanos / 4);
    }

    /** Whether it is too late to append the command behind this much work. That is an estimate, so it has a bound. */
    boolean isMissedBehind(long backlogNanos) {
        long neededNanos =
                Math.clamp(backlogNanos, resultNanos(timeoutNanos), Math.min(RESULT_NANOS, timeoutNanos / 2));
        return endNanos - System.nanoTime() < neededNanos;
    }

    boolean isOver() {
        return System.nanoTime() - endNanos >= 0;
    }
}
