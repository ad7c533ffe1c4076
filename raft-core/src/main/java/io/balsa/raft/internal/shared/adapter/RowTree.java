package io.balsa.raft.internal.shared.adapter;

import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map that can be captured in constant time: a copy-on-write B+ tree. Not thread-safe, but a tree and its captures may be used by
 * different threads.
 *
 * <p>A capture starts a new generation. A tree changes the nodes of its current generation in place, and copies an older node first,
 * because a capture may share it. All nodes are at least a quarter full, except the last one of each level.
 *
 * @param <K> immutable keys
 * @param <V> values, which captures share
 */
public final class RowTree<K extends Comparable<? super K>, V> {

    static final int MIN_ENTRIES = TreeNode.WIDTH / 4;

    /** Ascending keys, as in a restore, fill their nodes. Two entries move, so that every child has a sibling. */
    private static final int KEPT_BY_LAST = TreeNode.WIDTH - 2;

    private TreeNode root;
    private long size;
    private long generation;
    private long changes;
    private @Nullable V replaced; // the second result of putBelow

    public RowTree() {
        this(TreeNode.emptyLeaf(0), 0, 0);
    }

    private RowTree(TreeNode root, long size, long generation) {
        this.root = root;
        this.size = size;
        this.generation = generation;
    }

    /** An independent tree with the current rows. It needs no release. */
    public RowTree<K, V> capture() {
        generation++;
        return new RowTree<>(root, size, generation);
    }

    /** Takes over another tree's rows in constant time, as if this tree were its capture. The other tree must not be changed afterwards. */
    public void adopt(RowTree<K, V> other) {
        changes++;
        generation = Math.max(generation, other.generation) + 1;
        root = other.root;
        size = other.size;
    }

    /** A number that grows with each change. */
    public long changes() {
        return changes;
    }

    public long size() {
        return size;
    }

    @SuppressWarnings("unchecked") // put is the only source of a leaf's slots
    public @Nullable V get(K key) {
        TreeNode leaf = leafOf(key);
        int at = leaf.find(key);
        return at < 0 ? null : (V) leaf.slot(at);
    }

    /** The row with its own key object, which may differ from an equal key. */
    @SuppressWarnings("unchecked") // put is the only source of a leaf's keys and slots
    public Map.@Nullable Entry<K, V> row(K key) {
        TreeNode leaf = leafOf(key);
        int at = leaf.find(key);
        return at < 0 ? null : Map.entry((K) leaf.key(at), (V) leaf.slot(at));
    }

    /** Where a row was found, so that replacing its value needs no second search. */
    public static final class Place<K> {
        private final TreeNode leaf;
        private final int at;
        private final long changes;
        private final K key;

        private Place(TreeNode leaf, int at, long changes, K key) {
            this.leaf = leaf;
            this.at = at;
            this.changes = changes;
            this.key = key;
        }

        /** The tree's own key object. */
        public K key() {
            return key;
        }
    }

    /** Null if there is no such row. */
    @SuppressWarnings("unchecked") // put is the only source of keys
    public @Nullable Place<K> placeOf(K key) {
        TreeNode leaf = leafOf(key);
        int at = leaf.find(key);
        return at < 0 ? null : new Place<>(leaf, at, changes, (K) leaf.key(at));
    }

    private TreeNode leafOf(K key) {
        TreeNode node = root;
        while (!node.isLeaf()) {
            node = node.child(node.find(key));
        }
        return node;
    }

    /** Returns whether the key is new. An existing row keeps its key object. */
    public boolean put(K key, V value) {
        return exchange(key, value) == null;
    }

    /** Like {@link #put}. The function gets a new key and each neighbour in its leaf, and returns an equal key to store. */
    public void put(K key, V value, BinaryOperator<K> beside) {
        var _ = store(key, value, beside);
    }

    /** Like {@link #put}, but returns the previous value, if any. */
    public @Nullable V exchange(K key, V value) {
        return store(key, value, null);
    }

    private @Nullable V store(K key, V value, @Nullable BinaryOperator<K> beside) {
        TreeNode right = putBelow(writableRoot(), key, value, beside, /* isLast= */ true);
        if (right != null) {
            root = TreeNode.above(root, right);
        }
        V previous = replaced;
        replaced = null;
        return previous;
    }

    /** Adds a key that is greater than all others, without a comparison. */
    public void append(K key, V value) {
        TreeNode right = appendBelow(writableRoot(), key, value);
        if (right != null) {
            root = TreeNode.above(root, right);
        }
        size++;
    }

    private @Nullable TreeNode appendBelow(TreeNode node, K key, V value) {
        if (node.isLeaf()) {
            node.insert(node.size(), key, value);
        } else {
            TreeNode added = appendBelow(node.writableChild(node.size() - 1), key, value);
            if (added != null) {
                node.insert(node.size(), added.key(0), added);
            }
        }
        return node.size() < TreeNode.WIDTH ? null : node.split(KEPT_BY_LAST);
    }

    /** Like {@link #exchange}, with the place where this tree had the key, if any. The tree may have changed since. */
    @SuppressWarnings("unchecked") // put is the only source of a leaf's slots
    public @Nullable V exchange(K key, V value, @Nullable Place<K> place) {
        if (place == null || place.changes != changes || !place.leaf.isWritableIn(generation)) {
            return exchange(key, value);
        }
        changes++;
        V previous = (V) place.leaf.slot(place.at);
        place.leaf.replace(place.at, value);
        return previous;
    }

    /** Returns the node's new right sibling, if it was split. */
    @SuppressWarnings("unchecked") // put is the only source of a leaf's slots
    private @Nullable TreeNode putBelow(
            TreeNode node, K key, V value, @Nullable BinaryOperator<K> beside, boolean isLast) {
        int at = node.find(key);
        if (!node.isLeaf()) {
            TreeNode added = putBelow(node.writableChild(at), key, value, beside, isLast && at == node.size() - 1);
            if (added != null) {
                at++;
                node.insert(at, added.key(0), added);
            }
        } else if (at >= 0) {
            replaced = (V) node.slot(at);
            node.replace(at, value);
        } else {
            at = -at - 1;
            K stored = key;
            for (int near = Math.max(0, at - 1); beside != null && near <= at && near < node.size(); near++) {
                stored = beside.apply(stored, (K) node.key(near));
            }
            node.insert(at, stored, value);
            size++;
        }
        if (node.size() < TreeNode.WIDTH) {
            return null;
        }
        return node.split(isLast && at == TreeNode.WIDTH - 1 ? KEPT_BY_LAST : TreeNode.WIDTH / 2);
    }

    /** Returns whether the key was present. */
    public boolean remove(K key) {
        if (!removeBelow(writableRoot(), key)) {
            return false;
        }
        size--;
        if (!root.isLeaf() && root.size() == 1) {
            root = root.child(0);
        }
        return true;
    }

    private boolean removeBelow(TreeNode node, K key) {
        int at = node.find(key);
        if (node.isLeaf()) {
            if (at >= 0) {
                node.delete(at);
            }
            return at >= 0;
        }
        TreeNode child = node.writableChild(at);
        boolean isRemoved = removeBelow(child, key);
        if (isRemoved && child.size() < MIN_ENTRIES) {
            node.rebalance(Math.max(0, at - 1));
        }
        return isRemoved;
    }

    private TreeNode writableRoot() {
        changes++;
        root = root.writableIn(generation);
        return root;
    }

    TreeNode root() {
        return root;
    }

    /** The values whose keys are at least {@code first}, in the order of the keys. */
    public Iterable<V> from(K first) {
        return rows(first, (_, value) -> value);
    }

    /**
     * A view of each row, in the order of the keys. After a change, an iterator continues behind the key that it returned last.
     *
     * @param first the lowest key to include, or null for all rows
     */
    public <T> Iterable<T> rows(@Nullable K first, BiFunction<K, V, T> view) {
        KeyRange<K> all = KeyRange.all();
        return () -> scan(first == null ? all : all.above(new KeyRange.Bound<>(first, /* inclusive= */ true)), view);
    }

    /** Like {@link #rows}, for any range. */
    public <T> Iterator<T> scan(KeyRange<K> range, BiFunction<K, V, T> view) {
        return new Cursor<>(range, view);
    }

    /** The first row in the range's order; null if the range has none. */
    public Map.@Nullable Entry<K, V> first(KeyRange<K> range) {
        Iterator<Map.Entry<K, V>> rows = scan(range, Map::entry);
        return rows.hasNext() ? rows.next() : null;
    }

    @SuppressWarnings("unchecked") // put is the only source of a leaf's keys and slots
    private final class Cursor<T> implements Iterator<T> {
        private final KeyRange<K> range;
        private final BiFunction<K, V, T> view;
        private final int step;
        private @Nullable K bound;
        private boolean includesBound;
        private TreeNode leaf = root;
        private int at;
        private long seenChanges = -1;

        Cursor(KeyRange<K> range, BiFunction<K, V, T> view) {
            this.range = range;
            this.view = view;
            step = range.descending() ? -1 : 1;
            KeyRange.Bound<K> start = range.start();
            bound = start == null ? null : start.key();
            includesBound = start == null || start.inclusive();
        }

        @Override
        public boolean hasNext() {
            boolean found = seenChanges == changes && has(leaf, at);
            seenChanges = changes;
            return (found || seek(root)) && range.reaches((K) leaf.key(at));
        }

        private boolean seek(TreeNode node) {
            int edge = range.descending() ? node.size() - 1 : 0;
            int found = bound == null ? edge : node.find(bound);
            if (!node.isLeaf()) {
                return seek(node.child(found)) || (has(node, found + step) && seek(node.child(found + step)));
            }
            leaf = node;
            if (found >= 0) {
                at = includesBound ? found : found + step;
            } else {
                at = range.descending() ? -found - 2 : -found - 1;
            }
            return has(node, at);
        }

        private static boolean has(TreeNode node, int position) {
            return position >= 0 && position < node.size();
        }

        @Override
        public T next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            K key = (K) leaf.key(at);
            V value = (V) leaf.slot(at);
            at += step;
            bound = key;
            includesBound = false;
            return view.apply(key, value);
        }
    }
}
