package io.balsa.raft.typed;

import java.util.Arrays;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One key of one row in an index. Entries sort by that key's bytes, and then by the row's own key. */
final class IndexEntry<K extends Comparable<? super K>> implements Comparable<IndexEntry<K>> {

    /** Stands for the keys of a row for which the index's function throws. No real key is empty. */
    static final byte[] NO_KEY = {};

    private final byte[] bytes;
    private final @Nullable K row;
    private final float rank;

    /** @param row null in a bound, which sorts before all rows with these bytes */
    IndexEntry(byte[] bytes, @Nullable K row) {
        this(bytes, row, rankOf(row));
    }

    IndexEntry(byte[] bytes, @Nullable K row, float rank) {
        this.bytes = bytes;
        this.row = row;
        this.rank = rank;
    }

    /** Never falls as the key rises. It fits into the entry's padding, and decides most ties without a cache miss. */
    static float rankOf(@Nullable Object row) {
        if (row instanceof Long || row instanceof Integer) {
            return ((Number) row).floatValue();
        } else if (row instanceof UUID id) {
            return (float) id.getMostSignificantBits();
        }
        return row == null ? Float.NEGATIVE_INFINITY : 0;
    }

    /** This entry with its neighbour's array if their bytes are equal, which saves heap and cache misses. */
    IndexEntry<K> sharingWith(IndexEntry<K> neighbour) {
        return Arrays.equals(bytes, neighbour.bytes) ? new IndexEntry<>(neighbour.bytes, row, rank) : this;
    }

    byte[] bytes() {
        return bytes;
    }

    K row() {
        return Objects.requireNonNull(row);
    }

    boolean hasKey() {
        return bytes.length > 0;
    }

    @Override
    public int compareTo(IndexEntry<K> other) {
        int order = Arrays.compareUnsigned(bytes, other.bytes);
        if (order == 0) {
            order = Float.compare(rank, other.rank);
        }
        return order != 0 || row == null || other.row == null ? order : row.compareTo(other.row);
    }
}
