package io.balsa.raft.internal.host;

import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.AgentScheduler;
import io.balsa.raft.internal.runtime.agent.AtomicFields;
import io.balsa.raft.internal.shared.support.FutureOwner;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An agent that runs on an {@link AgentPool}, on one worker at a time. Stopping it never interrupts a worker. */
final class PooledAgent implements AgentScheduler.Handle, FutureOwner {

    /** The group or host that an agent belongs to. */
    interface Owner extends AgentScheduler.FailureHandler {

        /** An agent has stopped. */
        default void onEnded(Agent agent) {}

        /** An agent's cycle is slow, or waits behind slow snapshots. Called repeatedly, by another thread. */
        default void onSlow() {}

        /** Whether {@link PooledAgent#awaitStopped} may block. */
        default boolean mayWait() {
            return false;
        }
    }

    private static final int IDLE = 0;
    private static final int QUEUED = 1;
    private static final int RUNNING = 2;
    private static final int WOKEN = 3; // while running

    private static final VarHandle STATE = AtomicFields.of(MethodHandles.lookup(), "state", int.class);

    final Agent agent;
    final Owner owner;
    final long number;
    volatile long timerNanos = Long.MAX_VALUE; // written under the pool's timer lock
    private final AgentPool pool;
    private volatile int state;
    private volatile boolean stopping;
    private volatile boolean ended;
    private boolean lastCycle;
    private long runningThreadId; // 0 between cycles; a thread only looks for its own id

    PooledAgent(Agent agent, Owner owner, AgentPool pool, long number) {
        this.agent = agent;
        this.owner = owner;
        this.pool = pool;
        this.number = number;
    }

    @Override
    public void wake() {
        if (!(state == IDLE && pool.collect(this)) && markWoken()) {
            pool.enqueue(this);
        }
    }

    /** Returns whether the agent was idle, so that the caller must queue it. */
    boolean markWoken() {
        while (true) {
            int before = state;
            if (before == QUEUED
                    || before == WOKEN
                    || STATE.compareAndSet(this, before, before == IDLE ? QUEUED : WOKEN)) {
                return before == IDLE;
            }
        }
    }

    /** The first half of a cycle. Returns false if another thread has taken the agent, which was queued twice. */
    boolean prepare() {
        if (!STATE.compareAndSet(this, QUEUED, RUNNING)) {
            return false;
        }
        runningThreadId = Thread.currentThread().threadId();
        lastCycle = stopping;
        try {
            agent.prepare();
        } catch (Throwable e) {
            end(e);
        }
        return true;
    }

    /** The second half. An agent with more to do goes to the back of the queue. */
    void run() {
        if (ended) {
            return;
        }
        boolean again;
        try {
            agent.doWork();
            again = lastCycle || agent.hasWork();
            if (!again) {
                pool.setTimer(this, agent.nanosToDeadline());
            }
        } catch (Throwable e) {
            end(e);
            return;
        }
        if (lastCycle) {
            end(null);
            return;
        }
        runningThreadId = 0;
        if (again || !STATE.compareAndSet(this, RUNNING, IDLE)) {
            state = QUEUED;
            pool.enqueue(this);
        }
    }

    /** Leaves the state at running, so the agent is never queued again. */
    private void end(@Nullable Throwable failure) {
        if (failure != null) {
            owner.onFailure(agent, failure);
        }
        try {
            agent.onStop();
        } catch (Throwable e) {
            owner.onFailure(agent, e);
        }
        pool.cancelTimer(this);
        synchronized (this) {
            ended = true;
            notifyAll();
        }
        owner.onEnded(agent);
    }

    /** Queues the agent even if it is queued, because its short last cycle must not wait in a pool for long cycles. */
    @Override
    public void stop() {
        if (!stopping) {
            stopping = true;
            markWoken();
            pool.enqueue(this);
        }
    }

    boolean isStopping() {
        return stopping;
    }

    @Override
    public synchronized boolean awaitStopped(long nanos) {
        if (owner.mayWait() && runningThreadId == Thread.currentThread().threadId()) {
            return true; // a callback is closing its own replica
        }
        boolean interrupted = false;
        long begin = System.nanoTime();
        for (long left = nanos; left > 0 && !ended && owner.mayWait(); left = nanos - (System.nanoTime() - begin)) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return ended;
    }

    @Override
    public boolean wouldDeadlock(Future<?> awaited) {
        return pool.wouldDeadlock(this, awaited);
    }
}
