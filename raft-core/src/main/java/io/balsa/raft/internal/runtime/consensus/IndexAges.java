package io.balsa.raft.internal.runtime.consensus;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Remembers when a rising index reached its values, to turn a lag in entries into a time. Thread-safe. */
final class IndexAges {
    /** Marks are at least the lag divided by this apart, so their number grows only with the logarithm of the lag. */
    private static final int RESOLUTION = 16;

    private record Mark(long index, long nanos) {}

    private @Nullable Deque<Mark> marks; // null without a lag

    /** Records the rising index, and forgets the values up to {@code reachedIndex}. */
    synchronized void update(long index, long reachedIndex, long nowNanos) {
        if (reachedIndex >= index) {
            marks = null;
            return;
        }
        if (marks == null) {
            marks = new ArrayDeque<>(2);
        }
        while (!marks.isEmpty() && marks.getFirst().index <= reachedIndex) {
            marks.removeFirst();
        }
        if (marks.isEmpty() || index > marks.getLast().index) {
            boolean merges = !marks.isEmpty()
                    && nowNanos - marks.getLast().nanos <= (nowNanos - marks.getFirst().nanos) / RESOLUTION;
            marks.add(new Mark(index, merges ? marks.removeLast().nanos : nowNanos));
        }
    }

    /** How long ago the rising index passed this value; 0 if it has not. */
    synchronized long nanosSincePassed(long index, long nowNanos) {
        if (marks != null) {
            for (Mark mark : marks) {
                if (mark.index > index) {
                    return Math.max(0, nowNanos - mark.nanos);
                }
            }
        }
        return 0;
    }
}
