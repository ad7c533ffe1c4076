package io.balsa.raft.internal.core;

/**
 * Decides whether a follower has caught up enough to vote: "the replication of entries to the new server is split into
 * rounds; each round replicates all the log entries present at the start of the round", and a server whose last round
 * was shorter than an election timeout has caught up (section 4.2.1).
 */
final class CatchUp {

    private final long maxRoundNanos;
    private long targetIndex; // the leader's last index when the round began
    private long roundStartNanos;
    private boolean lastRoundWasShort;

    CatchUp(long targetIndex, long nowNanos, long maxRoundNanos) {
        this.targetIndex = targetIndex;
        this.roundStartNanos = nowNanos;
        this.maxRoundNanos = maxRoundNanos;
    }

    /** Records the follower's progress, and starts a new round if it has completed the current one. */
    void onProgress(long matchIndex, long lastIndex, long nowNanos) {
        if (matchIndex >= targetIndex) {
            lastRoundWasShort = isShort(nowNanos);
            targetIndex = lastIndex;
            roundStartNanos = nowNanos;
        }
    }

    /** Forgets the result of the last round, because the follower has lost entries. The current round continues. */
    void reset() {
        lastRoundWasShort = false;
    }

    boolean isDone(long matchIndex, long lastIndex, long nowNanos) {
        return matchIndex >= lastIndex || (lastRoundWasShort && isShort(nowNanos));
    }

    private boolean isShort(long nowNanos) {
        return nowNanos - roundStartNanos <= maxRoundNanos;
    }
}
