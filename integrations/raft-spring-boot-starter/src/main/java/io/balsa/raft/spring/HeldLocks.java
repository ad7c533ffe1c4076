package io.balsa.raft.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.SmartLifecycle;

/**
 * Delays the closing of the coordinator until the registry's locks are released, because closing passes them to other processes.
 * Spring limits that wait to its timeout per shutdown phase. Thread-safe.
 */
final class HeldLocks implements SmartLifecycle {

    private final List<Thread> holders = new ArrayList<>(); // one element per held lock
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private boolean stopping;

    /** Records a lock of the calling thread. During a shutdown, only a thread that holds a lock may take another. */
    synchronized boolean tryAdd() {
        return (!stopping || holders.contains(Thread.currentThread())) && holders.add(Thread.currentThread());
    }

    synchronized void remove() {
        holders.remove(Thread.currentThread());
        completeIfReleased();
    }

    private void completeIfReleased() {
        if (stopping && holders.isEmpty()) {
            released.complete(null);
        }
    }

    @Override
    public void stop(Runnable callback) {
        stop();
        var _ = released.thenRun(callback);
    }

    @Override
    public synchronized void stop() {
        stopping = true;
        holders.removeIf(Thread.currentThread()::equals); // this thread cannot unlock while it waits
        completeIfReleased();
    }

    @Override
    public void start() {}

    @Override
    public synchronized boolean isRunning() {
        return !stopping;
    }

    @Override
    public boolean isPauseable() {
        return false;
    }

    @Override
    public int getPhase() {
        return CoordinatorLifecycle.PHASE + 1;
    }
}
