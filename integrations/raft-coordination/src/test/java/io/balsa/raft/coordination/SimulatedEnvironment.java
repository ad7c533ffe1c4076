package io.balsa.raft.coordination;

import io.balsa.raft.testkit.ClientProcess;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;

/** The clock and scheduler of a simulated process. Callbacks run a little later and in any order, as on a pool of threads. */
record SimulatedEnvironment(ClientProcess process, RandomGenerator random) implements Environment {

    @Override
    public long nanoTime() {
        return process.nanoTime();
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        AtomicBoolean cancelled = new AtomicBoolean();
        process.schedule(Duration.ofNanos(delayNanos), () -> {
            if (!cancelled.get()) {
                task.run();
            }
        });
        return () -> cancelled.set(true);
    }

    @Override
    public Executor callbacks() {
        return task -> process.schedule(Duration.ofNanos(random.nextLong(500_000)), task);
    }

    @Override
    public long randomId() {
        return Math.max(1, random.nextLong() >>> 1);
    }

    @Override
    public void warn(String message, Throwable cause) {}
}
