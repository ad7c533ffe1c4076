package io.balsa.raft.coordination;

import io.balsa.raft.RaftException;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The real environment, shared by all coordinators of a process. Its threads are daemons, and end when they are idle. */
final class SystemEnvironment implements Environment {

    static final SystemEnvironment INSTANCE = new SystemEnvironment();

    private static final long IDLE_SECONDS = 5;

    private final SecureRandom random = new SecureRandom();
    private final ScheduledThreadPoolExecutor timers =
            new ScheduledThreadPoolExecutor(1, daemons("balsa-coordination-timer"));

    // There is no queue, so the news of a lost lease never waits behind a callback that blocks.
    private final Executor callbacks = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            daemons("balsa-coordination-callback"));

    private SystemEnvironment() {
        timers.setRemoveOnCancelPolicy(true);
        timers.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timers.allowCoreThreadTimeOut(true);
    }

    private static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        Future<?> scheduled = timers.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    @Override
    public Executor callbacks() {
        return callbacks;
    }

    @Override
    public long randomId() {
        return Math.max(1, random.nextLong() >>> 1);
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
