package io.balsa.raft.testkit.host;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Blocks a simulated worker in the middle of a duty cycle while the simulation continues. It continues on another thread, because
 * the worker's thread-local state must stay its own. Only one thread runs at a time, so the run stays deterministic.
 */
final class BlockingPoint {

    private @Nullable Runnable armed;

    /** The next worker to get here waits until the action is over. The action must not crash that worker's host. */
    CompletableFuture<Void> blockDuring(Runnable action) {
        return CompletableFuture.runAsync(action, task -> armed = task);
    }

    void reach() {
        Runnable task = armed;
        if (task != null) {
            armed = null;
            CompletableFuture.runAsync(task, simulation -> new Thread(simulation, "simulation").start())
                    .join();
        }
    }
}
