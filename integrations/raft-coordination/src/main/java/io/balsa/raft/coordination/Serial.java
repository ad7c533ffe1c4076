package io.balsa.raft.coordination;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs short tasks one at a time and in order, on the threads that submit them. Unlike a lock it makes no thread wait, so a task may
 * call the channel, and the channel's threads may submit tasks. Unlike an event loop it adds no thread switch to a lock handover.
 */
final class Serial implements Executor {

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unfinished = new AtomicInteger();

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (unfinished.getAndIncrement() > 0) {
            return;
        }
        do {
            try {
                tasks.remove().run();
            } catch (Throwable e) { // the tasks of other threads must still run
                Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
            }
        } while (unfinished.decrementAndGet() > 0);
    }
}
