package io.balsa.raft.drills.witness;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.List;

/**
 * A node's status and health, as its process sends them to the test.
 *
 * @param votes whether a committed membership gives a vote to the node's present store
 * @param termsLed how often the process has been the leader
 * @param leadershipCalls how often its leadership listener has been called
 */
record Report(
        boolean leads,
        long commitIndex,
        long appliedIndex,
        long lastIndex,
        List<Integer> voters,
        boolean votes,
        boolean ready,
        List<RaftHealth.Problem> problems,
        long snapshotBytes,
        int termsLed,
        int leadershipCalls) {

    static Report of(RaftNode node, int termsLed, int leadershipCalls) {
        RaftStatus status = node.status();
        RaftHealth health = node.health();
        Membership membership = status.membership();
        NodeId self = status.identity().node();
        return new Report(
                status.isLeader(),
                status.commitIndex(),
                status.appliedIndex(),
                status.lastIndex(),
                membership.voters().stream().map(id -> (int) id.value()).toList(),
                membership.isVoter(self)
                        && membership.storeOf(self) == status.identity().storeId()
                        && !membership.isJoint()
                        && status.membershipIndex() <= status.commitIndex(),
                health.ready(),
                health.problems(),
                node.snapshots().latest().map(SnapshotInfo::sizeBytes).orElse(0L),
                termsLed,
                leadershipCalls);
    }

    boolean has(RaftHealth.Kind kind) {
        return problems.stream().anyMatch(problem -> problem.kind() == kind);
    }
}
