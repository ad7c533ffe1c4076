package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Computes majorities of a membership. In a joint membership "agreement requires separate majorities from both the old
 * and new configurations" (section 4.3); learners never count.
 */
final class Quorum {

    private Quorum() {}

    /** Whether the voters that satisfy the predicate form a quorum. */
    static boolean reached(Membership membership, Predicate<NodeId> passes) {
        return hasMajority(membership.voters(), passes)
                && (!membership.isJoint() || hasMajority(membership.outgoingVoters(), passes));
    }

    /** Whether so many voters fail that the rest cannot form a quorum. */
    static boolean impossible(Membership membership, Predicate<NodeId> fails) {
        return !reached(membership, fails.negate());
    }

    /** The highest value that a quorum has reached. For match indexes, that is the highest index stored on a quorum. */
    static long highestReached(Membership membership, ToLongFunction<NodeId> valueOf) {
        long incoming = highestReachedByMajority(membership.voters(), valueOf);
        return membership.isJoint()
                ? Math.min(incoming, highestReachedByMajority(membership.outgoingVoters(), valueOf))
                : incoming;
    }

    private static boolean hasMajority(SortedSet<NodeId> voters, Predicate<NodeId> passes) {
        int count = 0;
        for (NodeId voter : voters) {
            count += passes.test(voter) ? 1 : 0;
        }
        return count > voters.size() / 2;
    }

    private static long highestReachedByMajority(SortedSet<NodeId> voters, ToLongFunction<NodeId> valueOf) {
        long[] values = new long[voters.size()];
        int i = 0;
        for (NodeId voter : voters) {
            values[i++] = valueOf.applyAsLong(voter);
        }
        Arrays.sort(values);
        return values[(values.length - 1) / 2]; // a majority has at least this value
    }
}
