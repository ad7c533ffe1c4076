package io.balsa.raft.benchmarks.load;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/** A closed-loop load whose requests all start on application threads, never on the subject's. */
final class ThreadLoop implements Load {

    private final Workers workers = new Workers();
    private final Latencies latencies = new Latencies();

    private ThreadLoop() {}

    /** One thread that issues the operations in turn, and keeps as many requests outstanding as there are operations. */
    static Load async(List<Supplier<CompletableFuture<?>>> operations) {
        ThreadLoop loop = new ThreadLoop();
        if (!operations.isEmpty()) {
            loop.workers.add(new Thread(() -> loop.submit(operations)));
        }
        return loop;
    }

    /** A thread for each operation. */
    static Load blocking(List<Supplier<CompletableFuture<?>>> operations, ThreadFactory factory) {
        ThreadLoop loop = new ThreadLoop();
        for (Supplier<CompletableFuture<?>> operation : operations) {
            loop.workers.add(factory.newThread(() -> loop.submitAndWait(operation)));
        }
        return loop;
    }

    @Override
    public void start() {
        workers.start();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles failures
    private void submit(List<Supplier<CompletableFuture<?>>> operations) {
        int concurrency = operations.size();
        Semaphore window = new Semaphore(concurrency);
        window.acquireUninterruptibly();
        for (int next = 0; !workers.isStopped(); next = (next + 1) % concurrency) {
            long start = System.nanoTime();
            operations.get(next).get().whenComplete((result, problem) -> {
                latencies.record(System.nanoTime() - start);
                if (problem != null) {
                    workers.fail(problem);
                }
                window.release();
            });
            window.acquireUninterruptibly();
        }
        window.acquireUninterruptibly(concurrency - 1); // this thread already holds one permit
    }

    private void submitAndWait(Supplier<CompletableFuture<?>> operation) {
        while (!workers.isStopped()) {
            long start = System.nanoTime();
            operation.get().join();
            latencies.record(System.nanoTime() - start);
        }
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
        workers.stop();
    }
}
