package io.balsa.raft.internal.feature.divergence;

import io.balsa.raft.Divergence;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.internal.runtime.state.IndexRange;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs state machine divergence on the consensus thread, and words it for health. */
public record DivergenceLog(NodeIdentity identity, SnapshotPublisher snapshots, boolean isDatabase) {

    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.raft");

    /** The causes of a quarantine, and the way back. Every remedy may destroy data, so the copy comes first. */
    private static final String ADVICE =
            "Copy that node's directory first: if other nodes' disks were rolled back, it may hold the last copy of acknowledged writes,"
                    + " which a restart or a leader's snapshot can replace."
                    + " If a new build changed what a command does, roll it back while only a minority runs it, and make that change at a new"
                    + " application level. Give it a new resultsVersion instead only if 'balsa verify' shows equal states."
                    + " Start a node that has a database once with rebuildState(); wipe any other node if the quarantine returns";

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
                        + " and takes no snapshots. {}. Its newest snapshot ends at index {}, {}",
                identity.node().value(),
                identity.cluster(),
                divergence,
                ADVICE,
                snapshot,
                remedy(snapshot, divergence));
    }

    private String remedy(long snapshot, Divergence divergence) {
        if (isDatabase) {
            return "and its database keeps the divergence: restart the node once with rebuildState()";
        }
        return snapshot < divergence.firstIndex()
                ? "before the divergence: a restart repairs the state unless the bug recurs;"
                        + " if it does, stop the node, wipe its directory and restart it"
                : "after the divergence, so a restart does not repair it: stop the node, wipe its directory"
                        + " and restart it";
    }

    /** Logs, on the leader, that no majority agrees on a hash. */
    void undecidable(Verdict.Undecidable verdict, IndexRange difference) {
        LOG.error(
                "node={} cluster={} checkpoint={} the state machine is not deterministic: nodes computed different"
                        + " results {} and no majority agrees: {}",
                identity.node().value(),
                identity.cluster(),
                verdict.checkpoint(),
                from(difference),
                hashesOf(verdict));
    }

    /** Logs, on the leader, that servers with equal results have written different data. */
    void writesDiffer(Verdict.Undecidable verdict, IndexRange difference) {
        LOG.error(
                "node={} cluster={} checkpoint={} hashes of writes: {}; {}",
                identity.node().value(),
                identity.cluster(),
                verdict.checkpoint(),
                hashesOf(verdict),
                problemOfWrites(difference).sentence());
    }

    private static String hashesOf(Verdict.Undecidable verdict) {
        return verdict.hashes().entrySet().stream()
                .map(entry -> entry.getKey().value() + "=" + Long.toHexString(entry.getValue()))
                .collect(Collectors.joining(" "));
    }

    static RaftHealth.Problem problemOf(Divergence divergence) {
        return new RaftHealth.Problem(
                RaftHealth.Kind.DIVERGED,
                "the state machine of node " + divergence.server().value() + " has diverged: " + divergence + ". "
                        + ADVICE);
    }

    static RaftHealth.Problem problemOf(IndexRange difference) {
        return new RaftHealth.Problem(
                RaftHealth.Kind.REPLICAS_DIFFER,
                "replicas returned different results " + from(difference)
                        + ", and no majority agreed. Either the state machine is not deterministic,"
                        + " or a build changed a command without a new application level, or disks were rolled back."
                        + " Copy the directories first. Compare the states with 'balsa verify'; a new resultsVersion fits only if they are equal."
                        + " Then restore the cluster from the right replica, or accept the difference ('balsa accept-divergence', from library level "
                        + LibraryFeature.HASH_RESTARTS.level() + ")");
    }

    static RaftHealth.Problem problemOfWrites(IndexRange difference) {
        return new RaftHealth.Problem(
                RaftHealth.Kind.REPLICAS_DIFFER,
                "replicas wrote different data " + from(difference)
                        + ", although their results were equal. Either the state machine stores a value that is not"
                        + " deterministic, such as a random id or the time, or a build changed what it writes without a new"
                        + " application level or resultsVersion. Copy the directories first. Compare the states with"
                        + " 'balsa verify', then replace the wrong replicas, or accept the difference"
                        + " ('balsa accept-divergence')");
    }

    private static String from(IndexRange range) {
        return range.from() == range.to()
                ? "from index " + range.from() + " on"
                : "from between index " + range.from() + " and " + range.to();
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
