package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Ready;

/** Checks which entries a server may consider committed (S6, S7, S8), and the consequences for the other servers. */
final class CommitRules {

    /** The membership in effect at a server before a Ready, and its log index. */
    record Before(Electorate electorate, long index) {}

    private final CommittedLog committedLog;
    private final TermLeaders elected;
    private final FullCheck all;

    CommitRules(CommittedLog committedLog, TermLeaders elected, FullCheck all) {
        this.committedLog = committedLog;
        this.elected = elected;
        this.all = all;
    }

    void onCommit(ServerView view, Ready ready, boolean stillLeads, Before before) {
        long last = ready.commitIndex();
        long committed = Math.min(last, committedLog.size());
        if (!view.log.hasCommitted(committed)) {
            throw new Violation("S6", view.id + " considers different entries committed up to " + committed);
        }
        long term = view.log.termAt(last);
        boolean byCounting =
                last > committedLog.size() || (stillLeads && last > view.store().covered());
        boolean ofOwnTerm = last > committedLog.size() ? elected.hasLed(view, term) : term == ready.term();
        boolean ofAnotherTerm = ready.role() == RaftRole.LEADER && last > committedLog.size() && term != ready.term();
        if (byCounting && (!ofOwnTerm || ofAnotherTerm)) {
            throw new Violation("S8", view.id + " committed by counting " + last + ", which is of term " + term);
        }
        view.commitIndex = last;
        if (last > committedLog.size()) {
            Electorate by = requireQuorum(view, last, before);
            committedLog.extend(view.log, last, term);
            all.onCommitted(by, term);
        }
    }

    /**
     * Requires a quorum of the membership in effect at the commit. If the same Ready appended a new membership, the
     * commit may have come before or after it, but the previous membership must first have been committed by its own
     * quorum (M2).
     */
    private Electorate requireQuorum(ServerView leader, long last, Before before) {
        Electorate now = leader.electorate();
        if (before.electorate != now && before.electorate.isDurable(last, leader.log.hashAt(last))) {
            return before.electorate;
        }
        require(leader, now, last);
        if (before.electorate != now && before.index > committedLog.size()) {
            require(leader, before.electorate, before.index);
        }
        return now;
    }

    private static void require(ServerView leader, Electorate electorate, long index) {
        long hash = leader.log.hashAt(index);
        if (!electorate.isDurable(index, hash)) {
            throw new Violation(
                    electorate.brokenByCommitOf(leader, index, hash),
                    "entry " + index + " is committed on " + leader.id + " but not durable on a quorum of "
                            + electorate.membership());
        }
    }
}
