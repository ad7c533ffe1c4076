package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.ReadReply;

/**
 * Checks the index at which reads are served. It must not be below the highest commit index at the time of the request
 * (R2; R3 for lease reads). The leader must also have committed an entry of its own term.
 */
final class ReadIndexRules {

    private final CommittedLog committedLog;
    private boolean clocksAreWithinBounds = true;

    ReadIndexRules(CommittedLog committedLog) {
        this.committedLog = committedLog;
    }

    /** From now on clocks may drift by more than leases allow for. */
    void expectUnsafeClocks() {
        clocksAreWithinBounds = false;
    }

    void onRequested(ServerView view, Input.ReadRequested read) {
        view.commitIndexAtRequest.put(read.read(), committedLog.size());
    }

    void onReady(ServerView view, Ready ready) {
        for (CoreEvent coreEvent : ready.coreEvents()) {
            switch (coreEvent) {
                case CoreEvent.ReadReady read -> {
                    requireFreshIndex("R2", view, read.read(), read.index());
                    if (ready.role() == RaftRole.LEADER) {
                        requireOwnCommit(view, ready.term());
                    }
                }
                case CoreEvent.LeaseReady read -> onLeaseReady(view, ready, read);
                case CoreEvent.ReadFailed read -> view.commitIndexAtRequest.remove(read.read());
                default -> {}
            }
        }
        for (Message message : ready.messages()) {
            if (message instanceof ReadReply reply && reply.term() == ready.term()) {
                requireOwnCommit(view, reply.term());
                if (reply.index() > view.commitIndex) {
                    throw new Violation("R2", reply + " exceeds the commit index " + view.commitIndex);
                }
            }
        }
    }

    private void onLeaseReady(ServerView view, Ready ready, CoreEvent.LeaseReady read) {
        // After a pause inside its cycle, the core may offer a lease that has expired. The node must not use it, which
        // SafetyOracle.onLeaseUsed checks.
        boolean expiredInPause = view.cyclePauseEndNanos.stream().anyMatch(end -> read.untilNanos() - end <= 0);
        if (clocksAreWithinBounds && !expiredInPause) {
            requireFreshIndex("R3", view, read.read(), read.index());
        } else {
            view.commitIndexAtRequest.remove(read.read());
        }
        if (view.leaseTerm != view.ledTerm || read.untilNanos() - view.leaseUntilNanos > 0) {
            view.leaseUntilNanos = read.untilNanos();
        }
        view.leaseTerm = view.ledTerm;
        if (ready.role() == RaftRole.LEADER) {
            requireOwnCommit(view, ready.term());
            if (!expiredInPause) {
                requireNoLaterLeader(view);
            }
        }
    }

    private static void requireFreshIndex(String invariant, ServerView view, long readId, long index) {
        Long committedAtRequest = view.commitIndexAtRequest.remove(readId);
        if (committedAtRequest == null || index < committedAtRequest) {
            throw new Violation(
                    invariant,
                    view.id + " may serve read " + readId + " at " + index + "; at the request, " + committedAtRequest
                            + " was committed");
        }
    }

    private static void requireOwnCommit(ServerView view, long term) {
        if (view.log.termAt(view.commitIndex) != term) {
            throw new Violation(
                    "R2", view.id + " serves reads in term " + term + " before it has committed an entry of that term");
        }
    }

    /** Checks a lease read, after the node has read the state machine or taken a view, and found its lease still valid. */
    void onLeaseRead(ServerView view, long index) {
        if (view.leaseTerm == 0) {
            throw new Violation("R3", view.id + " serves a read by a lease that it never had");
        }
        if (committedLog.size() < index || committedLog.lastCommandUpTo(index) > view.applied) {
            throw new Violation("R3", view.id + " serves a read at " + index + " where it has applied " + view.applied);
        }
        requireNoLaterLeader(view);
    }

    /**
     * No entry of a later term may be committed while a lease holds. A leader that has transferred leadership or
     * stepped down may still serve the reads that were requested while it was leader.
     */
    private void requireNoLaterLeader(ServerView view) {
        boolean holdsLease = view.leads(view.leaseTerm) && !view.transfers.hasSentTimeoutNow(view.leaseTerm);
        if (clocksAreWithinBounds && holdsLease && committedLog.lastCommitTerm() > view.leaseTerm) {
            throw new Violation(
                    "R3",
                    view.id + " reads by its lease of term " + view.leaseTerm
                            + ", although an entry is committed in term " + committedLog.lastCommitTerm());
        }
    }
}
