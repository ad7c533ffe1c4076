package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.Collection;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides from their disks whether a set of servers can elect a leader. A candidate must be a voter by its own
 * log, and a quorum of its latest membership must have logs no more up-to-date than its own.
 *
 * <p>A live majority is not always enough. Under its uncommitted membership, a candidate may need the vote of a server with a more
 * up-to-date log. That server refuses the vote, and may not campaign either, because it considers itself a learner, or because it started
 * with an empty store and no entry that it has copied records that store's id.
 */
final class Electability {

    private Electability() {}

    static boolean isPossible(Collection<NodeId> servers, Function<NodeId, ServerView> views, long commitIndex) {
        return servers.stream()
                .map(views)
                .anyMatch(candidate -> mayCampaign(candidate, commitIndex) && canWin(candidate, servers, views));
    }

    private static boolean canWin(
            ServerView candidate, Collection<NodeId> servers, Function<NodeId, ServerView> views) {
        Membership membership = candidate
                .store()
                .log
                .memberships()
                .asOf(candidate.store().last())
                .membership();
        Predicate<NodeId> votes =
                id -> servers.contains(id) && wouldVote(views.apply(id).store(), candidate.store());
        boolean mayStartLog = membership.voters().stream().allMatch(votes);
        return !candidate.store().isUnderRepair()
                && Quorums.isQuorum(membership, votes)
                && (candidate.store().last() > 0 || mayStartLog);
    }

    /** A voter whose removal is uncommitted may hold the only copy of that entry, so it still campaigns (section 4.2.2). */
    private static boolean mayCampaign(ServerView candidate, long commitIndex) {
        StoreView store = candidate.store();
        if (store.isWitness && store.last() == 0) {
            return false;
        }
        LoggedMemberships.Entry latest = store.log.memberships().asOf(store.last());
        if (latest.membership().isVoter(candidate.id)) {
            return !candidate.isMarked || store.last() == 0 || store.log.storeOf(candidate.id) != 0;
        }
        Membership before = store.log.memberships().asOf(latest.index() - 1).membership();
        return latest.index() > commitIndex && before.isVoter(candidate.id) && before.storeOf(candidate.id) == store.id;
    }

    /** Section 3.6.1: "the log with the later term is more up-to-date". If the terms are equal, the longer log is. */
    private static boolean wouldVote(StoreView voter, StoreView candidate) {
        return !voter.isUnderRepair()
                && (voter.lastTerm() < candidate.lastTerm()
                        || (voter.lastTerm() == candidate.lastTerm() && voter.last() <= candidate.last()));
    }
}
