package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Decides which members a node contacts routinely, so that a learner's cost does not depend on the number of learners (ADR 166). A
 * voter contacts all members, and any other node contacts the voters.
 */
public final class LearnerLinks {

    private static final int LEARNERS_PER_TURN = 2;

    private LearnerLinks() {}

    /** The members to which this node needs no standing link, in the order of their ids. The result is a new set. */
    public static NavigableSet<NodeId> onDemand(Membership membership, NodeId self) {
        NavigableSet<NodeId> others = new TreeSet<>();
        if (!membership.isVoter(self)) {
            membership.learners().stream().filter(membership::isLearner).forEach(others::add);
            others.remove(self);
        }
        return others;
    }

    /**
     * The other members to ask for news of the group. This node's membership may be stale, and only its learners may be left.
     * Successive turns therefore visit all of those. Each node begins after its own id, so that no learner is asked by all at once.
     */
    public static NavigableSet<NodeId> contacts(Membership membership, NodeId self, long turn) {
        NavigableSet<NodeId> onDemand = onDemand(membership, self);
        NavigableSet<NodeId> contacts = new TreeSet<>(membership.members().keySet());
        contacts.remove(self);
        contacts.removeAll(onDemand);
        List<NodeId> ring = new ArrayList<>(onDemand.tailSet(self, true));
        ring.addAll(onDemand.headSet(self, false));
        for (int i = 0; i < Math.min(LEARNERS_PER_TURN, ring.size()); i++) {
            contacts.add(ring.get(Math.floorMod(turn * LEARNERS_PER_TURN + i, ring.size())));
        }
        return contacts;
    }
}
