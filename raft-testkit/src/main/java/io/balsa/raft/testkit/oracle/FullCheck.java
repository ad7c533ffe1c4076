package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.RaftRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the invariants that relate two servers, or a server and the committed log. */
final class FullCheck {

    private final List<ServerView> servers;
    private final CommittedLog committedLog;
    private @Nullable Electorate committedBy; // the membership whose quorum committed the last entry

    FullCheck(List<ServerView> servers, CommittedLog committedLog) {
        this.servers = servers;
        this.committedLog = committedLog;
    }

    /**
     * Records a commit by the leader of this term, and checks all servers against it. A deposed leader may still
     * commit, provided that the later leaders have the entries (S4).
     */
    void onCommitted(Electorate electorate, long term) {
        committedBy = electorate;
        for (ServerView view : servers) {
            if (view.isUp && view.role == RaftRole.LEADER && view.term > term) {
                view.requireLeaderCompleteness(view.term);
            }
            checkUpToDate(view);
        }
    }

    /**
     * Checks S10: a durable log that ends in term T holds every entry of an earlier term that was committed by term T.
     *
     * <p>The stronger claim, that a more up-to-date log holds everything that another server knows to be committed, is
     * false. A leader of term 4 can commit an entry of term 2 while another server holds a conflicting entry of term 3
     * (figure 8 of the paper). That server's log is more up-to-date than one that ends in term 2, but it can no longer
     * win an election.
     */
    void checkUpToDate(ServerView view) {
        StoreView store = view.store();
        long requiredIndex = committedLog.prefixRequiredByTerm(store.lastTerm());
        if (!store.holds(requiredIndex, committedLog.hashAt(requiredIndex))) {
            throw new Violation(
                    "S10",
                    view.id + " ends with an entry of term " + store.lastTerm()
                            + " on its disk, without everything that was committed before, up to " + requiredIndex);
        }
    }

    void check() {
        for (ServerView view : servers) {
            if (view.hasStarted) {
                checkServer(view);
            }
        }
        Electorate electorate = committedBy;
        if (electorate != null
                && !electorate.isDurable(committedLog.size(), committedLog.hashAt(committedLog.size()))) {
            throw new Violation(
                    "S7", "entry " + committedLog.size() + " is committed, but no longer durable on a quorum");
        }
    }

    private void checkServer(ServerView view) {
        if (!view.log.matchesCommittedUpTo(view.commitIndex)) {
            throw new Violation("S9", view.id + " lacks entries below its own commit index " + view.commitIndex);
        }
        if (view.applied > view.commitIndex || view.commitIndex > view.log.last()) {
            throw new Violation("D6", view.id + " has applied " + view.applied + " of " + view.commitIndex);
        }
        checkUpToDate(view);
        if (view.isUp && view.role == RaftRole.LEADER) {
            view.requireLeaderCompleteness(view.term);
            for (ServerView other : servers) {
                if (other != view && other.leads(view.term)) {
                    throw new Violation("S1", view.id + " and " + other.id + " both lead term " + view.term);
                }
            }
        }
    }
}
