package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.internal.shared.support.ThreadScoped;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of keys that a watched query read in its last evaluation (ADR 283). A write to one of them wakes the watch. Stores find the
 * set through the thread, so it passes through wrappers. Used by the apply thread.
 */
public final class ReadSet {

    /** Each further read stands for its whole store. */
    private static final int MAX_RANGES = 16;

    private static final ThreadScoped<ReadSet> CURRENT = new ThreadScoped<>();

    private final Object node;
    private final Runnable wake;
    private final List<WatchedRanges<?>.Entry> entries = new ArrayList<>(1);
    private int noted; // by the running evaluation; the entries behind these are from the previous one

    /**
     * @param node stands for the node on which the query is watched
     * @param wake runs inside a change, and must not throw
     */
    public ReadSet(Object node, Runnable wake) {
        this.node = node;
        this.wake = wake;
    }

    /** The set of the watched query that this thread evaluates; null if it evaluates none. */
    public static @Nullable ReadSet current() {
        return CURRENT.get();
    }

    /** Whether the query is watched on this node. Another node's stores are written by another thread, and must not use the set. */
    public boolean isOn(@Nullable Object other) {
        return node.equals(other);
    }

    /** Runs the query, and replaces the ranges with those that it reads. */
    public <T> T collect(Supplier<T> query) {
        noted = 0;
        try {
            return CURRENT.call(this, query);
        } finally {
            keepFirst(noted);
        }
    }

    /** The query reads these keys of a store. Most queries repeat their last reads, which then cost no change of the store's ranges. */
    public <K extends Comparable<? super K>> void add(WatchedRanges<K> store, KeyRange<K> keys) {
        boolean isFull = noted >= MAX_RANGES;
        if (isFull && hasWhole(store)) {
            return;
        }
        KeyRange<K> range = isFull ? KeyRange.all() : keys;
        if (noted == entries.size()) {
            entries.add(store.add(range, wake));
        } else if (!store.holds(entries.get(noted), range)) {
            entries.set(noted, store.add(range, wake)).remove();
        }
        noted++;
    }

    private boolean hasWhole(WatchedRanges<?> store) {
        for (int i = MAX_RANGES; i < noted; i++) {
            if (entries.get(i).isOf(store)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the query has read no store that reports its writes. */
    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /** No write wakes the watch any more. */
    public void clear() {
        keepFirst(0);
    }

    private void keepFirst(int count) {
        while (entries.size() > count) {
            entries.removeLast().remove();
        }
    }
}
