package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.Collection;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides from their disks whether a set of servers can elect a leader. A candidate must be a voter in its own latest
 * membership, and a quorum of that membership must have logs no more up-to-date than its own.
 *
 * <p>A live majority is not always enough. Under its uncommitted membership, a candidate may need the vote of a server
 * with a more up-to-date log. That server refuses the vote, and may not campaign either, because it considers itself a
 * learner, or has copied only entries that do not name its store.
 */
final class Electability {

    private Electability() {}

    static boolean isPossible(Collection<NodeId> servers, Function<NodeId, ServerView> views) {
        return servers.stream().anyMatch(id -> canWin(views.apply(id), servers, views));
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
        boolean isUnnamed = candidate.isMarked
                && candidate.store().last() > 0
                && candidate.store().log.storeOf(candidate.id) == 0;
        return membership.isVoter(candidate.id)
                && !isUnnamed
                && !candidate.store().isUnderRepair()
                && Quorums.isQuorum(membership, votes);
    }

    /** Section 3.6.1: "the log with the later term is more up-to-date". If the terms are equal, the longer log is. */
    private static boolean wouldVote(StoreView voter, StoreView candidate) {
        return !voter.isUnderRepair()
                && (voter.lastTerm() < candidate.lastTerm()
                        || (voter.lastTerm() == candidate.lastTerm() && voter.last() <= candidate.last()));
    }
}
