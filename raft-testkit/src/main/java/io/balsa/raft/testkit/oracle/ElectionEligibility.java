package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Ready;
import io.balsa.raft.message.PreVoteReply;
import io.balsa.raft.message.RequestVoteReply;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks whether one incarnation of a server may campaign and vote. It may be bound by a leader's lease, have a slow
 * disk, have lost its vote record, or have learned of its removal. No rule limits the election timer of a server that
 * may not campaign.
 */
final class ElectionEligibility {

    /** A Ready that has something to write. */
    private record Given(long number, long nanos) {}

    private final ServerView view;
    private final NodeId self;
    private final Limits limits;
    private final Deque<Given> unfinished = new ArrayDeque<>();
    private long nowNanos;
    private long heardNanos; // upper bound on the last leader contact, or else on the start time
    private long surelyHeardNanos; // lower bound on the same time
    private boolean isRemoved;
    private boolean isWhole; // it has all its durable entries, or a leader confirmed that the lost ones are not needed
    private boolean isFull;
    private long handedOverNanos; // when a leadership transfer was last in progress
    private boolean handsOver;

    ElectionEligibility(ServerView view, Limits limits) {
        this.view = view;
        self = view.id;
        this.limits = limits;
    }

    /** Records a start that happened between {@code earliestNanos} and {@code nanos}. */
    void begin(long nanos, long earliestNanos) {
        nowNanos = nanos;
        heardNanos = nanos;
        surelyHeardNanos = earliestNanos;
    }

    void heardLeader() {
        heardNanos = nowNanos;
        surelyHeardNanos = nowNanos;
        isRemoved = false;
    }

    void onStep(RaftCore core, Input input) {
        if (input instanceof Input.TimePassed time) {
            nowNanos = time.nowNanos();
            handedOverNanos = view.transfers.isUnderWay() ? nowNanos : handedOverNanos;
        } else if (input instanceof Input.Persisted persisted) {
            while (!unfinished.isEmpty() && unfinished.peek().number <= persisted.number()) {
                unfinished.remove();
            }
        } else if (input instanceof Input.DiskSpaceChanged disk) {
            isFull = !disk.hasSpace();
        } else if (input instanceof Input.TransferRequested) {
            handsOver = true;
            handedOverNanos = nowNanos;
        } else if (input instanceof Input.Received received && received.message() instanceof PreVoteReply reply) {
            onRemovalNotice(core, reply.removedAt());
        } else if (input instanceof Input.Received received && received.message() instanceof RequestVoteReply reply) {
            onRemovalNotice(core, reply.removedAt());
        }
    }

    /** Records a notice that a membership without this server was committed at this index. */
    private void onRemovalNotice(RaftCore core, long removedAt) {
        isRemoved |= removedAt > 0 && removedAt >= core.membershipIndex();
    }

    void onReady(Ready ready) {
        if (ready.mustSync()) {
            unfinished.add(new Given(ready.number(), nowNanos));
        }
    }

    boolean hasSlowDisk() {
        return !unfinished.isEmpty() && nowNanos - unfinished.peek().nanos >= limits.sync();
    }

    /** Whether it lost durable entries to corruption and has not been repaired in this incarnation. */
    boolean isUnderRepair(RaftCore core) {
        LogPosition last = new LogPosition(core.lastIndex(), core.termAt(core.lastIndex()));
        isWhole |= last.isAtLeastAsUpToDateAs(view.promised);
        // Only the core knows when a repair of unknown extent ends. StoreView.finishRepair checks its decision.
        isWhole |= view.promised.index() == Long.MAX_VALUE && !core.isUnderRepair();
        return !isWhole;
    }

    private boolean hasLostStore(RaftCore core) {
        long known = core.membership().storeOf(self);
        long store = view.store().id;
        return known != 0 && store != 0 && known != store;
    }

    static boolean isOnlyVoter(RaftCore core) {
        Membership membership = core.membership();
        return !membership.isJoint() && membership.voters().size() == 1 && membership.isVoter(core.self());
    }

    /** Whether a leader's lease certainly still rests on this server's replies. */
    boolean isBound(RaftCore core) {
        return isBoundSince(surelyHeardNanos) && !isOnlyVoter(core);
    }

    /** Even a sole voter may still be bound to the leader of an earlier, larger membership. */
    private boolean isBoundSince(long nanos) {
        return limits.lease() > 0 && nowNanos - nanos < limits.timeout();
    }

    /** Whether it may accept a leadership transfer. */
    boolean mayTakeOver(RaftCore core) {
        return isIntact(core) && !isFull;
    }

    private boolean isIntact(RaftCore core) {
        return core.membership().isVoter(self) && !hasLostStore(core) && !isUnderRepair(core) && !hasSlowDisk();
    }

    /** Whether it must campaign when its timer expires. */
    boolean mustCampaign(RaftCore core) {
        return isIntact(core) && (!isFull || isOnlyVoter(core)) && !isRemoved && !isBoundSince(heardNanos);
    }

    /** Whether the core has a deadline at this time other than its election timer. */
    boolean hasDeadlineAt(long nanos) {
        boolean waitsForSuccessor = handsOver && nowNanos - handedOverNanos < 4 * limits.timeout();
        return waitsForSuccessor || (!unfinished.isEmpty() && nanos == unfinished.peek().nanos + limits.sync());
    }
}
