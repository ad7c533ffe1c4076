package io.balsa.raft.runtime.consensus;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Readiness;
import io.balsa.raft.runtime.health.Watchdog;
import io.balsa.raft.runtime.state.Quarantine;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Judges whether this replica could serve if it were given the leadership now (ADR 103). Consensus thread only. */
public record ReadinessCheck(
        RaftCore core,
        LagMonitor lag,
        long electionTimeoutNanos,
        Watchdog watchdog,
        Quarantine quarantine,

        Supplier<Readiness> ofPlacement,
        BooleanSupplier backsOff) {

    /** Called for each Ready of a full cycle, such as one that answers a heartbeat. */
    public Readiness sample() {

        if (core.role() == RaftRole.LEADER) {
            return Readiness.READY; // only a follower's readiness is ever used
        }
        if (quarantine.isImposed() || core.isUnderRepair() || !core.hasWorkingDisk()) {
            return Readiness.UNABLE;
        }
        boolean behind = lag.lagNanos() >= electionTimeoutNanos || lag.isReplaying(core.commitIndex());
        if (behind || watchdog.isRestoring() || watchdog.isApplyStalled()) {
            return Readiness.BEHIND;
        }
        Readiness placed = ofPlacement.get();
        return placed == Readiness.READY && backsOff.getAsBoolean() ? Readiness.DRAINING : placed;
    }
}
