package io.balsa.raft.remote.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Runs the client's tasks in order, in rounds that each end with a flush. One round runs at a time, and its thread counts as "the client's
 * thread". That is the environment's thread, unless a caller finds no round under way and runs a short one itself. Thread-safe.
 */
final class Tasks implements Executor {

    private final Environment environment;
    private final Consumer<Runnable> runner;
    private final Runnable flush;

    // Guarded by this.
    private List<Runnable> inbox = new ArrayList<>(); // bounded by the quotas and the open requests
    private boolean hasRound; // whether a round is running or scheduled

    /** @param runner runs one task or the flush, and must not throw */
    Tasks(Environment environment, Consumer<Runnable> runner, Runnable flush) {
        this.environment = environment;
        this.runner = runner;
        this.flush = flush;
    }

    /** Queues a task, which never runs within this call. */
    @Override
    public synchronized void execute(Runnable task) {
        inbox.add(task);
        if (!hasRound) {
            hasRound = true;
            environment.schedule(0, this::runQueued);
        }
    }

    /** Takes the next round for {@link #runClaimed}, unless another is under way. */
    synchronized boolean claim() {
        boolean isFree = !hasRound;
        hasRound = true;
        return isFree;
    }

    /** Runs a claimed round of this task alone, on the calling thread, which must hold no lock of the client. */
    void runClaimed(Runnable task) {
        environment.runHere(() -> {
            runner.accept(task);
            endRound();
        });
    }

    private void runQueued() {
        take().forEach(runner);
        take().forEach(runner); // what the callbacks submitted joins the same batches
        endRound();
    }

    private synchronized List<Runnable> take() {
        List<Runnable> tasks = inbox;
        inbox = new ArrayList<>();
        return tasks;
    }

    private void endRound() {
        runner.accept(flush);
        synchronized (this) {
            hasRound = !inbox.isEmpty();
            if (hasRound) {
                environment.schedule(0, this::runQueued);
            }
        }
    }
}
