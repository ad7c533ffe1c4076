package io.balsa.raft.spring;

import io.balsa.raft.coordination.Hold;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

/** The methods of {@code Lock} for one name. It has no state, so a registry need not remember the locks that it has returned. */
record RegistryLock(CoordinatorLockRegistry registry, String name) implements FencedLock {

    private static final long FOREVER = Long.MAX_VALUE; // 292 years

    @Override
    public void lock() {
        acquireUninterruptibly(FOREVER);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        registry.acquire(name, FOREVER);
    }

    @Override
    public boolean tryLock() {
        return acquireUninterruptibly(0);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return registry.acquire(name, Math.max(0, unit.toNanos(time)));
    }

    private boolean acquireUninterruptibly(long waitNanos) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return registry.acquire(name, waitNanos);
                } catch (InterruptedException _) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void unlock() {
        registry.release(name, hold());
    }

    @Override
    public long token() {
        return hold().token();
    }

    @Override
    public boolean isValid() {
        return registry.ownHold(name).filter(Hold::isValid).isPresent();
    }

    private Hold hold() {
        return registry.ownHold(name)
                .orElseThrow(() -> new IllegalMonitorStateException("this thread has not acquired the lock " + name));
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a lock across the cluster has no conditions");
    }
}
