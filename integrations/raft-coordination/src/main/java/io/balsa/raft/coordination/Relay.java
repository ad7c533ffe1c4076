package io.balsa.raft.coordination;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs a burst of tasks on few threads of a pool, although no task waits for another to end. Thread-safe.
 *
 * <p>While tasks are queued, one more thread is always on its way. It takes over if the running tasks block, and finds little to do
 * if they do not. Giving each task to the pool would instead wake a thread for each.
 */
final class Relay implements Executor {

    private final Executor pool;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>(); // bounded by pending requests and watches
    private final AtomicBoolean isThreadComing = new AtomicBoolean();

    /** The pool must start each task at once, on another thread. */
    Relay(Executor pool) {
        this.pool = pool;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        callThread();
    }

    private void callThread() {
        if (!tasks.isEmpty() && isThreadComing.compareAndSet(false, true)) {
            try {
                pool.execute(this::runTasks);
            } catch (Throwable e) { // the next task tries again
                isThreadComing.set(false);
                throw e;
            }
        }
    }

    private void runTasks() {
        isThreadComing.set(false);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            try {
                callThread();
            } finally {
                task.run();
            }
            Thread.interrupted(); // as the pool does between its tasks
        }
    }
}
