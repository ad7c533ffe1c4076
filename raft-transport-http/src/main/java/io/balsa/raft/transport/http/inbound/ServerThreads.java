package io.balsa.raft.transport.http.inbound;

import io.balsa.raft.transport.http.support.NamedThreads;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The thread pool of the standalone server: one thread per request, and so per open stream. When the pool is full, the
 * server closes new connections. It uses platform threads, because virtual ones triple a stream's latency. A mounted
 * transport reads its streams on this pool too.
 *
 * <p>The JDK's server has no timeout for a client that stalls in mid-request. A thread is therefore interrupted, which
 * closes its connection, unless its request finishes in time or is {@linkplain #admit admitted} as an authenticated
 * stream. Thread-safe.
 */
public final class ServerThreads extends ThreadPoolExecutor {

    /** Threads for requests that have not been admitted yet. */
    private static final int SPARE_THREADS = 256;

    /** Three streams, their replacements while the old ones end, and a hello. */
    private static final int THREADS_PER_PEER = 7;

    private static final int IDLE_SECONDS = 30;

    private final Map<Thread, Long> notAdmittedSinceNanos = new ConcurrentHashMap<>();

    public ServerThreads(String namePrefix) {
        super(
                0,
                SPARE_THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                new NamedThreads(namePrefix),
                (_, threads) -> {
                    ((ServerThreads) threads).endOldestNotAdmitted();
                    throw new RejectedExecutionException("too many requests"); // closes this connection
                });
    }

    /** Sizes the pool for this many peers. */
    public void expectPeers(int count) {
        setMaximumPoolSize(SPARE_THREADS + THREADS_PER_PEER * count);
    }

    /** Exempts the calling thread's request from the timeout. */
    void admit() {
        notAdmittedSinceNanos.remove(Thread.currentThread());
    }

    /** Ends the requests that began before this {@link System#nanoTime} and have not been admitted. */
    public void endRequestsNotAdmittedSince(long nanos) {
        notAdmittedSinceNanos.forEach((thread, since) -> {
            if (since - nanos < 0) {
                endRequest(thread, since);
            }
        });
    }

    /** Frees a thread for the next connection, so that stalled clients cannot lock out the peers. */
    private void endOldestNotAdmitted() {
        notAdmittedSinceNanos.entrySet().stream()
                .max(Comparator.comparingLong(entry -> System.nanoTime() - entry.getValue()))
                .ifPresent(oldest -> endRequest(oldest.getKey(), oldest.getValue()));
    }

    private void endRequest(Thread thread, long since) {
        // If the thread has just moved on to a new request, the interrupt ends that request; its client reconnects.
        if (notAdmittedSinceNanos.remove(thread, since)) {
            thread.interrupt();
        }
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable work) {
        notAdmittedSinceNanos.put(thread, System.nanoTime());
        super.beforeExecute(thread, work);
    }

    @Override
    protected void afterExecute(Runnable work, Throwable failure) {
        super.afterExecute(work, failure);
        notAdmittedSinceNanos.remove(Thread.currentThread());
    }
}
