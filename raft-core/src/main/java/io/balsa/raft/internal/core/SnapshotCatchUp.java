package io.balsa.raft.internal.core;

/**
 * Tracks a follower that is catching up after a snapshot. While the follower's lag shrinks, the leader retains the
 * entries that the follower lacks. Compacting them would require one snapshot after another.
 */
final class SnapshotCatchUp {

    private long minLag = Long.MAX_VALUE;
    private long lastGainNanos;

    /** Whether the lag has reached a new minimum within the last {@code maxStallNanos}. */
    boolean isGaining(long lag, long nowNanos, long maxStallNanos) {
        if (lag < minLag) {
            minLag = lag;
            lastGainNanos = nowNanos;
        }
        return nowNanos - lastGainNanos < maxStallNanos;
    }
}
