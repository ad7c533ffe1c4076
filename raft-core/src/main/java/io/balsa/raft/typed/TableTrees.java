package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.RowTree;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one table and the entries of its indexes, which are always captured and replaced together. Not thread-safe.
 *
 * @param indexes in the order of their declaration
 */
record TableTrees<K extends Comparable<? super K>>(RowTree<K, byte[]> rows, List<IndexTree<K>> indexes) {

    /** Builds the indexes from the keys that the rows carry. */
    static <K extends Comparable<? super K>> TableTrees<K> of(RowTree<K, byte[]> rows, int indexes) {
        return new TableTrees<>(
                rows,
                IntStream.range(0, indexes)
                        .mapToObj(index -> IndexBuilder.build(rows, index))
                        .toList());
    }

    TableTrees<K> capture() {
        return new TableTrees<>(
                rows.capture(),
                indexes.isEmpty()
                        ? List.of()
                        : indexes.stream().map(IndexTree::capture).toList());
    }

    /** The other trees must not be changed afterwards. */
    void adopt(TableTrees<K> other) {
        rows.adopt(other.rows);
        for (int index = 0; index < indexes.size(); index++) {
            indexes.get(index).adopt(other.indexes.get(index));
        }
    }

    /** Makes the indexes follow a write to the rows. */
    void onWritten(K key, byte @Nullable [] oldRow, byte @Nullable [] newRow) {
        if (indexes.isEmpty()) {
            return;
        }
        RowKeys before = new RowKeys(oldRow);
        RowKeys after = new RowKeys(newRow);
        while (!before.isAtEnd() || !after.isAtEnd()) {
            int order = before.compareWith(after);
            if (order != 0) {
                RowKeys changed = order < 0 ? before : after;
                indexes.get(changed.index()).set(new IndexEntry<>(changed.bytes(), key), /* isPresent= */ order > 0);
            }
            if (order <= 0) {
                before.advance();
            }
            if (order >= 0) {
                after.advance();
            }
        }
    }
}
