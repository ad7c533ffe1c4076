package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.call.Call;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The application's function of one index. Thread-safe. */
final class KeyFunction<K extends Comparable<? super K>, V> {

    private final String name;
    private final String description;
    private final int number;
    private final BiFunction<? super K, ? super V, ? extends @Nullable Collection<? extends @Nullable Key>> function;
    private final AtomicLong seenTypes = new AtomicLong(); // as KeyFormat.types gives them
    private volatile boolean isTested;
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
                    noteTypes(one);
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

    // --- never in a node's command, because the outcome depends on the rows that this replica has seen ---

    private void noteTypes(Key key) {
        long types = KeyFormat.types(key.bytes);
        if ((seenTypes.get() & types) != types) {
            seenTypes.accumulateAndGet(types, (seen, more) -> seen | more);
        }
    }

    void onTested() {
        isTested = true;
    }

    /** In a query or a test, throws if the keys so far have only other types at some position of these parts. */
    void checkTypes(Key start) {
        long wanted = isTested || Call.current().kind() == Call.Kind.QUERY ? KeyFormat.types(start.bytes) : 0;
        for (int position = 0; position < Long.BYTES && wanted != 0; position++, wanted >>>= Byte.SIZE) {
            long seen = (seenTypes.get() >>> (Byte.SIZE * position)) & 0xff;
            if ((wanted & 0xff) != 0 && seen != 0 && (wanted & seen) == 0) {
                String names = BitSet.valueOf(new long[] {seen}).stream()
                        .mapToObj(KeyFormat.TYPE_NAMES::get)
                        .sorted()
                        .collect(Collectors.joining(" or "));
                throw new IllegalArgumentException(description + " cannot find " + RowCodec.shown(start)
                        + ", because its keys have a " + names + " at position " + position);
            }
        }
    }
}
