package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks leadership transfers (section 3.10, ADR 103).
 *
 * <p>The leader keeps accepting commands until the target has replied that it is ready, and gives up if that takes an
 * election timeout. It accepts no commands after sending TimeoutNow (L2). The target must be a voter with the leader's
 * whole log (L4). After TimeoutNow, the leader holds no lease for the rest of the term (R3).
 */
final class TransferRules {

    /** The progress of a pending transfer request. */
    private static final class Pending {
        private final Optional<NodeId> target;
        private final long nanos;
        private boolean isTargetReady; // or any follower, if the request names no target
        private boolean mayAcceptCommands; // a follower was reported gone or unable to serve
        private boolean hasSentTimeoutNow; // in an earlier Ready

        Pending(Optional<NodeId> target, long nanos) {
            this.target = target;
            this.nanos = nanos;
        }

        void onReply(NodeId from, Readiness readiness) {
            isTargetReady |= readiness.canServe() && target.orElse(from).equals(from);
            mayAcceptCommands |= readiness.isUnable();
        }
    }

    private final ServerView view;
    private final long timeoutNanos;
    private final Map<Long, Pending> requests = new TreeMap<>();
    private long nowNanos;
    private long timeoutNowTerm; // the last term in which it sent TimeoutNow
    private long requiredIndex; // the last index that the target must have

    TransferRules(ServerView view, long timeoutNanos) {
        this.view = view;
        this.timeoutNanos = timeoutNanos;
    }

    void clear() {
        requests.clear();
        timeoutNowTerm = 0;
    }

    /** Whether it is still leader and has a transfer request pending. */
    boolean isInProgress() {
        return !requests.isEmpty();
    }

    /** Whether it has sent TimeoutNow in this term. */
    boolean hasSentTimeoutNow(long term) {
        return timeoutNowTerm == term;
    }

    void onStep(Input input) {
        switch (input) {
            case Input.TimePassed time -> nowNanos = time.nowNanos();
            case Input.TransferRequested request ->
                requests.put(request.request(), new Pending(request.target(), nowNanos));
            case Input.Received received
            when received.message() instanceof HeartbeatReply reply ->
                requests.values().forEach(pending -> pending.onReply(reply.from(), received.readiness()));
            case Input.PeerGone _ -> requests.values().forEach(pending -> pending.mayAcceptCommands = true);
            default -> {}
        }
    }

    /** Checks a Ready. Its entries are already in the log, which ended at {@code lastBefore}. */
    void onReady(Ready ready, boolean staysLeader, long lastBefore) {
        boolean hasRequestEnded = false;
        boolean hasServedLease = false;
        boolean hasRefusedCommands = false;
        for (CoreEvent coreEvent : ready.coreEvents()) {
            switch (coreEvent) {
                case CoreEvent.ChangeRefused refused -> hasRequestEnded |= requests.remove(refused.request()) != null;
                case CoreEvent.TransferDone done -> hasRequestEnded |= requests.remove(done.request()) != null;
                case CoreEvent.ProposalsRefused refused ->
                    hasRefusedCommands |= refused.reason() == CoreEvent.Refusal.TRANSFER_IN_PROGRESS;
                default -> hasServedLease |= coreEvent instanceof CoreEvent.LeaseReady;
            }
        }
        if (staysLeader && !hasRequestEnded) {
            for (Pending pending : requests.values()) {
                checkPending(pending, ready, hasRefusedCommands);
            }
        }
        if (hasServedLease && hasSentTimeoutNow(ready.term())) {
            throw new Violation(
                    "R3", view.id + " holds a lease after starting a leadership transfer in term " + ready.term());
        }
        if (ready.role() != RaftRole.LEADER) {
            requests.clear();
        }
        for (Message message : ready.messages()) {
            if (message instanceof TimeoutNow request) {
                if (!hasRequestEnded) {
                    requests.values().forEach(pending -> pending.hasSentTimeoutNow = pending.isTargetReady);
                }
                timeoutNowTerm = request.term();
                requiredIndex = lastIndexRequiredOfTarget(request.term(), lastBefore);
            }
        }
    }

    /**
     * Checks when the leader accepts commands during a transfer. If the target fails, the leader may accept commands
     * again while it seeks another target.
     */
    private void checkPending(Pending pending, Ready ready, boolean hasRefusedCommands) {
        boolean isVoter = view.electorate().membership().voters().contains(view.id);
        boolean overdue = nowNanos - pending.nanos >= timeoutNanos;
        if (!pending.isTargetReady && hasRefusedCommands && isVoter && !view.store().isWitness) {
            throw new Violation("L2", view.id + " refuses commands for a transfer that no follower is ready for");
        }
        if (!pending.isTargetReady && overdue) {
            throw new Violation("L2", view.id + " does not give up a transfer that no follower is ready for");
        }
        if (pending.hasSentTimeoutNow && !pending.mayAcceptCommands && !overdue) {
            requireNoCommands(ready);
        }
    }

    private void requireNoCommands(Ready ready) {
        for (EntryRun run : ready.entries()) {
            if (run.kind() == EntryKind.COMMAND) {
                throw new Violation("L2", view.id + " accepts commands during a leadership transfer, " + run);
            }
        }
    }

    /**
     * The last index that the target must have. It excludes the entries that the same Ready may append after
     * TimeoutNow: the end of a joint phase, or a later leader's entries.
     */
    private long lastIndexRequiredOfTarget(long term, long lastBefore) {
        long index = view.log.last();
        while (index > lastBefore
                && (view.log.memberships().asOf(index).index() == index || view.log.termAt(index) > term)) {
            index--;
        }
        return index;
    }

    /** Checks a TimeoutNow that is about to be sent. */
    void onSent(TimeoutNow request, ServerView target) {
        Electorate electorate = view.electorate();
        // A leader with a full disk goes on after its offer, so the same Ready may append a change that demotes the
        // target.
        boolean isVoter = electorate.membership().voters().contains(target.id)
                || view.log
                        .memberships()
                        .asOf(requiredIndex)
                        .membership()
                        .voters()
                        .contains(target.id);
        boolean isEligible = isVoter
                && (electorate.storeOf(target).holds(requiredIndex, view.log.hashAt(requiredIndex))
                        || target.store().term() > request.term());
        if (!isEligible) {
            throw new Violation(
                    "L4", "the target of " + request + " is not a voter or lacks entries up to " + requiredIndex);
        }
    }
}
