package io.balsa.raft.async;

import java.util.concurrent.TimeUnit;

/**
 * The time by which a command must enter the log, if its result is to reach a caller that has set a timeout. The timeout runs in real
 * time, whatever clock the node has.
 *
 * @param startByNanos in the terms of {@link System#nanoTime}
 */
public record Deadline(long startByNanos) {

    /** A busy group takes about this long from appending a command to its result. */
    private static final long RESULT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The deadline of a timeout that begins now. */
    static Deadline of(long timeoutNanos) {
        long boundedNanos = Math.clamp(timeoutNanos, 0, Long.MAX_VALUE / 4);
        return new Deadline(System.nanoTime() + boundedNanos - resultNanos(boundedNanos));
    }

    /** The end of a local or remote caller's timeout that is kept for the result. A short timeout keeps only a quarter of itself. */
    public static long resultNanos(long timeoutNanos) {
        return Math.min(RESULT_NANOS, timeoutNanos / 4);
    }

    public boolean hasPassed() {
        return System.nanoTime() - startByNanos > 0;
    }
}
