package io.balsa.raft.runtime.agent;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A limit on the bytes of the commands that proposing threads validate at once (ADR 176). A thread whose command does not fit waits for the
 * other validations, with which it would otherwise share the CPUs. Thread-safe.
 */
public final class ValidationGate {

    private final ByteBudget budget;
    private final Waiters waiters;

    /** The threads that wait at any gate of a host. The fair lock lets them try in the order of their arrival. */
    private static final class Waiters {
        final ReentrantLock lock = new ReentrantLock(true);
        final Condition released = lock.newCondition();
        final AtomicInteger count = new AtomicInteger();
    }

    ValidationGate(long limitBytes) {
        this(new ByteBudget(limitBytes), new Waiters());
    }

    private ValidationGate(ByteBudget budget, Waiters waiters) {
        this.budget = budget;
        this.waiters = waiters;
    }

    /** A gate for a fraction of this limit, whose bytes also count here. */
    ValidationGate share(int divisor) {
        return new ValidationGate(budget.share(divisor), waiters);
    }

    /**
     * Reserves a command's bytes, which the caller must return with {@link #leave}.
     *
     * @return false if no validation has ended for this long, or if the thread is interrupted while it waits
     */
    public boolean enter(long bytes, Duration patience) {
        if (waiters.count.get() == 0 && budget.tryReserve(bytes)) {
            return true;
        }
        waiters.lock.lock();
        waiters.count.incrementAndGet();
        try {
            while (!budget.tryReserve(bytes)) {
                if (!waiters.released.await(patience.toNanos(), TimeUnit.NANOSECONDS)) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            waiters.count.decrementAndGet();
            waiters.lock.unlock();
        }
    }

    public void leave(long bytes) {
        budget.release(bytes);
        if (waiters.count.get() > 0) {
            waiters.lock.lock();
            try {
                waiters.released.signalAll();
            } finally {
                waiters.lock.unlock();
            }
        }
    }
}
