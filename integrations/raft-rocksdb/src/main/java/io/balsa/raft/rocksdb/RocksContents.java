package io.balsa.raft.rocksdb;

import io.balsa.raft.StateContents;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * The views of one open database's keys and values. Closing a database under an iterator crashes the JVM, so this must be closed
 * first, which makes the remaining views fail. Thread-safe.
 *
 * <p>Nodes of different releases compare the views' bytes, so the encoding must not change.
 */
final class RocksContents implements AutoCloseable {

    private static final int CHUNK_BYTES = 64 << 10;

    private final Set<View> views = ConcurrentHashMap.newKeySet();

    /** Pins the default column family. The caller has written every committed batch. */
    StateContents capture(RocksDB db, ReadOptions reads) {
        View view = new View(db, reads);
        views.add(view);
        return view;
    }

    @Override
    public void close() {
        List.copyOf(views).forEach(View::close);
    }

    private final class View implements StateContents {

        private final Lock lock = new ReentrantLock(true); // fair, so that close waits for one chunk at most
        private final ReadOptions options;
        private final RocksIterator iterator;
        private boolean started;
        private boolean closed;

        View(RocksDB db, ReadOptions reads) {
            options = new ReadOptions(reads).setFillCache(false);
            iterator = db.newIterator(options);
        }

        @Override
        public void writeTo(Function<String, OutputStream> parts) throws IOException {
            OutputStream out = parts.apply("keys and values");
            ByteArrayOutputStream chunk = new ByteArrayOutputStream();
            while (read(chunk)) {
                chunk.writeTo(out);
                chunk.reset();
            }
        }

        /** Fills an empty chunk, and returns whether there was anything left. */
        private boolean read(ByteArrayOutputStream chunk) throws IOException {
            lock.lock();
            try {
                if (closed) {
                    throw new IOException("the RocksDB database was closed, or replaced by a snapshot");
                }
                if (!started) {
                    started = true;
                    iterator.seekToFirst();
                }
                DataOutputStream out = new DataOutputStream(chunk);
                for (; chunk.size() < CHUNK_BYTES && iterator.isValid(); iterator.next()) {
                    write(iterator.key(), out);
                    write(iterator.value(), out);
                }
                iterator.status();
                return chunk.size() > 0;
            } catch (RocksDBException e) {
                throw new IOException("cannot read the RocksDB database: " + e.getMessage(), e);
            } finally {
                lock.unlock();
            }
        }

        private static void write(byte[] bytes, DataOutputStream out) throws IOException {
            out.writeInt(bytes.length);
            out.write(bytes);
        }

        @Override
        public void close() {
            lock.lock();
            try {
                closed = true;
                iterator.close();
                options.close();
                views.remove(this);
            } finally {
                lock.unlock();
            }
        }
    }
}
