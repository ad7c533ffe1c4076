package io.balsa.raft.rocksdb;

import java.util.Optional;
import org.rocksdb.RocksDBException;

/**
 * Reads the application's keys. Valid only during the call that receives it, and on that thread. Once no caller waits for a query, its next
 * read throws a {@link java.util.concurrent.CancellationException}.
 */
public interface RocksView {

    /** Receives the entries of a scan. */
    @FunctionalInterface
    interface Visitor {

        /** Returns whether to continue. It may read, but a write throws {@link IllegalStateException}. */
        boolean visit(byte[] key, byte[] value) throws RocksDBException;
    }

    /** The key's value, if it has one. */
    Optional<byte[]> get(byte[] key) throws RocksDBException;

    /** Visits the keys from {@code first} on, inclusive, in unsigned byte order or in that of a configured comparator. */
    void scan(byte[] first, Visitor visitor) throws RocksDBException;
}
