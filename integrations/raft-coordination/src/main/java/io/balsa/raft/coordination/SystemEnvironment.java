package io.balsa.raft.coordination;

import io.balsa.raft.RaftException;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.internal.shared.support.SharedThreads;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The real environment of one coordinator. All coordinators of a process share its threads, which are daemons, and end when they are idle. */
final class SystemEnvironment implements Environment {

    private static final long IDLE_SECONDS = 5;

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final ScheduledThreadPoolExecutor TIMERS =
            new ScheduledThreadPoolExecutor(1, SharedThreads.daemons("balsa-coordination-timer"));

    // There is no queue, so the news of a lost lease never waits behind a callback that blocks.
    private static final Executor CALLBACKS = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            SharedThreads.daemons("balsa-coordination-callback"));

    static {
        TIMERS.setRemoveOnCancelPolicy(true);
        TIMERS.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        TIMERS.allowCoreThreadTimeOut(true);
    }

    private final ContextLoader loader;
    private final Executor callbacks;

    SystemEnvironment(ContextLoader loader) {
        this.loader = loader;
        callbacks = loader.on(CALLBACKS);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        Future<?> scheduled = TIMERS.schedule(() -> loader.run(task), delayNanos, TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    @Override
    public Executor callbacks() {
        return callbacks;
    }

    @Override
    public long randomId() {
        return Math.max(1, RANDOM.nextLong() >>> 1);
    }

    /** Omits the stack trace of the library's own failures, which shows nothing of the application. */
    @Override
    public void warn(String message, @Nullable Throwable cause) {
        if (cause instanceof RaftException || cause instanceof CoordinationException) {
            LoggerFactory.getLogger(Coordinator.class).warn("{}: {}", message, cause.getMessage());
        } else {
            LoggerFactory.getLogger(Coordinator.class).warn(message, cause);
        }
    }

    @Override
    public void info(String message) {
        LoggerFactory.getLogger(Coordinator.class).info(message);
    }
}
