package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.WriteHash;
import java.util.UUID;
import java.util.function.Function;

/** Hashes the keys of one table for the comparison of writes. The usual types of key need no encoding. Thread-safe. */
final class KeyHashes<K> {

    private final long table; // by name, because a later build may declare more tables
    private final Function<K, byte[]> encoder;

    KeyHashes(String table, Function<K, byte[]> encoder) {
        this.table = WriteHash.of(0, table);
        this.encoder = encoder;
    }

    long of(K key) {
        return switch (key) {
            case String text -> WriteHash.of(table, text);
            case Long _, Integer _ -> WriteHash.of(table, ((Number) key).longValue());
            case UUID id ->
                WriteHash.of(WriteHash.of(table, id.getMostSignificantBits()), id.getLeastSignificantBits());
            case null, default -> ofEncoded(key);
        };
    }

    private long ofEncoded(K key) {
        try {
            byte[] encoded = encoder.apply(key);
            return WriteHash.of(table, encoded, encoded.length);
        } catch (RuntimeException _) {
            return table; // the comparison must not change a command's outcome
        }
    }
}
