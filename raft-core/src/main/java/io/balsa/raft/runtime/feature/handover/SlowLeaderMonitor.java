package io.balsa.raft.runtime.feature.handover;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.PeerProgress;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Readiness;
import io.balsa.raft.message.HeartbeatReply;
import io.balsa.raft.message.Message;
import io.balsa.raft.runtime.agent.NodeParts;
import io.balsa.raft.runtime.apply.ApplyPace;
import io.balsa.raft.runtime.consensus.Cycle;
import io.balsa.raft.runtime.consensus.Duty;
import io.balsa.raft.runtime.consensus.LagMonitor;
import io.balsa.raft.runtime.consensus.MessageFilter;
import io.balsa.raft.runtime.consensus.Pacer;
import io.balsa.raft.runtime.consensus.Stamp;
import io.balsa.raft.runtime.health.Watchdog;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Transfers the leadership from a slow state machine to a voter that keeps up (ADR 123). Consensus thread only.
 *
 * <p>A paced leader gives its followers no more than it applies itself, so they keep up whether the leader is slow or the load is high.
 * What differs is their <em>load</em>, the share of the time that they spend applying. Suppose that leader A applies 20 commands a
 * second, and is always busy. If B and C are always busy too, no node can do better. If they are busy for a fifth of the time, they could
 * serve five times as much. Each replica therefore measures its load once per election timeout, and reports it in its {@link Stamp}.
 */
public final class SlowLeaderMonitor implements Duty, MessageFilter {
    private static final int MIN_SPEEDUP = 2;

    /** Below these loads, something other than the state machine delays the leader. Groups on a host share their thread. */
    private static final int MIN_LOAD = Stamp.FULL_LOAD / 4;

    private static final int MIN_HOSTED_LOAD = Stamp.FULL_LOAD / 50;

    /** Pacing never causes a lag of this many election timeouts, so any voter that is current would serve better. */
    private static final int FAR_BEHIND_TIMEOUTS = 3;

    private static final int BACKOFF_TIMEOUTS = 30;
    private static final int MAX_BACKOFF_DOUBLINGS = 4;

    /** What a follower has reported since the leader became slow. */
    private static final class Candidate {
        private boolean replied; // in this period
        private int load; // the highest during betterNanos and this period
        private long betterNanos; // how long the follower has been the better choice
    }

    private final RaftCore core;
    private final NodeParts parts;
    private final ApplyPace pace;
    private final LagMonitor lag;
    private final Pacer pacer;
    private final long timeoutNanos;
    private final long patienceNanos;

    private long periodStartNanos;
    private long periodStartIndex;
    private long workedNanos;
    private long highestLagNanos; // in this period
    private int load;
    private @Nullable Map<NodeId, Candidate> candidates; // null unless this node is a slow leader
    private @Nullable NodeId successor; // chosen, while the waiting commands are appended
    private long backoffUntilNanos;
    private int backoffDoublings;

    /** @param patienceNanos how long a voter must have been the better choice */
    public SlowLeaderMonitor(
            RaftCore core,
            NodeParts parts,
            ApplyPace pace,
            LagMonitor lag,
            Pacer pacer,
            long patienceNanos,
            long nowNanos) {
        this.core = core;
        this.parts = parts;
        this.pace = pace;
        this.lag = lag;
        this.pacer = pacer;
        this.patienceNanos = patienceNanos;
        timeoutNanos = parts.config().electionTimeout().toNanos();
        periodStartNanos = nowNanos;
        backoffUntilNanos = nowNanos;
    }

    /** This replica's load in the last period, as a stamp reports it. */
    public int load() {
        return load;
    }

    /** Whether this replica gave up its leadership so recently that it should not get it back. Without load it would look healthy. */
    public boolean backsOff(long nowNanos) {
        return nowNanos - backoffUntilNanos < 0;
    }

    @Override
    public boolean admits(Message message, Stamp stamp, Cycle cycle) {
        if (candidates != null && message instanceof HeartbeatReply && message.term() == core.currentTerm()) {
            if (stamp.readiness() == Readiness.READY
                    && core.membership().voters().contains(message.from())) {
                Candidate candidate = candidates.computeIfAbsent(message.from(), id -> new Candidate());
                candidate.replied = true;
                candidate.load = Math.max(candidate.load, stamp.load());
            } else {
                candidates.remove(message.from());
            }
        }
        return true;
    }

    @Override
    public void poll(Cycle cycle) {
        if (core.role() == RaftRole.LEADER) {
            highestLagNanos = Math.max(highestLagNanos, lag.lagNanos());
            if (candidates == null && delaysClients()) {
                candidates = new TreeMap<>();
            }
        } else {
            candidates = null;
            successor = null;
        }
        if (cycle.nowNanos() - periodStartNanos >= timeoutNanos) {
            endPeriod(cycle.nowNanos());
        }
        if (successor != null && pacer.drain()) {
            cycle.step(new Input.TransferRequested(Watchdog.OWN_REQUEST, Optional.of(successor)));
            cycle.dispatch();
            successor = null;
        }
    }

    private boolean delaysClients() {
        return highestLagNanos >= pace.targetNanos() / 2;
    }

    private void endPeriod(long nowNanos) {
        // The total includes an estimate of unfinished work, so it can fall after a stall.
        long totalNanos = pace.workedNanos(core.commitIndex(), nowNanos);
        double share = (double) Math.max(0, totalNanos - workedNanos) / (nowNanos - periodStartNanos);
        load = core.commitIndex() == 0 ? 0 : Math.min(Stamp.FULL_LOAD, 1 + (int) (share * Stamp.FULL_LOAD));
        if (candidates != null && delaysClients()) {
            compare(candidates, nowNanos);
        } else {
            candidates = null;
        }
        workedNanos = totalNanos;
        periodStartNanos = nowNanos;
        periodStartIndex = core.commitIndex();
        highestLagNanos = 0;
    }

    private void compare(Map<NodeId, Candidate> known, long nowNanos) {
        List<NodeId> better = new ArrayList<>();
        for (PeerProgress follower : core.followers()) {
            Candidate candidate = known.get(follower.id());
            if (candidate != null) {
                boolean keepsUp = candidate.replied && follower.matchIndex() >= periodStartIndex;
                candidate.replied = false;
                candidate.betterNanos += timeoutNanos;
                if (!keepsUp || !(isBetter(candidate) || awaitsThread())) {
                    known.remove(follower.id());
                } else if (candidate.betterNanos >= patienceNanos && isBetter(candidate)) {
                    better.add(follower.id());
                }
            }
        }
        if (!better.isEmpty()) {
            // The log's length breaks ties, which spreads a host's groups over the voters.
            Collections.rotate(better, (int) (core.lastIndex() % better.size()));
            choose(Collections.max(better, Comparator.comparingInt(core.membership()::priorityOf)), nowNanos);
            known.clear();
        }
    }

    /** On a crowded host a group may get no turn in a period, which then shows no load. */
    private boolean awaitsThread() {
        return pace.sharesThread() && highestLagNanos >= timeoutNanos;
    }

    private boolean isBetter(Candidate candidate) {
        boolean loaded = load >= (pace.sharesThread() ? MIN_HOSTED_LOAD : MIN_LOAD);
        if (highestLagNanos >= FAR_BEHIND_TIMEOUTS * timeoutNanos) {
            return loaded || pace.sharesThread();
        }
        return loaded && candidate.load != 0 && MIN_SPEEDUP * candidate.load <= load;
    }

    private void choose(NodeId voter, long nowNanos) {
        parts.log()
                .warn(
                        "applies commands too slowly (lag {} ms) and transfers its leadership to {}, which keeps up; check this server's state machine, disk and CPU",
                        TimeUnit.NANOSECONDS.toMillis(highestLagNanos),
                        voter);
        successor = voter;
        if (!lag.isReplaying()) { // a replay ends by itself
            long firstNanos = BACKOFF_TIMEOUTS * timeoutNanos;
            if (nowNanos - backoffUntilNanos >= firstNanos << MAX_BACKOFF_DOUBLINGS) {
                backoffDoublings = 0;
            }
            backoffUntilNanos = nowNanos + (firstNanos << backoffDoublings);
            backoffDoublings = Math.min(MAX_BACKOFF_DOUBLINGS, backoffDoublings + 1);
        }
    }

    @Override
    public boolean isSteady() {
        return candidates == null && successor == null;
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
