package io.balsa.raft.testkit.coverage;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.testkit.oracle.LoggedMemberships;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;

/** Counts membership changes and the behaviour of removed servers. */
final class MembershipCounts {

    private final Coverage coverage;
    private final LoggedMemberships committed;
    private final Set<NodeId> pastAndPresentMembers = new HashSet<>(); // never iterated
    private long jointTerm; // the entry term of the last committed joint membership

    MembershipCounts(Coverage coverage, Membership initialMembership) {
        this.coverage = coverage;
        committed = new LoggedMemberships(initialMembership);
        pastAndPresentMembers.addAll(initialMembership.members().keySet());
    }

    /** The latest membership committed on any server. */
    Membership latest() {
        return committed.latest().membership();
    }

    /** A server's entries from this index on are overwritten. */
    void onTruncated(WatchedServer server, long first) {
        if (server.memberships.latest().index() >= first) {
            coverage.count(Counter.TRUNCATIONS_OF_MEMBERSHIP);
        }
    }

    /**
     * Called when a server advances the cluster's commit index from {@code after} to {@code last}.
     *
     * @return whether those entries include a new membership
     */
    boolean onCommitted(WatchedServer server, long after, long last) {
        for (long index = server.memberships.nextAfter(after);
                index <= last;
                index = server.memberships.nextAfter(index)) {
            LoggedMemberships.Entry entry = server.memberships.asOf(index);
            count(latest(), entry.membership(), server.log.termAt(index));
            boolean removed = latest().isVoter(server.id) && !entry.membership().isVoter(server.id);
            if (removed && server.role == RaftRole.LEADER) {
                coverage.count(Counter.LEADERS_REMOVED);
            }
            committed.add(entry);
            pastAndPresentMembers.addAll(entry.membership().members().keySet());
        }
        return committed.latest().index() > after;
    }

    private void count(Membership before, Membership after, long term) {
        if (after.isJoint()) {
            coverage.count(Counter.JOINT_ENTERED);
            jointTerm = term;
        } else if (before.isJoint()) {
            coverage.count(Counter.JOINT_LEFT);
            coverage.count(Counter.JOINT_SURVIVED, term > jointTerm ? 1 : 0);
        } else if (!withoutStoreIds(before).equals(withoutStoreIds(after))) {
            coverage.count(Counter.SIMPLE_CHANGES);
        }
        for (NodeId id : after.members().keySet()) {
            boolean promoted = before.isLearner(id) && after.voters().contains(id);
            boolean demoted = before.voters().contains(id) && after.learners().contains(id);
            coverage.count(Counter.LEARNERS_PROMOTED, promoted ? 1 : 0);
            coverage.count(Counter.VOTERS_DEMOTED, demoted ? 1 : 0);
        }
    }

    private static Membership withoutStoreIds(Membership membership) {
        var members = new TreeMap<NodeId, Member>();
        membership.members().forEach((id, member) -> members.put(id, member.withStore(0)));
        return new Membership(members, membership.voters(), membership.outgoingVoters(), membership.learners());
    }

    void onReady(WatchedServer server, Ready ready) {
        boolean isRemoved = pastAndPresentMembers.contains(server.id) && !latest().contains(server.id);
        if (isRemoved && (requestsVotes(ready.messages()) || requestsVotes(ready.messagesAfterSync()))) {
            coverage.count(Counter.REMOVED_SHOUTED);
        }
    }

    private static boolean requestsVotes(Collection<? extends Message> messages) {
        for (Message message : messages) {
            if (message instanceof PreVote || message instanceof RequestVote) {
                return true;
            }
        }
        return false;
    }
}
