package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Ranks a leader's followers as targets of a leadership transfer. */
final class SuccessorRanking {

    private record Report(long round, Readiness readiness) {}

    private final RaftCore core;
    private final RaftLog log;
    private final Replicator replicator;
    // A report is valid until the follower replies to a later round.
    private final SortedMap<NodeId, Report> notReady = new TreeMap<>();

    SuccessorRanking(RaftCore core, Replicator replicator) {
        this.core = core;
        this.log = core.log();
        this.replicator = replicator;
    }

    /** Records that the follower reported itself as not ready in its reply to this heartbeat round. */
    void onNotReady(NodeId id, long round, Readiness readiness) {
        notReady.merge(
                id, new Report(round, readiness), (previous, next) -> next.round >= previous.round ? next : previous);
        notReady.keySet().removeIf(peer -> replicator.follower(peer) == null);
    }

    void onDead(NodeId id) {
        onNotReady(id, replicator.confirmedRound(id), Readiness.UNABLE);
    }

    Readiness readiness(NodeId id) {
        Progress follower = replicator.follower(id);
        if (follower == null
                || follower.hasLostStore()
                || !log.membership().voters().contains(id)) {
            return Readiness.UNABLE;
        }
        return reported(follower);
    }

    /** What a voter or learner last reported, unless its process has ended since. */
    Readiness reported(Progress follower) {
        Report report = notReady.get(follower.id());
        Readiness replied =
                report != null && report.round >= follower.confirmedRound() ? report.readiness : Readiness.READY;
        return follower.hasAcknowledgedWhileRestoring() ? replied.whileRestoring() : replied;
    }

    /** The voters heard from within an election timeout, best first. The longer log breaks ties. */
    List<NodeId> ranked() {
        return replicator.followers().stream()
                .filter(this::isResponsiveVoter)
                .map(Progress::id)
                .sorted(preference().thenComparingLong(id -> -replicator.matchIndex(id)))
                .toList();
    }

    /** Orders by readiness, and then by descending priority. */
    Comparator<NodeId> preference() {
        return Comparator.comparing(this::readiness)
                .thenComparingInt(id -> -log.membership().priorityOf(id));
    }

    private boolean isResponsiveVoter(Progress follower) {
        return log.membership().voters().contains(follower.id())
                && !follower.hasLostStore()
                && core.nowNanos() - follower.lastHeardNanos() < core.settings().electionTimeoutNanos();
    }
}
