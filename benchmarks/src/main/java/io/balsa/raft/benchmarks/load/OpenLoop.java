package io.balsa.raft.benchmarks.load;

import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/** An open-loop load. Latency counts from each request's scheduled start, avoiding coordinated omission. */
public final class OpenLoop implements Load {

    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LOOK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Below the 4,096 requests at which Ratis refuses more. */
    private static final int MAX_POISSON_OUTSTANDING = 4000;

    private static final long MAX_POISSON_LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Supplier<CompletableFuture<?>> operation;
    private final DoubleSupplier nanosBetween;
    private final long maxOutstanding;
    private final long maxLateNanos;
    private final Latencies latencies = new Latencies();
    private final AtomicLong answered = new AtomicLong();
    private final Failures failures = new Failures();
    private final Thread generator = new Thread(this::generate, "open-loop");
    private volatile boolean stopped;
    private volatile long asked;
    private volatile long nextDueNanos;

    /** Creates a load that starts the operation {@code perSecond} times a second. */
    public OpenLoop(int perSecond, Supplier<CompletableFuture<?>> operation) {
        this(() -> 1e9 / perSecond, Long.MAX_VALUE, Long.MAX_VALUE, operation);
    }

    private OpenLoop(
            DoubleSupplier nanosBetween,
            long maxOutstanding,
            long maxLateNanos,
            Supplier<CompletableFuture<?>> operation) {
        this.nanosBetween = nanosBetween;
        this.maxOutstanding = maxOutstanding;
        this.maxLateNanos = maxLateNanos;
        this.operation = operation;
    }

    /**
     * Creates a load of independent arrivals, on the same schedule every time. It skips arrivals while too many requests are
     * outstanding or it is far behind, so that an overloaded subject shows a lower rate instead of failing.
     */
    static OpenLoop poisson(int perSecond, Supplier<CompletableFuture<?>> operation) {
        return new OpenLoop(poissonGapNanos(perSecond), MAX_POISSON_OUTSTANDING, MAX_POISSON_LATE_NANOS, operation);
    }

    static DoubleSupplier poissonGapNanos(int perSecond) {
        SplittableRandom random = new SplittableRandom(perSecond);
        return () -> -Math.log(1 - random.nextDouble()) * 1e9 / perSecond;
    }

    @Override
    public void start() {
        nextDueNanos = System.nanoTime();
        generator.setDaemon(true);
        generator.start();
    }

    private void generate() {
        long beganNanos = nextDueNanos;
        double offsetNanos = 0;
        long count = 0;
        while (!stopped) {
            long due = nextDueNanos;
            long early = due - System.nanoTime();
            if (early > 0) {
                LockSupport.parkNanos(this, early);
            } else {
                if (count - answered.get() < maxOutstanding && -early < maxLateNanos) {
                    ask(due);
                    asked = ++count;
                }
                offsetNanos += nanosBetween.getAsDouble();
                nextDueNanos = beganNanos + (long) offsetNanos;
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // its failure, if any, is looked at here
    private void ask(long due) {
        operation.get().whenComplete((result, problem) -> {
            latencies.record(System.nanoTime() - due);
            if (problem != null) {
                failures.add(problem);
                stopped = true;
            }
            answered.incrementAndGet();
        });
    }

    @Override
    public void begin() {
        latencies.begin();
    }

    /** Extends the window until the requests due by now have completed, so that a stall at its end is counted. */
    @Override
    public LoadResult end() {
        long now = System.nanoTime();
        await(() -> stopped || nextDueNanos - now > 0);
        awaitCompleted(asked);
        return latencies.end();
    }

    private void awaitCompleted(long requests) {
        await(() -> answered.get() >= requests);
    }

    private void await(BooleanSupplier condition) {
        long begin = System.nanoTime();
        while (!condition.getAsBoolean() && System.nanoTime() - begin < DRAIN_NANOS) {
            LockSupport.parkNanos(this, LOOK_AGAIN_NANOS);
        }
    }

    @Override
    public void stop() throws InterruptedException {
        stopped = true;
        generator.join();
        awaitCompleted(asked);
        failures.check("a request failed; the rate may be too high");
        if (answered.get() < asked) {
            throw new IllegalStateException(asked - answered.get() + " requests never completed");
        }
    }
}
