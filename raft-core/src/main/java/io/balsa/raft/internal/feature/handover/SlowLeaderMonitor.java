package io.balsa.raft.internal.feature.handover;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.PeerProgress;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.apply.WorkMeter;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.LagMonitor;
import io.balsa.raft.internal.runtime.consensus.MessageFilter;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.runtime.consensus.Pacer;
import io.balsa.raft.internal.runtime.consensus.ProposalQueue;
import io.balsa.raft.internal.runtime.pacing.ApplyPace;
import io.balsa.raft.internal.runtime.pacing.LagLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Transfers the leadership from a slow state machine to a voter that keeps up (ADR 123). Consensus thread only.
 *
 * <p>A paced leader gives its followers no more than it applies itself, so they keep up whether the leader is slow or the load is high.
 * What differs is their <em>load</em>, the share of the time that they spend applying. Suppose that leader A applies 20 commands a
 * second, and is always busy. If B and C are always busy too, no node can do better. If they are busy for a fifth of the time, they could
 * serve five times as much. Each replica therefore measures its load once per <em>period</em> of {@link LagLimits#lagNanos}, and
 * reports it in its {@link MessageHeader}.
 *
 * <p>The leader acts only once clients suffer. If it has itself taken over from a slow leader, and was slow at once although it kept up as a follower, then
 * the slowness follows the role, and it stays.
 */
public final class SlowLeaderMonitor implements FeatureTask, MessageFilter {
    private static final int MIN_SPEEDUP = 2;

    /** Below these loads, something other than the state machine delays the leader. Groups on a host share their thread. */
    private static final int MIN_LOAD = MessageHeader.FULL_LOAD / 4;

    private static final int MIN_HOSTED_LOAD = MessageHeader.FULL_LOAD / 50;

    /** Pacing never causes a lag of this many periods, so any voter that is current would serve better. */
    private static final int FAR_BEHIND_PERIODS = 3;

    /** A leader that has served its clients promptly in this many periods is not slow because of its role. */
    private static final int PROVING_PERIODS = 3;

    private static final int BACKOFF_PERIODS = 30;
    private static final int MAX_BACKOFF_DOUBLINGS = 4;

    /** What a follower has reported since the leader became slow. */
    private static final class Candidate {
        private boolean replied; // in this period
        private int load; // the highest during betterNanos and this period
        private long betterNanos; // how long the follower has been the better choice
    }

    /** What this leader has seen of its state machine in its term. */
    private static final class Tenure {
        private int promptPeriods;
        private boolean followsSlowLeader;
        private long slowNanos; // the work in slow periods since the last decision
        private long slowEntries;
        private double futileCostNanos; // per entry, at which the slowness was found to follow the role; 0 until then
    }

    private final RaftCore core;
    private final NodeParts parts;
    private final ApplyPace pace;
    private final WorkMeter work;
    private final LagMonitor lag;
    private final Pacer pacer;
    private final Handover handover;
    private final long periodNanos;
    private final long patienceNanos; // how long a voter must have been the better choice

    private long periodStartNanos;
    private long periodStartIndex;
    private long periodStartApplied;
    private long workedNanos;
    private long finishedNanos;
    private long highestLagNanos; // in this period
    private boolean clientsSuffer; // in this period
    private int load;
    private @Nullable Map<NodeId, Candidate> candidates; // null unless this node is a slow leader
    private @Nullable Tenure tenure; // null unless this node leads
    private double followerCostNanos =
            Double.NaN; // per entry, in the last period in which this node applied any as a follower
    private long backoffUntilNanos;
    private int backoffDoublings;

    public SlowLeaderMonitor(
            RaftCore core,
            NodeParts parts,
            ApplyAgent apply,
            LagMonitor lag,
            Pacer pacer,
            Handover handover,
            long nowNanos) {
        this.core = core;
        this.parts = parts;
        pace = apply.pace();
        work = apply.workMeter();
        this.lag = lag;
        this.pacer = pacer;
        this.handover = handover;
        LagLimits limits = LagLimits.of(parts.config());
        periodNanos = limits.lagNanos();
        patienceNanos = limits.stallNanos();
        periodStartNanos = nowNanos;
        backoffUntilNanos = nowNanos;
    }

    /** This replica's load in the last period, as a header reports it. */
    public int load() {
        return load;
    }

    /** Whether this replica gave up its leadership so recently that it should not get it back. Without load it would look healthy. */
    public boolean backsOff(long nowNanos) {
        return nowNanos - backoffUntilNanos < 0;
    }

    @Override
    public boolean admits(Message message, MessageHeader header, FeatureContext context) {
        if (candidates != null && message instanceof HeartbeatReply && message.term() == core.currentTerm()) {
            if (header.readiness() == Readiness.READY
                    && core.membership().voters().contains(message.from())) {
                Candidate candidate = candidates.computeIfAbsent(message.from(), _ -> new Candidate());
                candidate.replied = true;
                candidate.load = Math.max(candidate.load, header.load());
            } else {
                candidates.remove(message.from());
            }
        }
        return true;
    }

    @Override
    public void poll(FeatureContext context) {
        if (core.role() == RaftRole.LEADER && parts.config().transferWhenSlow()) {
            tenure = tenure == null ? new Tenure() : tenure;
            long lagNanos = lag.lagNanos();
            highestLagNanos = Math.max(highestLagNanos, lagNanos);
            if (delaysClients()) {
                candidates = candidates == null ? new TreeMap<>() : candidates;
                clientsSuffer |= pacer.clientsSuffer() || lagNanos >= ProposalQueue.SUFFERING_LAGS * periodNanos;
            }
        } else {
            candidates = null;
            tenure = null;
        }
        if (context.nowNanos() - periodStartNanos >= periodNanos) {
            endPeriod(context.nowNanos());
        }
    }

    private boolean delaysClients() {
        return highestLagNanos >= pace.targetNanos() / 2;
    }

    private void endPeriod(long nowNanos) {
        // The total includes an estimate of unfinished work, so it can fall after a stall.
        long totalNanos = work.workedNanos(core.commitIndex(), nowNanos);
        long nanos = Math.max(0, totalNanos - workedNanos);
        long entries = pace.appliedIndex() - periodStartApplied;
        double share = (double) nanos / (nowNanos - periodStartNanos);
        load = core.commitIndex() == 0
                ? 0
                : Math.min(MessageHeader.FULL_LOAD, 1 + (int) (share * MessageHeader.FULL_LOAD));
        if (tenure != null) {
            endPeriodAsLeader(tenure, nanos, entries, nowNanos);
        } else if (entries > 0) {
            // A transaction that spans two periods must count in the same period as its entries.
            followerCostNanos = (double) (work.finishedNanos() - finishedNanos) / entries;
        }
        finishedNanos = work.finishedNanos();
        workedNanos = totalNanos;
        periodStartNanos = nowNanos;
        periodStartIndex = core.commitIndex();
        periodStartApplied += entries;
        highestLagNanos = 0;
        clientsSuffer = false;
    }

    private void endPeriodAsLeader(Tenure own, long nanos, long entries, long nowNanos) {
        if (own.promptPeriods < PROVING_PERIODS && !own.followsSlowLeader && (entries > 0 || delaysClients())) {
            own.followsSlowLeader = core.followers().stream().anyMatch(peer -> peer.readiness() == Readiness.DRAINING);
        }
        if (candidates != null && delaysClients()) {
            own.slowNanos += nanos;
            own.slowEntries += entries;
            List<NodeId> better = betterVoters(candidates);
            if (!better.isEmpty() && clientsSuffer) {
                boolean outpaced = candidates.values().stream().anyMatch(this::isFaster);
                candidates.clear();
                decide(own, better, outpaced, nowNanos);
            }
        } else {
            candidates = null;
            own.slowNanos = 0;
            own.slowEntries = 0;
            own.promptPeriods = Math.min(PROVING_PERIODS, own.promptPeriods + (entries > 0 ? 1 : 0));
        }
    }

    private List<NodeId> betterVoters(Map<NodeId, Candidate> known) {
        List<NodeId> better = new ArrayList<>();
        for (PeerProgress follower : core.followers()) {
            Candidate candidate = known.get(follower.id());
            if (candidate != null) {
                boolean keepsUp = candidate.replied && follower.matchIndex() >= periodStartIndex;
                candidate.replied = false;
                candidate.betterNanos += periodNanos;
                if (!keepsUp || !(isBetter(candidate) || awaitsThread())) {
                    known.remove(follower.id());
                } else if (candidate.betterNanos >= patienceNanos && isBetter(candidate)) {
                    better.add(follower.id());
                }
            }
        }
        return better;
    }

    /** On a crowded host a group may get no turn in a period, which then shows no load. */
    private boolean awaitsThread() {
        return pace.sharesThread() && highestLagNanos >= periodNanos;
    }

    private boolean isBetter(Candidate candidate) {
        boolean loaded = load >= (pace.sharesThread() ? MIN_HOSTED_LOAD : MIN_LOAD);
        if (highestLagNanos >= FAR_BEHIND_PERIODS * periodNanos) {
            return loaded || pace.sharesThread();
        }
        return loaded && isFaster(candidate);
    }

    private boolean isFaster(Candidate candidate) {
        return candidate.load != 0 && MIN_SPEEDUP * candidate.load <= load;
    }

    /** @param outpaced whether a voter applies the same commands faster. If none does, queries or callbacks have delayed this leader */
    private void decide(Tenure own, List<NodeId> better, boolean outpaced, long nowNanos) {
        double costNanos = (double) own.slowNanos / Math.max(1, own.slowEntries);
        own.slowNanos = 0;
        own.slowEntries = 0;
        boolean slowSinceTransfer = own.followsSlowLeader && own.promptPeriods < PROVING_PERIODS;
        boolean followsRole = !outpaced || costNanos > MIN_SPEEDUP * followerCostNanos;
        if (own.futileCostNanos == 0 && slowSinceTransfer && followsRole) {
            own.futileCostNanos = Math.max(1, costNanos);
            parts.log()
                    .warn(
                            "applies commands slowly since it took over from a slow leader, and stays the leader because another"
                                    + " transfer would not help; look for work that only the leader does");
        }
        if (costNanos >= MIN_SPEEDUP * own.futileCostNanos) {
            handOver(better, nowNanos);
        }
    }

    private void handOver(List<NodeId> better, long nowNanos) {
        parts.log()
                .warn(
                        "applies commands too slowly (lag {} ms) and offers its leadership to {}, which can keep up; check this server's state machine, disk and CPU",
                        TimeUnit.NANOSECONDS.toMillis(highestLagNanos),
                        NodeLog.named(better));
        handover.offerTo(better);
        if (!lag.isReplaying()) { // a replay ends by itself
            long firstNanos = BACKOFF_PERIODS * periodNanos;
            if (nowNanos - backoffUntilNanos >= firstNanos << MAX_BACKOFF_DOUBLINGS) {
                backoffDoublings = 0;
            }
            backoffUntilNanos = nowNanos + (firstNanos << backoffDoublings);
            backoffDoublings = Math.min(MAX_BACKOFF_DOUBLINGS, backoffDoublings + 1);
        }
    }

    @Override
    public boolean isSteady() {
        return candidates == null;
    }

    @Override
    public boolean hasWork() {
        return false;
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        return deadlineNanos;
    }
}
