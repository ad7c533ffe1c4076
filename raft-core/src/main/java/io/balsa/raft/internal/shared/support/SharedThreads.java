package io.balsa.raft.internal.shared.support;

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

/**
 * Daemon threads shared by all nodes, sessions and watches. They start on demand and end after a second without work. They have the system
 * class loader, so a task that calls user code must bring its {@link ContextLoader}.
 */
public final class SharedThreads {

    private static final int POOL_THREADS = 8;

    /** Queues at most one task per listener, and one per host. */
    public static final Executor LISTENERS = pool("balsa-leadership");

    /** Queues at most one task per subscriber, and one per remote watch through a wrapper of a node. */
    public static final Executor WATCHES = pool("balsa-watch");

    /** Queues the large commands that were forwarded to a leader, whose budget of pending bytes bounds them. */
    public static final Executor VALIDATION = pool("balsa-validation");

    /** The threads of {@link #QUERIES} that one replica may occupy: one more than its slow queries, which get four even on two cores. */
    public static final int QUERIES_PER_REPLICA =
            Math.max(4, Runtime.getRuntime().availableProcessors()) + 1;

    /** The threads of {@link #QUERIES} that the slow queries of all replicas may occupy. */
    public static final int SLOW_QUERIES = 4 * (QUERIES_PER_REPLICA - 1);

    /** Runs queries on views. Queues at most one task per replica. */
    public static final Executor QUERIES = pool("balsa-query", 5 * (QUERIES_PER_REPLICA - 1));

    /** Queues at most one task per session request, and two per watch. */
    private static final ScheduledThreadPoolExecutor TIMER =
            endingWhenIdle(new ScheduledThreadPoolExecutor(1, daemons("balsa-retry")));

    private SharedThreads() {}

    /** Completes after the delay plus up to a quarter of it, so that clients do not retry in step. */
    public static CompletionStage<?> afterJittered(Duration delay) {
        return after(delay.plusNanos(ThreadLocalRandom.current().nextLong(delay.toNanos() / 4 + 1)));
    }

    /** Completes after the delay, on the timer thread, which has the caller's context class loader meanwhile. */
    public static CompletionStage<?> after(Duration delay) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        ContextLoader loader = ContextLoader.current();
        var _ = TIMER.schedule(() -> loader.call(() -> elapsed.complete(null)), delay.toNanos(), TimeUnit.NANOSECONDS);
        return elapsed;
    }

    private static Executor pool(String name) {
        return pool(name, POOL_THREADS);
    }

    private static Executor pool(String name, int threads) {
        return endingWhenIdle(new ThreadPoolExecutor(
                threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemons(name)));
    }

    private static <T extends ThreadPoolExecutor> T endingWhenIdle(T pool) {
        pool.setKeepAliveTime(1, TimeUnit.SECONDS);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Creates threads for a shared pool. They inherit neither the class loader nor the thread-locals of their first user. */
    public static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(null, task, name, 0, /* inheritThreadLocals= */ false);
            thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
            thread.setDaemon(true);
            return thread;
        };
    }
}
