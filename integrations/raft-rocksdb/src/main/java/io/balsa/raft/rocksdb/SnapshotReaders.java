package io.balsa.raft.rocksdb;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.Cancellation;
import io.balsa.raft.rocksdb.RocksStateMachine.Query;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;

/**
 * Runs the concurrent queries of one open database, each on a RocksDB snapshot of its own. Closing a database under a read crashes the JVM,
 * so this must be closed first. Thread-safe.
 */
final class SnapshotReaders implements AutoCloseable {

    private final RocksDB db;
    private final Tuning tuning;
    private final ReadWriteLock lock = new ReentrantReadWriteLock(); // queries share it
    private final Map<Thread, View> running = new ConcurrentHashMap<>();
    private volatile boolean closed;

    SnapshotReaders(RocksDB db, Tuning tuning) {
        this.db = db;
        this.tuning = tuning;
    }

    /** Whether this thread is inside {@link #read}. */
    boolean isReading() {
        return running.containsKey(Thread.currentThread());
    }

    /** A query inside another shares its snapshot. */
    <T> T read(Query<T> query) throws RocksDBException {
        View outer = running.get(Thread.currentThread());
        if (outer != null) {
            return query.run(outer);
        }
        lock.readLock().lock();
        try {
            requireOpen();
            return readNewSnapshot(query);
        } finally {
            lock.readLock().unlock();
        }
    }

    private <T> T readNewSnapshot(Query<T> query) throws RocksDBException {
        Snapshot snapshot = db.getSnapshot(); // null only with options that Tuning resets
        try (ReadOptions options = new ReadOptions(tuning.reads())) {
            View view = new View(options.setSnapshot(snapshot));
            running.put(Thread.currentThread(), view);
            return view.run(query);
        } finally {
            running.remove(Thread.currentThread());
            db.releaseSnapshot(snapshot);
        }
    }

    private void requireOpen() throws RocksDBException {
        if (closed) {
            throw new RocksDBException("it was closed or restored during the query");
        }
    }

    /** Makes the next read of each running query fail, and waits until the queries have returned. */
    @Override
    @SuppressWarnings("LockNotBeforeTry") // taking the lock is the wait
    public void close() {
        closed = true;
        lock.writeLock().lock();
        lock.writeLock().unlock();
    }

    private final class View implements RocksView {

        private final Thread owner = Thread.currentThread();
        private final Cancellation cancellation = Call.current().cancellation();
        private final ReadOptions options;
        private @Nullable RocksDBException corruption;
        private boolean ended;

        View(ReadOptions options) {
            this.options = options;
        }

        /** Corruption and an interruption fail the query, even if it has caught or wrapped the error. */
        <T> T run(Query<T> query) throws RocksDBException {
            try {
                T result = query.run(this);
                requireIntactReads();
                return result;
            } catch (RocksDBException | RuntimeException e) {
                requireIntactReads();
                throw e;
            } finally {
                ended = true;
            }
        }

        private void requireIntactReads() throws RocksDBException {
            requireOpen();
            if (corruption != null) {
                throw corruption;
            }
        }

        @Override
        public Optional<byte[]> get(byte[] key) throws RocksDBException {
            requireReadable();
            try {
                return Optional.ofNullable(db.get(options, key));
            } catch (RocksDBException e) {
                throw remember(e);
            }
        }

        @Override
        public void scan(byte[] first, Visitor visitor) throws RocksDBException {
            requireReadable();
            try (RocksIterator iterator = db.newIterator(options)) {
                tuning.seek(iterator, first);
                while (iterator.isValid() && visitor.visit(iterator.key(), iterator.value())) {
                    requireOpen();
                    cancellation.check();
                    iterator.next();
                }
                iterator.status();
            } catch (RocksDBException e) {
                throw remember(e);
            }
        }

        private RocksDBException remember(RocksDBException failure) {
            if (RocksFiles.isCorruption(failure)) {
                corruption = failure;
            }
            return failure;
        }

        private void requireReadable() throws RocksDBException {
            if (!owner.equals(Thread.currentThread()) || ended) {
                throw new IllegalStateException(
                        "a view is valid only during the call that receives it, on that thread");
            }
            requireOpen();
            cancellation.check();
        }
    }
}
