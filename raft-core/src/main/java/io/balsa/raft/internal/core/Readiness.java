package io.balsa.raft.internal.core;

/**
 * Whether a follower could serve as the leader, as it reports with each heartbeat reply (ADR 103). The constants are
 * ordered from best to worst.
 */
public enum Readiness {
    /** The server can serve. */
    READY,
    /** The server can serve, but should not lead: its host is being drained, or it was recently too slow as the leader. */
    DRAINING,
    /** The server's state machine is stalled or far behind the log. */
    BEHIND,
    /**
     * The server's state machine is restoring a snapshot, or its database is being rebuilt. An acknowledgement of entries reports this too,
     * so that the leader knows it as soon as the server's log has caught up (ADR 157).
     */
    RESTORING,
    /** The server's log is under repair, or it is quarantined because its state diverged. It still stores entries. */
    UNABLE,
    /** The server's disk completes no write. */
    DISK_STALLED,
    /** The server's disk is full, so it drops the commands that it receives. */
    DISK_FULL;

    /** Whether the follower would serve requests as the leader. */
    public boolean canServe() {
        return this == READY || this == DRAINING;
    }

    /** Whether the follower is {@link #UNABLE} or worse. */
    public boolean isUnable() {
        return compareTo(UNABLE) >= 0;
    }

    /** The worse of this and {@link #RESTORING}. */
    public Readiness whileRestoring() {
        return isUnable() ? this : RESTORING;
    }
}
