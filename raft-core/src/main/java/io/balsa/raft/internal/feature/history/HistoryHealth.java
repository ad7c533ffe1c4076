package io.balsa.raft.internal.feature.history;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.Evidence;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.shared.support.SmallMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reports the peers whose history or levels do not fit this node's. Runs on the consensus thread; any thread may call {@link #problems}. */
public final class HistoryHealth {

    /** A problem is reported for this many election timeouts after it was last seen. */
    private static final int PROBLEM_TIMEOUTS = 10;

    private record Finding(RaftHealth.Problem problem, long nanos) {}

    private final RaftCore core;
    private final NodeLog log;
    private final Clock clock;
    private final long lastsNanos;
    private final Map<NodeId, Finding> findings = new SmallMap<>();

    public HistoryHealth(RaftCore core, NodeLog log, Clock clock, long timeoutNanos) {
        this.core = core;
        this.log = log;
        this.clock = clock;
        lastsNanos = PROBLEM_TIMEOUTS * timeoutNanos;
    }

    void onForeign(NodeId id, History other, History own) {
        report(
                id,
                RaftHealth.Kind.FOREIGN_HISTORY,
                "node " + id.value() + " has history " + other + " but node "
                        + core.self().value() + " has history " + own
                        + ": their data comes from different bootstraps or restores, so they do not replicate."
                        + " Stop the node that does not belong, move its data away and let it join empty");
    }

    /** An id that is not committed is no problem, because it may just have lost to the known history. */
    void onAgainstEvidence(NodeId id, MessageHeader peer, Evidence evidence) {
        if (peer.established()) {
            report(
                    id,
                    RaftHealth.Kind.FOREIGN_HISTORY,
                    "node " + id.value() + " has history " + peer.history()
                            + ", but this server is empty and " + BootstrapHealth.describe(evidence)
                            + ": there are two clusters of this name. Stop the one"
                            + " that does not belong. If that is the latter, empty this server's directory again");
        }
    }

    void onTooOld(NodeId id) {
        report(
                id,
                RaftHealth.Kind.LEVEL_NOT_SUPPORTED,
                "node " + id.value() + " runs a release before 9, so this node ignores it;"
                        + " stop all nodes and upgrade them together, or go through release 9");
    }

    void onOutdated(NodeId id, SupportedLevels supported, Levels active) {
        report(
                id,
                RaftHealth.Kind.LEVEL_NOT_SUPPORTED,
                "node " + id.value() + " supports " + supported + ", but this node runs at " + active
                        + "; upgrade node " + id.value());
    }

    /** Ends the peer's problem, because it replicates this node's log or its old process is gone. */
    void clear(NodeId id) {
        findings.remove(id);
    }

    void report(NodeId id, RaftHealth.Kind kind, String sentence) {
        if (!isRecent(findings.get(id))) {
            log.warn("term={} {}", core.currentTerm(), sentence);
            if (findings.size() >= 2 * Membership.MAX_MEMBERS) {
                findings.keySet().retainAll(core.membership().members().keySet());
            }
        }
        findings.put(id, new Finding(new RaftHealth.Problem(kind, sentence), clock.nanoTime()));
    }

    private boolean isRecent(@Nullable Finding finding) {
        return finding != null && clock.nanoTime() - finding.nanos < lastsNanos;
    }

    List<RaftHealth.Problem> problems() {
        return findings.isEmpty()
                ? List.of()
                : findings.values().stream()
                        .filter(this::isRecent)
                        .map(Finding::problem)
                        .toList();
    }
}
