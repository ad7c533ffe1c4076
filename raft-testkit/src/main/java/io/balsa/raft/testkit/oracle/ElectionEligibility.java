package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks whether one incarnation of a server may campaign and vote. It must not campaign while it is bound by a
 * leader's lease, has a slow or full disk, has lost its store or entries, or knows of its removal. {@link
 * ElectionRules} does not limit the election timer of such a server.
 */
final class ElectionEligibility {

    private static final int YIELD_TIMEOUTS = 6;

    /** A Ready whose writes are not durable yet, and the time at which it was produced. */
    private record PendingWrite(long number, long nanos, boolean hasHardState) {}

    private final ServerView view;
    private final NodeId self;
    private final TimeLimits limits;
    private final Deque<PendingWrite> pendingWrites = new ArrayDeque<>();
    private long nowNanos;
    private long diskProgressNanos; // when the disk last completed a write, or stopped being idle
    // Bounds on the time of the last contact with a leader. The server's start counts as a contact.
    private long latestContactNanos;
    private long earliestContactNanos;
    private boolean isRemoved;
    private boolean isLogComplete; // the log is at least as up-to-date as it was before any corruption
    private boolean isDiskFull;
    private long lastTransferNanos; // when a leadership transfer was last in progress
    private boolean hasRequestedTransfer;
    private boolean wasLeader; // before the last step
    private long commitIndex;
    private long commitProgressNanos; // when it last committed, had nothing to commit, or did not lead
    private long yieldsUntilNanos;

    ElectionEligibility(ServerView view, TimeLimits limits) {
        this.view = view;
        self = view.id;
        this.limits = limits;
    }

    /** Records a start that happened between {@code earliestNanos} and {@code nanos}. */
    void onStart(long nanos, long earliestNanos) {
        nowNanos = nanos;
        latestContactNanos = nanos;
        earliestContactNanos = earliestNanos;
        yieldsUntilNanos = nanos;
    }

    void onLeaderContact() {
        latestContactNanos = nowNanos;
        earliestContactNanos = nowNanos;
        yieldsUntilNanos = nowNanos;
        isRemoved = false;
    }

    void onStep(RaftCore core, Input input) {
        watchCommits(core);
        switch (input) {
            case Input.TimePassed time -> {
                nowNanos = time.nowNanos();
                lastTransferNanos = view.transfers.isInProgress() ? nowNanos : lastTransferNanos;
            }
            case Input.Persisted persisted -> {
                while (!pendingWrites.isEmpty() && pendingWrites.peek().number <= persisted.number()) {
                    pendingWrites.remove();
                    diskProgressNanos = nowNanos;
                }
            }
            case Input.DiskSpaceChanged disk -> isDiskFull = !disk.hasSpace();
            case Input.TransferRequested _ -> {
                hasRequestedTransfer = true;
                lastTransferNanos = nowNanos;
            }
            case Input.Received received
            when received.message() instanceof PreVoteReply reply -> onRemovalNotice(core, reply.removedAt());
            case Input.Received received
            when received.message() instanceof RequestVoteReply reply -> onRemovalNotice(core, reply.removedAt());
            default -> {}
        }
    }

    /** A leader that steps down after committing nothing for two slow syncs may let the others lead first (ADR 160). */
    private void watchCommits(RaftCore core) {
        boolean isLeader = core.role() == RaftRole.LEADER;
        if (wasLeader && !isLeader && nowNanos - commitProgressNanos >= 2 * limits.maxSyncNanos()) {
            yieldsUntilNanos = nowNanos + YIELD_TIMEOUTS * limits.timeoutNanos();
        }
        if (!isLeader || core.commitIndex() != commitIndex || core.commitIndex() == core.lastIndex()) {
            commitProgressNanos = nowNanos;
        }
        wasLeader = isLeader;
        commitIndex = core.commitIndex();
    }

    /** Records a core event that a membership without this server was committed at this index. */
    private void onRemovalNotice(RaftCore core, long removedAt) {
        isRemoved |= removedAt > 0 && removedAt >= core.membershipIndex();
    }

    void onReady(Ready ready) {
        if (ready.mustSync()) {
            diskProgressNanos = pendingWrites.isEmpty() ? nowNanos : diskProgressNanos;
            pendingWrites.add(
                    new PendingWrite(ready.number(), nowNanos, ready.hardState().isPresent()));
        }
    }

    /** Whether its term or vote has waited for the disk for more than an eighth of an election timeout. */
    boolean isVotingSlowly() {
        for (PendingWrite write : pendingWrites) {
            if (write.hasHardState) {
                return nowNanos - write.nanos > limits.timeoutNanos() / 8;
            }
        }
        return false;
    }

    boolean hasSlowDisk() {
        return !pendingWrites.isEmpty() && nowNanos - diskProgressNanos >= limits.maxSyncNanos();
    }

    /** Whether it lost durable entries and has not been repaired in this incarnation. */
    boolean isUnderRepair(RaftCore core) {
        LogPosition last = new LogPosition(core.lastIndex(), core.termAt(core.lastIndex()));
        isLogComplete |= last.isAtLeastAsUpToDateAs(view.promisedEnd);
        // Only the core knows when a repair of unknown extent ends. StoreView.finishRepair checks its decision.
        isLogComplete |= view.promisedEnd.index() == Long.MAX_VALUE && !core.isUnderRepair();
        return !isLogComplete || (view.losses.mayBeginRepair() && core.isUnderRepair());
    }

    /** Whether its log names another store, or none although the store may have replaced a lost one. */
    private boolean hasLostStore(RaftCore core) {
        long recordedStore = core.membershipIndex() == 0
                ? view.log.storeOf(self)
                : core.membership().storeOf(self);
        long store = view.store().id;
        return recordedStore == 0 ? view.isMarked && core.lastIndex() > 0 : store != 0 && recordedStore != store;
    }

    static boolean isOnlyVoter(RaftCore core) {
        Membership membership = core.membership();
        return !membership.isJoint() && membership.voters().size() == 1 && membership.isVoter(core.self());
    }

    /**
     * Whether the server replied to a leader so recently that the leader may hold a lease. The server must then not
     * vote.
     */
    boolean isBoundByLease(RaftCore core) {
        return isBoundSince(earliestContactNanos) && !isOnlyVoter(core);
    }

    /**
     * Whether a lease that began at this time may still hold. This applies even to a sole voter, whose earlier
     * membership may have had another leader.
     */
    private boolean isBoundSince(long nanos) {
        return limits.leaseNanos() > 0 && nowNanos - nanos < limits.timeoutNanos();
    }

    /** Whether it may accept a leadership transfer. */
    boolean mayAcceptTransfer(RaftCore core) {
        return isHealthyVoter(core) && !isDiskFull;
    }

    private boolean isHealthyVoter(RaftCore core) {
        return core.membership().isVoter(self) && !hasLostStore(core) && !isUnderRepair(core) && !hasSlowDisk();
    }

    /** Whether it must campaign when its timer expires. */
    boolean mustCampaign(RaftCore core) {
        return isHealthyVoter(core)
                && (!isDiskFull || isOnlyVoter(core))
                && !isRemoved
                && !isVotingSlowly()
                && nowNanos - yieldsUntilNanos >= 0
                && !(core.lastIndex() == 0 && waitsWhileEmpty(core))
                && !isBoundSince(latestContactNanos);
    }

    /** A sole voter first asks its learners, and then campaigns without its timer. */
    private boolean waitsWhileEmpty(RaftCore core) {
        return view.awaitsBootstrap
                || view.store().isWitness
                || (isOnlyVoter(core) && !core.membership().learners().isEmpty());
    }

    /** Whether a timer other than the election timer explains a deadline at this time. */
    boolean hasOtherDeadlineAt(long nanos) {
        boolean waitsForSuccessor = hasRequestedTransfer && nowNanos - lastTransferNanos < 4 * limits.timeoutNanos();
        return waitsForSuccessor || (!pendingWrites.isEmpty() && nanos == diskProgressNanos + limits.maxSyncNanos());
    }
}
