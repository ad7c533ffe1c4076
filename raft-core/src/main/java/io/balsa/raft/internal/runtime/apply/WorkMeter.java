package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.internal.runtime.agent.AtomicFields;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.pacing.ApplyPace;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Measures the time that a replica spends on applying, so that a slow leader can compare itself with its followers (ADR 123). It leaves
 * out queries, callbacks and the wait for a shared thread, because those would follow the leadership to another node. The apply thread
 * writes; any thread reads.
 */
public final class WorkMeter {
    /** A fixed cost up to the window's target divided by this is no load, because larger batches would absorb it. */
    private static final int CHEAP_CALL_DIVISOR = 10;

    // Release stores spare each cycle several fences.
    private static final VarHandle WORKING_SINCE =
            AtomicFields.of(MethodHandles.lookup(), "workingSinceNanos", long.class);
    private static final VarHandle WORKING = AtomicFields.of(MethodHandles.lookup(), "working", boolean.class);
    private static final VarHandle FINISHED = AtomicFields.of(MethodHandles.lookup(), "finishedNanos", long.class);

    private final ApplyPace pace;
    private final Clock clock;

    private volatile long workingSinceNanos;
    private volatile boolean working;
    private volatile long finishedNanos;

    WorkMeter(ApplyPace pace) {
        this.pace = pace;
        clock = pace.clock();
        workingSinceNanos = clock.nanoTime();
        working = !pace.sharesThread();
    }

    /** The total time spent on applying, including the call that is under way. */
    public long workedNanos(long commitIndex, long nowNanos) {
        return finishedNanos + currentNanos(pace.stalledNanos(commitIndex, nowNanos), nowNanos);
    }

    /** The part of {@link #workedNanos} that was spent on the entries up to {@link ApplyPace#appliedIndex}. */
    public long finishedNanos() {
        return finishedNanos;
    }

    private long currentNanos(long backlogNanos, long nowNanos) {
        long absorbedNanos = Math.min((long) pace.fixedNanos(), pace.targetNanos() / CHEAP_CALL_DIVISOR);
        return working ? Math.max(0, Math.min(backlogNanos, nowNanos - workingSinceNanos) - absorbedNanos) : 0;
    }

    void onCycleStart(long nowNanos) {
        if (!working) {
            workSince(nowNanos);
        }
    }

    void onCycleEnd() {
        if (pace.sharesThread()) {
            pause();
        } else {
            proceed();
        }
    }

    /** The state machine has returned, and callbacks follow. Call it before {@link ApplyPace#onApplied}, which ends the backlog's time. */
    void onApplied(long nowNanos) {
        long nanos = currentNanos(pace.backlogNanos(nowNanos), nowNanos);
        pause();
        FINISHED.setRelease(this, finishedNanos + nanos);
    }

    /** The thread turns to queries, or to other groups. */
    void pause() {
        WORKING.setRelease(this, false);
    }

    void proceed() {
        if (!working) {
            resume(0);
        }
    }

    /** The thread turns to callbacks before {@link #onApplied}. Returns the argument for {@link #resume}. */
    long interrupt(long commitIndex) {
        long nowNanos = clock.nanoTime();
        pause();
        return Math.min(pace.stalledNanos(commitIndex, nowNanos), nowNanos - workingSinceNanos);
    }

    void resume(long doneNanos) {
        workSince(clock.nanoTime() - doneNanos);
    }

    private void workSince(long nanos) {
        WORKING_SINCE.setRelease(this, nanos);
        WORKING.setRelease(this, true);
    }
}
