package io.balsa.raft.runtime.consensus;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Readiness;
import io.balsa.raft.runtime.agent.Clock;
import io.balsa.raft.runtime.agent.Hosting;
import io.balsa.raft.runtime.agent.Seams;
import io.balsa.raft.runtime.divergence.Quarantine;
import io.balsa.raft.runtime.health.Watchdog;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Judges whether this replica could serve if it were given the leadership now (ADR 103). Consensus thread only. */
public final class ReadinessCheck {

    private final RaftCore core;
    private final LongSupplier appliedIndex;
    private final Watchdog watchdog;
    private final Quarantine quarantine;
    private final Optional<Hosting> host;
    private final Clock clock;
    private final ApplyPace pace;

    public ReadinessCheck(
            RaftCore core,
            LongSupplier appliedIndex,
            Watchdog watchdog,
            Quarantine quarantine,
            Seams seams,
            RaftConfig config) {
        this.core = core;
        this.appliedIndex = appliedIndex;
        this.watchdog = watchdog;
        this.quarantine = quarantine;
        host = seams.hosting();
        clock = seams.clock();
        pace = new ApplyPace(config.electionTimeout().toNanos());
    }

    /** Called for each Ready of a full cycle, such as one that answers a heartbeat. */
    public Readiness sample() {
        boolean behind = pace.isBehind(appliedIndex.getAsLong(), core.commitIndex(), clock.nanoTime());
        if (core.role() == RaftRole.LEADER) {
            return Readiness.READY; // only a follower's report is read
        }
        if (quarantine.isImposed() || core.isUnderRepair() || !core.hasWorkingDisk()) {
            return Readiness.UNABLE;
        }
        if (behind || watchdog.isRestoring() || watchdog.isApplyStalled()) {
            return Readiness.BEHIND;
        }
        if (host.isEmpty()) {
            return Readiness.READY;
        }
        if (host.get().stall().isPresent()) {
            return Readiness.BEHIND;
        }
        return host.get().isDraining() ? Readiness.DRAINING : Readiness.READY;
    }
}
