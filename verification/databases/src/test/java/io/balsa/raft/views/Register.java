package io.balsa.raft.views;

import io.balsa.raft.CorruptStateException;
import io.balsa.raft.views.Store.Rows;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Holds the number of the last command. A level change negates the number. The test can hold a query open. */
final class Register implements Store.Program {

    static final long PLAIN = 0;

    /** Its first run keeps reading until it is released or its store interrupts it, and then returns what it read first. */
    static final long HELD = 1;

    static final long FINDS_CORRUPTION = 2;

    final CompletableFuture<Void> holding = new CompletableFuture<>();
    final CompletableFuture<Void> released = new CompletableFuture<>();
    final AtomicInteger heldRuns = new AtomicInteger();
    final Set<Thread> commandThreads = ConcurrentHashMap.newKeySet();
    final Set<Thread> queryThreads = ConcurrentHashMap.newKeySet();
    volatile boolean optsIn = true;
    volatile boolean diverges;

    @Override
    public boolean readsConcurrently() {
        return optsIn;
    }

    @Override
    public long execute(Rows rows, long command) {
        commandThreads.add(Thread.currentThread());
        rows.put(0, command);
        return diverges ? -command : command;
    }

    @Override
    public void levelChanged(Rows rows, int level) {
        rows.put(0, -rows.get(0));
    }

    @Override
    public long read(Rows rows, long query) {
        queryThreads.add(Thread.currentThread());
        long value = rows.get(0);
        if (query == FINDS_CORRUPTION) {
            throw new CorruptStateException("found by a query");
        } else if (query == HELD && heldRuns.incrementAndGet() == 1) {
            holding.complete(null);
            while (!released.isDone() && rows.get(0) == value) {
                LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
            }
        }
        return value;
    }
}
