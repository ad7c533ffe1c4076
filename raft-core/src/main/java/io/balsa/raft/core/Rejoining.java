package io.balsa.raft.core;

/**
 * Tracks a follower that is catching up after a snapshot. The leader retains the entries that it needs while its lag
 * shrinks. Compacting them would force it through one snapshot after another.
 */
final class Rejoining {

    private long minLag = Long.MAX_VALUE;
    private long lastGainNanos;

    /** Whether the lag has reached a new minimum within the last {@code patienceNanos}. */
    boolean isGaining(long lag, long nowNanos, long patienceNanos) {
        if (lag < minLag) {
            minLag = lag;
            lastGainNanos = nowNanos;
        }
        return nowNanos - lastGainNanos < patienceNanos;
    }
}
