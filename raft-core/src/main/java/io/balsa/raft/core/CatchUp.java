package io.balsa.raft.core;

/**
 * Decides whether a follower has caught up enough to vote: "the replication of entries to the new server is split into
 * rounds; each round replicates all the log entries present at the start of the round", and a server whose last round
 * was shorter than an election timeout has caught up (section 4.2.1).
 */
final class CatchUp {

    private final long shortNanos;
    private long goal; // the leader's last index when the round began
    private long begunNanos;
    private boolean lastWasShort;

    CatchUp(long goal, long nowNanos, long shortNanos) {
        this.goal = goal;
        this.begunNanos = nowNanos;
        this.shortNanos = shortNanos;
    }

    /** Records the follower's progress, and starts a new round if it has completed the current one. */
    void reached(long matchIndex, long lastIndex, long nowNanos) {
        if (matchIndex >= goal) {
            lastWasShort = isShort(nowNanos);
            goal = lastIndex;
            begunNanos = nowNanos;
        }
    }

    /** Discards completed rounds because the follower has lost entries. The current round continues. */
    void startOver() {
        lastWasShort = false;
    }

    boolean isDone(long matchIndex, long lastIndex, long nowNanos) {
        return matchIndex >= lastIndex || (lastWasShort && isShort(nowNanos));
    }

    private boolean isShort(long nowNanos) {
        return nowNanos - begunNanos <= shortNanos;
    }
}
