package io.balsa.raft.internal.runtime.pacing;

import io.balsa.raft.internal.runtime.agent.AtomicFields;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.TurnLength;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * Measures how fast a replica applies commands, and derives how many unapplied entries its log should hold (ADR 122). The apply
 * thread writes, except for {@link #beforeCommit}; any thread reads.
 *
 * <p>The cost of a command is its time in the state machine, its callback, and what it adds to a database's commit. Any other delay would
 * be as long with a smaller window, which would then only starve the commands. Such a delay therefore widens the window: the fixed part
 * of a commit or a call, queries, and the wait for a host's thread. Each of these has a bound that the window cannot raise (ADR 173).
 */
public final class ApplyPace {
    /** One command replicates while another is applied. */
    private static final int MIN_WINDOW = 2;

    // Cheap commands say nothing about a burst of expensive ones, so the window also grows only with use, as in TCP's
    // slow start.
    private static final int FIRST_WINDOW = 64;
    private static final int IDLE_WINDOW = 256;
    private static final int WINDOW_GROWTH = 3;

    /** A call may take this many times its fixed cost for commands. Two calls share the window. */
    private static final int WORK_PER_FIXED_COST = 2;

    /** A commit of up to the target divided by this may widen the window without a proof that its cost is fixed. */
    private static final int SHORT_COMMIT_DIVISOR = 8;

    /** A transaction that catches up may take this many targets, which is half of the default {@link LagLimits#stallNanos}. */
    private static final int CATCH_UP_TARGETS = 10;

    /** Recent transactions say little about a transaction of more than this many times their size. */
    private static final int CATCH_UP_GROWTH = 8;

    /** A query may work through all commands since the previous query, so at most this much counts as a delay. */
    private static final long MAX_DELAY_NANOS = 5_000_000_000L;

    // Release stores spare each cycle several fences.
    private static final VarHandle SAMPLED = AtomicFields.of(MethodHandles.lookup(), "sampledNanos", long.class);
    private static final VarHandle BACKLOG_SINCE =
            AtomicFields.of(MethodHandles.lookup(), "backlogSinceNanos", long.class);

    private final Clock clock;
    private final long targetNanos;
    private final @Nullable TurnLength sharedTurns; // null if the group has its own thread

    // The parts of the current sample.
    private boolean timesCommands;
    private boolean keptUp;
    private long commandsSinceNanos;
    private long commandsUntilNanos;
    private long waitedNanos;
    private float callbackNanos; // per command, in the previous sample
    private int lastCommands;
    private long turnSinceNanos;
    private long turnEndedNanos;
    private long delayEndedNanos;

    // Like the cost, these estimates are published by the next write of appliedIndex.
    private final ApplyCost cost;
    private final CommitCost commits;
    private final CommitPauses pauses = new CommitPauses();
    private final SizeProbe sizeProbe;
    private float recentCommands; // applied shortly before sampledNanos
    private int idleWindow = FIRST_WINDOW;
    private float delayNanos; // the longest recent time between commands, without commits and waits
    private float waitNanos; // the recent wait for a shared thread

    private volatile long sampledNanos;
    private volatile long appliedIndex;
    private volatile long backlogSinceNanos; // the last commit that found everything applied, or else the last progress

    private volatile @Nullable Runnable onProgress;

    /**
     * @param targetNanos the time that the unapplied entries should be worth
     * @param batches whether the state machine shares work between commands in {@code applyAll}
     * @param sharedTurns the turns of the host's groups; null if no other group uses the apply thread
     */
    public ApplyPace(Clock clock, long targetNanos, boolean batches, LoadTrend load, @Nullable TurnLength sharedTurns) {
        this.clock = clock;
        this.sharedTurns = sharedTurns;
        this.targetNanos = targetNanos;
        cost = new ApplyCost(targetNanos, MAX_DELAY_NANOS, batches);
        commits = new CommitCost(targetNanos / SHORT_COMMIT_DIVISOR);
        sizeProbe = new SizeProbe(targetNanos, FIRST_WINDOW, load);
        long nowNanos = clock.nanoTime();
        sampledNanos = nowNanos;
        backlogSinceNanos = nowNanos;
        turnEndedNanos = nowNanos;
        delayEndedNanos = nowNanos;
    }

    /** The time that the unapplied entries should be worth. */
    public long targetNanos() {
        return targetNanos;
    }

    public Clock clock() {
        return clock;
    }

    public boolean sharesThread() {
        return sharedTurns != null;
    }

    /** How many entries may be appended but not applied, if replicating an entry takes this long. */
    public long window(long commitNanos, long nowNanos) {
        return Math.min(affordable(commitNanos), idleWindow + (long) (WINDOW_GROWTH * recentCommands(nowNanos)));
    }

    /** How many commands the group can apply within the target, its delays and this much more time. */
    public long affordable(long extraNanos) {
        int least = Math.max(sharesThread() ? 1 : MIN_WINDOW, cost.probeCommands());
        long commands = (long) (windowNanos(extraNanos, cost.callNanos() + commits.meanNanos()) / cost.commandNanos());
        return Math.max(least, Math.min(commands, Math.max(sizeProbe.commands(), affordableWithCommits(extraNanos))));
    }

    private long affordableWithCommits(long extraNanos) {
        double commands = maxWindowNanos(extraNanos) / (cost.commandNanos() + commits.commandNanos());
        return Math.max(vouchedCommands(), (long) commands);
    }

    private long vouchedCommands() {
        return Math.max(commits.vouchedCommands(), pauses.commands());
    }

    /** The leader listens for progress only while commands wait before its log. */
    private boolean isWindowFull() {
        return onProgress != null;
    }

    private double windowNanos() {
        return windowNanos(0, fixedNanos());
    }

    private double maxWindowNanos(long extraNanos) {
        return windowNanos(extraNanos, cost.callNanos() + commits.maxFixedNanos());
    }

    private double windowNanos(long extraNanos, double fixedNanos) {
        return (targetNanos + extraNanos + delayNanos + waitNanos) * share() + 2 * WORK_PER_FIXED_COST * fixedNanos;
    }

    /** The cost of a call and of its transaction that does not depend on their size. */
    public double fixedNanos() {
        return cost.callNanos() + commits.fixedNanos();
    }

    /** How many entries the next transaction may hold. A backlog that one transaction committed whole could look like a stall. */
    public long transactionEntries() {
        return probesCommits() ? 1 : backlogEntries();
    }

    /** A size probe counts only while commands wait. A follower that keeps up never ends its first probe, which is large. */
    private long backlogEntries() {
        long window = Math.clamp(affordableWithCommits(0), FIRST_WINDOW, Integer.MAX_VALUE);
        return Math.max(2 * window, isWindowFull() ? sizeProbe.commands() : catchUpEntries());
    }

    /** A follower's window holds back no command, so short transactions would only make it fall further behind. */
    private long catchUpEntries() {
        double commands = CATCH_UP_TARGETS * (double) targetNanos / (cost.commandNanos() + commits.commandNanos());
        return (long) Math.min(commands, CATCH_UP_GROWTH * commits.meanCommands());
    }

    /**
     * Whether the next transaction should hold only one command, which shows the fixed cost of a commit. That delays the other commands,
     * so it is done only while a proof could allow larger transactions.
     */
    boolean probesCommits() {
        return commits.isProbing() && (isSizeLimited() || isTurnLimited());
    }

    private boolean isSizeLimited() {
        return (isWindowFull() || lastCommands >= backlogEntries() / 2) && vouchedCommands() < 2L * lastCommands;
    }

    /**
     * Only a commit above the target needs a proof to lengthen the turn. On a crowded host, the length of a turn always decides the
     * group's share of the thread.
     */
    private boolean isTurnLimited() {
        if (waitNanos >= TurnLength.FULL_NANOS) {
            return Math.max(commits.meanNanos(), commits.slowNanos()) > targetNanos;
        }
        return commits.meanNanos() > targetNanos && 2 * (commandsUntilNanos - commandsSinceNanos) >= turnNanos();
    }

    /** Notes whether the coming call of {@code applyAll} has reached its size limit. */
    public void setCallFull(boolean full) {
        cost.setCallFull(full);
    }

    /** The share of the time that a busy group gets its thread. However long the wait, the window thus holds one turn. */
    private double share() {
        double turnNanos = turnNanos();
        return turnNanos / (turnNanos + waitNanos);
    }

    /** How long a cycle may apply commands. A read may wait for several turns, so each wait should be shorter than the target. */
    public long turnNanos() {
        long nanos = sharedTurns == null ? TurnLength.FULL_NANOS : sharedTurns.nanos(targetNanos / 2.0 / waitNanos);
        // A turn cannot outgrow the window, so up to the target a commit needs no proof here.
        double commitNanos = Math.max(commits.fixedNanos(), Math.min(commits.meanNanos(), (double) targetNanos));
        return Math.max(nanos, (long) (WORK_PER_FIXED_COST * (cost.callNanos() + commitNanos)));
    }

    private double memoryNanos() {
        return targetNanos + delayNanos + waitNanos + cost.callNanos() + commits.meanNanos();
    }

    private double recentCommands(long nowNanos) {
        double memoryNanos = memoryNanos();
        return recentCommands * memoryNanos / (memoryNanos + Math.max(0, nowNanos - sampledNanos));
    }

    /**
     * About how long this many commands take; 0 while that is unknown. Their commits count only once a size probe has failed to shorten
     * them.
     */
    public long nanosFor(long commands) {
        return nanosFor(commands, sizeProbe.isResting());
    }

    private long nanosFor(long commands, boolean withCommits) {
        double commitNanos = withCommits && commands > vouchedCommands() ? commits.marginalNanos() : 0;
        return (long) (commands * (cost.marginalNanos() + commitNanos) / share());
    }

    /** About how long this many commands delay the reads if they are appended at once, which a size probe cannot undo. */
    public long nanosForBacklog(long commands) {
        return nanosFor(commands, true);
    }

    /** How long committed entries have waited without any of them being applied. */
    public long stalledNanos(long commitIndex, long nowNanos) {
        return appliedIndex >= commitIndex ? 0 : backlogNanos(nowNanos);
    }

    /** The time since the last progress, or since the last commit that found everything applied. */
    public long backlogNanos(long nowNanos) {
        return Math.max(0, nowNanos - backlogSinceNanos);
    }

    /** The last index that the state machine has returned from. Its future may not be complete yet. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /** Sets the action that runs whenever {@link #appliedIndex} has risen; null for none. */
    public void onProgress(@Nullable Runnable action) {
        onProgress = action;
    }

    /** The consensus thread is about to publish a commit index above this one. */
    public void beforeCommit(long commitIndex) {
        if (appliedIndex >= commitIndex) {
            BACKLOG_SINCE.setRelease(this, clock.nanoTime());
        }
    }

    /** Returns the current time. */
    public long onCycleStart(long commitIndex) {
        turnSinceNanos = clock.nanoTime();
        timesCommands = false;
        if (sharedTurns != null && appliedIndex < commitIndex) {
            long nanos = Math.min(turnSinceNanos - turnEndedNanos, stalledNanos(commitIndex, turnSinceNanos));
            waitNanos = Math.max((float) nanos, waitNanos * 3 / 4); // one lucky turn does not end a crowd
            waitedNanos += nanos;
        }
        return turnSinceNanos;
    }

    public void onCycleEnd() {
        if (sharedTurns == null) {
            return;
        }
        turnEndedNanos = clock.nanoTime();
        if (waitNanos >= TurnLength.FULL_NANOS) { // a turn that did not wait says nothing about a crowd
            sharedTurns.add(turnEndedNanos - turnSinceNanos, targetNanos);
        }
    }

    /** The state machine is about to get entries. A transaction calls this for each of its runs. */
    public void beforeCommands() {
        if (!timesCommands) {
            timesCommands = true;
            keptUp = !isWindowFull();
            commandsSinceNanos = clock.nanoTime();
            commandsUntilNanos = commandsSinceNanos;
        }
    }

    /** The state machine has returned from the entries. A database commits next. Returns the time that they took. */
    public long afterCommands() {
        long sinceNanos = commandsUntilNanos;
        commandsUntilNanos = clock.nanoTime();
        return commandsUntilNanos - sinceNanos;
    }

    /** The state has reached this index, by applying this many commands. Callbacks follow. */
    public void onApplied(long index, int commands, long nowNanos) {
        if (commands > 0) {
            sample(commands, backlogNanos(nowNanos), nowNanos);
        }
        timesCommands = false;
        waitedNanos = 0;
        BACKLOG_SINCE.setRelease(this, nowNanos);
        appliedIndex = index;
        Runnable action = onProgress;
        if (action != null) {
            action.run();
        }
    }

    /** The futures of the commands that {@link #onApplied} has counted are complete. */
    public void afterCallbacks() {
        callbackNanos = (float) (clock.nanoTime() - sampledNanos) / lastCommands;
    }

    /** @param nanos the time since the commit of the first command, or since the previous sample */
    private void sample(int commands, long nanos, long nowNanos) {
        long otherNanos = nanos - waitedNanos - (nowNanos - commandsSinceNanos) - (long) (callbackNanos * lastCommands);
        samplePause(commands, nowNanos);
        onDelay(Math.max(0, otherNanos), nowNanos);
        commits.add(commands, nowNanos - commandsUntilNanos);
        long commandNanos = commandsUntilNanos - commandsSinceNanos + (long) (callbackNanos * commands);
        long idleNanos = nowNanos - nanos - sampledNanos - (long) (callbackNanos * lastCommands);
        cost.add(commands, commandNanos, idleNanos, Math.min((double) targetNanos, windowNanos()));
        sizeProbe.add(commands, nowNanos - commandsSinceNanos, idleNanos, maxWindowNanos(0));
        lastCommands = commands;
        recentCommands = (float) (recentCommands(nowNanos) + commands);
        idleWindow = Math.min(IDLE_WINDOW, idleWindow + commands);
        SAMPLED.setRelease(this, nowNanos);
    }

    private void samplePause(int commands, long nowNanos) {
        long nanos = nowNanos - commandsUntilNanos;
        // The count peaks at the end of a transaction, so it covers one more commit than its memory.
        double rate = keptUp ? recentCommands(commandsSinceNanos) / (memoryNanos() + commits.meanNanos()) : 0;
        pauses.add(nanos, Math.max(commands, lastCommands), rate * nanos, nowNanos - sampledNanos);
    }

    /**
     * A whole window of commands may run between two queries, so a delay stands for longer than that. A long delay counts in
     * full only when it recurs, so that one pause cannot open the window wide.
     */
    private void onDelay(long nanos, long nowNanos) {
        float standingNanos = nowNanos - nanos - delayEndedNanos > 2 * windowNanos() ? 0 : delayNanos;
        if (nanos >= standingNanos / 2) {
            delayNanos = Math.min((float) Math.min(nanos, MAX_DELAY_NANOS), 4 * standingNanos + targetNanos);
            delayEndedNanos = nowNanos;
        }
    }
}
