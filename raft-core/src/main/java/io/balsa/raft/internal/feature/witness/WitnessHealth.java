package io.balsa.raft.internal.feature.witness;

import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.PeerProgress;
import java.util.ArrayList;
import java.util.List;

/** The problems that a group has because of its witness. They follow from a node's published status, so any thread may ask. */
public final class WitnessHealth {

    private WitnessHealth() {}

    /** A leader reports on the group, and a second witness on itself. */
    public static List<Problem> problems(RaftStatus status, List<PeerProgress> followers) {
        Membership membership = status.membership();
        NodeId self = status.identity().node();
        List<Member> witnesses =
                membership.members().values().stream().filter(Member::witness).toList();
        List<NodeId> voting =
                witnesses.stream().map(Member::id).filter(membership::isVoter).toList();
        List<String> sentences = new ArrayList<>();
        for (Member second : witnesses) {
            if (isSecondWitness(membership, second.id())
                    && (status.isLeader() || second.id().equals(self))) {
                sentences.add("node " + second.id().value() + " gets no vote, because it runs as a witness, and node "
                        + voting.getFirst().value() + " is the group's witness already; restart node "
                        + second.id().value() + " as a full replica with an empty directory, or remove it");
            }
        }
        long full =
                membership.voters().stream().filter(id -> !voting.contains(id)).count();
        if (status.isLeader() && !voting.isEmpty() && full < 2) {
            sentences.add((full == 0 ? "no voter" : "only one voter") + " has the state, because node "
                    + voting.getFirst().value() + " is a witness; add or promote a full replica");
        }
        if (status.isLeader() && status.identity().witness()) {
            followers.stream()
                    .filter(follower -> follower.receivesSnapshot() && !follower.isLeaving())
                    .forEach(
                            follower -> sentences.add(
                                    "node " + follower.id().value()
                                            + " needs a snapshot, which this witness cannot send; start a full replica that has the current state"));
        }
        return sentences.stream()
                .map(sentence -> new Problem(Kind.WITNESS, sentence))
                .toList();
    }

    /** Whether the leader would return this member's vote, if the group had no witness yet. */
    public static boolean isSecondWitness(Membership membership, NodeId id) {
        return membership.isLearner(id)
                && membership.member(id).filter(Member::witness).isPresent()
                && membership.members().values().stream()
                        .anyMatch(other -> other.witness() && membership.isVoter(other.id()));
    }
}
