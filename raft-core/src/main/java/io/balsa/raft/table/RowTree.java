package io.balsa.raft.table;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.BiFunction;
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

    private TreeNode root;
    private long size;
    private long generation;
    private long changes;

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

    public long size() {
        return size;
    }

    @SuppressWarnings("unchecked") // put is the only source of a leaf's slots
    public @Nullable V get(K key) {
        TreeNode node = root;
        while (!node.isLeaf()) {
            node = node.child(node.find(key));
        }
        int at = node.find(key);
        return at < 0 ? null : (V) node.slot(at);
    }

    /** Returns whether the key is new. An existing row keeps its key object. */
    public boolean put(K key, V value) {
        long before = size;
        TreeNode right = putBelow(writableRoot(), key, value, /* isLast= */ true);
        if (right != null) {
            root = TreeNode.above(root, right);
        }
        return size > before;
    }

    /** Returns the node's new right sibling, if it was split. */
    private @Nullable TreeNode putBelow(TreeNode node, K key, V value, boolean isLast) {
        int at = node.find(key);
        if (!node.isLeaf()) {
            TreeNode added = putBelow(node.writableChild(at), key, value, isLast && at == node.size() - 1);
            if (added != null) {
                at++;
                node.insert(at, added.key(0), added);
            }
        } else if (at >= 0) {
            node.replace(at, value);
        } else {
            at = -at - 1;
            node.insert(at, key, value);
            size++;
        }
        if (node.size() < TreeNode.WIDTH) {
            return null;
        }
        // Ascending keys, as in a restore, fill their nodes. Two entries move, so that every child has a sibling.
        return node.split(isLast && at == TreeNode.WIDTH - 1 ? TreeNode.WIDTH - 2 : TreeNode.WIDTH / 2);
    }

    /** Returns whether the key was present. */
    public boolean remove(K key) {
        if (get(key) == null) {
            return false;
        }
        removeBelow(writableRoot(), key);
        size--;
        if (!root.isLeaf() && root.size() == 1) {
            root = root.child(0);
        }
        return true;
    }

    private void removeBelow(TreeNode node, K key) {
        int at = node.find(key);
        if (node.isLeaf()) {
            node.delete(at);
            return;
        }
        TreeNode child = node.writableChild(at);
        removeBelow(child, key);
        if (child.size() < MIN_ENTRIES) {
            node.rebalance(Math.max(0, at - 1));
        }
    }

    public void clear() {
        changes++;
        root = TreeNode.emptyLeaf(generation);
        size = 0;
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
        return rows(first, (key, value) -> value);
    }

    /**
     * A view of each row, in the order of the keys. After a change, an iterator continues behind the key that it returned last.
     *
     * @param first the lowest key to include, or null for all rows
     */
    public <T> Iterable<T> rows(@Nullable K first, BiFunction<K, V, T> view) {
        return () -> new Cursor<>(first, view);
    }

    private final class Cursor<T> implements Iterator<T> {
        private final BiFunction<K, V, T> view;
        private @Nullable K bound;
        private boolean includesBound = true;
        private TreeNode leaf = root;
        private int at;
        private long seenChanges = -1;

        Cursor(@Nullable K first, BiFunction<K, V, T> view) {
            this.bound = first;
            this.view = view;
        }

        @Override
        public boolean hasNext() {
            if (seenChanges == changes && at < leaf.size()) {
                return true;
            }
            seenChanges = changes;
            return seek(root);
        }

        private boolean seek(TreeNode node) {
            int found = bound == null ? 0 : node.find(bound);
            if (node.isLeaf()) {
                leaf = node;
                at = found < 0 ? -found - 1 : found + (includesBound ? 0 : 1);
                return at < node.size();
            }
            return seek(node.child(found)) || (found + 1 < node.size() && seek(node.child(found + 1)));
        }

        @Override
        @SuppressWarnings("unchecked") // put is the only source of a leaf's keys and slots
        public T next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            K key = (K) leaf.key(at);
            V value = (V) leaf.slot(at);
            at++;
            bound = key;
            includesBound = false;
            return view.apply(key, value);
        }
    }
}
