package io.balsa.raft.internal.core;

/** Tracks how long writes have been waiting for the disk, and whether the disk is full. */
final class DiskMonitor {

    private final PendingValues pending = new PendingValues(); // when each write began, by the number of its Ready
    private final PendingValues hardStates = new PendingValues(); // the same, for writes of the term and vote
    private final long maxSyncNanos;
    private long progressNanos; // when the disk last completed a write, or stopped being idle
    private boolean full;

    DiskMonitor(long maxSyncNanos) {
        this.maxSyncNanos = maxSyncNanos;
    }

    /** Starts timing the Ready's writes, if it has any. */
    void onReadyTaken(Ready ready, long nowNanos) {
        if (ready.mustSync()) {
            progressNanos = pending.isEmpty() ? nowNanos : progressNanos;
            pending.add(ready.number(), nowNanos);
        }
        if (ready.hardState().isPresent()) {
            hardStates.add(ready.number(), nowNanos);
        }
    }

    boolean isIdle() {
        return pending.isEmpty() && !full;
    }

    void onDiskSpace(boolean hasSpace) {
        full = !hasSpace;
    }

    /** Whether the disk is too full for commands. Small entries, such as a leader's no-op, may still fit. */
    boolean isFull() {
        return full;
    }

    /** Records that the writes of all Readies up to this number are durable. */
    void onPersisted(long number, long nowNanos) {
        while (pending.hasUpTo(number)) {
            pending.remove();
            progressNanos = nowNanos;
        }
        while (hardStates.hasUpTo(number)) {
            hardStates.remove();
        }
    }

    boolean isWritingHardState() {
        return !hardStates.isEmpty();
    }

    /** How long the oldest pending write of the term and vote has waited; 0 if there is none. */
    long hardStateWaitNanos(long nowNanos) {
        return hardStates.isEmpty() ? 0 : nowNanos - hardStates.firstValue();
    }

    /** Whether the write in progress has exceeded the time limit. Its wait behind an earlier write does not count (ADR 124). */
    boolean isSlow(long nowNanos) {
        return !pending.isEmpty() && nowNanos - progressNanos >= maxSyncNanos;
    }

    /** How long the write in progress has taken, if it is slow; otherwise 0. */
    long stallNanos(long nowNanos) {
        return isSlow(nowNanos) ? nowNanos - progressNanos : 0;
    }

    /** The earlier of {@code deadlineNanos} and the future time at which the disk will count as slow. */
    long earlierDeadline(long nowNanos, long deadlineNanos) {
        if (pending.isEmpty() || isSlow(nowNanos)) {
            return deadlineNanos;
        }
        long slow = progressNanos + maxSyncNanos;
        return slow - deadlineNanos < 0 ? slow : deadlineNanos;
    }
}
