package io.balsa.raft.views;

import io.balsa.raft.CorruptStateException;
import io.balsa.raft.views.Store.Rows;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Holds the number of the last command. Every query but {@link #LOOKUP} is a report, which reads until the test ends it. */
final class Reports implements Store.Program {

    static final long LOOKUP = 0;
    static final long REPORT = 1;

    /** Catches what a read throws, and returns -1. */
    static final long FORGIVING = 2;

    /** Takes what a read throws for corruption. */
    static final long SUSPICIOUS = 3;

    final AtomicInteger running = new AtomicInteger();
    final AtomicInteger stopped = new AtomicInteger();
    final AtomicInteger reads = new AtomicInteger();
    volatile boolean mayEnd;
    volatile boolean wasInterrupted;

    private final boolean onViews;

    Reports(boolean onViews) {
        this.onViews = onViews;
    }

    @Override
    public boolean readsConcurrently() {
        return onViews;
    }

    @Override
    public long execute(Rows rows, long command) {
        rows.put(0, command);
        return rows.get(0);
    }

    @Override
    public long read(Rows rows, long query) {
        return query == LOOKUP ? rows.get(0) : report(rows, query);
    }

    private long report(Rows rows, long query) {
        running.incrementAndGet();
        try {
            long value;
            do {
                value = rows.get(0);
                reads.incrementAndGet();
                LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
            } while (!mayEnd);
            return value;
        } catch (RuntimeException e) {
            stopped.incrementAndGet();
            if (query == FORGIVING) {
                return -1;
            }
            throw query == SUSPICIOUS ? new CorruptStateException("a read has failed") : e;
        } finally {
            if (Thread.currentThread().isInterrupted()) {
                wasInterrupted = true;
            }
            running.decrementAndGet();
        }
    }
}
