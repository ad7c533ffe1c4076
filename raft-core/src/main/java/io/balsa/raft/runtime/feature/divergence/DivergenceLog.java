package io.balsa.raft.runtime.feature.divergence;

import io.balsa.raft.Divergence;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.runtime.snapshot.SnapshotPublisher;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs state machine divergence. Runs on the consensus thread. */
public record DivergenceLog(NodeIdentity identity, SnapshotPublisher snapshots, StateMachine stateMachine) {

    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.raft");

    /** Logs, on the leader, that a server has diverged. */
    void found(Divergence divergence) {
        LOG.error(
                "node={} cluster={} peer={} diverged: {}; quarantining it",
                identity.node().value(),
                identity.cluster(),
                divergence.server().value(),
                divergence);
    }

    /** Logs, on the diverged node, that it has entered quarantine. */
    void quarantine(Divergence divergence) {
        long snapshot = snapshots.newestIndex();
        LOG.error(
                "node={} cluster={} in quarantine: {}; this server votes and replicates, but applies nothing, serves no reads"
                        + " and takes no snapshots. Its newest snapshot ends at index {}, {}",
                identity.node().value(),
                identity.cluster(),
                divergence,
                snapshot,
                remedy(snapshot, divergence));
    }

    private String remedy(long snapshot, Divergence divergence) {
        if (stateMachine instanceof DurableStateMachine) {
            return "and its database keeps the divergence: restart the node once with rebuildState()";
        }
        return snapshot < divergence.firstIndex()
                ? "before the divergence: a restart repairs the state unless the bug recurs;"
                        + " if it does, stop the node, wipe its directory and restart it"
                : "after the divergence, so a restart does not repair it: stop the node, wipe its directory"
                        + " and restart it";
    }

    /** Logs, on the leader, that no majority agrees on a hash. */
    void undecidable(Verdict.Undecidable verdict) {
        LOG.error(
                "node={} cluster={} checkpoint={} the state machine is not deterministic: nodes computed different"
                        + " results and no majority agrees: {}",
                identity.node().value(),
                identity.cluster(),
                verdict.checkpoint(),
                verdict.hashes().entrySet().stream()
                        .map(entry -> entry.getKey().value() + "=" + Long.toHexString(entry.getValue()))
                        .collect(Collectors.joining(" ")));
    }

    void malformed(NodeId from, IllegalArgumentException reason) {
        LOG.warn(
                "node={} cluster={} peer={} sent malformed hashes: {}",
                identity.node().value(),
                identity.cluster(),
                from.value(),
                reason.getMessage());
    }
}
