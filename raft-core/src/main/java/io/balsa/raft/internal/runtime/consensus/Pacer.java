package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.pacing.ApplyPace;
import io.balsa.raft.internal.runtime.pacing.LagLimits;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.runtime.request.Proposal.Queueing;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.runtime.state.Verdicts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Lets a leader append only as many commands as its state machine can apply soon (ADR 122). The others wait before the log, where they
 * delay no read and can still be refused. The library's own entries do not pass through here. Consensus thread only, unless noted.
 */
public final class Pacer implements FeatureTask, ProposalFilter {
    /** How many renewals may overtake before the first of them is applied. None may wait, because a time entry would overtake it. */
    private static final int MAX_OVERTAKING = 4096;

    private final RaftCore core;
    private final RaftConfig config;
    private final ApplyPace pace;
    private final Quarantine quarantine;
    private final Verdicts verdicts;
    private final Requests requests;
    private final ByteBudget unsynced;
    private final ProposalQueue queue;
    private final Runnable wake;
    private final CommitTimes times = new CommitTimes();

    private long nowNanos;

    private int overtaking;
    private long overtakingIndex;
    private boolean draining;
    private boolean flushing;
    private volatile boolean paused;

    /**
     * @param unsynced the entries that wait for the disk, which on a host includes those of other groups
     * @param wake wakes the consensus agent
     */
    public Pacer(
            RaftCore core,
            RaftConfig config,
            ApplyPace pace,
            Quarantine quarantine,
            Verdicts verdicts,
            Requests requests,
            ByteBudget unsynced,
            Clock clock,
            Runnable wake) {
        this.core = core;
        this.config = config;
        this.pace = pace;
        this.quarantine = quarantine;
        this.verdicts = verdicts;
        this.requests = requests;
        this.unsynced = unsynced;
        queue = new ProposalQueue(config, clock, requests);
        this.wake = wake;
    }

    CommitTimes times() {
        return times;
    }

    /** While paused, every proposal waits, so that the state stays as it is. */
    public void pause(boolean on) {
        paused = on;
    }

    public boolean isPaused() {
        return paused;
    }

    /** Adds the arrivals, and returns the proposals that the core should get now. */
    List<Proposal> admit(List<Proposal> arrived, long nanos) {
        nowNanos = nanos;
        if (verdicts.isStuck() && core.role() == RaftRole.LEADER) {
            requests.fail(queue.takeAll(), Verdicts.refusal());
            requests.fail(List.copyOf(arrived), Verdicts.refusal());
            return List.of();
        }
        boolean allFit = queue.isEmpty() && (arrived.isEmpty() || fit(arrived) || failsEverything());
        List<Proposal> admitted = allFit ? arrived : throughQueue(arrived);
        if (!admitted.isEmpty() && core.hasSpaceForCommands()) {
            times.onAppend(core.lastIndex() + 1, nowNanos);
        }
        return admitted;
    }

    /** The core checks its cache before each command, so the last command's size does not matter. */
    private boolean fit(List<Proposal> arrived) {
        long bytes = 0;
        for (int i = 0; i < arrived.size() - 1; i++) {
            bytes += arrived.get(i).sizeBytes();
        }
        return arrived.size() <= space() && core.canCache(bytes);
    }

    private List<Proposal> throughQueue(List<Proposal> arrived) {
        pace.onProgress(wake); // before space() is read, so that no progress is missed
        List<Proposal> renewals = new ArrayList<>();
        long space = space();
        for (Proposal proposal : arrived) {
            if (proposal.queueing() != Queueing.RENEWAL || paused) {
                queue.add(proposal, nowNanos);
            } else if (renewals.size() < space || mayOvertake()) {
                renewals.add(proposal);
            } else {
                requests.fail(
                        List.of(proposal),
                        new ProposalRefusedException(Reason.OVERLOADED, "too many renewals wait to be applied"));
            }
        }
        queue.refuseExpired(nowNanos);
        boolean releasesAll = failsEverything()
                || (flushing
                        && !paused
                        && pace.nanosForBacklog(queue.size())
                                <= LagLimits.of(config).lagNanos());
        List<Proposal> admitted = releasesAll ? queue.takeAll() : takeDue();
        admitted.addAll(renewals);
        if (!paused) { // otherwise the queue also holds the window, and its length does not show overload
            queue.refuseExcess(pace, nowNanos);
        }
        if (queue.isEmpty()) {
            pace.onProgress(null);
            draining = false;
        }
        return admitted;
    }

    private boolean mayOvertake() {
        if (pace.appliedIndex() >= overtakingIndex) {
            overtakingIndex = core.lastIndex() + 1;
            overtaking = 0;
        }
        overtaking = Math.min(overtaking, MAX_OVERTAKING) + 1;
        return overtaking <= MAX_OVERTAKING;
    }

    /** Takes about one message of commands at most, because the core would refuse what its cache cannot hold. */
    private List<Proposal> takeDue() {
        List<Proposal> due = new ArrayList<>();
        List<Proposal> late = new ArrayList<>(0);
        long count = dueCount();
        // A deadline counts early only once the queue has failed a caller, so a burst that ends in time loses nothing.
        boolean isOverloaded = queue.isRefusing();
        // A quarter is added, because under overload every command is appended at the last moment.
        long backlogNanos =
                pace.nanosFor(core.lastIndex() - pace.appliedIndex() + Math.min(count, queue.size())) / 4 * 5;
        for (long bytes = 0; due.size() < count && bytes < config.maxBatchBytes(); ) {
            Proposal next = queue.pollIf(_ -> true);
            if (next == null) {
                break;
            }
            if (next.isTooLateAt(nowNanos) || (isOverloaded && next.missesDeadline(backlogNanos))) {
                late.add(next);
            } else {
                due.add(next);
                bytes += next.sizeBytes();
            }
        }
        queue.refuse(late, nowNanos);
        return due;
    }

    private long dueCount() {
        if (paused || !core.hasSpaceForCommands()) {
            return 0;
        }
        return draining ? queue.size() : space();
    }

    private long space() {
        long commitNanos =
                Math.min(times.commitNanos(), config.electionTimeout().toNanos());
        // No event reports that a host's disk has caught up, so commands wait for the next sync, reply or heartbeat.
        return paused || core.awaitsOversizedWrites() || unsynced.isCrowdedOut() || core.quorumLacksSpace()
                ? 0
                : pace.window(commitNanos, nowNanos) - (core.lastIndex() - pace.appliedIndex());
    }

    /** Whether commands wait while the entries of a host's groups fill the queue of its disk. */
    public boolean isCrowdedOut() {
        return !queue.isEmpty() && unsynced.isCrowdedOut();
    }

    /** Whether every command is going to fail, so that none should wait for that. */
    private boolean failsEverything() {
        return core.role() != RaftRole.LEADER
                || core.isWitness()
                || core.isDiskFull()
                || core.quorumLacksSpaceForLong()
                || quarantine.isImposed();
    }

    /** Returns a test of whether the commands that wait now have all been appended, or have failed. */
    public BooleanSupplier barrier() {
        long mark = queue.mark();
        return () -> queue.hasPassed(mark);
    }

    /** A transfer would fail the waiting commands, so this cycle releases the whole queue if it is short. */
    void beforeTransfer() {
        flushing = true;
    }

    /** A transfer would fail a bulk load, and appending a long queue first would stop the reads of every node. */
    @Override
    public boolean blocksTransfers() {
        return queue.hasUnrefusable();
    }

    /**
     * Prepares a transfer that no caller has asked for, and returns whether it may begin. Such a transfer must not fail a bulk load,
     * so commands that may not be refused are appended first.
     */
    public boolean drain() {
        draining = !paused && queue.hasUnrefusable();
        return !draining;
    }

    /** Whether commands wait for long before the log, or fail there. A refusal that a remote client soon makes up for does not count. */
    public boolean clientsSuffer() {
        return queue.clientsSuffer();
    }

    /** How long the oldest command has waited. Called by any thread. */
    public long delayNanos() {
        return queue.delayNanos();
    }

    @Override
    public void poll(FeatureContext context) {
        flushing = false;
    }

    @Override
    public boolean isSteady() {
        return queue.isEmpty();
    }

    @Override
    public boolean hasWork() {
        return !queue.isEmpty() && (dueCount() > 0 || failsEverything() || verdicts.isStuck());
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        return deadlineNanos;
    }

    @Override
    public List<RaftHealth.Problem> problems() {
        return queue.problems(
                paused
                        ? "the leader holds all commands while it tries a migration"
                        : "commands arrive faster than the leader can commit and apply them");
    }

    @Override
    public void stop() {
        requests.failQueued(queue.takeAll(), List.of());
    }
}
