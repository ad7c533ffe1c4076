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
 * The threads of our HTTP server: one for each request that is being served, and a stream is a request that lasts. Beyond
 * the bound the server closes new connections. They are platform threads, for on virtual ones a stream has three times
 * the latency.
 *
 * <p>The JDK's server gives no time limit to a peer that sends half a request and then nothing, so we do: whoever has not
 * been admitted in time is interrupted, which closes its connection.
 *
 * <p>Safe for any number of threads.
 */
public final class ServerThreads extends ThreadPoolExecutor {

    /** For connections that do not say at once what they want. */
    private static final int SPARE_THREADS = 256;

    /** Two streams, the two that follow them while the old ones end, and a hello. */
    private static final int THREADS_PER_PEER = 5;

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
                (work, threads) -> {
                    ((ServerThreads) threads).endOldestNotAdmitted();
                    throw new RejectedExecutionException("too many requests"); // closes this connection
                });
    }

    /** Makes room for the streams of so many peers. */
    public void expectPeers(int count) {
        setMaximumPoolSize(SPARE_THREADS + THREADS_PER_PEER * count);
    }

    /** The request that the calling thread serves may take as long as it likes. */
    void admit() {
        notAdmittedSinceNanos.remove(Thread.currentThread());
    }

    /** Ends requests that have waited for their admission since before then. */
    public void endRequestsNotAdmittedSince(long nanos) {
        notAdmittedSinceNanos.forEach((thread, since) -> {
            if (since - nanos < 0) {
                endRequest(thread, since);
            }
        });
    }

    /** Whoever has said nothing for longest makes room for the next, or strangers could keep servers out by saying nothing. */
    private void endOldestNotAdmitted() {
        notAdmittedSinceNanos.entrySet().stream()
                .max(Comparator.comparingLong(entry -> System.nanoTime() - entry.getValue()))
                .ifPresent(oldest -> endRequest(oldest.getKey(), oldest.getValue()));
    }

    private void endRequest(Thread thread, long since) {
        // If the thread has just gone on to another request, that one is hit: a connection is made again.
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
