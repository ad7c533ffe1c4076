package io.balsa.raft.internal.feature.time;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftException;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.feature.history.GroupLog;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.Pacer;
import io.balsa.raft.internal.runtime.consensus.ProposalFilter;
import io.balsa.raft.internal.runtime.consensus.ProposalHook;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.runtime.state.LogTime;
import io.balsa.raft.internal.runtime.state.TimeEntry;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.storage.EntryKind;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Appends a leader's time entries (ADR 108). An entry is appended before commands, at the state machine's deadline, and
 * at growing intervals while a deadline is pending. With a pending deadline, an entry also precedes a planned end of the
 * leadership (ADR 183). Each entry holds the time since the previous time entry of its term, so a lost entry only makes
 * log time late. Runs on the consensus thread, unless noted.
 */
public final class LogTimeAppender implements FeatureTask, ProposalFilter, ProposalHook {

    private static final long MILLI_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** How far a command's log time may lag behind the moment at which the command is appended. */
    private static final long RESOLUTION_NANOS = 10 * MILLI_NANOS;

    private static final long MIN_IDLE_MILLIS = 1000;

    /** The most log time that a crash loses while a deadline is pending. */
    private static final long MAX_IDLE_MILLIS = 60_000;

    /**
     * The shortest interval between idle time entries at the start of a term. It is below {@link #MIN_IDLE_MILLIS}, so
     * that log time also advances while no leader lasts a second.
     */
    private static final long FIRST_IDLE_MILLIS = 125;

    private final RaftCore core;
    private final GroupLog log;
    private final LogTime time;
    private final Clock clock;
    private final Pacer pacer;
    private final BooleanSupplier migrating;
    private final long finishNanos;
    private volatile long term; // the last term in which this node counted time
    private long countedMillis; // the sum of the time entries of the counted term
    private long countedUntilNanos;
    private long stampedIndex; // the index of the last time entry of the counted term, or 0
    private long busyNanos; // when the last commands were appended, or a hand-over was requested
    private long awaitedIndex; // the index of the last time entry that was appended for a deadline
    private long retryNanos;
    private boolean sawMigration;
    private long sawMigrationNanos;
    private boolean scheduled;
    private long dueNanos;
    private volatile @Nullable CompletableFuture<Void> finished; // null until the node begins to close
    private @Nullable LastEntry lastEntry; // null until a cycle has seen that

    /** The entry whose commit a closing leader awaits. The index is 0 if there is none. */
    private record LastEntry(long index, long giveUpNanos) {}

    /**
     * @param finishNanos how long {@link #finish} waits for the commit
     * @param migrating whether a migration or its trial is running
     * @param wake requests a full cycle
     */
    public LogTimeAppender(
            RaftCore core,
            long finishNanos,
            GroupLog log,
            LogTime time,
            Clock clock,
            Pacer pacer,
            BooleanSupplier migrating,
            Runnable wake) {
        this.pacer = pacer;
        this.migrating = migrating;
        this.core = core;
        this.log = log;
        this.time = time;
        this.clock = clock;
        this.finishNanos = finishNanos;
        time.whenSooner(deadlineTerm -> {
            if (deadlineTerm == term) {
                wake.run();
            }
        });
    }

    /**
     * Holds commands until the log's first commit. Otherwise a sole voter would append the commands and their time
     * entry before that commit.
     */
    @Override
    public boolean holds(List<Proposal> proposals) {
        return awaitsFirstCommit();
    }

    private boolean awaitsFirstCommit() {
        return core.role() == RaftRole.LEADER && core.commitIndex() == 0;
    }

    /**
     * Whether this node counts time in the current term. Counting starts once the node leads and the level of log time
     * is committed. The time without a leader is thus not counted, so an outage expires nothing. Neither is a
     * migration, during which no lease can be renewed. Counting ends if the timers throw, because every further entry would need a verdict.
     */
    private boolean counts() {
        if (core.role() != RaftRole.LEADER) {
            return false;
        }
        if (term != core.currentTerm() && LibraryFeature.LOG_TIME.isActiveAt(log.libraryLevelAt(core.commitIndex()))) {
            countedUntilNanos = clock.nanoTime();
            busyNanos = countedUntilNanos;
            retryNanos = countedUntilNanos;
            countedMillis = 0;
            awaitedIndex = 0;
            stampedIndex = 0;
            sawMigration = false;
            term = core.currentTerm();
        }
        leaveOutMigration();
        return term == core.currentTerm() && time.failedTerm() != term;
    }

    private void leaveOutMigration() {
        if (sawMigration) {
            countedUntilNanos += clock.nanoTime() - sawMigrationNanos;
        }
        sawMigration = migrating.getAsBoolean();
        if (sawMigration) {
            sawMigrationNanos = clock.nanoTime();
        }
    }

    /** During a change of level, only commands cause time entries. */
    private boolean isHeld() {
        return sawMigration || pacer.isPaused();
    }

    /** Appends a time entry if log time is out of date, just before the core is given a batch of commands. */
    @Override
    public void beforeProposals(FeatureContext context) {
        if (!counts()) {
            return;
        }
        // Read the clock again, because the cycle's time was read before the commands were taken. A pause in between
        // would shorten the leases that these commands create.
        long nowNanos = clock.nanoTime();
        busyNanos = nowNanos;
        if (stampedIndex == 0 || nowNanos - countedUntilNanos >= RESOLUTION_NANOS) {
            var _ = append(nowNanos, context); // if the core refuses the time entry, it also refuses the commands
        }
    }

    /** As after a command, the idle intervals start anew, because a leader's removal can wait long for a new voter. */
    @Override
    public void beforeHandover(FeatureContext context) {
        if (counts() && !isHeld() && hasDeadline()) {
            beforeProposals(context);
        }
    }

    /** Called by any thread. */
    public boolean hasDeadline() {
        return time.deadline().isPending();
    }

    /**
     * Records the time, because the node is closing. The future completes when the entry is committed or is no longer worth waiting
     * for. Called by any thread, which must then request a full cycle.
     */
    public synchronized CompletableFuture<Void> finish() {
        CompletableFuture<Void> future = Objects.requireNonNullElseGet(finished, CompletableFuture::new);
        finished = future;
        return future;
    }

    private boolean isFinishing() {
        CompletableFuture<Void> closing = finished;
        return closing != null && !closing.isDone();
    }

    private void advanceFinish(FeatureContext context) {
        LastEntry last = lastEntry;
        if (last == null) {
            beforeHandover(context);
            context.dispatch();
            last = new LastEntry(counts() ? stampedIndex : 0, context.nowNanos() + finishNanos);
            lastEntry = last;
        }
        if (core.commitIndex() >= last.index || context.nowNanos() - last.giveUpNanos >= 0) {
            finish().complete(null);
        }
    }

    /** Appends an entry if one is due, and schedules the next. */
    @Override
    public void poll(FeatureContext context) {
        if (isFinishing()) {
            advanceFinish(context);
        }
        schedule();
        if (!scheduled) {
            return;
        }
        long nowNanos = clock.nanoTime();
        if (nowNanos - dueNanos < 0 || isHeld()) {
            return;
        }
        if (append(nowNanos, context)) {
            awaitedIndex = core.lastIndex();
        } else {
            retryNanos = nowNanos + core.heartbeatIntervalNanos();
        }
        schedule();
        context.dispatch();
    }

    /**
     * Schedules the next time entry. Nothing is scheduled while an entry is outstanding: the apply thread wakes the
     * consensus thread after applying that entry.
     */
    private void schedule() {
        scheduled = false;
        if (!counts()) {
            return;
        }
        if (isHeld()) { // even a quiescent leader looks again, to notice the end
            scheduled = true;
            dueNanos = clock.nanoTime() + core.heartbeatIntervalNanos();
            return;
        }
        LogTime.Deadline deadline = time.deadline();
        if (deadline.term() != term || !deadline.isPending() || deadline.timeIndex() < awaitedIndex) {
            return;
        }
        // The interval doubles while no commands arrive. This keeps an idle group quiet, and an election loses at most
        // half of the idle time, or a minute.
        long idleMillis = Math.clamp((countedUntilNanos - busyNanos) / MILLI_NANOS, minIdleMillis(), MAX_IDLE_MILLIS);
        long waitMillis = Math.max(deadline.pauseMillis(), Math.min(idleMillis, deadline.millis() - countedMillis));
        dueNanos = countedUntilNanos + waitMillis * MILLI_NANOS;
        dueNanos = dueNanos - retryNanos < 0 ? retryNanos : dueNanos;
        scheduled = true;
    }

    private long minIdleMillis() {
        return Math.clamp(countedMillis, FIRST_IDLE_MILLIS, MIN_IDLE_MILLIS);
    }

    private boolean append(long nowNanos, FeatureContext context) {
        long elapsedMillis = (nowNanos - countedUntilNanos) / MILLI_NANOS;
        if (!context.append(new Tick(elapsedMillis))) {
            return false;
        }
        countedMillis += elapsedMillis;
        // The next entry counts the remaining fraction of a millisecond.
        countedUntilNanos += elapsedMillis * MILLI_NANOS;
        stampedIndex = core.lastIndex();
        return true;
    }

    @Override
    public boolean isSteady() {
        return !awaitsFirstCommit() && !isFinishing();
    }

    @Override
    public boolean hasWork() {
        return lastEntry == null && isFinishing();
    }

    @Override
    public long earlierDeadline(long deadlineNanos) {
        LastEntry last = lastEntry;
        return last != null && isFinishing() && last.giveUpNanos - deadlineNanos < 0 ? last.giveUpNanos : deadlineNanos;
    }

    @Override
    public long earlierAppendDeadline(long deadlineNanos) {
        return scheduled && dueNanos - deadlineNanos < 0 ? dueNanos : deadlineNanos;
    }

    @Override
    public void stop() {
        finish().complete(null);
    }

    /** A time entry has no caller, is never forwarded or retried, and takes no share of the budget for commands. */
    private static final class Tick extends Proposal {

        Tick(long elapsedMillis) {
            super(EntryKind.SESSION, TimeEntry.encode(elapsedMillis));
        }

        @Override
        public long sizeBytes() {
            return 0;
        }

        @Override
        public void complete(Applied applied, Completer completer) {}

        @Override
        public void fail(RaftException failure, Completer completer) {}
    }
}
