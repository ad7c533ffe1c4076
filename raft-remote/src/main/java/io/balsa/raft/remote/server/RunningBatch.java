package io.balsa.raft.remote.server;

import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/** Collects a batch's replies from apply threads for the one thread that started it, and holds their budget. */
public final class RunningBatch implements AutoCloseable {

    static final String OVERLOADED = "the endpoint is overloaded: too many replies are pending";

    /** Covers an item's futures, and a message or a result of up to {@link #PREPAID_BYTES}. */
    private static final int ITEM_BYTES = 512;

    private static final int PREPAID_BYTES = 128;

    private final Semaphore budget;
    private final Queue<Future<?>> reads = new ConcurrentLinkedQueue<>();
    private List<Reply> ready;
    private int unanswered;
    private int reservedBytes;
    private boolean wakeOnAny;
    private boolean closed;

    RunningBatch(int items, Semaphore budget, List<Reply> first) {
        this.budget = budget;
        ready = new ArrayList<>(first);
        unanswered = items;
        reservedBytes = items * ITEM_BYTES;
        if (!budget.tryAcquire(reservedBytes)) {
            throw new HttpProblem(503, OVERLOADED);
        }
    }

    synchronized boolean reserve(int resultBytes) {
        if (resultBytes <= PREPAID_BYTES) {
            return true;
        }
        if (closed || !budget.tryAcquire(resultBytes)) {
            return false;
        }
        reservedBytes += resultBytes;
        return true;
    }

    synchronized void add(Reply reply) {
        if (!closed) {
            ready.add(reply);
            if (--unanswered == 0 || wakeOnAny) {
                wakeOnAny = false;
                notifyAll();
            }
        }
    }

    void cancelReads() {
        for (Future<?> read = reads.poll(); read != null; read = reads.poll()) {
            if (!read.isDone()) {
                read.cancel(false);
            }
        }
    }

    void track(Future<?> read) {
        reads.add(read);
    }

    /** Waits briefly for all replies, then longer for any. May return early. */
    @SuppressWarnings("WaitNotInLoop") // the caller loops
    synchronized void await(long allMillis, long anyMillis) throws InterruptedException {
        if (unanswered > 0) {
            wait(allMillis);
        }
        if (unanswered > 0 && ready.isEmpty()) {
            wakeOnAny = true;
            wait(anyMillis);
            if (unanswered > 0) {
                wait(allMillis); // the rest usually follow at once
            }
        }
    }

    /** The replies added since the last call. */
    public synchronized List<Reply> take() {
        List<Reply> taken = ready;
        ready = new ArrayList<>();
        return taken;
    }

    /** Whether every item's reply has been taken. */
    public synchronized boolean isFinished() {
        return unanswered == 0 && ready.isEmpty();
    }

    /** Withdraws unanswered reads. Commands may still be applied. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            ready.clear();
            budget.release(reservedBytes);
            reservedBytes = 0;
        }
        cancelReads();
    }
}
