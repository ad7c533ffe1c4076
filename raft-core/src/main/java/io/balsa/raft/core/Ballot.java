package io.balsa.raft.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The replies received in one election. Each voter counts once, however often it replies. */
final class Ballot {

    private final Map<NodeId, Boolean> votes = new TreeMap<>();

    /** A grant is final and overrides a refusal: a voter may refuse a request and then grant its duplicate. */
    void count(NodeId voter, boolean granted) {
        votes.merge(voter, granted, Boolean::logicalOr);
    }

    boolean isWon(Membership membership) {
        return Quorum.reached(membership, voter -> votes.getOrDefault(voter, false));
    }

    boolean hasGranted(NodeId voter) {
        return votes.getOrDefault(voter, false);
    }

    /** The other voters that have not replied, if there is no quorum without them; otherwise none. */
    List<NodeId> missing(Membership membership, NodeId self) {
        List<NodeId> silent = membership.members().keySet().stream()
                .filter(id -> membership.isVoter(id) && !id.equals(self) && !votes.containsKey(id))
                .toList();
        return Quorum.impossible(membership, silent::contains) ? silent : List.of();
    }

    boolean isLost(Membership membership) {
        return Quorum.impossible(membership, voter -> !votes.getOrDefault(voter, true));
    }
}
