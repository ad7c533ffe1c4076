package io.balsa.raft.examples.kvstore.state;

import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A map sorted by {@link String#compareTo} with a constant-time snapshot view that another thread can read.
 *
 * <p>A capture freezes the base map and sends changes to an overlay. After the view is released, each change merges a
 * few overlay entries back, so no command pays for a full copy. Only keys changed meanwhile are stored twice.
 *
 * <p>Confined to one thread, except as {@link View} documents.
 */
final class CapturableMap<V> {

    private static final int MERGED_PER_CHANGE = 8;

    private NavigableMap<String, V> base = new TreeMap<>();
    private final NavigableMap<String, Optional<V>> changes = new TreeMap<>(); // empty means removed
    private View<V> view = new View<>(Collections.emptySortedMap(), true);

    /** The map's contents at the time of a capture. One other thread may read the view until that thread closes it. */
    static final class View<V> implements AutoCloseable {

        private final SortedMap<String, V> frozen;
        private volatile boolean closed;

        private View(SortedMap<String, V> frozen, boolean closed) {
            this.frozen = frozen;
            this.closed = closed;
        }

        /** Returns the captured entries. */
        SortedMap<String, V> contents() {
            return frozen;
        }

        /** Lets the map change its base again. The view must not be read afterwards. */
        @Override
        public void close() {
            closed = true;
        }
    }

    Optional<V> get(String key) {
        Optional<V> changed = changes.get(key);
        return changed != null ? changed : Optional.ofNullable(base.get(key));
    }

    /** Sets or removes a key, and returns its previous value. */
    Optional<V> change(String key, Optional<V> value) {
        if (!view.closed) {
            Optional<V> before = get(key);
            changes.put(key, value);
            return before;
        }
        Optional<V> stored = store(key, value);
        if (changes.isEmpty()) {
            return stored;
        }
        Optional<V> changed = changes.remove(key);
        mergeOverlay(MERGED_PER_CHANGE);
        return changed != null ? changed : stored;
    }

    private Optional<V> store(String key, Optional<V> value) {
        return Optional.ofNullable(value.isPresent() ? base.put(key, value.get()) : base.remove(key));
    }

    private void mergeOverlay(int atMost) {
        Iterator<Map.Entry<String, Optional<V>>> next = changes.entrySet().iterator();
        for (int i = 0; i < atMost && next.hasNext(); i++) {
            Map.Entry<String, Optional<V>> change = next.next();
            store(change.getKey(), change.getValue());
            next.remove();
        }
    }

    /**
     * Returns a view of the current contents, which later changes do not affect. If the previous view is still open, as when
     * {@code verify} overlaps a snapshot, that view keeps the base map, and this call copies it.
     */
    View<V> capture() {
        if (!view.closed) {
            base = new TreeMap<>(base);
        }
        mergeOverlay(changes.size()); // the overlay is empty unless the previous capture was recent
        view = new View<>(base, false);
        return view;
    }

    /** Removes all entries. An open view keeps its contents. */
    void clear() {
        base = new TreeMap<>();
        changes.clear();
        view = new View<>(Collections.emptySortedMap(), true);
    }

    /** Iterates in order, starting at this key. The iterator is valid until the next change. */
    Iterator<Map.Entry<String, V>> from(String key) {
        return new Merged<>(
                base.tailMap(key, true).entrySet().iterator(),
                changes.tailMap(key, true).entrySet().iterator());
    }

    /** Merges the base map with the overlay, whose entries take precedence. */
    private static final class Merged<V> implements Iterator<Map.Entry<String, V>> {

        private final Iterator<Map.Entry<String, V>> below;
        private final Iterator<Map.Entry<String, Optional<V>>> above;
        private Map.@Nullable Entry<String, V> lower;
        private Map.@Nullable Entry<String, Optional<V>> upper;
        private Map.@Nullable Entry<String, V> next;

        Merged(Iterator<Map.Entry<String, V>> below, Iterator<Map.Entry<String, Optional<V>>> above) {
            this.below = below;
            this.above = above;
            lower = nextOf(below);
            upper = nextOf(above);
            advance();
        }

        private static <T> @Nullable T nextOf(Iterator<T> from) {
            return from.hasNext() ? from.next() : null;
        }

        private void advance() {
            next = null;
            while (next == null && (lower != null || upper != null)) {
                int order =
                        lower == null ? 1 : upper == null ? -1 : lower.getKey().compareTo(upper.getKey());
                if (order < 0) {
                    next = lower;
                } else if (upper != null && upper.getValue().isPresent()) {
                    next = new SimpleImmutableEntry<>(
                            upper.getKey(), upper.getValue().get());
                }
                lower = order <= 0 ? nextOf(below) : lower;
                upper = order >= 0 ? nextOf(above) : upper;
            }
        }

        @Override
        public boolean hasNext() {
            return next != null;
        }

        @Override
        public Map.Entry<String, V> next() {
            Map.Entry<String, V> result = next;
            if (result == null) {
                throw new NoSuchElementException();
            }
            advance();
            return result;
        }
    }
}
