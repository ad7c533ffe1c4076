package io.balsa.raft.testkit.host;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Blocks a simulated worker in the middle of a duty cycle. The simulation continues on another thread, so that it does
 * not share the worker's thread-local state. Only one thread runs at a time, so the run stays deterministic.
 */
final class BlockingPoint {

    private @Nullable Runnable armed;

    /**
     * Makes the next worker that reaches this point block until the action has run. The action must not crash that
     * worker's host.
     */
    CompletableFuture<Void> blockDuring(Runnable action) {
        return CompletableFuture.runAsync(action, task -> armed = task);
    }

    /** Lets the workers pass again, if none has reached this point. */
    void disarm() {
        armed = null;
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
