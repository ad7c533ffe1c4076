package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Checks that a leader promotes only members that have caught up (section 4.2.1). The member must have been a learner,
 * and its disk must hold at least the log that the leader had at its election. Commits then never depend on a new voter
 * that lacks the log (L6). A member that caught up and then lost entries is exempt until it has reported the loss to
 * the leader.
 */
final class CatchUpRules {

    private final ServerView leader;
    // by follower: the highest acknowledged index, lowered when it reports a loss; never iterated
    private final Map<NodeId, Long> acknowledged = new HashMap<>();

    CatchUpRules(ServerView leader) {
        this.leader = leader;
    }

    void onStep(Input input) {
        if (input instanceof Input.Received received
                && leader.leads(received.message().term())) {
            if (received.message() instanceof AppendEntriesAccepted accepted) {
                acknowledged.merge(accepted.from(), accepted.matchIndex(), Math::max);
            } else if (received.message() instanceof AppendEntriesRejected rejected && rejected.lost()) {
                acknowledged.computeIfPresent(
                        rejected.from(),
                        (_, acknowledgedIndex) ->
                                Math.min(acknowledgedIndex, rejected.hint().index()));
            }
        }
    }

    /** Resets the state when the server becomes leader of a new term. */
    void clear() {
        acknowledged.clear();
    }

    /** Checks the entries that the server appended as leader. */
    void onAppended(Ready ready, Function<NodeId, ServerView> views) {
        for (EntryRun run : ready.entries()) {
            if (run.kind() == EntryKind.MEMBERSHIP && run.term() == ready.term()) {
                for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
                    requireCaughtUp(index, views);
                }
            }
        }
    }

    private void requireCaughtUp(long index, Function<NodeId, ServerView> views) {
        Membership before = leader.log.memberships().asOf(index - 1).membership();
        Membership after = leader.log.memberships().asOf(index).membership();
        for (NodeId id : after.voters()) {
            if (before.isVoter(id) || id.equals(leader.id)) {
                continue;
            }
            ServerView voter = views.apply(id);
            long requiredIndex = lastIndexBeforeTerm(index);
            boolean hasAnotherStore = after.storeOf(id) != voter.store().id; // the leader does not know this yet
            boolean hasUnreportedLoss =
                    voter.store().isUnderRepair() && acknowledged.getOrDefault(id, 0L) >= requiredIndex;
            boolean isExempt = hasAnotherStore || hasUnreportedLoss;
            if (!before.contains(id) || (!isExempt && voter.store().last() < requiredIndex)) {
                throw new Violation(
                        "L6",
                        leader.id + " makes " + id + " a voter at " + index + ", although its log ends at "
                                + voter.store().last());
            }
        }
    }

    /** The last index before the leader's own term, or the start of its log if that is later. */
    private long lastIndexBeforeTerm(long index) {
        long term = leader.log.termAt(index);
        long last = index;
        while (last > leader.log.base() && leader.log.termAt(last) == term) {
            last--;
        }
        return last;
    }
}
