package io.balsa.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;

/** Tracks how long writes have been waiting for the disk, and whether the disk is full. */
final class DiskWatch {

    private record Given(long number, long nanos) {}

    private final Deque<Given> unfinished = new ArrayDeque<>();
    private final long longestNanos;
    private boolean full;

    DiskWatch(long longestNanos) {
        this.longestNanos = longestNanos;
    }

    /** Starts timing the Ready's writes, if it has any. */
    void given(Ready ready, long nowNanos) {
        if (ready.mustSync()) {
            unfinished.add(new Given(ready.number(), nowNanos));
        }
    }

    boolean isIdle() {
        return unfinished.isEmpty() && !full;
    }

    void room(boolean there) {
        full = !there;
    }

    /** Whether the disk is too full for commands. Small entries, such as a leader's no-op, may still fit. */
    boolean isFull() {
        return full;
    }

    /** Everything up to the Ready of this number is durable. */
    void persisted(long number) {
        while (!unfinished.isEmpty() && unfinished.peek().number <= number) {
            unfinished.remove();
        }
    }

    /** Whether the oldest pending write has exceeded the time limit. */
    boolean isSlow(long nowNanos) {
        return !unfinished.isEmpty() && nowNanos - unfinished.peek().nanos >= longestNanos;
    }

    /** The earlier of {@code deadlineNanos} and the future time at which the disk will count as slow. */
    long earlierDeadline(long nowNanos, long deadlineNanos) {
        if (unfinished.isEmpty() || isSlow(nowNanos)) {
            return deadlineNanos;
        }
        long slow = unfinished.peek().nanos + longestNanos;
        return slow - deadlineNanos < 0 ? slow : deadlineNanos;
    }
}
