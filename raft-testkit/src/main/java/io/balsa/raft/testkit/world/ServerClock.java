package io.balsa.raft.testkit.world;

import io.balsa.raft.runtime.agent.Clock;

/** A server's monotonic clock, with an arbitrary origin and a constant drift. */
public final class ServerClock implements Clock {

    private static final long MILLION = 1_000_000;

    private final World world;
    private final long originNanos;
    private final int ppm;

    /** Creates a clock that runs fast by {@code ppm} parts per million. */
    public ServerClock(World world, long originNanos, int ppm) {
        this.world = world;
        this.originNanos = originNanos;
        this.ppm = ppm;
    }

    @Override
    public long nanoTime() {
        long now = world.nowNanos();
        return originNanos + now + now / MILLION * ppm + now % MILLION * ppm / MILLION;
    }

    /** The minimum virtual time in which this clock advances by this amount. */
    public long worldNanos(long nanos) {
        return nanos >= Long.MAX_VALUE / 2 ? nanos : nanos - nanos / (MILLION + ppm) * ppm + 1;
    }
}
