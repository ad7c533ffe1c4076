package io.balsa.raft.internal.core;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A queue of key-value pairs with ascending keys, such as log indexes or Ready numbers. It usually holds at most one
 * pair, so the first pair is stored in fields and needs no allocation.
 */
final class PendingValues {

    private record Entry(long key, long value) {}

    private int size;
    private long key; // key and value are those of the first entry; 0 if the queue is empty
    private long value;
    private @Nullable Deque<Entry> rest;

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    long firstValue() {
        return value;
    }

    /** Whether any entry has a key of at most {@code highestKey}. */
    boolean hasUpTo(long highestKey) {
        return size > 0 && key <= highestKey;
    }

    void add(long newKey, long newValue) {
        if (size++ == 0) {
            key = newKey;
            value = newValue;
        } else {
            rest = rest == null ? new ArrayDeque<>(2) : rest;
            rest.add(new Entry(newKey, newValue));
        }
    }

    /** Removes the first entry and returns its value. */
    long remove() {
        long removed = value;
        Entry next = rest == null ? null : rest.remove();
        key = next == null ? 0 : next.key;
        value = next == null ? 0 : next.value;
        if (--size == 1) {
            rest = null;
        }
        return removed;
    }

    /** Lowers each value that exceeds {@code highestValue} to that limit. */
    void capValues(long highestValue) {
        for (int left = size; left > 0; left--) {
            long firstKey = key;
            add(firstKey, Math.min(remove(), highestValue));
        }
    }

    void clear() {
        while (size > 0) {
            remove();
        }
    }
}
