package io.balsa.raft.coordination;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The client's clock, timers, threads and random numbers, which the simulation replaces. */
interface Environment {

    /** A task that has been scheduled. */
    @FunctionalInterface
    interface Timer {
        Timer NONE = () -> {};

        /** Drops the task, unless it has begun. */
        void cancel();
    }

    /** A monotonic clock, like {@link System#nanoTime}. */
    long nanoTime();

    /** Runs a task later, and never within this call. The task must not block. */
    Timer schedule(long delayNanos, Runnable task);

    /** Runs the application's callbacks, which may block. */
    Executor callbacks();

    /** A random number from 1 to {@link Long#MAX_VALUE}, unrelated to those of other processes. */
    long randomId();

    /** Logs a warning. */
    void warn(String message, @Nullable Throwable cause);

    /** Logs a recovery. */
    default void info(String message) {}
}
