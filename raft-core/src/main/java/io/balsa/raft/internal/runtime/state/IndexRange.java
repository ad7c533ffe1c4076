package io.balsa.raft.internal.runtime.state;

/**
 * An inclusive range that contains the first index at which two servers differ.
 *
 * @param from the lowest possible index
 * @param to the highest possible index; equal to {@code from} if the index is known exactly
 */
public record IndexRange(long from, long to) {

    public IndexRange {
        if (from < 1 || to < from) {
            throw new IllegalArgumentException("invalid index range: " + from + " to " + to);
        }
    }

    /** Whether the range is a single index. */
    public boolean isExact() {
        return from == to;
    }

    @Override
    public String toString() {
        return isExact() ? "at " + from : "between " + from + " and " + to;
    }
}
