package io.balsa.raft.benchmarks.load;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A closed-loop load: the thread that completes a client's request issues its next one.
 *
 * <p>It compares systems at equal concurrency, but hides queueing delay (coordinated omission).
 */
public final class ClosedLoop implements Load {

    private static final long DRAIN_SECONDS = 10;

    private final List<Supplier<CompletableFuture<?>>> operations;
    private final Latencies latencies = new Latencies();
    private final CountDownLatch users;
    private final Failures failures = new Failures();
    private volatile boolean stopped;

    private final class User implements BiConsumer<Object, @Nullable Throwable> {

        private final Supplier<CompletableFuture<?>> operation;
        private long askedNanos = System.nanoTime();

        User(Supplier<CompletableFuture<?>> operation) {
            this.operation = operation;
        }

        @SuppressWarnings("FutureReturnValueIgnored") // its failure, if any, comes to accept() as well
        void ask() {
            operation.get().whenComplete(this);
        }

        @Override
        public void accept(Object result, @Nullable Throwable problem) {
            long now = System.nanoTime();
            latencies.record(now - askedNanos);
            askedNanos = now; // the next request begins where this one ends: one look at the clock for both
            if (problem != null) {
                // One refusal spoils the round: the numbers are to be those of a cluster that works.
                failures.add(problem);
                stopped = true;
            }
            if (stopped) {
                users.countDown();
            } else {
                ask();
            }
        }
    }

    /** A loop that does not run yet. */
    public ClosedLoop(int concurrency, Supplier<CompletableFuture<?>> operation) {
        this(Collections.nCopies(concurrency, operation));
    }

    /** A loop with one client for each operation. */
    public ClosedLoop(List<Supplier<CompletableFuture<?>>> operations) {
        this.operations = operations;
        this.users = new CountDownLatch(operations.size());
    }

    @Override
    public void start() {
        operations.forEach(operation -> new User(operation).ask());
    }

    /** Whether a request has failed, so that nothing more comes of this loop. */
    public boolean hasFailed() {
        return !failures.isEmpty();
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
        boolean answered = users.await(DRAIN_SECONDS, TimeUnit.SECONDS);
        failures.check("a request failed");
        if (!answered) {
            throw new IllegalStateException(users.getCount() + " requests never completed");
        }
    }
}
