package io.balsa.raft.sqlite.jdbc;

import io.balsa.raft.internal.shared.adapter.WriteHash;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The values that a prepared statement may bind when it runs next, which the driver does not give back. Not thread-safe. */
final class BoundValues {

    private final Map<Integer, @Nullable Object> current = new HashMap<>();
    private final List<@Nullable Object> batched = new ArrayList<>();
    private final List<Long> batchedHashes = new ArrayList<>();

    void set(int position, @Nullable Object value) {
        current.put(position, value);
    }

    void clearParameters() {
        current.clear();
    }

    void addBatch() {
        batched.addAll(current.values());
        batchedHashes.add(hash());
    }

    /** The driver clears the current parameters with the batch. */
    void clearBatch() {
        current.clear();
        batched.clear();
        batchedHashes.clear();
    }

    /** The hash of the current values, which replicas compare. Their order does not count, as in a list after IN, and neither does a null or the width of a number. It must never change. */
    long hash() {
        long sum = 0;
        for (Object value : current.values()) {
            sum += switch (value) {
                case null -> 0;
                case Double _, Float _ -> WriteHash.of(1, Double.doubleToLongBits(((Number) value).doubleValue()));
                case Number whole -> WriteHash.of(0, whole.longValue());
                case byte[] bytes -> WriteHash.of(0, bytes, bytes.length);
                case Object text -> {
                    byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
                    yield WriteHash.of(0, bytes, bytes.length);
                }
            };
        }
        return sum == 0 ? 0 : WriteHash.of(0, sum); // mixed again, so that two rows cannot trade a value
    }

    /** The hash of each set of values in the batch. */
    List<Long> batchHashes() {
        return List.copyOf(batchedHashes);
    }

    Collection<@Nullable Object> all() {
        if (batched.isEmpty()) {
            return current.values();
        }
        List<@Nullable Object> all = new ArrayList<>(batched);
        all.addAll(current.values());
        return all;
    }
}
