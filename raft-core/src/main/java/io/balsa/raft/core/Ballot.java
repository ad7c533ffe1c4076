package io.balsa.raft.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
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

    boolean isLost(Membership membership) {
        return Quorum.impossible(membership, voter -> !votes.getOrDefault(voter, true));
    }
}
