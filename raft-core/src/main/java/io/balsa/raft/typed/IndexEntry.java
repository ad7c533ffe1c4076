package io.balsa.raft.typed;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One key of one row in an index. Entries sort by that key's bytes, and then by the row's own key. */
final class IndexEntry<K extends Comparable<? super K>> implements Comparable<IndexEntry<K>> {

    /** Stands for the keys of a row for which the index's function throws. No real key is empty. */
    static final byte[] NO_KEY = {};

    private final long head; // the first bytes, which often decide a comparison without another cache miss
    private final byte[] bytes;
    private final @Nullable K row;

    /** @param row null in a bound, which sorts before all rows with these bytes */
    IndexEntry(byte[] bytes, @Nullable K row) {
        long first = 0;
        for (int at = 0; at < Long.BYTES; at++) {
            first = first << Byte.SIZE | (at < bytes.length ? bytes[at] & 0xff : 0);
        }
        head = first;
        this.bytes = bytes;
        this.row = row;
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
        int order = head == other.head
                ? Arrays.compareUnsigned(bytes, other.bytes)
                : Long.compareUnsigned(head, other.head);
        if (order != 0) {
            return order;
        }
        return row == null || other.row == null
                ? Boolean.compare(row != null, other.row != null)
                : row.compareTo(other.row);
    }
}
