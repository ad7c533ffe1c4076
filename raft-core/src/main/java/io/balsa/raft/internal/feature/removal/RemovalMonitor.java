package io.balsa.raft.internal.feature.removal;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RemovalInquiry;
import io.balsa.raft.internal.core.message.RemovalReply;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.LearnerLinks;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds out from the peers whether this replica was removed (ADR 102). The replica's own log may never show the
 * removal. Runs on the consensus thread, except where noted.
 *
 * <p>Every reply to a vote or pre-vote says whether the sender's committed membership lacks the receiver. A replica
 * that does not campaign sends a {@link RemovalInquiry} instead.
 */
public final class RemovalMonitor implements FeatureTask, MessageFilter {

    private static final int CHECK_TIMEOUTS = 3; // longer than a follower takes to notice a dead leader
    private static final int FIRST_PAUSE_TIMEOUTS = 2;
    private static final int LONGEST_PAUSE_TIMEOUTS = 32;

    /** A check of whether this replica may be deleted. Only replies to this check's own inquiries count. */
    private static final class Check {
        private final SortedMap<NodeId, Long> removedAt = new TreeMap<>();
        private final long nonce;
        private final long deadlineNanos;
        private long repeatNanos;

        Check(long nonce, long nowNanos, long deadlineNanos) {
            this.nonce = nonce;
            this.deadlineNanos = deadlineNanos;
            repeatNanos = nowNanos;
        }
    }

    private final RaftCore core;
    private final Sender sender;
    private final long timeoutNanos;
    private final long intervalNanos;
    /** The futures of retire, until their check ends. */
    private final Inbox<CompletableFuture<Boolean>> requests = new Inbox<>();

    private @Nullable Check check;
    private volatile boolean obsolete;
    private volatile boolean stopped;
    private long reportedAt; // the membership index of the latest removal that a peer has reported
    private boolean retired;
    private long pauseNanos; // the pause between inquiries; 0 while no inquiry is due
    private long inquiryNanos;
    private int turn;

    public RemovalMonitor(RaftCore core, Sender sender, RaftConfig config) {
        this.core = core;
        this.sender = sender;
        timeoutNanos = config.electionTimeout().toNanos();
        intervalNanos = config.heartbeatInterval().toNanos();
    }

    /**
     * Whether a peer has reported this replica's removal, and no leader has contacted the replica since. Called by any
     * thread.
     */
    public boolean isObsolete() {
        return obsolete;
    }

    /**
     * Checks whether the group can do without this replica. If so, the replica takes no more messages, so that no
     * leader starts to rely on the replica before it is stopped. Called by any thread, which must then ask the
     * consensus agent for a full cycle.
     *
     * @return completes on the consensus thread
     */
    public CompletableFuture<Boolean> retire() {
        CompletableFuture<Boolean> future = new CompletableFuture<>();
        requests.put(future);
        if (stopped) {
            stop();
        }
        return future;
    }

    /** Notes what a message says about this replica. */
    @Override
    public boolean admits(Message message, MessageHeader header, FeatureContext context) {
        if (message instanceof RemovalReply reply) {
            if (check != null && reply.nonce() == check.nonce) {
                check.removedAt.merge(reply.from(), reply.removedAt(), Math::max);
            }
            onReport(reply.removedAt());
            return false;
        }
        if (message instanceof PreVoteReply reply) {
            onReport(reply.removedAt());
        } else if (message instanceof RequestVoteReply reply) {
            onReport(reply.removedAt());
        }
        return !retired;
    }

    /**
     * Handles a peer's report that this replica is not a member. An empty joining replica ignores the report: peers
     * report every joining replica as a non-member, but this replica is only waiting to be added.
     */
    private void onReport(long removedAt) {
        if (core.leader().isEmpty() && !isJoining() && core.provesRemoval(removedAt)) {
            reportedAt = Math.max(reportedAt, removedAt);
            obsolete = true;
        }
    }

    private boolean isJoining() {
        return core.lastIndex() == 0 && !core.membership().contains(core.self());
    }

    @Override
    public void poll(FeatureContext context) {
        if (obsolete && (core.leader().isPresent() || !core.provesRemoval(reportedAt))) {
            obsolete = false;
        }
    }

    @Override
    public boolean isSteady() {
        return !obsolete && !retired;
    }

    @Override
    public boolean hasWork() {
        return false;
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        return deadlineNanos;
    }

    /**
     * The feature task that sends the inquiries. Only hosted and self-managed replicas run this feature task, and only hosted replicas
     * can be deleted.
     */
    public FeatureTask inquiries() {
        return new Inquiries();
    }

    /**
     * Sends inquiries at growing intervals while this replica has no leader and does not campaign. A voter that
     * campaigns needs no inquiry, because the replies to its campaign report a removal.
     */
    private void inquireIfSilent(long nowNanos) {
        boolean silent = core.leader().isEmpty() && (core.role() == RaftRole.LEARNER || core.isUnderRepair());
        if (!silent || obsolete || isJoining()) {
            pauseNanos = 0;
        } else if (pauseNanos == 0) {
            pauseNanos = FIRST_PAUSE_TIMEOUTS * timeoutNanos;
            inquiryNanos = nowNanos + pauseNanos;
        } else if (nowNanos - inquiryNanos >= 0) {
            inquire(RemovalInquiry.nonceOf(0), LearnerLinks.contacts(core.membership(), core.self(), turn++));
            inquiryNanos = nowNanos + pauseNanos;
            pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_TIMEOUTS * timeoutNanos);
        }
    }

    private void advance(Check running, long nowNanos) {
        boolean late = nowNanos - running.deadlineNanos >= 0;
        if (retired || isReportedRemoved(running) || (late && isRemovedAsFarAsKnown(running))) {
            retired = true;
            finish(true);
        } else if (late || isStaying(running)) {
            finish(false);
        } else if (nowNanos - running.repeatNanos >= 0) {
            inquire(running.nonce, core.membership().members().keySet());
            running.repeatNanos = nowNanos + intervalNanos;
        }
    }

    private void finish(boolean removed) {
        check = null;
        requests.takeAll().forEach(request -> request.complete(removed));
    }

    /**
     * Whether the replies prove this replica's removal. If the replica has a leader, only the leader's reply counts:
     * the leader may be adding the replica again, and a follower may not know that yet.
     */
    private boolean isReportedRemoved(Check running) {
        // A joining replica does not know which seed is the leader, so all seeds must report the removal.
        if (core.leader().isEmpty() && isJoining()) {
            return core.membership().members().keySet().stream()
                    .allMatch(seed -> core.provesRemoval(running.removedAt.getOrDefault(seed, 0L)));
        }
        return core.leader().isPresent()
                ? core.provesRemoval(
                        running.removedAt.getOrDefault(core.leader().get(), 0L))
                : running.removedAt.values().stream().anyMatch(core::provesRemoval);
    }

    /**
     * Decides from the replica's own knowledge when the check has timed out, provided that no peer has contradicted the
     * removal.
     */
    private boolean isRemovedAsFarAsKnown(Check running) {
        boolean byOwnLog = !core.membership().contains(core.self()) && core.membershipIndex() <= core.commitIndex();
        return core.leader().isEmpty() && !running.removedAt.containsValue(0L) && (obsolete || byOwnLog);
    }

    /** Whether neither this replica nor its leader knows of a removal, so that there is nothing to wait for. */
    private boolean isStaying(Check running) {
        Membership membership = core.membership();
        NodeId self = core.self();
        return (membership.voters().contains(self) || membership.learners().contains(self))
                && core.leader()
                        .filter(leader -> leader.equals(self) || running.removedAt.containsKey(leader))
                        .isPresent();
    }

    private void inquire(long nonce, Set<NodeId> members) {
        Set<NodeId> peers = new TreeSet<>(members);
        core.leader().ifPresent(peers::add);
        peers.remove(core.self());
        peers.forEach(peer -> sender.send(new RemovalInquiry(core.self(), peer, nonce)));
        sender.flush();
    }

    /** Fails the waiting checks. Also called by other threads. */
    @Override
    public void stop() {
        stopped = true;
        NodeStoppedException failure = new NodeStoppedException("the node has stopped");
        requests.takeAll().forEach(request -> request.completeExceptionally(failure));
    }

    private final class Inquiries implements FeatureTask {

        @Override
        public void poll(FeatureContext context) {
            long nowNanos = context.nowNanos();
            inquireIfSilent(nowNanos);
            if (hasWork()) {
                check = new Check(RemovalInquiry.nonceOf(nowNanos), nowNanos, nowNanos + CHECK_TIMEOUTS * timeoutNanos);
            }
            if (check != null) {
                advance(check, nowNanos);
            }
        }

        @Override
        public boolean isSteady() {
            return check == null && pauseNanos == 0;
        }

        @Override
        public boolean hasWork() {
            return check == null && !requests.isEmpty();
        }

        @Override
        public long earlierDeadline(long deadlineNanos) {
            long earliest = check != null && check.repeatNanos - deadlineNanos < 0 ? check.repeatNanos : deadlineNanos;
            return pauseNanos != 0 && inquiryNanos - earliest < 0 ? inquiryNanos : earliest;
        }
    }
}
