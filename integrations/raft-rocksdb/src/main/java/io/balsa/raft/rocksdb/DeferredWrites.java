package io.balsa.raft.rocksdb;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * The writes of the latest command, while they are few and the command may still be undone. Dropping them costs nothing, whereas RocksDB
 * indexes its whole batch again after a rollback (ADR 194). Not thread-safe.
 */
final class DeferredWrites {

    /** @param value null for a deletion */
    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    record Write(byte[] key, byte @Nullable [] value) {}

    /** Adds the writes to the batch, behind a save point. */
    interface Sink {
        void accept(List<Write> writes) throws RocksDBException;
    }

    private static final int MAX_WRITES = 32;
    private static final int MAX_BYTES = 16 << 10;

    private final Sink sink;
    private final List<Write> writes = new ArrayList<>();
    private long bytes;
    private boolean isDeferring;

    DeferredWrites(Sink sink) {
        this.sink = sink;
    }

    /** Defers the writes from now on. Those of the previous command must have been flushed. */
    void begin() {
        isDeferring = true;
    }

    /** Returns false if the caller must add this write to the batch, which then has all earlier writes. */
    boolean defer(byte[] key, byte @Nullable [] value) throws RocksDBException {
        long after = bytes + key.length + (value == null ? 0 : value.length);
        if (!isDeferring || writes.size() == MAX_WRITES || after > MAX_BYTES) {
            flush();
            return false;
        }
        writes.add(new Write(key.clone(), value == null ? null : value.clone()));
        bytes = after;
        return true;
    }

    /** The latest write of these very bytes; null if there is none. */
    @Nullable
    Write find(byte[] key) {
        for (int i = writes.size() - 1; i >= 0; i--) {
            if (Arrays.equals(writes.get(i).key(), key)) {
                return writes.get(i);
            }
        }
        return null;
    }

    /** Ends the deferring. From now on, only a rollback undoes the command. */
    void flush() throws RocksDBException {
        if (isDeferring) {
            sink.accept(writes);
            drop();
        }
    }

    /** Forgets the command's writes, unless they are already in the batch. */
    void drop() {
        isDeferring = false;
        writes.clear();
        bytes = 0;
    }
}
