package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.KeyRange;
import io.balsa.raft.internal.shared.adapter.RowTree;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The entries of one index. Like a {@link RowTree}, it is captured in constant time, and is not thread-safe. */
final class IndexTree<K extends Comparable<? super K>> {

    private final RowTree<IndexEntry<K>, Boolean> entries;
    private volatile @Nullable K rowWithoutKey;

    IndexTree(RowTree<IndexEntry<K>, Boolean> entries) {
        this.entries = entries;
        findRowWithoutKey();
    }

    private IndexTree(IndexTree<K> captured) {
        entries = captured.entries.capture();
        rowWithoutKey = captured.rowWithoutKey;
    }

    IndexTree<K> capture() {
        return new IndexTree<>(this);
    }

    void adopt(IndexTree<K> other) {
        entries.adopt(other.entries);
        rowWithoutKey = other.rowWithoutKey;
    }

    void set(IndexEntry<K> entry, boolean isPresent) {
        if (isPresent) {
            entries.put(entry, true, IndexEntry::sharingWith);
        } else {
            var _ = entries.remove(entry);
        }
        if (!entry.hasKey()) {
            findRowWithoutKey();
        }
    }

    private void findRowWithoutKey() {
        IndexEntry<K> first = first(KeyRange.all());
        rowWithoutKey = first == null || first.hasKey() ? null : first.row();
    }

    /** The first row for which the index's function has thrown; null if there is none. Called by any thread. */
    @Nullable
    K rowWithoutKey() {
        return rowWithoutKey;
    }

    long size() {
        return entries.size();
    }

    @Nullable
    IndexEntry<K> first(KeyRange<IndexEntry<K>> range) {
        Map.Entry<IndexEntry<K>, Boolean> first = entries.first(range);
        return first == null ? null : first.getKey();
    }

    Iterator<IndexEntry<K>> scan(KeyRange<IndexEntry<K>> range) {
        return entries.scan(range, (entry, _) -> entry);
    }
}
