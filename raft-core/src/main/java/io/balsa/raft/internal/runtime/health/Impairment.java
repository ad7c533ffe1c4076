package io.balsa.raft.internal.runtime.health;

import io.balsa.raft.internal.core.Readiness;

/**
 * The table of what can be wrong with a replica (ADR 158). Each row says whether the replica is ready for traffic, what it reports as a
 * possible successor, and what it does as the leader.
 */
public enum Impairment {
    /** The node has no state. It counts as ready, so that a rolling restart goes on. */
    WITNESS(Traffic.SERVED, Readiness.BEHIND, Leader.HANDS_OVER),
    /** A witness has little space left. It still stores entries, so that elections and membership changes go on. */
    WITNESS_NEARLY_FULL(Traffic.SERVED, Readiness.DISK_FULL, Leader.STAYS),
    /** The node sends no replies, so its leader needs no report. */
    CONSENSUS_STALLED(Traffic.REFUSED, Readiness.READY, Leader.STAYS),
    APPLY_STALLED(Traffic.REFUSED, Readiness.BEHIND, Leader.HANDS_OVER),
    LOAD_STALLED(Traffic.REFUSED, Readiness.BEHIND, Leader.HANDS_OVER),
    RESTORING(Traffic.REFUSED, Readiness.BEHIND, Leader.STAYS),
    /** A restore has run, or has waited for a host's thread, for {@code silenceThreshold}. */
    RESTORING_FOR_LONG(Traffic.REFUSED, Readiness.BEHIND, Leader.HANDS_OVER),
    REBUILDING(Traffic.REFUSED, Readiness.BEHIND, Leader.HANDS_OVER),
    /** The state machine lags by {@code LagLimits.lagNanos}, by default an election timeout. */
    LAGGING(Traffic.SERVED, Readiness.BEHIND, Leader.YIELDS_TO_A_FASTER_VOTER),
    /** It lags by {@code LagLimits.stallNanos}. A leader that still applies entries only counts as lagging, because load delays all nodes. */
    FAR_BEHIND(Traffic.REFUSED, Readiness.BEHIND, Leader.YIELDS_TO_A_FASTER_VOTER),
    REPLAYING(Traffic.REFUSED, Readiness.BEHIND, Leader.YIELDS_TO_A_FASTER_VOTER),
    /** The log lacks what the leader had committed at their first contact. A leader sees that for itself. */
    CATCHING_UP(Traffic.REFUSED, Readiness.READY, Leader.STAYS),
    /** The node may still succeed: the cause can be the leader, and a transfer checks the link itself. */
    READS_UNCONFIRMED(Traffic.REFUSED, Readiness.READY, Leader.STAYS),
    /** A leader has entries, but has committed none for {@code silenceThreshold}. */
    CANNOT_COMMIT(Traffic.REFUSED, Readiness.BEHIND, Leader.LEFT_TO_THE_CORE),
    QUARANTINED(Traffic.REFUSED, Readiness.UNABLE, Leader.HANDS_OVER),
    /** An entry has thrown here whose success another node has shown. */
    STUCK(Traffic.REFUSED, Readiness.BEHIND, Leader.HANDS_OVER),
    /** A voter that lost data is not ready until it votes again, so that a rolling replacement of disks keeps the quorum. */
    UNDER_REPAIR(Traffic.REFUSED, Readiness.UNABLE, Leader.STAYS),
    /** The leader knows of the loss from the store id. */
    STORE_LOST(Traffic.REFUSED, Readiness.READY, Leader.STAYS),
    DISK_FULL(Traffic.SERVED, Readiness.DISK_FULL, Leader.LEFT_TO_THE_CORE),
    /** The disk has completed no write for {@code maxSyncDelay}. */
    DISK_STALLED(Traffic.REFUSED, Readiness.DISK_STALLED, Leader.LEFT_TO_THE_CORE),
    /**
     * The host's disk is stalled, but the core may have no write that it could time. This holds on a leader only if its commands wait,
     * because other groups have filled the disk's queue. Reads go on, and the host's health reports the stall.
     */
    BEHIND_STALLED_DISK(Traffic.SERVED, Readiness.DISK_STALLED, Leader.HANDS_OVER);

    /** Whether health calls the replica ready. */
    public enum Traffic {
        SERVED,
        REFUSED
    }

    /** What a leader does about its leadership. */
    public enum Leader {
        STAYS,
        HANDS_OVER,
        YIELDS_TO_A_FASTER_VOTER,
        LEFT_TO_THE_CORE
    }

    private final Traffic traffic;
    private final Readiness asSuccessor;
    private final Leader asLeader;

    Impairment(Traffic traffic, Readiness asSuccessor, Leader asLeader) {
        this.traffic = traffic;
        this.asSuccessor = asSuccessor;
        this.asLeader = asLeader;
    }

    public Traffic traffic() {
        return traffic;
    }

    public Readiness asSuccessor() {
        return asSuccessor;
    }

    public Leader asLeader() {
        return asLeader;
    }
}
