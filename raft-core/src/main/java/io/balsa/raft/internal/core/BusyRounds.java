package io.balsa.raft.internal.core;

import java.util.Collection;

/**
 * Lets acknowledged entries stand in for a leader's heartbeats on a crowded host (ADR 172). The class times the appended entries, one at a
 * time. When every follower has acknowledged the timed entry, all followers are known to have heard from the leader after the append.
 *
 * <p>The next round is due at the earliest of three times:
 *
 * <ul>
 *   <li>one heartbeat interval after the last append, so that followers learn of the last commit as early as without skipping;
 *   <li>three fifths of an election timeout after all followers were last known to hear from the leader, because entries can stall behind
 *       a full link or a slow disk, and heartbeats overtake them;
 *   <li>{@link RaftCore#maxHeartbeatGapNanos} after the last round, because only the replies to heartbeats report readiness.
 * </ul>
 */
final class BusyRounds {

    private final RaftCore core;
    private long lastIndex;
    private long lastAppendNanos;
    private long timedIndex; // 0 if no entry is being timed
    private long timedNanos;
    private long heardNanos;

    BusyRounds(RaftCore core) {
        this.core = core;
        heardNanos = core.nowNanos() - maxSilenceNanos(); // only an acknowledged entry postpones a round
    }

    void onAppend(long index) {
        lastIndex = index;
        lastAppendNanos = core.nowNanos();
        if (timedIndex == 0) {
            timedIndex = index;
            timedNanos = lastAppendNanos;
        }
    }

    /** Returns whether the followers are now known to have heard from the leader more recently than before. */
    boolean onAccepted(long matchIndex, Collection<Progress> followers) {
        if (timedIndex == 0 || matchIndex < timedIndex) {
            return false;
        }
        long storedByAll = matchIndex;
        for (Progress follower : followers) {
            storedByAll = Math.min(storedByAll, follower.matchIndex());
        }
        if (storedByAll < timedIndex) {
            return false;
        }
        heardNanos = timedNanos;
        timedIndex = storedByAll < lastIndex ? lastIndex : 0;
        timedNanos = lastAppendNanos;
        return true;
    }

    /** @param roundNanos when the last round was sent */
    long nextRoundNanos(long roundNanos) {
        long nowNanos = core.nowNanos(); // relative times compare correctly for any clock origin
        long untilIdle = lastAppendNanos - nowNanos + core.heartbeatIntervalNanos();
        long untilSilent = heardNanos - nowNanos + maxSilenceNanos();
        long untilStale = roundNanos - nowNanos + core.maxHeartbeatGapNanos();
        return nowNanos + Math.min(untilIdle, Math.min(untilSilent, untilStale));
    }

    private long maxSilenceNanos() {
        return core.settings().electionTimeoutNanos() / 5 * 3;
    }
}
