package io.balsa.raft.core;

/** Tracks how long writes have been waiting for the disk, and whether the disk is full. */
final class DiskMonitor {

    private final PendingValues pending = new PendingValues(); // when each write began, by the number of its Ready
    private final long maxSyncNanos;
    private boolean full;

    DiskMonitor(long maxSyncNanos) {
        this.maxSyncNanos = maxSyncNanos;
    }

    /** Starts timing the Ready's writes, if it has any. */
    void onReadyTaken(Ready ready, long nowNanos) {
        if (ready.mustSync()) {
            pending.add(ready.number(), nowNanos);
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
    void onPersisted(long number) {
        while (pending.hasUpTo(number)) {
            pending.remove();
        }
    }

    /** How long the oldest pending write has waited; 0 if there is none. */
    long waitNanos(long nowNanos) {
        return pending.isEmpty() ? 0 : nowNanos - pending.firstValue();
    }

    /** Whether the oldest pending write has exceeded the time limit. */
    boolean isSlow(long nowNanos) {
        return !pending.isEmpty() && nowNanos - pending.firstValue() >= maxSyncNanos;
    }

    /** The earlier of {@code deadlineNanos} and the future time at which the disk will count as slow. */
    long earlierDeadline(long nowNanos, long deadlineNanos) {
        if (pending.isEmpty() || isSlow(nowNanos)) {
            return deadlineNanos;
        }
        long slow = pending.firstValue() + maxSyncNanos;
        return slow - deadlineNanos < 0 ? slow : deadlineNanos;
    }
}
