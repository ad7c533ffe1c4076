package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.KeyRange;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Visits the keys of a capture. Within the change that began the scan, it gives their current rows, so that a loop loses no update. */
final class RangeScan<K extends Comparable<? super K>> implements Iterator<Map.Entry<K, byte[]>> {

    private final GuardedRows<K> table;
    private final BooleanSupplier isSameChange;
    private final long changesAtStart;
    private final Iterator<Map.Entry<K, byte[]>> captured;
    private Map.@Nullable Entry<K, byte[]> next;

    RangeScan(GuardedRows<K> table, KeyRange<K> range, BooleanSupplier isSameChange) {
        this.table = table;
        this.isSameChange = isSameChange;
        changesAtStart = table.changes();
        captured = table.capture().scan(range, Map::entry);
    }

    @Override
    public boolean hasNext() {
        while (next == null && captured.hasNext()) {
            Map.Entry<K, byte[]> row = captured.next();
            next = table.changes() != changesAtStart && isSameChange.getAsBoolean() ? table.row(row.getKey()) : row;
        }
        return next != null;
    }

    @Override
    public Map.Entry<K, byte[]> next() {
        Map.Entry<K, byte[]> row = hasNext() ? next : null;
        if (row == null) {
            throw new NoSuchElementException();
        }
        next = null;
        return row;
    }
}
