package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.KeyRange;
import java.util.Iterator;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The scan of {@link StateTable#from} that begins on another thread than the node's. It visits a capture. If the running command takes the
 * iterator over and writes, it continues on the current rows, as it would if the command had begun it.
 */
final class WorkListScan<K extends Comparable<? super K>> implements Iterator<Map.Entry<K, byte[]>> {

    private final GuardedRows<K> table;
    private final KeyRange<K> range;
    private final BooleanSupplier isSameChange;
    private final long changesAtStart;
    private Iterator<Map.Entry<K, byte[]>> rows;
    private boolean isCapture = true;
    private @Nullable K lastKey;

    WorkListScan(GuardedRows<K> table, KeyRange<K> range, BooleanSupplier isSameChange) {
        this.table = table;
        this.range = range;
        this.isSameChange = isSameChange;
        changesAtStart = table.changes();
        rows = table.capture().scan(range, Map::entry);
    }

    @Override
    public boolean hasNext() {
        return rows().hasNext();
    }

    @Override
    public Map.Entry<K, byte[]> next() {
        Map.Entry<K, byte[]> row = rows().next();
        lastKey = row.getKey();
        return row;
    }

    private Iterator<Map.Entry<K, byte[]>> rows() {
        if (isCapture && table.changes() != changesAtStart && isSameChange.getAsBoolean()) {
            isCapture = false;
            rows = table.follow(
                    lastKey == null ? range : range.above(new KeyRange.Bound<>(lastKey, /* inclusive= */ false)));
        }
        return rows;
    }
}
