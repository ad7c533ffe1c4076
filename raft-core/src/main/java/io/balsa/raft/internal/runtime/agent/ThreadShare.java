package io.balsa.raft.internal.runtime.agent;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Counts the threads of a pool that one kind of work may occupy. It never blocks. Thread-safe. */
public final class ThreadShare {

    private final Set<Runnable> refused = new LinkedHashSet<>(); // at most one for each replica
    private int free;

    public ThreadShare(int threads) {
        free = threads;
    }

    /** Takes a thread. If none is free, the next {@link #release} runs the action, without a lock. */
    public synchronized boolean tryAcquire(Runnable onRelease) {
        if (free == 0) {
            refused.add(onRelease);
            return false;
        }
        free--;
        return true;
    }

    /** Notifies every refused caller, because some may no longer want a thread. */
    public void release() {
        List<Runnable> notified;
        synchronized (this) {
            free++;
            notified = List.copyOf(refused);
            refused.clear();
        }
        notified.forEach(Runnable::run);
    }
}
