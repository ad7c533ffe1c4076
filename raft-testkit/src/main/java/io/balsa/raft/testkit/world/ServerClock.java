package io.balsa.raft.testkit.world;

import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.testkit.draws.Draws;

/** A server's monotonic clock, with an arbitrary origin and a constant drift. */
public final class ServerClock implements Clock {

    private static final long MILLION = 1_000_000;

    private final World world;
    private final long originNanos;
    private final int driftPpm;

    /** Draws an origin of at least {@code minOriginNanos}, and a drift of up to {@code maxPpm} parts per million. */
    public ServerClock(World world, Draws draws, long minOriginNanos, int maxPpm) {
        this.world = world;
        originNanos = draws.between(minOriginNanos, 1L << 40);
        driftPpm = (int) draws.between(-maxPpm, maxPpm);
    }

    @Override
    public long nanoTime() {
        long now = world.nowNanos();
        return originNanos + now + now / MILLION * driftPpm + now % MILLION * driftPpm / MILLION;
    }

    /** The virtual time that must pass for this clock to advance by {@code nanos}. */
    public long worldNanos(long nanos) {
        return nanos >= Long.MAX_VALUE / 2 ? nanos : nanos - nanos / (MILLION + driftPpm) * driftPpm + 1;
    }
}
