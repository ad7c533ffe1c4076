package io.balsa.raft.coordination;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** An immutable sorted map. It is an AVL tree whose updates copy one path, so a snapshot only has to keep the root. */
final class PersistentMap<K extends Comparable<K>, V> {

    private static final int HEIGHTS = 64;

    private static final class Node<K, V> {
        private final K key;
        private final V value;
        private final @Nullable Node<K, V> left;
        private final @Nullable Node<K, V> right;
        private final int sizeAndHeight; // one field, with which a node takes 32 bytes instead of 40

        Node(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
            this.key = key;
            this.value = value;
            this.left = left;
            this.right = right;
            int height = 1 + Math.max(heightOf(left), heightOf(right));
            int size = 1 + sizeOf(left) + sizeOf(right);
            sizeAndHeight = Math.multiplyExact(size, HEIGHTS) + height;
        }

        Node<K, V> between(@Nullable Node<K, V> newLeft, @Nullable Node<K, V> newRight) {
            return new Node<>(key, value, newLeft, newRight);
        }
    }

    private final @Nullable Node<K, V> root;

    PersistentMap() {
        this(null);
    }

    private PersistentMap(@Nullable Node<K, V> root) {
        this.root = root;
    }

    int size() {
        return sizeOf(root);
    }

    int height() {
        return heightOf(root);
    }

    @Nullable
    V get(K key) {
        Node<K, V> node = root;
        while (node != null) {
            int order = key.compareTo(node.key);
            if (order == 0) {
                return node.value;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    PersistentMap<K, V> with(K key, V value) {
        return new PersistentMap<>(insert(root, key, value));
    }

    PersistentMap<K, V> without(K key) {
        return new PersistentMap<>(remove(root, key));
    }

    /** The values whose keys are at least {@code first}, in the order of the keys. */
    Iterable<V> from(K first) {
        return () -> new Values<>(root, first);
    }

    private Node<K, V> insert(@Nullable Node<K, V> node, K key, V value) {
        if (node == null) {
            return new Node<>(key, value, null, null);
        }
        int order = key.compareTo(node.key);
        if (order == 0) {
            return new Node<>(key, value, node.left, node.right);
        }
        return order < 0
                ? balanced(node, insert(node.left, key, value), node.right)
                : balanced(node, node.left, insert(node.right, key, value));
    }

    private @Nullable Node<K, V> remove(@Nullable Node<K, V> node, K key) {
        if (node == null) {
            return null;
        }
        int order = key.compareTo(node.key);
        if (order != 0) {
            return order < 0
                    ? balanced(node, remove(node.left, key), node.right)
                    : balanced(node, node.left, remove(node.right, key));
        }
        Node<K, V> successor = node.right;
        if (successor == null) {
            return node.left;
        }
        while (successor.left != null) {
            successor = successor.left;
        }
        return balanced(successor, node.left, remove(node.right, successor.key));
    }

    /** Joins two subtrees whose heights differ by at most two, with the entry of {@code middle} between them. */
    private Node<K, V> balanced(Node<K, V> middle, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        if (left != null && heightOf(left) > heightOf(right) + 1) {
            Node<K, V> inner = left.right;
            return inner != null && heightOf(inner) > heightOf(left.left)
                    ? inner.between(left.between(left.left, inner.left), middle.between(inner.right, right))
                    : left.between(left.left, middle.between(inner, right));
        }
        if (right != null && heightOf(right) > heightOf(left) + 1) {
            Node<K, V> inner = right.left;
            return inner != null && heightOf(inner) > heightOf(right.right)
                    ? inner.between(middle.between(left, inner.left), right.between(inner.right, right.right))
                    : right.between(middle.between(left, inner), right.right);
        }
        return middle.between(left, right);
    }

    private static int heightOf(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.sizeAndHeight % HEIGHTS;
    }

    private static int sizeOf(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.sizeAndHeight / HEIGHTS;
    }

    private static final class Values<K extends Comparable<K>, V> implements Iterator<V> {
        private final Deque<Node<K, V>> path = new ArrayDeque<>();

        Values(@Nullable Node<K, V> root, K first) {
            Node<K, V> node = root;
            while (node != null) {
                if (node.key.compareTo(first) >= 0) {
                    path.push(node);
                    node = node.left;
                } else {
                    node = node.right;
                }
            }
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty();
        }

        @Override
        public V next() {
            if (path.isEmpty()) {
                throw new NoSuchElementException();
            }
            Node<K, V> next = path.pop();
            for (Node<K, V> node = next.right; node != null; node = node.left) {
                path.push(node);
            }
            return next.value;
        }
    }
}
