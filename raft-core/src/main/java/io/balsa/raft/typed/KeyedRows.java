package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.KeyRange;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The rows that a {@link TableIndex} narrows. Every range has an inclusive lower bound and an exclusive upper one. */
interface KeyedRows<K extends Comparable<? super K>, V> {

    StateTable<K, V> table();

    /** May throw in a query or a test if no key starts with parts of these types. */
    void checkTypes(Key start);

    boolean isEmpty(KeyRange<Key> range);

    Optional<Map.Entry<K, V>> first(KeyRange<Key> range);

    Iterator<Map.Entry<K, V>> scanRows(KeyRange<Key> range);

    Iterator<K> scanKeys(KeyRange<Key> range);

    Paging<K> paging(boolean isReversed);

    Page<K, V> page(KeyRange<Key> range, @Nullable String cursor, int limit);

    /** The rows of a table with composite keys, in its own order. */
    record OfTable<V>(StateTable<Key, V> table) implements KeyedRows<Key, V> {

        /** One table may hold keys of several shapes, so any lookup may be right. */
        @Override
        public void checkTypes(Key start) {}

        @Override
        public boolean isEmpty(KeyRange<Key> range) {
            return table.firstRow(range) == null;
        }

        @Override
        public Optional<Map.Entry<Key, V>> first(KeyRange<Key> range) {
            return table.first(range);
        }

        @Override
        public Iterator<Map.Entry<Key, V>> scanRows(KeyRange<Key> range) {
            return table.scanRows(range);
        }

        @Override
        public Iterator<Key> scanKeys(KeyRange<Key> range) {
            return table.scanKeys(range);
        }

        @Override
        public Paging<Key> paging(boolean isReversed) {
            return new TableRange<>(table, KeyRange.<Key>all()).paging(isReversed);
        }

        @Override
        public Page<Key, V> page(KeyRange<Key> range, @Nullable String cursor, int limit) {
            return new TableRange<>(table, range).page(cursor, limit);
        }
    }
}
