package io.balsa.raft.core;

/** What a follower reports with each heartbeat reply: whether it could serve as the leader (ADR 103). Best first. */
public enum Readiness {
    /** It can serve, or its release does not report readiness. */
    READY,
    /** It can serve, but its host is transferring its leaderships away. */
    DRAINING,
    /** Its state machine is restoring a snapshot, stalled, or far behind the log. */
    BEHIND,
    /** It is quarantined or under repair, or its disk is full or stalled. */
    UNABLE;

    /** Whether the follower would serve requests as the leader. */
    public boolean canServe() {
        return this == READY || this == DRAINING;
    }
}
