package io.balsa.raft.typed;

import io.balsa.raft.runtime.state.ChangeScope;
import io.balsa.raft.table.KeyRange;
import io.balsa.raft.table.RowTree;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The encoded rows of one table. Thread-safe: a write leaves its undo step with its change, and other threads see that change's writes only
 * once it has ended (ADR 195).
 */
final class GuardedRows<K extends Comparable<? super K>> {

    private static final int MAX_WRITTEN_KEYS = 32;
    private static final int MAX_UNDO_BYTES = 1 << 20;
    private static final int UNDO_STEP_BYTES = 64; // beside the old row
    private static final int MIN_READ_ATTEMPTS = 3;
    private static final long READ_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String table;
    private final RowTree<K, byte[]> tree = new RowTree<>();

    // It is held for one operation on the tree. A thread that blocked on it would seem to wait for a helper thread.
    private final AtomicBoolean locked = new AtomicBoolean();

    // The change that wrote last. Guarded by the lock.
    private @Nullable ChangeScope writer;
    private long writtenIn;
    private final List<K> writtenKeys = new ArrayList<>(0);
    private boolean hasWrittenMore; // than those keys
    private long undoBytes; // what its steps keep in the heap
    private boolean isCaptured; // a capture undoes its further writes

    GuardedRows(String table) {
        this.table = table;
    }

    /** For the testkit, which reads on the apply thread. */
    RowTree<K, byte[]> unguarded() {
        return tree;
    }

    long size() {
        lock();
        long size = tree.size();
        unlock();
        return size;
    }

    /** Stale on a thread that does not work for the writer. */
    long changes() {
        return tree.changes();
    }

    byte @Nullable [] get(K key) {
        lockToRead(key);
        try {
            return tree.get(key);
        } finally {
            unlock();
        }
    }

    /** The table's own object for this key; null if there is no such row. */
    @Nullable
    K storedKey(K key) {
        lockToRead(key);
        try {
            return tree.storedKey(key);
        } finally {
            unlock();
        }
    }

    Map.@Nullable Entry<K, byte[]> row(K key) {
        return read(() -> tree.row(key));
    }

    RowTree<K, byte[]> capture() {
        return read(tree::capture);
    }

    Map.@Nullable Entry<K, byte[]> first(KeyRange<K> range) {
        return read(() -> tree.first(range));
    }

    /** After a write, the iterator continues behind the key that it returned last. */
    Iterator<Map.Entry<K, byte[]>> follow(KeyRange<K> range) {
        Iterator<Map.Entry<K, byte[]>> rows = tree.scan(range, Map::entry);
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return read(rows::hasNext);
            }

            @Override
            public Map.Entry<K, byte[]> next() {
                return read(rows::next);
            }
        };
    }

    /** Returns whether the key is new. The key object must never change, because the undo step keeps it. */
    boolean put(@Nullable ChangeScope scope, K key, byte[] row) {
        lock();
        try {
            if (scope == null || !beginWrite(scope, key)) {
                return tree.put(key, row);
            }
            byte[] old = tree.exchange(key, row);
            addUndoStep(scope, key, old);
            return old == null;
        } finally {
            unlock();
        }
    }

    /** Returns whether the key was present. */
    boolean remove(@Nullable ChangeScope scope, K key) {
        lock();
        try {
            Map.Entry<K, byte[]> old = tree.row(key);
            if (old != null && scope != null && beginWrite(scope, old.getKey())) {
                addUndoStep(scope, old.getKey(), old.getValue());
            }
            return old != null && tree.remove(key);
        } finally {
            unlock();
        }
    }

    /** Replaces all rows. The other tree must not be changed afterwards. */
    void replace(@Nullable ChangeScope scope, RowTree<K, byte[]> rows) {
        lock();
        try {
            if (scope != null) {
                var unused = beginWrite(scope, null);
            }
            tree.adopt(rows);
        } finally {
            unlock();
        }
    }

    /**
     * Returns whether the write needs an undo step of its own. One capture undoes a whole change that is sure to be discarded. It also undoes
     * the rest of a long command, whose steps would keep every version of a row that the command rewrites.
     *
     * @param key null for all keys
     */
    private boolean beginWrite(ChangeScope scope, @Nullable K key) {
        long change = scope.threads().change();
        if (!scope.equals(writer) || writtenIn != change) {
            writer = scope;
            writtenIn = change;
            writtenKeys.clear();
            hasWrittenMore = false;
            undoBytes = 0;
            isCaptured = false;
        }
        if (key == null || writtenKeys.size() == MAX_WRITTEN_KEYS) {
            hasWrittenMore = true;
        } else {
            writtenKeys.add(key);
        }
        if (!scope.needsUndoStep() || isCaptured) {
            return false;
        }
        if (key == null || scope.discardsWrites() || undoBytes >= MAX_UNDO_BYTES) {
            undoToCapture(scope);
        }
        return !isCaptured;
    }

    private void addUndoStep(ChangeScope scope, K key, byte @Nullable [] old) {
        undoBytes += UNDO_STEP_BYTES + (old == null ? 0 : old.length);
        scope.onUndo(() -> undo(key, old));
    }

    private void undoToCapture(ChangeScope scope) {
        isCaptured = true;
        RowTree<K, byte[]> before = tree.capture();
        scope.onUndo(() -> replace(null, before));
    }

    private void undo(K key, byte @Nullable [] old) {
        var unused = old == null ? remove(null, key) : put(null, key, old);
    }

    private <T extends @Nullable Object> T read(Supplier<T> reader) {
        lockToRead(null);
        try {
            return reader.get();
        } finally {
            unlock();
        }
    }

    /**
     * Waits for a change that has written this key, unless this thread works for that change.
     *
     * @param key null for all keys
     */
    private void lockToRead(@Nullable K key) {
        long startNanos = 0;
        for (int attempt = 0; ; attempt++) {
            lock();
            ChangeScope scope = writer;
            long change = writtenIn;
            if (scope == null || !scope.threads().isForeign(change) || (key != null && !isWritten(key))) {
                return;
            }
            unlock();
            if (attempt == 0) {
                startNanos = System.nanoTime();
            } else if (attempt >= MIN_READ_ATTEMPTS && System.nanoTime() - startNanos > READ_PATIENCE_NANOS) {
                throw new IllegalStateException("table " + table + " is read outside a query while commands keep"
                        + " writing it; read it in a query, or let a query return the stream of a range");
            }
            var unused = scope.threads().includesThread(change);
        }
    }

    /** Releases the lock if the comparison throws. */
    private boolean isWritten(K key) {
        try {
            boolean isWritten = hasWrittenMore;
            for (int i = 0; !isWritten && i < writtenKeys.size(); i++) {
                isWritten = writtenKeys.get(i).compareTo(key) == 0;
            }
            return isWritten;
        } catch (RuntimeException | Error e) {
            unlock();
            throw e;
        }
    }

    @SuppressWarnings("ThreadPriorityCheck") // yielding only helps a holder that has lost its CPU
    private void lock() {
        while (!locked.compareAndSet(false, true)) {
            Thread.yield();
        }
    }

    private void unlock() {
        locked.setRelease(false);
    }
}
