package io.balsa.raft.internal.runtime.agent;

import io.balsa.raft.internal.shared.support.FutureOwner;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Base class of the node's agents: wake-ups, progress tracking and the stop callback. */
public abstract class AbstractAgent implements Agent, FutureOwner {

    private static final VarHandle PROGRESS = AtomicFields.of(MethodHandles.lookup(), "progress", long.class);

    private final String name;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile AgentScheduler.@Nullable Handle handle;
    private volatile Consumer<Agent> whenEnded = _ -> {};
    private long progress; // odd within a duty cycle; only the agent's thread writes it

    private @Nullable Thread thread; // during a duty cycle; other threads may read a stale value

    public AbstractAgent(String name) {
        this.name = name;
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final int doWork() {
        thread = Thread.currentThread();
        advance(1);
        try {
            return runCycle();
        } finally {
            advance(1);
            thread = null;
        }
    }

    @Override
    public final boolean wouldDeadlock(Future<?> awaited) {
        return runsOnCurrentThread() || (handle instanceof FutureOwner pool && pool.wouldDeadlock(awaited));
    }

    public final boolean runsOnCurrentThread() {
        return Thread.currentThread().equals(thread);
    }

    /** The thread that runs the current duty cycle, if any. */
    public final Optional<Thread> thread() {
        return Optional.ofNullable(thread);
    }

    /** Runs one duty cycle and returns the amount of work done; 0 if idle. */
    protected abstract int runCycle();

    /** Shows the watchdog that a step of the duty cycle has finished. It needs no clock and no fence, so it suits every command. */
    protected final void onProgress() {
        advance(2);
    }

    private void advance(int amount) {
        PROGRESS.setOpaque(this, progress + amount);
    }

    /** A counter that moves while the agent makes progress. Called by any thread. */
    public final long progress() {
        return (long) PROGRESS.getOpaque(this);
    }

    /** Whether the agent was busy at this earlier {@link #progress} and has not moved since. */
    public final boolean isBusyAt(long earlier) {
        return (earlier & 1) == 1 && progress() == earlier;
    }

    /** Attaches the scheduler's handle and picks up work queued earlier. */
    final void runBy(AgentScheduler.Handle handle) {
        this.handle = handle;
        handle.wake();
    }

    /** Empty until the agent is started. */
    final Optional<AgentScheduler.Handle> handle() {
        return Optional.ofNullable(handle);
    }

    /** Signals queued work. Called by any thread. */
    public final void wake() {
        AgentScheduler.Handle runner = handle;
        if (runner != null) {
            runner.wake();
        }
    }

    /** Signals queued work, which the calling thread may run itself. */
    public final void runNow() {
        AgentScheduler.Handle runner = handle;
        if (runner != null) {
            runner.runNow();
        }
    }

    /** Sets the stop callback. Call before the agent starts. */
    final void whenEnded(Consumer<Agent> action) {
        whenEnded = action;
    }

    @Override
    public final void onStop() {
        try {
            end();
        } finally {
            try {
                whenEnded.accept(this);
            } finally {
                ended.complete(null);
            }
        }
    }

    /** Runs the action once all these agents have stopped: at once, or on the thread of the last one. */
    public static void afterAll(List<AbstractAgent> agents, Runnable action) {
        var _ = CompletableFuture.allOf(
                        agents.stream().map(agent -> agent.ended).toArray(CompletableFuture<?>[]::new))
                .thenRun(action);
    }

    /** Fails pending work. */
    protected void end() {}
}
