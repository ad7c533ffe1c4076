package io.balsa.raft.internal.shared.support;

import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A map in natural key order, held in one array that each change copies. It holds no null. Entries, {@link #values} and key ranges are
 * read-only copies.
 *
 * <p>Any thread may call {@code get}, {@code put}, {@code remove}, {@code clear} and {@code values}. Other operations are not atomic.
 */
@SuppressWarnings({"unchecked", "JdkObsolete"}) // the cells hold keys and values in turn; the API exposes SortedMap
public final class SmallMap<K extends Comparable<K>, V> extends AbstractMap<K, V> implements SortedMap<K, V> {

    private static final int WIDTH = 2; // a key and its value

    private volatile Object[] cells = SortedRows.NONE;

    public static <K extends Comparable<K>, V> SmallMap<K, V> copyOf(SortedMap<K, V> naturallyOrdered) {
        List<Object> rows = new ArrayList<>();
        naturallyOrdered.forEach((key, value) -> Collections.addAll(rows, key, value));
        SmallMap<K, V> copy = new SmallMap<>();
        copy.cells = rows.toArray(SortedRows.NONE);
        return copy;
    }

    @Override
    public int size() {
        return cells.length / WIDTH;
    }

    @Override
    public boolean containsKey(Object key) {
        return SortedRows.find(cells, WIDTH, key) >= 0;
    }

    @Override
    public @Nullable V get(Object key) {
        Object[] now = cells;
        int at = SortedRows.find(now, WIDTH, key);
        return at < 0 ? null : (V) now[at + 1];
    }

    @Override
    public synchronized @Nullable V put(K key, V value) {
        Object[] before = cells;
        int at = SortedRows.find(before, WIDTH, key);
        if (at < 0) {
            cells = SortedRows.with(before, ~at, key, value);
            return null;
        }
        Object[] after = before.clone();
        after[at + 1] = value;
        cells = after;
        return (V) before[at + 1];
    }

    @Override
    public synchronized @Nullable V remove(Object key) {
        Object[] before = cells;
        int at = SortedRows.find(before, WIDTH, key);
        if (at < 0) {
            return null;
        }
        cells = SortedRows.without(before, WIDTH, at);
        return (V) before[at + 1];
    }

    @Override
    public synchronized void clear() {
        cells = SortedRows.NONE;
    }

    @Override
    public Collection<V> values() {
        Object[] now = cells;
        return new AbstractList<>() {
            @Override
            public int size() {
                return now.length / WIDTH;
            }

            @Override
            public V get(int index) {
                return (V) now[index * WIDTH + 1];
            }
        };
    }

    @Override
    public Set<K> keySet() {
        return new View<>() {
            @Override
            K element(K key, V value) {
                return key;
            }

            @Override
            public boolean contains(Object key) {
                return containsKey(key);
            }
        };
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new View<>() {
            @Override
            Map.Entry<K, V> element(K key, V value) {
                return Map.entry(key, value);
            }
        };
    }

    private abstract class View<T> extends AbstractSet<T> {

        abstract T element(K key, V value);

        @Override
        public int size() {
            return SmallMap.this.size();
        }

        @Override
        public Iterator<T> iterator() {
            Object[] now = cells;
            return SortedRows.iterator(now, WIDTH, at -> element((K) now[at], (V) now[at + 1]), SmallMap.this::remove);
        }

        @Override
        public Spliterator<T> spliterator() {
            return Spliterators.spliterator(this, Spliterator.DISTINCT | Spliterator.ORDERED);
        }
    }

    @Override
    public @Nullable Comparator<? super K> comparator() {
        return null;
    }

    @Override
    public K firstKey() {
        return asTree().firstKey();
    }

    @Override
    public K lastKey() {
        return asTree().lastKey();
    }

    @Override
    public SortedMap<K, V> headMap(K to) {
        return asTree().headMap(to);
    }

    @Override
    public SortedMap<K, V> tailMap(K from) {
        return asTree().tailMap(from);
    }

    @Override
    public SortedMap<K, V> subMap(K from, K to) {
        return asTree().subMap(from, to);
    }

    private SortedMap<K, V> asTree() {
        return Collections.unmodifiableSortedMap(new TreeMap<>(this));
    }
}
