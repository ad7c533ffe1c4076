package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.WatchedRanges;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What watched queries have read of one table and its indexes (ADR 283). After construction, only the apply thread uses it. */
final class TableWatches<K extends Comparable<? super K>> {

    private final WatchedRanges<K> rows = new WatchedRanges<>();
    private final List<WatchedRanges<Key>> indexes = new ArrayList<>(0);

    void addIndex() {
        indexes.add(new WatchedRanges<>());
    }

    WatchedRanges<K> ofRows() {
        return rows;
    }

    WatchedRanges<Key> ofIndex(int number) {
        return indexes.get(number);
    }

    /** A read of an index gives values too, so even an index key that the row keeps wakes its readers. */
    void onWritten(K key, byte @Nullable [] oldRow, byte @Nullable [] newRow) {
        rows.onWritten(key);
        if (hasWatchedIndex()) {
            wakeIndexes(oldRow);
            wakeIndexes(newRow);
        }
    }

    private boolean hasWatchedIndex() {
        for (int number = 0; number < indexes.size(); number++) {
            if (!indexes.get(number).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private void wakeIndexes(byte @Nullable [] row) {
        for (RowKeys keys = new RowKeys(row); !keys.isAtEnd(); keys.advance()) {
            WatchedRanges<Key> index = indexes.get(keys.index());
            if (keys.from() == keys.to()) { // while a row has no key, every read of the index throws
                index.onAllWritten();
            } else if (!index.isEmpty()) {
                index.onWritten(new Key(keys.bytes()));
            }
        }
    }

    void onAllWritten() {
        rows.onAllWritten();
        indexes.forEach(WatchedRanges::onAllWritten);
    }
}
