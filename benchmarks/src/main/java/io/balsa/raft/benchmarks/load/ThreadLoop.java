package io.balsa.raft.benchmarks.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A closed-loop load whose requests all start on application threads, never on the subject's. */
final class ThreadLoop implements Load {

    private static final long DRAIN_SECONDS = 10;

    private final List<Thread> threads = new ArrayList<>();
    private final Latencies latencies = new Latencies();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile boolean stopped;

    private ThreadLoop() {}

    /** One thread that issues the operations in turn, and keeps as many requests outstanding as there are operations. */
    static Load async(List<Supplier<CompletableFuture<?>>> operations) {
        ThreadLoop loop = new ThreadLoop();
        if (!operations.isEmpty()) {
            loop.threads.add(new Thread(() -> loop.submit(operations)));
        }
        return loop;
    }

    /** A thread for each operation. */
    static Load blocking(List<Supplier<CompletableFuture<?>>> operations, ThreadFactory factory) {
        ThreadLoop loop = new ThreadLoop();
        for (Supplier<CompletableFuture<?>> operation : operations) {
            loop.threads.add(factory.newThread(() -> loop.submitAndWait(operation)));
        }
        return loop;
    }

    @Override
    public void start() {
        for (Thread thread : threads) {
            thread.setName("application");
            thread.setDaemon(true);
            thread.setUncaughtExceptionHandler((failed, problem) -> fail(problem));
            thread.start();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles failures
    private void submit(List<Supplier<CompletableFuture<?>>> operations) {
        int concurrency = operations.size();
        Semaphore window = new Semaphore(concurrency);
        window.acquireUninterruptibly();
        for (int next = 0; !stopped; next = (next + 1) % concurrency) {
            long start = System.nanoTime();
            operations.get(next).get().whenComplete((result, problem) -> {
                latencies.record(System.nanoTime() - start);
                if (problem != null) {
                    fail(problem);
                }
                window.release();
            });
            window.acquireUninterruptibly();
        }
        window.acquireUninterruptibly(concurrency - 1); // this thread already holds one permit
    }

    private void submitAndWait(Supplier<CompletableFuture<?>> operation) {
        while (!stopped) {
            long start = System.nanoTime();
            operation.get().join();
            latencies.record(System.nanoTime() - start);
        }
    }

    private void fail(Throwable problem) {
        failure.compareAndSet(null, problem);
        stopped = true;
    }

    @Override
    public void begin() {
        latencies.begin();
    }

    @Override
    public LoadResult end() {
        return latencies.end();
    }

    @Override
    public void stop() throws InterruptedException {
        stopped = true;
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DRAIN_SECONDS);
        for (Thread thread : threads) {
            TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
        }
        Throwable problem = failure.get();
        if (problem != null) {
            throw new IllegalStateException("a request failed: " + problem, problem);
        }
        if (threads.stream().anyMatch(Thread::isAlive)) {
            throw new IllegalStateException("some requests never completed");
        }
    }
}
