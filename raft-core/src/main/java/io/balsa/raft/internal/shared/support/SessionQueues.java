package io.balsa.raft.internal.shared.support;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The limits of a node, host or remote client on the commands that its sessions queue (ADR 151). Each session keeps its own queue, and counts that
 * queue's bytes here. Thread-safe.
 */
public final class SessionQueues {

    /** The limit of one session, which is about a node's default {@code maxPendingBytes}. */
    public static final int MAX_SESSION_BYTES =
            (int) Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);

    /** The heap that a queued command needs for its future, its callback and its entries in the collections. */
    public static final int COMMAND_OVERHEAD_BYTES = 256;

    /** The test for a command whose wait has no limit. */
    public static final BooleanSupplier NEVER_LATE = () -> false;

    /**
     * Once the budget is used up, a session may still hold an equal share of it, divided by this. If 4,096 sessions get stuck one after
     * the other, those shares add up to about the budget again.
     */
    private static final int RESERVE_DIVISOR = 8;

    private final LongSupplier clock;
    private final long maxBytes;
    private volatile long maxDelayNanos;

    // Guarded by this.
    private long usedBytes;
    private int sessions; // those that hold any bytes

    /** Limits the queues to a quarter of the heap, and the wait to {@code maxDelay} unless that is zero. */
    public SessionQueues(Duration maxDelay, LongSupplier clock) {
        this(maxDelay, clock, Runtime.getRuntime().maxMemory() / 4);
    }

    public SessionQueues(Duration maxDelay, LongSupplier clock, long maxBytes) {
        maxDelayNanos = maxDelay.toNanos();
        this.clock = clock;
        this.maxBytes = maxBytes;
    }

    /** The owner's clock, in nanoseconds. */
    public LongSupplier clock() {
        return clock;
    }

    /** Sets the limit for later waits. A remote client learns it from its endpoints. */
    public void setMaxDelayNanos(long nanos) {
        maxDelayNanos = nanos;
    }

    public boolean limitsDelay() {
        return maxDelayNanos > 0;
    }

    /** Returns a test of whether a command that is queued now has waited too long. */
    public BooleanSupplier beginWait() {
        long limitNanos = maxDelayNanos;
        if (limitNanos == 0) {
            return NEVER_LATE;
        }
        long sinceNanos = clock.getAsLong();
        return () -> clock.getAsLong() - sinceNanos > limitNanos;
    }

    /** Whether a session that holds {@code heldBytes} may queue this many more. */
    public synchronized boolean admits(long heldBytes, long bytes) {
        return usedBytes == 0
                || usedBytes + bytes <= maxBytes
                || heldBytes + bytes <= maxBytes / RESERVE_DIVISOR / sessions;
    }

    /** Records that one session's queue has grown or shrunk. */
    public synchronized void onResized(long oldBytes, long newBytes) {
        usedBytes += newBytes - oldBytes;
        sessions += Long.signum(newBytes) - Long.signum(oldBytes);
    }
}
