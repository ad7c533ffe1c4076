package io.balsa.raft.benchmarks.load;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Clients that each acquire one lock, release it at once and queue again, on a thread of their own.
 *
 * <p>An operation is a handover, in which the lock passes to another client. Its latency runs from the call that releases the lock
 * until the next client holds it. The load checks mutual exclusion and the order of tokens.
 */
public final class LockLoad implements Load {

    /** Before the measurement, each client holds the lock for longer than a handover takes, so that an early grant would overlap. */
    private static final long WARM_UP_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final int NONE = -1;

    private final Workers workers = new Workers();
    private final Latencies latencies = new Latencies();
    private volatile boolean measuring;

    // Guarded by this.
    private int holder = NONE;
    private int previousHolder = NONE;
    private long lastToken = Long.MIN_VALUE;
    private long releasedNanos;
    private @Nullable String violation;

    public LockLoad(List<CoordinationClient> clients) {
        for (int i = 0; i < clients.size(); i++) {
            int number = i;
            workers.add(new Thread(() -> contend(number, clients.get(number))));
        }
    }

    @Override
    public void start() {
        workers.start();
    }

    private void contend(int number, CoordinationClient client) {
        while (!workers.isStopped()) {
            CoordinationClient.Held held = client.lock();
            enter(number, held.token());
            if (!measuring) {
                LockSupport.parkNanos(WARM_UP_HOLD_NANOS);
            }
            leave(number);
            held.release().run();
        }
    }

    private synchronized void enter(int number, long token) {
        if (holder != NONE) {
            violation = "clients " + holder + " and " + number + " held the lock at once";
        } else if (token <= lastToken && violation == null) {
            violation = "token " + token + " followed token " + lastToken;
        }
        if (previousHolder != NONE && previousHolder != number) {
            latencies.record(System.nanoTime() - releasedNanos);
        }
        holder = number;
        lastToken = token;
    }

    private synchronized void leave(int number) {
        holder = NONE;
        previousHolder = number;
        releasedNanos = System.nanoTime();
    }

    @Override
    public void begin() {
        measuring = true;
        latencies.begin();
    }

    @Override
    public LoadResult end() {
        return latencies.end();
    }

    /** Also throws an {@link AssertionError} if the lock was unsafe. Unlike a failed request, that ends the run without another try. */
    @Override
    public void stop() throws InterruptedException {
        try {
            workers.stop();
        } finally {
            checkSafety();
        }
    }

    private synchronized void checkSafety() {
        if (violation != null) {
            throw new AssertionError(violation);
        }
    }
}
