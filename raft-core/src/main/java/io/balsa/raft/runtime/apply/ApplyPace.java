package io.balsa.raft.runtime.apply;

import io.balsa.raft.runtime.agent.AtomicFields;
import io.balsa.raft.runtime.agent.Clock;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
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

    // Release stores spare each cycle several fences.
    private static final VarHandle SAMPLED = AtomicFields.of(MethodHandles.lookup(), "sampledNanos", long.class);
    private static final VarHandle BACKLOG_SINCE =
            AtomicFields.of(MethodHandles.lookup(), "backlogSinceNanos", long.class);
    private static final VarHandle WORKING_SINCE =
            AtomicFields.of(MethodHandles.lookup(), "workingSinceNanos", long.class);
    private static final VarHandle WORKING = AtomicFields.of(MethodHandles.lookup(), "working", boolean.class);
    private static final VarHandle WORKED = AtomicFields.of(MethodHandles.lookup(), "workedNanos", long.class);

    private final Clock clock;
    private final long targetNanos;
    private final boolean batches;
    private final boolean sharesThread;

    private long turnSinceNanos;
    private int turnCommands;
    private long queriesSinceNanos;
    private long queryNanos; // of the current sample

    // Like the cost, these estimates are published by the next write of appliedIndex.
    private final ApplyCost cost = new ApplyCost();
    private float recentCommands; // applied shortly before sampledNanos
    private int idleWindow = FIRST_WINDOW;
    private float turnCommandNanos; // the time that a command holds a shared thread, with its callbacks

    private volatile long sampledNanos;
    private volatile long appliedIndex;
    private volatile long backlogSinceNanos; // the last commit that found everything applied, or else the last progress
    private volatile long workingSinceNanos;
    private volatile boolean working;
    private volatile long workedNanos;

    private volatile @Nullable Runnable onProgress;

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
        sampledNanos = nowNanos;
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

        return Math.min(affordable(commitNanos), idleWindow + (long) (WINDOW_GROWTH * recentCommands(nowNanos)));
    }

    /** How many commands are worth the target and this much more time. */
    long affordable(long extraNanos) {

        return Math.max(minWindow(), (long)
                ((targetNanos + extraNanos + CALLS_PER_WINDOW * cost.callNanos()) / cost.commandNanos()));
    }

    private long minWindow() {
        return sharesThread
                ? Math.max(1, (long) (targetNanos / (SHORT_TURN_DIVISOR * (double) turnCommandNanos)))
                : MIN_WINDOW;
    }

    private double recentCommands(long nowNanos) {
        return (double) recentCommands * targetNanos / (targetNanos + Math.max(0, nowNanos - sampledNanos));
    }

    /** About how long this many commands take; 0 while that is unknown. */
    public long nanosFor(long commands) {
        return (long) (commands * cost.marginalNanos());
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
        long absorbedNanos = Math.min(cost.callNanos(), targetNanos / CHEAP_CALL_DIVISOR);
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
            BACKLOG_SINCE.setRelease(this, clock.nanoTime());
        }
    }

    /** Returns the current time. */
    long onCycleStart() {
        turnSinceNanos = clock.nanoTime();
        turnCommands = 0;
        if (!working) {
            workSince(turnSinceNanos);
        }
        return turnSinceNanos;
    }

    void onCycleEnd() {
        if (sharesThread) {
            pauseWork();
            if (turnCommands > 0) {
                double memory = turnCommandNanos == 0 ? 0 : TURN_MEMORY;
                double nanos = memory * turnCommandNanos + (clock.nanoTime() - turnSinceNanos);
                turnCommandNanos = (float) (nanos / (memory + turnCommands));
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
        WORKING.setRelease(this, false);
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
        workSince(clock.nanoTime() - doneNanos);
    }

    private void workSince(long nanos) {
        WORKING_SINCE.setRelease(this, nanos);
        WORKING.setRelease(this, true);
    }

    /** The state has reached this index, by applying this many commands. Callbacks follow. */
    void onApplied(long index, int commands) {
        long nowNanos = clock.nanoTime();
        long nanos = Math.max(0, nowNanos - backlogSinceNanos);
        long workNanos = currentWorkNanos(nanos, nowNanos);
        pauseWork();
        WORKED.setRelease(this, workedNanos + workNanos);
        if (commands > 0) {
            sample(commands, Math.max(0, nanos - queryNanos), nowNanos);
        }
        queryNanos = 0;
        turnCommands += commands;
        BACKLOG_SINCE.setRelease(this, nowNanos);
        appliedIndex = index;
        Runnable action = onProgress;
        if (action != null) {
            action.run();
        }
    }

    private void sample(int commands, long nanos, long nowNanos) {

        // Only a tiny batch shows the fixed cost. If that cost rises, the window shrinks until a batch is tiny.
        long callNanos = !batches ? 0 : commands <= MIN_WINDOW ? nanos : Math.min(cost.callNanos(), nanos);

        cost.add(commands, nanos, callNanos, targetNanos);
        recentCommands = (float) (recentCommands(nowNanos) + commands);
        idleWindow = Math.min(IDLE_WINDOW, idleWindow + commands);
        SAMPLED.setRelease(this, nowNanos);
    }
}
