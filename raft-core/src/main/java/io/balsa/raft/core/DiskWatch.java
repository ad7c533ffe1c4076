package io.balsa.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;

/** Tracks how long writes have been waiting for the disk, and whether the disk is full. */
final class DiskWatch {

    private record Write(long number, long nanos) {}

    private final Deque<Write> pending = new ArrayDeque<>();
    private final long maxSyncNanos;
    private boolean full;

    DiskWatch(long maxSyncNanos) {
        this.maxSyncNanos = maxSyncNanos;
    }

    /** Starts timing the Ready's writes, if it has any. */
    void onReadyTaken(Ready ready, long nowNanos) {
        if (ready.mustSync()) {
            pending.add(new Write(ready.number(), nowNanos));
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

    /** Everything up to the Ready of this number is durable. */
    void persisted(long number) {
        while (!pending.isEmpty() && pending.peek().number <= number) {
            pending.remove();
        }
    }

    /** Whether the oldest pending write has exceeded the time limit. */
    boolean isSlow(long nowNanos) {
        return !pending.isEmpty() && nowNanos - pending.peek().nanos >= maxSyncNanos;
    }

    /** The earlier of {@code deadlineNanos} and the future time at which the disk will count as slow. */
    long earlierDeadline(long nowNanos, long deadlineNanos) {
        if (pending.isEmpty() || isSlow(nowNanos)) {
            return deadlineNanos;
        }
        long slow = pending.peek().nanos + maxSyncNanos;
        return slow - deadlineNanos < 0 ? slow : deadlineNanos;
    }
}
