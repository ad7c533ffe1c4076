package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The voters of a membership, each paired with the store from which its vote counts.
 *
 * <p>A wiped store still counts towards a quorum for the entries that it held. This is safe because servers with this
 * membership ignore votes from the replacement store, which therefore cannot help elect a leader that lacks those
 * entries. If the membership records no store id, the current store counts.
 */
final class Electorate {

    /** A member and the store id that the membership records for it; 0 if none. */
    record Seat(ServerView server, long store) {

        boolean holds(long index, long hash) {
            StoreView known = server.storeKnownAs(store);
            return known != null && known.countsFor(index, hash);
        }

        boolean votedFor(NodeId candidate, long term) {
            StoreView known = server.storeKnownAs(store);
            return known != null && known.votedFor(candidate, term);
        }
    }

    private final Membership membership;
    private final List<Seat> voters;
    private final List<Seat> outgoing;
    private final List<Seat> learners;

    Electorate(Membership membership, Function<NodeId, ServerView> servers) {
        this.membership = membership;
        Function<NodeId, Seat> seat = id -> new Seat(servers.apply(id), membership.storeOf(id));
        voters = membership.voters().stream().map(seat).toList();
        outgoing = membership.outgoingVoters().stream().map(seat).toList();
        learners = membership.learners().stream().map(seat).toList();
    }

    Membership membership() {
        return membership;
    }

    boolean isVoter(ServerView server) {
        return membership.isVoter(server.id);
    }

    Seat seatOf(ServerView server) {
        return new Seat(server, membership.storeOf(server.id));
    }

    /**
     * Whether a quorum of stores holds this entry: a majority, or in the joint phase a majority of each half (section
     * 4.3).
     */
    boolean isDurable(long index, long hash) {
        return isQuorum(seat -> seat.holds(index, hash));
    }

    /** Whether a quorum voted for this candidate in this term. */
    boolean isElected(NodeId candidate, long term) {
        return isQuorum(seat -> seat.votedFor(candidate, term));
    }

    /** The invariant that a leader violates by committing this entry without a quorum. */
    String brokenByCommitOf(ServerView leader, long index, long hash) {
        boolean alone = !isVoter(leader)
                && leader.store().holds(index, hash)
                && 2 * (count(voters, seat -> seat.holds(index, hash)) + 1) > voters.size();
        return alone ? "M6" : brokenBy(seat -> seat.holds(index, hash), "S7");
    }

    /** The invariant that a candidate violates by winning this term without a quorum. */
    String brokenByElectionOf(NodeId candidate, long term) {
        return brokenBy(seat -> seat.votedFor(candidate, term), "S1");
    }

    private String brokenBy(Predicate<Seat> condition, String otherwise) {
        if (!outgoing.isEmpty() && (isMajority(voters, condition) || isMajority(outgoing, condition))) {
            return "M4";
        }
        boolean byLearners = 2 * (count(voters, condition) + count(learners, condition)) > voters.size();
        return byLearners ? "M5" : otherwise;
    }

    private boolean isQuorum(Predicate<Seat> condition) {
        return isMajority(voters, condition) && (outgoing.isEmpty() || isMajority(outgoing, condition));
    }

    private static boolean isMajority(List<Seat> seats, Predicate<Seat> condition) {
        return 2 * count(seats, condition) > seats.size();
    }

    private static int count(List<Seat> seats, Predicate<Seat> condition) {
        int count = 0;
        for (Seat seat : seats) {
            count += condition.test(seat) ? 1 : 0;
        }
        return count;
    }
}
