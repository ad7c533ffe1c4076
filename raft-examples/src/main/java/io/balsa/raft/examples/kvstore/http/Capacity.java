package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.remote.http.HttpProblem;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The threads, memory and time that the requests to one server may use. Thread-safe. */
final class Capacity {

    static final int WORKERS = 128;
    private static final int MAX_REQUESTS = WORKERS + 1024;
    private static final int JSON_EXPANSION = 4;
    private static final long IDLE_WORKER_SECONDS = 30;

    final Semaphore requests = new Semaphore(MAX_REQUESTS);
    final Semaphore bodyBytes;
    final AtomicInteger bodies = new AtomicInteger(); // the request bodies that hold some of bodyBytes
    final JsonBudget json;
    final long transferNanos;

    /** The pool's queue is bounded by {@link #requests}. */
    final ThreadPoolExecutor workers = new ThreadPoolExecutor(
            WORKERS,
            WORKERS,
            IDLE_WORKER_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("kv-http"));

    private volatile boolean stopping;

    Capacity(Duration transferLimit, int maxBodyBytes) {
        transferNanos = transferLimit.toNanos();
        bodyBytes = new Semaphore(maxBodyBytes);
        json = new JsonBudget(maxBodyBytes / JSON_EXPANSION);
        workers.allowCoreThreadTimeOut(true);
    }

    /** Takes a permit of {@link #requests}, or throws an {@link HttpProblem} with status 503. */
    void admit() {
        if (stopping || !requests.tryAcquire()) {
            throw new HttpProblem(503, stopping ? "this server is stopping" : "this server's request queue is full");
        }
    }

    /** Refuses new requests, waits for the running ones, then interrupts the workers. */
    void stop(Duration grace) {
        stopping = true;
        try {
            var _ = requests.tryAcquire(MAX_REQUESTS, grace.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        workers.shutdownNow();
    }
}
