package io.balsa.raft.sqlite.jdbc;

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

    void set(int position, @Nullable Object value) {
        current.put(position, value);
    }

    void clearParameters() {
        current.clear();
    }

    void addBatch() {
        batched.addAll(current.values());
    }

    /** The driver clears the current parameters with the batch. */
    void clearBatch() {
        current.clear();
        batched.clear();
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
