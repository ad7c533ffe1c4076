package io.balsa.raft.coordination;

import java.util.concurrent.TimeUnit;

/**
 * How long a client may rely on its lease, by its own clock. Thread-safe. The clock is read under the lock, so no thread can extend
 * a validity that another has seen end.
 */
final class Validity {

    /** The 10 ms by which a command's log time may lag, and 10 ms for the holder to hear of a loss. */
    private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Environment environment;
    private final long durationNanos;
    private long endNanos;
    private boolean ended;

    /** The validity of a lease whose grant was sent at {@code sentNanos}. */
    Validity(Environment environment, long timeToLiveMillis, double maxClockDrift, long sentNanos) {
        this.environment = environment;
        durationNanos = (long) (TimeUnit.MILLISECONDS.toNanos(timeToLiveMillis) * (1 - maxClockDrift)) - MARGIN_NANOS;
        endNanos = sentNanos + durationNanos;
    }

    /** How long an acknowledged grant or renewal is valid after it was sent. */
    long durationNanos() {
        return durationNanos;
    }

    /** The time left; 0 from the end on. */
    synchronized long remainingNanos() {
        long remaining = endNanos - environment.nanoTime();
        if (remaining <= 0) {
            ended = true;
        }
        return ended ? 0 : remaining;
    }

    /** Counts an acknowledged renewal from when it was sent, because the servers may have applied it at once. */
    synchronized void extend(long sentNanos) {
        if (remainingNanos() > 0 && sentNanos + durationNanos - endNanos > 0) {
            endNanos = sentNanos + durationNanos;
        }
    }

    synchronized void end() {
        ended = true;
    }
}
