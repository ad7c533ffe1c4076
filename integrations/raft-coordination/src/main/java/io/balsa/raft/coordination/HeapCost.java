package io.balsa.raft.coordination;

import io.balsa.raft.coordination.Tables.KeyRow;
import io.balsa.raft.coordination.Tables.RequestRow;

/**
 * The bytes of heap that a row of the {@link Tables} takes with its index entries, on a JVM with compressed references. They decide no
 * result. {@code HeapCostTest} compares them with the real heap.
 */
final class HeapCost {

    static final long LEASE = 328;
    static final long LOCK = 88;

    private static final long KEY = 144;
    private static final long LEASED_KEY = 184;
    private static final long REQUEST = 304;

    private HeapCost() {}

    static long of(KeyRow row) {
        return (row.lease() == Operation.NO_LEASE ? KEY : LEASED_KEY) + ofText(row.key(), row.value(), row.bytes());
    }

    static long of(RequestRow row) {
        return REQUEST + ofText(row.name(), row.value(), row.bytes());
    }

    /** One character outside ASCII can double the size of its string. */
    private static long ofText(String name, String value, int encodedBytes) {
        int characters = name.length() + value.length();
        return characters == encodedBytes ? characters : 2L * characters;
    }
}
