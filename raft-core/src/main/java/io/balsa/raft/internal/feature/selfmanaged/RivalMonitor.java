package io.balsa.raft.internal.feature.selfmanaged;

import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.JoinProbe;
import io.balsa.raft.internal.core.message.JoinProbeReply;
import io.balsa.raft.internal.feature.history.GroupLog;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Notices a second cluster of the same name, called a rival. The rival's nodes need not be members of this cluster, so
 * the two clusters may exchange nothing but join probes. Runs on the consensus thread.
 */
public final class RivalMonitor {

    /** A rival is reported for this many election timeouts after it was last heard. */
    private static final int REPORTED_TIMEOUTS = 10;

    private final GroupLog log;
    private final long reportedNanos;
    private @Nullable Problem problem;
    private long heardNanos;

    public RivalMonitor(GroupLog log, long timeoutNanos) {
        this.log = log;
        reportedNanos = REPORTED_TIMEOUTS * timeoutNanos;
    }

    /**
     * Checks whether the sender belongs to a rival. A sender that asks to join is skipped: its request is refused, and
     * the sender reports that refusal itself.
     */
    public void onJoinProbe(JoinProbe joinProbe, long nowNanos) {
        MessageHeader header = MessageHeader.of(joinProbe.header());
        History other = header.history();
        if (!joinProbe.joins()
                && header.established()
                && other.forkFrom(log.committed().history()).isEmpty()) {
            compare(joinProbe.sender().id(), other, nowNanos);
        }
    }

    /**
     * Checks whether a reply comes from a rival. Called only on a leader: a reply lists no forks, so no other node can
     * rule out that the sender's history is a fork of its own.
     */
    public void onAnswerToLeader(NodeId from, JoinProbeReply answer, long nowNanos) {
        compare(from, new History(answer.historyId(), false, List.of()), nowNanos);
    }

    private void compare(NodeId peer, History other, long nowNanos) {
        History own = log.committed().history();
        if (log.isEstablished()
                && other.exists()
                && other.id() != own.id()
                && own.forkFrom(other).isEmpty()) {
            heardNanos = nowNanos;
            problem = new Problem(
                    Kind.FOREIGN_HISTORY,
                    "node " + peer.value() + " has history " + other + " but this server has " + own
                            + ": there are two clusters of this name. Find out which one has your data before you empty any directory");
        }
    }

    public Optional<Problem> problem(long nowNanos) {
        return Optional.ofNullable(problem).filter(_ -> nowNanos - heardNanos < reportedNanos);
    }
}
