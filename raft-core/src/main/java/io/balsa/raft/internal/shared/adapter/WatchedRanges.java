package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.internal.shared.adapter.KeyRange.Bound;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of one store's keys that watched queries have read (ADR 283). They are no part of the replicated state. Used by the apply
 * thread.
 *
 * <p>A range wakes its watch once, and is then removed. A busy store thus pays for each evaluation, and not for each watch at each write.
 *
 * <p>The ranges form a treap, ordered by their lower bounds. Each entry knows the highest upper bound in its subtree, so a write takes
 * logarithmic time even if ranges are nested.
 *
 * <p>Keys may be the application's, and only this replica has the watches, so a faulty {@code compareTo} must not reach a command. If it
 * throws, or a key has changed its place in the order, all ranges are dropped. The sweep finds the changes, and notes the ranges again.
 */
@SuppressWarnings("ReferenceEquality") // entries and stores have only their identity
public final class WatchedRanges<K extends Comparable<? super K>> {

    private @Nullable Entry root;
    private long added;
    private long woken;
    private long dropped; // the entries up to this number are no longer in the tree

    /** One range of one {@link ReadSet}. */
    final class Entry {
        private final KeyRange<K> range;
        private final Runnable wake;
        private long number = ++added; // 0 once it is removed
        private final int priority = scrambled(number);
        private @Nullable Bound<K> highest; // null if a range in the subtree has no upper bound
        private @Nullable Entry left;
        private @Nullable Entry right;

        private Entry(KeyRange<K> range, Runnable wake) {
            this.range = range;
            this.wake = wake;
        }

        boolean isOf(WatchedRanges<?> store) {
            return store == WatchedRanges.this;
        }

        private boolean isInTree() {
            return number > dropped;
        }

        void remove() {
            try {
                root = isInTree() ? without(root, this) : root;
            } catch (Throwable _) {
                drop();
            }
        }
    }

    /** Whether a write can wake no watch, so that the writer need not compute its keys. */
    public boolean isEmpty() {
        return root == null;
    }

    /** Wakes the watches that have read this key. */
    public void onWritten(K key) {
        if (root != null) {
            wakeReaders(key);
        }
    }

    /** Wakes all watches that have read the store. */
    public void onAllWritten() {
        if (root != null) {
            wakeReaders(null);
        }
    }

    Entry add(KeyRange<K> range, Runnable wake) {
        Entry entry = new Entry(range, wake);
        try {
            root = with(root, entry);
        } catch (Throwable _) {
            drop();
        }
        return entry;
    }

    /** Whether the entry still watches just this range of this store. */
    @SuppressWarnings("unchecked") // isOf shows the type of the keys
    boolean holds(WatchedRanges<?>.Entry entry, KeyRange<K> range) {
        if (!entry.isOf(this)) {
            return false;
        }
        Entry own = (Entry) entry;
        try {
            return own.isInTree()
                    && compare(own.range.low(), range.low(), -1) == 0
                    && compare(own.range.high(), range.high(), 1) == 0;
        } catch (Throwable _) {
            return false;
        }
    }

    private void wakeReaders(@Nullable K key) {
        try {
            root = withoutReaders(root, key);
        } catch (Throwable _) {
            drop();
        }
    }

    private void drop() {
        root = null;
        dropped = added;
    }

    // --- the treap; each method returns the new root of its subtree ---

    /** @param key null for any key */
    private @Nullable Entry withoutReaders(@Nullable Entry tree, @Nullable K key) {
        if (tree == null || (key != null && !KeyRange.meets(key, tree.highest, -1))) {
            return tree;
        }
        long wokenBefore = woken;
        Entry left = withoutReaders(tree.left, key);
        boolean hasBegun = key == null || KeyRange.meets(key, tree.range.low(), 1);
        Entry right = hasBegun ? withoutReaders(tree.right, key) : tree.right;
        if (hasBegun && (key == null || KeyRange.meets(key, tree.range.high(), -1))) {
            woken++;
            tree.wake.run();
            return replaced(tree, left, right);
        }
        return woken == wokenBefore ? tree : linked(tree, left, right);
    }

    private Entry with(@Nullable Entry tree, Entry entry) {
        if (tree == null) {
            return linked(entry, null, null);
        } else if (precedes(entry, tree)) {
            Entry left = with(tree.left, entry);
            return left.priority > tree.priority
                    ? linked(left, left.left, linked(tree, left.right, tree.right))
                    : linked(tree, left, tree.right);
        }
        Entry right = with(tree.right, entry);
        return right.priority > tree.priority
                ? linked(right, linked(tree, tree.left, right.left), right.right)
                : linked(tree, tree.left, right);
    }

    private @Nullable Entry without(@Nullable Entry tree, Entry entry) {
        if (tree == null) {
            throw new IllegalStateException("a key has changed its place in the order");
        } else if (tree == entry) {
            return replaced(tree, tree.left, tree.right);
        }
        return precedes(entry, tree)
                ? linked(tree, without(tree.left, entry), tree.right)
                : linked(tree, tree.left, without(tree.right, entry));
    }

    private @Nullable Entry replaced(Entry removed, @Nullable Entry left, @Nullable Entry right) {
        removed.number = 0;
        removed.left = null;
        removed.right = null;
        return merged(left, right);
    }

    private @Nullable Entry merged(@Nullable Entry left, @Nullable Entry right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        return left.priority > right.priority
                ? linked(left, left.left, merged(left.right, right))
                : linked(right, merged(left, right.left), right.right);
    }

    private Entry linked(Entry parent, @Nullable Entry left, @Nullable Entry right) {
        parent.left = left;
        parent.right = right;
        parent.highest = higher(higher(parent.range.high(), left), right);
        return parent;
    }

    private @Nullable Bound<K> higher(@Nullable Bound<K> bound, @Nullable Entry tree) {
        return tree == null || compare(bound, tree.highest, 1) >= 0 ? bound : tree.highest;
    }

    private boolean precedes(Entry one, Entry other) {
        int order = compare(one.range.low(), other.range.low(), -1);
        return order == 0 ? one.number < other.number : order < 0;
    }

    /** @param outwards -1 for two lower bounds, and 1 for two upper bounds */
    private int compare(@Nullable Bound<K> one, @Nullable Bound<K> other, int outwards) {
        if (one == null || other == null) {
            return compareReach(one == null, other == null, outwards);
        }
        int order = one.key().compareTo(other.key());
        return order == 0 ? compareReach(one.inclusive(), other.inclusive(), outwards) : order;
    }

    /** A bound that reaches further is the greater of two upper bounds, and the lesser of two lower bounds. */
    private static int compareReach(boolean oneReaches, boolean otherReaches, int outwards) {
        return outwards > 0 ? Boolean.compare(oneReaches, otherReaches) : Boolean.compare(otherReaches, oneReaches);
    }

    /** Priorities that are unrelated to the order of the ranges keep the tree shallow. */
    private static int scrambled(long number) {
        long mixed = number * 0x9E3779B97F4A7C15L;
        return Long.hashCode((mixed ^ (mixed >>> 32)) * 0x9E3779B97F4A7C15L);
    }
}
