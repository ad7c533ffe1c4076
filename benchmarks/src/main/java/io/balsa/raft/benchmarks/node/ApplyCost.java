package io.balsa.raft.benchmarks.node;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The time that a state machine sleeps for each command; none at first. Any thread may set it. */
public final class ApplyCost {

    private static final long MAX_CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private volatile long costNanos;
    private long oversleptNanos;

    public void setMillis(long millis) {
        costNanos = TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Called on the apply thread. A late wake-up shortens the next sleeps, so that timer slack does not lower the capacity. */
    public void pay() {
        long nanos = costNanos;
        if (nanos == 0) {
            return;
        }
        long end = System.nanoTime() + nanos - oversleptNanos;
        while (end - System.nanoTime() > 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
        oversleptNanos = Math.min(Math.max(nanos, MAX_CREDIT_NANOS), System.nanoTime() - end);
    }
}
