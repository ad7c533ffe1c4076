package io.balsa.raft.internal.runtime.agent;

import io.balsa.raft.NodeStoppedException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs the one start of a node or host. If it outlasts a close, the starting thread does the closing. Thread-safe. */
public final class Startup {

    private final String subject;
    private @Nullable Thread starter;
    private boolean used;
    private boolean abandoned;

    /** The subject, "node" or "host", appears in errors. */
    public Startup(String subject) {
        this.subject = subject;
    }

    /** Runs {@code start}, which must release everything if it fails. */
    public void run(Runnable start, Runnable close) {
        begin();
        boolean mustClose;
        try {
            start.run();
        } finally {
            mustClose = end();
        }
        if (mustClose) {
            close.run();
            throw new NodeStoppedException("the " + subject + " was closed while it was starting");
        }
    }

    private synchronized void begin() {
        if (used) {
            throw new IllegalStateException("a " + subject + " is started once; build another one");
        }
        used = true;
        starter = Thread.currentThread();
    }

    private synchronized boolean end() {
        starter = null;
        notifyAll();
        return abandoned;
    }

    /** Forbids a later start, and waits for one on another thread. If this returns false, that thread will close. */
    public synchronized boolean awaitBeforeClose(Duration timeout) {
        used = true;
        if (starter == null || starter.equals(Thread.currentThread())) {
            return true;
        }
        boolean interrupted = false;
        long nanos = timeout.toNanos();
        long begin = System.nanoTime();
        for (long left = nanos; left > 0 && starter != null && !abandoned; left = nanos - (System.nanoTime() - begin)) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        abandoned |= starter != null;
        return starter == null;
    }
}
