package io.balsa.raft.testkit.world;

import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.AgentScheduler;
import io.balsa.raft.internal.runtime.agent.QueryThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs the agents of one process in virtual time. The length of a duty cycle is drawn when the agent is woken, and its
 * work takes effect at the end of the cycle. The other agents therefore keep running while the log agent syncs.
 * An agent can also {@link #sleep} inside a cycle.
 */
public final class WorldScheduler implements AgentScheduler {

    private static final int MAX_IDLE_CYCLES = 1000;

    /** Decides when the agents of a process run. By default the process never pauses and its clock does not drift. */
    public interface Timing {

        /** How long the next duty cycle of an agent takes. */
        long cycleNanos(Agent agent);

        /** The earliest time at which this agent may run. */
        default long blockedUntilNanos(Agent agent) {
            return 0;
        }

        /** Whether this agent's next cycle may {@link #sleep}. Such a cycle needs a thread, so it is slower to simulate. */
        default boolean maySleep(Agent agent) {
            return false;
        }

        /** Converts a delay on the process's clock to virtual time. */
        default long worldNanos(long nanos) {
            return nanos;
        }

        /** Called when a pause delays a duty cycle by this much. */
        default void onDelayedByPause(Agent agent, long nanos) {}
    }

    private final World world;
    private final Timing timing;
    private final List<AgentRunner> agents = new ArrayList<>();
    private final Optional<SimulatedQueryThreads> queries;
    private boolean killed;

    /** A scheduler without query threads, so that queries on views run on the apply agent. */
    public WorldScheduler(World world, Timing timing) {
        this(world, timing, Optional.empty());
    }

    WorldScheduler(World world, Timing timing, Optional<SimulatedQueryThreads> queries) {
        this.queries = queries;
        this.world = world;
        this.timing = timing;
    }

    /** Stops all agents, because the process has ended. */
    public void kill() {
        killed = true;
        queries.ifPresent(SimulatedQueryThreads::kill);
        agents.forEach(AgentRunner::cancelPending);
    }

    /** Ends a pause and starts the overdue cycles. */
    public void resume() {
        agents.forEach(AgentRunner::resume);
        queries.ifPresent(SimulatedQueryThreads::resume);
    }

    /**
     * Blocks the calling agent in the middle of its cycle, while time passes and all other agents run. Returns at once if the cycle may not
     * sleep, or if the agent is being stopped, which takes no virtual time.
     */
    public void sleep(long nanos) {
        for (AgentRunner runner : agents) {
            Fiber fiber = runner.fiber;
            if (fiber != null && fiber.isCurrentThread() && !runner.stopped) {
                runner.cycle = world.in(nanos, runner::run);
                fiber.suspend();
                return;
            }
        }
    }

    @Override
    public Optional<QueryThreads> queryThreads() {
        return queries.map(SimulatedQueryThreads::asSeam);
    }

    @Override
    public Handle start(Agent agent, FailureHandler onFailure) {
        AgentRunner runner = new AgentRunner(agent, onFailure);
        agents.add(runner);
        return runner;
    }

    private final class AgentRunner implements Handle {

        private final Agent agent;
        private final FailureHandler onFailure;
        private World.@Nullable Event cycle; // scheduled when there is work
        private World.@Nullable Event alarm; // scheduled for the agent's deadline, which may since have changed
        private @Nullable Fiber fiber;
        private boolean waitsForPauseEnd;
        private boolean stopped;
        private boolean inCycle;
        private int idleCycles; // consecutive cycles that did no work and left the deadline overdue

        AgentRunner(Agent agent, FailureHandler onFailure) {
            this.agent = agent;
            this.onFailure = onFailure;
        }

        @Override
        public void wake() {
            if (!inCycle && cycle == null && !stopped && !killed) {
                cycle = world.in(timing.cycleNanos(agent), this::run);
            }
        }

        private void resume() {
            if (waitsForPauseEnd && cycle != null) {
                cycle.cancel();
                cycle = world.in(0, this::run);
            }
        }

        private void cancelPending() {
            if (cycle != null) {
                cycle.cancel();
                cycle = null;
            }
            if (alarm != null) {
                alarm.cancel();
                alarm = null;
            }
        }

        private void onAlarm() {
            alarm = null;
            if (inCycle) {
                return; // the agent is blocked; it sets the alarm again when its cycle ends
            }
            if (agent.nanosToDeadline() <= 0) {
                run();
            } else {
                setAlarm();
            }
        }

        /**
         * Keeps an alarm that is due before the deadline, and sets it again when it fires. A deadline that is postponed
         * often therefore creates few events.
         */
        private void setAlarm() {
            long nanos = agent.nanosToDeadline();
            if (nanos == Long.MAX_VALUE) {
                return;
            }
            long delay = Math.max(1, timing.worldNanos(nanos));
            if (alarm != null) {
                if (alarm.timeNanos() <= world.nowNanos() + delay) {
                    return;
                }
                alarm.cancel();
            }
            alarm = world.in(delay, this::onAlarm);
        }

        private void run() {
            long blockedNanos = timing.blockedUntilNanos(agent) - world.nowNanos();
            if (blockedNanos > 0) {
                timing.onDelayedByPause(agent, blockedNanos);
                if (cycle != null) {
                    cycle.cancel();
                }
                cycle = world.in(blockedNanos, this::run);
                waitsForPauseEnd = true;
                return;
            }
            waitsForPauseEnd = false;
            if (cycle != null) {
                cycle.cancel();
                cycle = null;
            }
            inCycle = true;
            try {
                runCycle();
            } catch (RuntimeException | AssertionError e) {
                fail(e);
                return;
            } finally {
                inCycle = isAsleep();
            }
            if (inCycle) {
                return;
            }
            if (agent.hasWork()) {
                wake();
            }
            if (!stopped && !killed) {
                setAlarm();
            }
        }

        /** Starts a cycle, or continues the one that sleeps. */
        private void runCycle() {
            if (isAsleep() || timing.maySleep(agent)) {
                fiber = fiber == null ? world.newFiber() : fiber;
                fiber.run(() -> checkProgress(agent.doWork()));
            } else {
                checkProgress(agent.doWork());
            }
        }

        private boolean isAsleep() {
            return fiber != null && fiber.isSuspended();
        }

        /** Fails an agent that spins on an expired deadline, because the run would advance by only 1 ns per cycle. */
        private void checkProgress(int work) {
            idleCycles = work == 0 && agent.nanosToDeadline() <= 0 ? idleCycles + 1 : 0;
            if (idleCycles > MAX_IDLE_CYCLES) {
                throw new AssertionError("the " + agent.name() + " agent spins on a deadline that has passed");
            }
        }

        private void fail(Throwable failure) {
            if (!killed) {
                stopped = true;
                cancelPending();
                onFailure.onFailure(agent, failure);
                agent.onStop();
            }
        }

        @Override
        public void stop() {
            if (stopped || killed) {
                return;
            }
            stopped = true;
            cancelPending();
            try {
                if (isAsleep()) {
                    runCycle();
                }
                agent.doWork();
            } catch (RuntimeException | AssertionError e) {
                onFailure.onFailure(agent, e);
            }
            agent.onStop();
        }

        @Override
        public boolean awaitStopped(long nanos) {
            return true;
        }
    }
}
