package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.Notice;
import io.balsa.raft.core.Readiness;
import io.balsa.raft.core.Ready;
import io.balsa.raft.message.HeartbeatReply;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.TimeoutNow;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks leadership transfers (section 3.10, ADR 103). A leader refuses commands for a transfer only after its target
 * has replied that it can serve, gives up if that takes an election timeout, and accepts no commands once it has asked
 * the target (L2). It asks a voter that has all of its log (L4), and from then on it has no lease in this term (R3).
 */
final class TransferRules {

    /** A request that has not ended, and what has happened since it was made. */
    private static final class Pending {
        private final Optional<NodeId> target;
        private final long nanos;
        private boolean answered; // the target, or any follower if none is named, has replied as able to serve
        private boolean mayResume; // a follower was reported gone or unable
        private boolean asked; // before the last Ready

        Pending(Optional<NodeId> target, long nanos) {
            this.target = target;
            this.nanos = nanos;
        }

        void onReply(NodeId from, Readiness readiness) {
            answered |= readiness.canServe() && target.orElse(from).equals(from);
            mayResume |= readiness == Readiness.UNABLE;
        }
    }

    private final ServerView view;
    private final long timeoutNanos;
    private final Map<Long, Pending> wanted = new TreeMap<>();
    private long nowNanos;
    private long handedOverTerm; // the last term in which it sent TimeoutNow
    private long mustHave; // the last index that the target must have

    TransferRules(ServerView view, long timeoutNanos) {
        this.view = view;
        this.timeoutNanos = timeoutNanos;
    }

    void clear() {
        wanted.clear();
        handedOverTerm = 0;
    }

    /** Whether it is still leader and has a transfer request pending. */
    boolean isUnderWay() {
        return !wanted.isEmpty();
    }

    /** Whether it has sent TimeoutNow in this term. */
    boolean hasHandedOver(long term) {
        return handedOverTerm == term;
    }

    void onStep(Input input) {
        if (input instanceof Input.TimePassed time) {
            nowNanos = time.nowNanos();
        } else if (input instanceof Input.TransferRequested request) {
            wanted.put(request.request(), new Pending(request.target(), nowNanos));
        } else if (input instanceof Input.Received received && received.message() instanceof HeartbeatReply reply) {
            wanted.values().forEach(pending -> pending.onReply(reply.from(), received.readiness()));
        } else if (input instanceof Input.PeerGone) {
            wanted.values().forEach(pending -> pending.mayResume = true);
        }
    }

    /** Checks a Ready. Its entries are already in the log, which ended at {@code lastBefore}. */
    void onReady(Ready ready, boolean stillLeads, long lastBefore) {
        boolean ended = false;
        boolean leased = false;
        boolean paused = false;
        for (Notice notice : ready.notices()) {
            if (notice instanceof Notice.ChangeRefused refused) {
                ended |= wanted.remove(refused.request()) != null;
            } else if (notice instanceof Notice.TransferDone done) {
                ended |= wanted.remove(done.request()) != null;
            } else if (notice instanceof Notice.ProposalsRefused refused) {
                paused |= refused.reason() == Notice.Refusal.TRANSFER_IN_PROGRESS;
            } else {
                leased |= notice instanceof Notice.LeaseReady;
            }
        }
        if (stillLeads && !ended) {
            for (Pending pending : wanted.values()) {
                checkPause(pending, ready, paused);
            }
        }
        if (leased && hasHandedOver(ready.term())) {
            throw new Violation(
                    "R3", view.id + " holds a lease after starting a leadership transfer in term " + ready.term());
        }
        if (ready.role() != RaftRole.LEADER) {
            wanted.clear();
        }
        for (Message message : ready.messages()) {
            if (message instanceof TimeoutNow request) {
                if (!ended) {
                    wanted.values().forEach(pending -> pending.asked = pending.answered);
                }
                handedOverTerm = request.term();
                mustHave = endOfCommands(request.term(), lastBefore);
            }
        }
    }

    /** A failed transfer may be followed by a new search, during which commands are accepted again. */
    private void checkPause(Pending pending, Ready ready, boolean paused) {
        boolean votes = view.electorate().membership().voters().contains(view.id);
        boolean overdue = nowNanos - pending.nanos >= timeoutNanos;
        if (!pending.answered && paused && votes) {
            throw new Violation("L2", view.id + " refuses commands for a transfer that no follower is ready for");
        }
        if (!pending.answered && overdue) {
            throw new Violation("L2", view.id + " does not give up a transfer that no follower is ready for");
        }
        if (pending.asked && !pending.mayResume && !overdue) {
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
     * Excludes the entries that may be appended after TimeoutNow: the end of a joint phase, or a later leader's
     * entries.
     */
    private long endOfCommands(long term, long lastBefore) {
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
        boolean isFit = electorate.membership().voters().contains(target.id)
                && (electorate.seatOf(target).holds(mustHave, view.log.hashAt(mustHave))
                        || target.store().term() > request.term());
        if (!isFit) {
            throw new Violation("L4", request + ", which is not a voter or lacks entries up to " + mustHave);
        }
    }
}
