package io.balsa.raft.runtime.apply;

import io.balsa.raft.runtime.agent.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Measures how fast a replica applies commands, and derives how many unapplied entries its log should hold (ADR 122). The apply
 * thread writes, except for {@link #beforeCommit}; any thread reads.
 *
 * <p>A sample is the time from a commit, or from the end of the previous sample, until the state machine returns. It thus includes
 * whatever delays commands, such as callbacks and the wait for a host's thread. It leaves out queries, which take turns with
 * the commands and would take as long with a smaller window.
 */
public final class ApplyPace {
    /** The unapplied entries should be worth an election timeout divided by this. */
    private static final int TARGET_DIVISOR = 4;

    /** One command replicates while another is applied. On a host, other groups keep the thread busy. */
    private static final int MIN_WINDOW = 2;

    // Cheap commands say nothing about a burst of expensive ones, so the window also grows only with use, as in TCP's
    // slow start.
    private static final int FIRST_WINDOW = 64;
    private static final int IDLE_WINDOW = 256;
    private static final int WINDOW_GROWTH = 3;

    /** Two calls share the window, so with space for this many calls the batches double until their size costs time. */
    private static final int CALLS_PER_WINDOW = 4;

    /** A fixed cost up to the target divided by this is no load, because larger batches would absorb it. */
    private static final int CHEAP_CALL_DIVISOR = 10;

    /** On a shared thread, commands worth the target divided by this always fit: fewer would not shorten the wait for the thread. */
    private static final int SHORT_TURN_DIVISOR = 50;

    /** The mean of the thread's time per command covers about this many commands. */
    private static final double TURN_MEMORY = 16;

    private final Clock clock;
    private final long targetNanos;
    private final boolean batches;
    private final boolean sharesThread;

    private long turnSinceNanos;
    private int turnCommands;
    private long queriesSinceNanos;
    private long queryNanos; // of the current sample

    private volatile Estimate estimate;
    private volatile long appliedIndex;
    private volatile long backlogSinceNanos; // the last commit that found everything applied, or else the last progress
    private volatile long workingSinceNanos;
    private volatile boolean working;
    private volatile long workedNanos;
    private volatile double turnCommandNanos; // the time that a command holds a shared thread, with its callbacks
    private volatile @Nullable Runnable onProgress;

    /** @param recentCommands the commands that were applied shortly before {@code nanos} */
    private record Estimate(ApplyCost cost, double recentCommands, int idleWindow, long nanos) {}

    /**
     * @param batches whether the state machine shares work between commands, in {@code applyAll} or in a transaction
     * @param sharesThread whether other groups use the apply thread too
     */
    public ApplyPace(Clock clock, long electionTimeoutNanos, boolean batches, boolean sharesThread) {
        this.clock = clock;
        this.batches = batches;
        this.sharesThread = sharesThread;
        targetNanos = electionTimeoutNanos / TARGET_DIVISOR;
        long nowNanos = clock.nanoTime();
        estimate = new Estimate(ApplyCost.UNKNOWN, 0, FIRST_WINDOW, nowNanos);
        backlogSinceNanos = nowNanos;
        workingSinceNanos = nowNanos;
        working = !sharesThread;
    }

    /** The time that the unapplied entries should be worth. */
    public long targetNanos() {
        return targetNanos;
    }

    public boolean sharesThread() {
        return sharesThread;
    }

    /** How many entries may be appended but not applied, if replicating an entry takes this long. */
    public long window(long commitNanos, long nowNanos) {
        Estimate now = estimate;
        return Math.min(
                affordable(commitNanos), now.idleWindow + (long) (WINDOW_GROWTH * recentCommands(now, nowNanos)));
    }

    /** How many commands are worth the target and this much more time. */
    long affordable(long extraNanos) {
        ApplyCost cost = estimate.cost;
        return Math.max(minWindow(), (long)
                ((targetNanos + extraNanos + CALLS_PER_WINDOW * cost.callNanos()) / cost.commandNanos()));
    }

    private long minWindow() {
        return sharesThread ? Math.max(1, (long) (targetNanos / (SHORT_TURN_DIVISOR * turnCommandNanos))) : MIN_WINDOW;
    }

    private double recentCommands(Estimate last, long nowNanos) {
        return last.recentCommands * targetNanos / (targetNanos + Math.max(0, nowNanos - last.nanos));
    }

    /** About how long this many commands take; 0 while that is unknown. */
    public long nanosFor(long commands) {
        return (long) (commands * estimate.cost.marginalNanos());
    }

    /** How long committed entries have waited without any of them being applied. */
    public long stalledNanos(long commitIndex, long nowNanos) {
        return appliedIndex >= commitIndex ? 0 : Math.max(0, nowNanos - backlogSinceNanos);
    }

    /**
     * The total time spent on applying, for comparison with other replicas. It leaves out queries, callbacks and the wait for a shared
     * thread, because those would follow the leadership to another node.
     */
    public long workedNanos(long commitIndex, long nowNanos) {
        return workedNanos + currentWorkNanos(stalledNanos(commitIndex, nowNanos), nowNanos);
    }

    private long currentWorkNanos(long backlogNanos, long nowNanos) {
        long absorbedNanos = Math.min(estimate.cost.callNanos(), targetNanos / CHEAP_CALL_DIVISOR);
        return working ? Math.max(0, Math.min(backlogNanos, nowNanos - workingSinceNanos) - absorbedNanos) : 0;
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
            backlogSinceNanos = clock.nanoTime();
        }
    }

    void onCycleStart() {
        continueWork();
        turnSinceNanos = workingSinceNanos;
        turnCommands = 0;
    }

    void onCycleEnd() {
        if (sharesThread) {
            pauseWork();
            if (turnCommands > 0) {
                double memory = turnCommandNanos == 0 ? 0 : TURN_MEMORY;
                double nanos = memory * turnCommandNanos + (clock.nanoTime() - turnSinceNanos);
                turnCommandNanos = nanos / (memory + turnCommands);
            }
        } else {
            continueWork();
        }
    }

    void beforeQueries() {
        pauseWork();
        queriesSinceNanos = clock.nanoTime();
    }

    void afterQueries(long commitIndex) {
        long nowNanos = clock.nanoTime();
        queryNanos += Math.min(nowNanos - queriesSinceNanos, stalledNanos(commitIndex, nowNanos));
    }

    private void pauseWork() {
        working = false;
    }

    void continueWork() {
        if (!working) {
            resumeWork(0);
        }
    }

    /** The thread turns to callbacks before the current sample has ended. Returns the argument for {@link #resumeWork}. */
    long interruptWork(long commitIndex) {
        long nowNanos = clock.nanoTime();
        pauseWork();
        return Math.min(stalledNanos(commitIndex, nowNanos), nowNanos - workingSinceNanos);
    }

    void resumeWork(long doneNanos) {
        workingSinceNanos = clock.nanoTime() - doneNanos;
        working = true;
    }

    /** The state has reached this index, by applying this many commands. Callbacks follow. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    void onApplied(long index, int commands) {
        long nowNanos = clock.nanoTime();
        long nanos = Math.max(0, nowNanos - backlogSinceNanos);
        long workNanos = currentWorkNanos(nanos, nowNanos);
        pauseWork();
        workedNanos += workNanos;
        if (commands > 0) {
            sample(commands, Math.max(0, nanos - queryNanos), nowNanos);
        }
        queryNanos = 0;
        turnCommands += commands;
        backlogSinceNanos = nowNanos;
        appliedIndex = index;
        Runnable action = onProgress;
        if (action != null) {
            action.run();
        }
    }

    private void sample(int commands, long nanos, long nowNanos) {
        Estimate last = estimate;

        // Only a tiny batch shows the fixed cost. If that cost rises, the window shrinks until a batch is tiny.
        long callNanos = !batches ? 0 : commands <= MIN_WINDOW ? nanos : Math.min(last.cost.callNanos(), nanos);

        estimate = new Estimate(
                last.cost.after(commands, nanos, callNanos, targetNanos),
                recentCommands(last, nowNanos) + commands,
                Math.min(IDLE_WINDOW, last.idleWindow + commands),
                nowNanos);
    }
}
