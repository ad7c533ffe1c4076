package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.Set;
import java.util.function.Predicate;

/** Counts quorums without using the code under test. */
public final class Quorums {

    private Quorums() {}

    /** Whether the matching servers are a majority of the voters and, in a joint phase, of the outgoing voters too. */
    public static boolean isQuorum(Membership membership, Predicate<NodeId> counted) {
        return isMajority(membership.voters(), counted)
                && (!membership.isJoint() || isMajority(membership.outgoingVoters(), counted));
    }

    private static boolean isMajority(Set<NodeId> voters, Predicate<NodeId> counted) {
        int count = 0;
        for (NodeId voter : voters) {
            count += counted.test(voter) ? 1 : 0;
        }
        return count > voters.size() / 2;
    }
}
