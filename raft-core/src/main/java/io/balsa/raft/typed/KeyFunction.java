package io.balsa.raft.typed;

import io.balsa.raft.call.Call;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The application's function of one index. Thread-safe. */
final class KeyFunction<K extends Comparable<? super K>, V> {

    private final String name;
    private final String description;
    private final int number;
    private final BiFunction<? super K, ? super V, ? extends @Nullable Collection<? extends @Nullable Key>> function;
    private final Map<Integer, Set<String>> typesInTests = new ConcurrentHashMap<>(0); // by the part's position
    private volatile boolean hasLogged;

    KeyFunction(
            String table,
            String name,
            int number,
            BiFunction<? super K, ? super V, ? extends @Nullable Collection<? extends @Nullable Key>> function) {
        this.name = name;
        description = "index " + name + " of table " + table;
        this.number = number;
        this.function = function;
    }

    /** Throws if this thread runs a key function. */
    static void requireNotRunning() {
        requireNotRunning(Call.current());
    }

    static void requireNotRunning(Call current) {
        if (current.kind() == Call.Kind.INDEX_KEY) {
            throw new IllegalStateException("the function of an index may use only its arguments, because a restore"
                    + " calls it again; store what it needs in the row");
        }
    }

    String name() {
        return name;
    }

    /** Cursors depend on this text. */
    String description() {
        return description;
    }

    /** The position among the table's indexes, which another build may declare in another order. */
    int number() {
        return number;
    }

    /** Adds the row's keys, or throws what the function throws. It may have added some of them then. */
    void addKeys(K key, V value, List<RowKeys.Found> found) {
        Call outer = Call.INDEX_KEY.enter();
        try {
            Collection<? extends @Nullable Key> keys = function.apply(key, value);
            for (Key one : keys == null ? List.<Key>of() : keys) {
                if (one != null) {
                    found.add(new RowKeys.Found(number, one));
                }
            }
        } finally {
            Call.leave(outer);
        }
    }

    /** What a test or a trial gets from a write. */
    IllegalStateException refusal(K key, Throwable cause) {
        return new IllegalStateException(
                description + " has no key for row " + RowCodec.shown(key) + ": " + RowCodec.escaped(cause.toString()),
                cause);
    }

    /** The same on every replica, because a command's result may quote it. */
    String whyUnreadable(K key) {
        return description + " has no key for row " + RowCodec.shown(key)
                + ", so it cannot be read; correct its function, or replace or remove the row";
    }

    void logOnce(K key, Throwable cause) {
        if (!hasLogged) {
            hasLogged = true;
            LoggerFactory.getLogger(StateTable.class).error("The {}", whyUnreadable(key), cause);
        }
    }

    // --- in tests only, because the outcome depends on the rows that this replica has seen ---

    void noteTypes(Key key) {
        List<@Nullable Object> parts = key.parts();
        for (int position = 0; position < parts.size(); position++) {
            Set<String> types = typesInTests.computeIfAbsent(position, _ -> ConcurrentHashMap.newKeySet());
            Object part = parts.get(position);
            if (part != null) {
                types.add(part.getClass().getSimpleName());
            }
        }
    }

    /** Throws if the keys so far have only other types at some position of these parts. */
    void checkTypes(Key start) {
        List<@Nullable Object> parts = typesInTests.isEmpty() ? List.of() : start.parts();
        for (int position = 0; position < parts.size(); position++) {
            Set<String> types = typesInTests.getOrDefault(position, Set.of());
            Object part = parts.get(position);
            if (part != null
                    && !types.isEmpty()
                    && !types.contains(part.getClass().getSimpleName())) {
                throw new IllegalArgumentException(description + " cannot find " + RowCodec.shown(start)
                        + ", because its keys have a " + String.join(" or ", new TreeSet<>(types)) + " at position "
                        + position);
            }
        }
    }
}
