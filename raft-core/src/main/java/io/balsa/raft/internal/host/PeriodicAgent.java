package io.balsa.raft.internal.host;

import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Repeats a step of a host's maintenance. */
final class PeriodicAgent extends AbstractAgent {

    private static final long MAX_PAUSE_NANOS = TimeUnit.DAYS.toNanos(1);

    private final Clock clock;
    private final LongSupplier step;
    private long dueNanos;

    /** @param step returns the pause after it, in nanoseconds */
    PeriodicAgent(String name, Clock clock, LongSupplier step) {
        super(name);
        this.clock = clock;
        this.step = step;
        dueNanos = clock.nanoTime();
    }

    @Override
    protected int runCycle() {
        if (!hasWork()) {
            return 0;
        }
        long pauseNanos = Math.min(MAX_PAUSE_NANOS, step.getAsLong());
        dueNanos = clock.nanoTime() + pauseNanos;
        return 1;
    }

    @Override
    public boolean hasWork() {
        return nanosToDeadline() == 0;
    }

    @Override
    public long nanosToDeadline() {
        return Math.max(0, dueNanos - clock.nanoTime());
    }
}
