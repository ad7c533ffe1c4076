package io.balsa.raft.internal.node;

import io.balsa.raft.MemberStatus;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.consensus.LagMonitor;
import io.balsa.raft.internal.runtime.consensus.MemberPublisher;
import io.balsa.raft.internal.runtime.consensus.Peers;
import io.balsa.raft.internal.runtime.consensus.ReplicaCondition;
import io.balsa.raft.internal.runtime.health.CatchUpMonitor;
import io.balsa.raft.internal.runtime.health.HealthCheck;
import io.balsa.raft.internal.runtime.health.Watchdog;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Collects what a started replica's monitors report. Called by any thread. */
record ReplicaHealth(
        NodeParts parts,
        Placement placement,
        Peers peers,
        Watchdog watchdog,
        CatchUpMonitor catchUp,
        MemberPublisher publisher,
        ReplicaCondition condition,
        LagMonitor lag,
        BooleanSupplier isSplit,
        Supplier<List<RaftHealth.Problem>> problems) {

    HealthCheck check(RaftStatus now) {
        return new HealthCheck(
                now,
                parts,
                peers.move(),
                watchdog,
                catchUp.goal(),
                publisher.missingVoters(),
                publisher.followers(),
                publisher.awaitedForWitness(),
                condition.servesTraffic(now.commitIndex()) && !isSplit.getAsBoolean(),
                condition.diskStallNanos());
    }

    List<MemberStatus> members() {
        return publisher.read(placement::quiescentContact);
    }
}
