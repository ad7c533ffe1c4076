package io.balsa.raft.internal.shared.adapter;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link RowTree}: sorted keys, each with a value in a leaf, or with a child otherwise. An inner node's key is a lower bound
 * of its child. The first one is never compared. It repeats the parent's key for this node, so entries can move between siblings as they are.
 */
final class TreeNode {

    /** A node that reaches this size is split. */
    static final int WIDTH = 64;

    private final long generation;
    private final boolean leaf;
    private final @Nullable Object[] keys = new Object[WIDTH];
    private final @Nullable Object[] slots = new Object[WIDTH];
    private int size;

    private TreeNode(long generation, boolean leaf) {
        this.generation = generation;
        this.leaf = leaf;
    }

    static TreeNode emptyLeaf(long generation) {
        return new TreeNode(generation, /* leaf= */ true);
    }

    static TreeNode above(TreeNode left, TreeNode right) {
        TreeNode parent = new TreeNode(left.generation, /* leaf= */ false);
        parent.insert(0, left.key(0), left);
        parent.insert(1, right.key(0), right);
        return parent;
    }

    /** This node if it was created in this generation, and otherwise a copy that is. */
    TreeNode writableIn(long current) {
        if (isWritableIn(current)) {
            return this;
        }
        TreeNode copy = new TreeNode(current, leaf);
        copy(0, copy, 0, size);
        copy.size = size;
        return copy;
    }

    /** The child at this position, after replacing it with a copy if it is older than this node. */
    TreeNode writableChild(int at) {
        if (child(at).generation != generation) {
            slots[at] = child(at).writableIn(generation);
        }
        return child(at);
    }

    boolean isWritableIn(long current) {
        return generation == current;
    }

    boolean isLeaf() {
        return leaf;
    }

    int size() {
        return size;
    }

    Object key(int at) {
        return Objects.requireNonNull(keys[at]);
    }

    Object slot(int at) {
        return Objects.requireNonNull(slots[at]);
    }

    TreeNode child(int at) {
        return (TreeNode) slot(at);
    }

    /** In a leaf, the result of a binary search. In an inner node, the position of the child that covers the key. */
    int find(Object key) {
        int at = Arrays.binarySearch(keys, leaf ? 0 : 1, size, key);
        return leaf || at >= 0 ? at : -at - 2;
    }

    void replace(int at, Object slot) {
        slots[at] = slot;
    }

    void insert(int at, Object key, Object slot) {
        copy(at, this, at + 1, size - at);
        keys[at] = key;
        slots[at] = slot;
        size++;
    }

    void delete(int at) {
        copy(at + 1, this, at, size - at - 1);
        truncate(size - 1);
    }

    /** Keeps this many entries, and returns a new right sibling with the others. */
    TreeNode split(int kept) {
        TreeNode right = new TreeNode(generation, leaf);
        share(right, kept);
        return right;
    }

    /** Merges the child at this position with the next one if they fit into one node, and otherwise gives each half of their entries. */
    void rebalance(int at) {
        TreeNode left = writableChild(at);
        TreeNode right = writableChild(at + 1);
        int total = left.size + right.size;
        if (total < WIDTH) {
            left.share(right, total);
            delete(at + 1);
        } else {
            left.share(right, total / 2);
            keys[at + 1] = right.key(0);
        }
    }

    /** Moves entries to or from the right sibling, until this node has {@code kept} of them. */
    private void share(TreeNode right, int kept) {
        int moved = Math.abs(size - kept);
        if (kept < size) {
            right.copy(0, right, moved, right.size);
            copy(kept, right, 0, moved);
            right.size += moved;
            truncate(kept);
        } else {
            right.copy(0, this, size, moved);
            right.copy(moved, right, 0, right.size - moved);
            right.truncate(right.size - moved);
            size = kept;
        }
    }

    private void copy(int from, TreeNode target, int to, int count) {
        System.arraycopy(keys, from, target.keys, to, count);
        System.arraycopy(slots, from, target.slots, to, count);
    }

    private void truncate(int kept) {
        Arrays.fill(keys, kept, size, null);
        Arrays.fill(slots, kept, size, null);
        size = kept;
    }
}
