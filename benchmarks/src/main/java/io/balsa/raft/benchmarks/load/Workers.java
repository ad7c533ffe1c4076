package io.balsa.raft.benchmarks.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The application threads of a load. The first failure stops them all. */
final class Workers {

    private static final long DRAIN_SECONDS = 10;

    private final List<Thread> threads = new ArrayList<>();
    private final Failures failures = new Failures();
    private volatile boolean stopped;

    /** Adds a thread that has not started. It must end soon after {@link #isStopped} turns true. */
    void add(Thread thread) {
        threads.add(thread);
    }

    void start() {
        for (Thread thread : threads) {
            thread.setName("application");
            thread.setDaemon(true);
            thread.setUncaughtExceptionHandler((failed, problem) -> fail(problem));
            thread.start();
        }
    }

    boolean isStopped() {
        return stopped;
    }

    void fail(Throwable problem) {
        failures.add(problem);
        stopped = true;
    }

    /** Waits for the threads, and throws {@link IllegalStateException} if one failed or does not end. */
    void stop() throws InterruptedException {
        stopped = true;
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DRAIN_SECONDS);
        for (Thread thread : threads) {
            TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
        }
        failures.check("a request failed");
        if (threads.stream().anyMatch(Thread::isAlive)) {
            throw new IllegalStateException("some requests never completed");
        }
    }
}
