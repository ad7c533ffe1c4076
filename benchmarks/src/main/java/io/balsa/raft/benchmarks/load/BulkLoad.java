package io.balsa.raft.benchmarks.load;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The result of proposing many commands at once, while another caller keeps reading. */
public record BulkLoad(double commitsPerSecond, double failedCommands, double slowestReadMillis) {

    private static final long READ_PAUSE_MILLIS = 50;

    /** Reads until all commands have completed or {@code limit} has passed. The last read counts in full, even beyond the limit. */
    public static BulkLoad run(
            int commands, Duration limit, Supplier<CompletableFuture<?>> write, Supplier<CompletableFuture<?>> read)
            throws InterruptedException {
        CountDownLatch open = new CountDownLatch(commands);
        AtomicInteger committed = new AtomicInteger();
        AtomicInteger failed = new AtomicInteger();
        Runnable proposeAll = () -> {
            for (int i = 0; i < commands; i++) {
                var _ = write.get().whenComplete((result, failure) -> {
                    (failure == null ? committed : failed).incrementAndGet();
                    open.countDown();
                });
            }
        };
        long began = System.nanoTime();
        new Thread(proposeAll, "bulk-load").start();
        long slowestNanos = 0;
        do {
            long asked = System.nanoTime();
            Retries.untilSuccess(read).join();
            slowestNanos = Math.max(slowestNanos, System.nanoTime() - asked);
        } while (!open.await(READ_PAUSE_MILLIS, TimeUnit.MILLISECONDS) && System.nanoTime() - began < limit.toNanos());
        return new BulkLoad(committed.get() * 1e9 / (System.nanoTime() - began), failed.get(), slowestNanos / 1e6);
    }

    public String toLine() {
        return LoadResult.Line.of(commitsPerSecond, failedCommands, slowestReadMillis);
    }

    public static BulkLoad ofLine(String line) {
        double[] numbers = LoadResult.Line.numbers(line, 3);
        return new BulkLoad(numbers[0], numbers[1], numbers[2]);
    }
}
