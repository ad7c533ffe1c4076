package io.balsa.raft.typed;

import java.util.List;
import java.util.Map;

/**
 * Some rows of a {@link TableRange} or a {@link TableIndex}, and where the next ones begin.
 *
 * @param rows in the order of the range or index
 * @param cursor the argument for the next page, which is safe in a URL. It names a position and not a row, so it stays valid after any
 *     write, and on every node. It is not secret: a client can read the last row's keys from it
 * @param hasMore whether more rows followed when the page was read
 * @param <K> the table's keys
 * @param <V> values
 */
public record Page<K, V>(List<Map.Entry<K, V>> rows, String cursor, boolean hasMore) {

    /** The values of the rows. */
    public List<V> values() {
        return rows.stream().map(Map.Entry::getValue).toList();
    }
}
