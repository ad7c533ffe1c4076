package io.balsa.raft;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Daemon threads shared by all nodes and sessions. They start on demand and end after a second without work. */
final class SharedThreads {

    private static final int LISTENER_THREADS = 8;

    /** Queues at most one task per listener. */
    static final Executor LISTENERS = endingWhenIdle(new ThreadPoolExecutor(
            LISTENER_THREADS,
            LISTENER_THREADS,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            daemons("balsa-leadership")));

    /** Queues at most one task per session request. */
    private static final ScheduledThreadPoolExecutor TIMER =
            endingWhenIdle(new ScheduledThreadPoolExecutor(1, daemons("balsa-retry")));

    private SharedThreads() {}

    /** Completes after the delay plus up to a quarter of it, so that clients do not retry in step. */
    static CompletionStage<?> afterJittered(Duration delay) {
        long nanos = delay.toNanos() + ThreadLocalRandom.current().nextLong(delay.toNanos() / 4 + 1);
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        var unused = TIMER.schedule(() -> elapsed.complete(null), nanos, TimeUnit.NANOSECONDS);
        return elapsed;
    }

    private static <T extends ThreadPoolExecutor> T endingWhenIdle(T pool) {
        pool.setKeepAliveTime(1, TimeUnit.SECONDS);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(null, task, name, 0, /* inheritThreadLocals= */ false);
            thread.setDaemon(true);
            return thread;
        };
    }
}
