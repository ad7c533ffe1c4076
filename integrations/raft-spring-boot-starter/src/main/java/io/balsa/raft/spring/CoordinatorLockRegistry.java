package io.balsa.raft.spring;

import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.Hold;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Spring Integration's registry on a coordinator's locks. A thread first takes a local lock, so a process has at most one request per
 * name in the cluster. A name is remembered only while a thread holds it or waits for it. Thread-safe.
 */
@SuppressWarnings({"rawtypes", "unchecked"}) // in Spring Integration 6, reflection would fail on a type argument
final class CoordinatorLockRegistry implements LockRegistry {

    private static final long RELEASE_SECONDS = 2;

    private static final class LocalLock {
        final ReentrantLock owner = new ReentrantLock(true);
        Optional<Hold> hold = Optional.empty(); // guarded by the owner
        int uses; // acquisitions, pending or held; guarded by the registry
    }

    private final LockLease lease;
    private final HeldLocks held;
    private final Map<String, LocalLock> inUse = new ConcurrentHashMap<>();

    CoordinatorLockRegistry(Coordinator coordinator, Duration timeToLive, HeldLocks held) {
        this.held = held;
        lease = new LockLease(coordinator, timeToLive);
    }

    /** Takes only strings, because another object's text may differ between processes. */
    @Override
    public FencedLock obtain(Object key) {
        if (key instanceof String name) {
            return new RegistryLock(this, name);
        }
        throw new IllegalArgumentException("a lock's key must be a String, but is " + key);
    }

    boolean acquire(String name, long waitNanos) throws InterruptedException {
        long startNanos = System.nanoTime();
        LocalLock local = beginUse(name);
        boolean owned = false;
        boolean acquired = false;
        try {
            owned = local.owner.tryLock(waitNanos, TimeUnit.NANOSECONDS);
            acquired = owned && acquireInCluster(name, local, waitNanos - (System.nanoTime() - startNanos));
            return acquired;
        } finally {
            if (!acquired) {
                if (owned) {
                    local.owner.unlock();
                }
                endUse(name, local);
            }
        }
    }

    private boolean acquireInCluster(String name, LocalLock local, long waitNanos) throws InterruptedException {
        if (local.hold.isEmpty()) {
            Optional<Hold> hold = lease.tryLock(name, waitNanos);
            if (hold.isPresent() && !held.tryAdd()) {
                hold.get().close();
                throw new IllegalStateException(
                        "cannot take the lock " + name + ", because the application is shutting down");
            }
            local.hold = hold;
        } else if (!local.hold.get().isValid()) {
            // LockRegistryLeaderInitiator unlocks after an exception. After "false" it would keep the local lock.
            throw lost(name);
        }
        return local.hold.isPresent();
    }

    /** The calling thread's hold, which may be lost. */
    Optional<Hold> ownHold(String name) {
        LocalLock local = inUse.get(name);
        return local != null && local.owner.isHeldByCurrentThread() ? local.hold : Optional.empty();
    }

    /** Undoes one acquisition of {@link #ownHold}. The last waits for the cluster, so that a later {@code tryLock} finds the lock free. */
    void release(String name, Hold hold) {
        LocalLock local = Objects.requireNonNull(inUse.get(name));
        try {
            if (local.owner.getHoldCount() == 1) {
                local.hold = Optional.empty();
                if (!hold.isValid()) {
                    throw lost(name);
                }
                hold.release()
                        .completeOnTimeout(null, RELEASE_SECONDS, TimeUnit.SECONDS)
                        .join();
            }
        } finally {
            if (local.hold.isEmpty()) {
                held.remove();
            }
            local.owner.unlock();
            endUse(name, local);
        }
    }

    int namesInUse() {
        return inUse.size();
    }

    private synchronized LocalLock beginUse(String name) {
        LocalLock local = inUse.computeIfAbsent(name, _ -> new LocalLock());
        local.uses++;
        return local;
    }

    private synchronized void endUse(String name, LocalLock local) {
        if (--local.uses == 0) {
            inUse.remove(name);
        }
    }

    private static IllegalStateException lost(String name) {
        return new IllegalStateException(
                "the lock " + name + " was lost with its lease, and another process may hold it");
    }
}
