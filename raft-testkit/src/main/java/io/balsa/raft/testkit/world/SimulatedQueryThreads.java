package io.balsa.raft.testkit.world;

import io.balsa.raft.internal.runtime.agent.QueryThreads;
import io.balsa.raft.testkit.draws.Draws;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The query threads of one process, in virtual time. A thread may start before the caller's next statement, as it can on another core, and
 * may {@link #sleep} in the middle of a query. The pool has no limit of its own.
 */
public final class SimulatedQueryThreads implements Executor {

    private static final double IMMEDIATE_SHARE = 0.3;
    private static final long MAX_START_NANOS = 2_000_000;

    private final World world;
    private final Draws draws;
    private final LongSupplier pausedUntilNanos;
    private final int perReplica;
    private final Deque<Fiber> idleFibers = new ArrayDeque<>();
    private final List<Task> paused = new ArrayList<>();
    private @Nullable Task current;
    private int slowQueries;
    private boolean killed;

    SimulatedQueryThreads(World world, Draws draws, LongSupplier pausedUntilNanos) {
        this.world = world;
        this.draws = draws;
        this.pausedUntilNanos = pausedUntilNanos;
        perReplica = 2 + draws.nextInt(3);
    }

    QueryThreads asSeam() {
        return new QueryThreads(this, perReplica);
    }

    /** Announces a query that will sleep. Tasks get a real thread only until it ends, because that is slower to simulate. */
    public void beforeSlowQuery() {
        slowQueries++;
    }

    public void afterSlowQuery() {
        slowQueries--;
    }

    @Override
    public void execute(Runnable action) {
        Task task = new Task(action);
        if (draws.chance(IMMEDIATE_SHARE)) {
            task.run();
        } else {
            task.runIn(draws.logUniform(1_000, MAX_START_NANOS));
        }
    }

    /** Whether the caller is a task of this pool. */
    boolean isCurrent() {
        return current != null;
    }

    /** Blocks the calling task while time passes. Returns at once if the task started before a slow query was announced. */
    void sleep(long nanos) {
        Task task = current;
        if (task != null && task.fiber != null && nanos > 0) {
            task.runIn(nanos);
            task.fiber.suspend();
        }
    }

    void kill() {
        killed = true;
    }

    void resume() {
        List.copyOf(paused).forEach(task -> task.runIn(0));
    }

    private final class Task {

        private final Runnable action;
        private World.@Nullable Event next;
        private @Nullable Fiber fiber;

        Task(Runnable action) {
            this.action = action;
        }

        void runIn(long nanos) {
            if (next != null) {
                next.cancel();
            }
            next = world.in(nanos, this::run);
        }

        void run() {
            paused.remove(this);
            if (killed || world.hasEnded()) {
                return;
            }
            long pauseNanos = pausedUntilNanos.getAsLong() - world.nowNanos();
            if (pauseNanos > 0) {
                paused.add(this);
                runIn(pauseNanos);
                return;
            }
            Task outer = current;
            current = this;
            try {
                proceed();
            } catch (RuntimeException | AssertionError e) {
                world.failRun(e);
            } finally {
                current = outer;
            }
        }

        private void proceed() {
            if (fiber == null && slowQueries == 0) {
                action.run();
                return;
            }
            if (fiber == null) {
                fiber = idleFibers.isEmpty() ? world.newFiber() : idleFibers.pop();
            }
            Fiber own = fiber;
            own.run(action);
            if (!own.isSuspended()) {
                idleFibers.push(own);
            }
        }
    }
}
