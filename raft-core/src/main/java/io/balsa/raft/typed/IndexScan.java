package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.KeyRange;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Visits the entries of a capture. Within the change that began the scan, it gives the current rows, and skips those that lost the key. */
final class IndexScan<K extends Comparable<? super K>, V> implements Iterator<IndexEntry<K>> {

    private final StateTable<K, V> table;
    private final KeyFunction<K, V> function;
    private final TableTrees<K> captured;
    private final BooleanSupplier hasOwnWrites;
    private final Iterator<IndexEntry<K>> entries;
    private @Nullable IndexEntry<K> next;
    private byte @Nullable [] currentRow; // of the entry that was found last; null if the captured row counts

    IndexScan(
            StateTable<K, V> table,
            KeyFunction<K, V> function,
            TableTrees<K> captured,
            KeyRange<IndexEntry<K>> range,
            BooleanSupplier hasOwnWrites) {
        this.table = table;
        this.function = function;
        this.captured = captured;
        this.hasOwnWrites = hasOwnWrites;
        entries = captured.indexes().get(function.number()).scan(range);
    }

    @Override
    public boolean hasNext() {
        while (next == null && entries.hasNext()) {
            IndexEntry<K> entry = entries.next();
            currentRow = null;
            next = !hasOwnWrites.getAsBoolean() || isStillPresent(entry) ? entry : null;
        }
        return next != null;
    }

    private boolean isStillPresent(IndexEntry<K> entry) {
        byte[] row = table.rows().get(entry.row());
        if (row != null && RowKeys.contains(row, function.number(), IndexEntry.NO_KEY)) {
            throw table.keyFunctions().unreadable(function, entry.row(), row);
        }
        currentRow = row;
        return RowKeys.contains(row, function.number(), entry.bytes());
    }

    @Override
    public IndexEntry<K> next() {
        IndexEntry<K> entry = hasNext() ? next : null;
        if (entry == null) {
            throw new NoSuchElementException();
        }
        next = null;
        return entry;
    }

    /** The row of the entry that {@link #next} has just returned. */
    Map.Entry<K, V> decode(IndexEntry<K> entry) {
        byte[] row = currentRow == null ? captured.rows().get(entry.row()) : currentRow;
        return table.entry(Map.entry(entry.row(), Objects.requireNonNull(row)));
    }
}
