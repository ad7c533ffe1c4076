package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;

/** Checks which entries a server may consider committed (S6, S7, S8), and the consequences for the other servers. */
final class CommitRules {

    /** The membership in effect at a server before a Ready, and its log index. */
    record PreviousMembership(Electorate electorate, long index) {}

    private final CommittedLog committedLog;
    private final TermLeaders termLeaders;
    private final FullCheck fullCheck;

    CommitRules(CommittedLog committedLog, TermLeaders termLeaders, FullCheck fullCheck) {
        this.committedLog = committedLog;
        this.termLeaders = termLeaders;
        this.fullCheck = fullCheck;
    }

    static void onStep(ServerView view, Input input) {
        if (input instanceof Input.Received received) {
            Message message = received.message();
            if (message instanceof AppendEntries
                    || message instanceof Heartbeat
                    || message instanceof InstallSnapshot) {
                view.heardLeaderTerm = Math.max(view.heardLeaderTerm, message.term());
            }
        }
    }

    void onCommit(ServerView view, Ready ready, boolean staysLeader, PreviousMembership before) {
        long last = ready.commitIndex();
        long committed = Math.min(last, committedLog.size());
        if (!view.log.matchesCommittedUpTo(committed)) {
            throw new Violation("S6", view.id + " considers different entries committed up to " + committed);
        }
        long term = view.log.termAt(last);
        // A server commits by counting replicas if no other has committed the entry yet, or if it is the leader. It may
        // count only for an entry of a term that it leads, or led until this Ready (figure 3.7).
        boolean isCommittedByThisServer = last > committedLog.size()
                || (staysLeader && last > view.store().snapshotIndex());
        boolean isOfOwnTerm = last > committedLog.size() ? termLeaders.hasLed(view, term) : term == ready.term();
        boolean isLeaderOfAnotherTerm =
                ready.role() == RaftRole.LEADER && last > committedLog.size() && term != ready.term();
        if (isCommittedByThisServer && (!isOfOwnTerm || isLeaderOfAnotherTerm)) {
            throw new Violation(
                    "S8", view.id + " committed entry " + last + " by counting replicas, but it is of term " + term);
        }
        view.commitIndex = last;
        if (last > committedLog.size()) {
            Electorate committedBy = requireQuorum(view, last, before);
            committedLog.extend(view.log, last, term);
            fullCheck.onCommitted(committedBy, term);
        } else if (view.ledTerm == term && (ready.term() == term || view.heardLeaderTerm <= term)) {
            // It counted the replicas itself, even if a candidate then deposed it within the same Ready.
            committedLog.onLateCommit(term, last);
        }
    }

    /**
     * Requires a quorum of the membership in effect at the commit, and returns that membership. If the same Ready
     * appended a new membership, either the previous or the new membership may have been in effect. The new membership
     * counts only if the previous one was committed first (M2).
     */
    private Electorate requireQuorum(ServerView leader, long last, PreviousMembership before) {
        boolean hasChanged = before.electorate != leader.electorate();
        if (hasChanged) {
            Electorate previous = leader.withNamedStores(before.electorate, before.index);
            if (previous.isDurable(last, leader.log.hashAt(last))) {
                return previous;
            }
        }
        Electorate current = leader.countedElectorate();
        requireDurable(leader, current, last);
        if (hasChanged && before.index > committedLog.size()) {
            requireDurable(leader, before.electorate, before.index);
        }
        return current;
    }

    private static void requireDurable(ServerView leader, Electorate electorate, long index) {
        long hash = leader.log.hashAt(index);
        if (!electorate.isDurable(index, hash)) {
            throw new Violation(
                    electorate.invariantViolatedByCommit(leader, index, hash),
                    "entry " + index + " is committed on " + leader.id + " but not durable on a quorum of "
                            + electorate.membership());
        }
    }
}
