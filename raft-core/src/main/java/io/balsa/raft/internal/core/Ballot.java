package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The replies received in one election. Each voter counts once, however often it replies. */
final class Ballot {

    private final Map<NodeId, Boolean> votes = new TreeMap<>();
    private final boolean unanimous;

    /** @param unanimous whether the election needs every voter, and not only a quorum */
    Ballot(boolean unanimous) {
        this.unanimous = unanimous;
    }

    boolean isUnanimous() {
        return unanimous;
    }

    /** A grant is final and overrides a refusal: a voter may refuse a request and then grant its duplicate. */
    void count(NodeId voter, boolean granted) {
        votes.merge(voter, granted, Boolean::logicalOr);
    }

    boolean isWon(Membership membership) {
        return suffice(membership, this::hasGranted);
    }

    boolean hasGranted(NodeId voter) {
        return votes.getOrDefault(voter, false);
    }

    /** The other voters that have not replied, if the election cannot be won without them; otherwise none. */
    List<NodeId> missing(Membership membership, NodeId self) {
        List<NodeId> silent = membership.members().keySet().stream()
                .filter(id -> membership.isVoter(id) && !id.equals(self) && !votes.containsKey(id))
                .toList();
        return suffice(membership, voter -> !silent.contains(voter)) ? List.of() : silent;
    }

    boolean isLost(Membership membership) {
        return !suffice(membership, voter -> votes.getOrDefault(voter, true));
    }

    private boolean suffice(Membership membership, Predicate<NodeId> supporters) {
        return Quorum.reached(membership, supporters)
                && (!unanimous || membership.voters().stream().allMatch(supporters));
    }
}
