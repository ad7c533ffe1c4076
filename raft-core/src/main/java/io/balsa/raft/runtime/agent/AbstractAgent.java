package io.balsa.raft.runtime.agent;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Base class of the node's agents: wake-ups, progress tracking and the stop callback. */
public abstract class AbstractAgent implements Agent {

    public final Activity activity = new Activity();
    private final String name;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile AgentScheduler.@Nullable Handle handle;
    private volatile Runnable whenEnded = () -> {};

    public AbstractAgent(String name) {
        this.name = name;
    }

    @Override
    public final String name() {
        return name;
    }

    /** Attaches the scheduler's handle and picks up work queued earlier. */
    final void runBy(AgentScheduler.Handle handle) {
        this.handle = handle;
        handle.wake();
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

    @Override
    public long nanosToDeadline() {
        return Long.MAX_VALUE;
    }

    /** Sets the stop callback. Call before the agent starts. */
    final void whenEnded(Runnable action) {
        whenEnded = action;
    }

    @Override
    public final void onStop() {
        try {
            end();
        } finally {
            try {
                whenEnded.run();
            } finally {
                ended.complete(null);
            }
        }
    }

    /** Runs the action once all these agents have stopped: at once, or on the thread of the last one. */
    public static void afterAll(List<AbstractAgent> agents, Runnable action) {
        var unused = CompletableFuture.allOf(
                        agents.stream().map(agent -> agent.ended).toArray(CompletableFuture<?>[]::new))
                .thenRun(action);
    }

    /** Fails pending work. */
    protected void end() {}
}
