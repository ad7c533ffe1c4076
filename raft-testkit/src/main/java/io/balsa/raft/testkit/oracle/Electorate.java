package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The voters of a membership, each paired with the store from which its vote counts.
 *
 * <p>A wiped store still counts towards a quorum for the entries that it held. This is safe because servers with this
 * membership ignore votes from the replacement store, which therefore cannot help elect a leader that lacks those
 * entries. If the membership records no store id, the current store counts.
 */
final class Electorate {

    /** A member and the store id that the membership records for it, which is 0 if it records none. */
    record MemberStore(ServerView server, long store) {

        boolean holds(long index, long hash) {
            StoreView recorded = server.storeWithId(store);
            return recorded != null && recorded.countsFor(index, hash);
        }

        boolean votedFor(NodeId candidate, long term) {
            StoreView recorded = server.storeWithId(store);
            return recorded != null && recorded.votedFor(candidate, term);
        }
    }

    private final Membership membership;
    private final Function<NodeId, ServerView> servers;
    private final List<MemberStore> voters;
    private final List<MemberStore> outgoing;
    private final List<MemberStore> learners;

    Electorate(Membership membership, Function<NodeId, ServerView> servers) {
        this(membership, servers, membership::storeOf);
    }

    private Electorate(Membership membership, Function<NodeId, ServerView> servers, ToLongFunction<NodeId> stores) {
        this.membership = membership;
        this.servers = servers;
        Function<NodeId, MemberStore> member = id -> new MemberStore(servers.apply(id), stores.applyAsLong(id));
        voters = membership.voters().stream().map(member).toList();
        outgoing = membership.outgoingVoters().stream().map(member).toList();
        learners = membership.learners().stream().map(member).toList();
    }

    /** These members, each with the store that this function gives. */
    Electorate withStores(ToLongFunction<NodeId> stores) {
        return new Electorate(membership, servers, stores);
    }

    Membership membership() {
        return membership;
    }

    boolean isVoter(ServerView server) {
        return membership.isVoter(server.id);
    }

    MemberStore storeOf(ServerView server) {
        return new MemberStore(server, membership.storeOf(server.id));
    }

    /**
     * Whether a quorum of stores holds this entry. In the joint phase, that takes majorities of both the old and the
     * new voters (section 4.3).
     */
    boolean isDurable(long index, long hash) {
        return isQuorum(member -> member.holds(index, hash));
    }

    /** Whether a quorum voted for this candidate in this term. */
    boolean isElected(NodeId candidate, long term) {
        return isQuorum(member -> member.votedFor(candidate, term));
    }

    /** The invariant that a leader violates by committing this entry without a quorum. */
    String invariantViolatedByCommit(ServerView leader, long index, long hash) {
        boolean countsItself = !isVoter(leader)
                && leader.store().holds(index, hash)
                && 2 * (count(voters, member -> member.holds(index, hash)) + 1) > voters.size();
        return countsItself ? "M6" : invariantViolated(member -> member.holds(index, hash), "S7");
    }

    /** The invariant that a candidate violates by winning this term without a quorum. */
    String invariantViolatedByElection(NodeId candidate, long term) {
        return invariantViolated(member -> member.votedFor(candidate, term), "S1");
    }

    private String invariantViolated(Predicate<MemberStore> condition, String otherwise) {
        if (!outgoing.isEmpty() && (isMajority(voters, condition) || isMajority(outgoing, condition))) {
            return "M4";
        }
        boolean countsLearners = 2 * (count(voters, condition) + count(learners, condition)) > voters.size();
        return countsLearners ? "M5" : otherwise;
    }

    private boolean isQuorum(Predicate<MemberStore> condition) {
        return isMajority(voters, condition) && (outgoing.isEmpty() || isMajority(outgoing, condition));
    }

    private static boolean isMajority(List<MemberStore> members, Predicate<MemberStore> condition) {
        return 2 * count(members, condition) > members.size();
    }

    private static int count(List<MemberStore> members, Predicate<MemberStore> condition) {
        int count = 0;
        for (MemberStore member : members) {
            count += condition.test(member) ? 1 : 0;
        }
        return count;
    }
}
