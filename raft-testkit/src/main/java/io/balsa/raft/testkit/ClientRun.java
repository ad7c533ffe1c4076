package io.balsa.raft.testkit;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * One seed's run, as {@link Simulation#clients} sees it. It starts client processes, and observes them on true time,
 * which neither drifts nor pauses. Use it only on the thread of the run, and never block that thread.
 */
public interface ClientRun {

    /** Starts a client process. */
    ClientProcess startProcess();

    /** A random source that the seed determines. */
    RandomGenerator random();

    /** The true time since the start of the run. */
    long trueNanos();

    /** Runs a task after a delay in true time. If it throws, the seed fails. */
    void schedule(Duration delay, Runnable task);

    /** Fails the seed. Unlike an exception, this also works in the callback of a future. */
    void fail(String message);

    /** Adds a line to the {@linkplain Simulation#trace trace}. */
    void log(String line);

    /**
     * Adds a check that starts once the faults have ended and the cluster has recovered. The seed fails unless the
     * check's future succeeds within 60 simulated seconds. Checks run in the order in which they were added, and then
     * all processes and tasks end. They are skipped in the rare seed whose faults leave no quorum.
     */
    void afterFaults(Supplier<CompletableFuture<?>> check);
}
