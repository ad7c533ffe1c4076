package io.balsa.raft.internal.node;

import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.AgentScheduler;
import io.balsa.raft.internal.runtime.agent.QueryThreads;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/** Agents that run only when they are told to, all on one thread. */
public final class SteppedAgents implements AgentScheduler {

    private static final int FOR_EVER = 100_000;

    private final Map<String, Stepped> agents = new LinkedHashMap<>();
    private final Set<String> eager = new HashSet<>();
    private final Set<String> slowToStop = new HashSet<>();
    private final Set<String> blocked = new HashSet<>();
    private final Queue<Runnable> queryRunners = new ArrayDeque<>();
    private boolean needsWakeUps;

    private final class Stepped implements Handle {
        private final Agent agent;
        private final FailureHandler onFailure;
        private boolean working;
        private boolean stopped;
        private boolean woken;
        private int cycles;

        Stepped(Agent agent, FailureHandler onFailure) {
            this.agent = agent;
            this.onFailure = onFailure;
        }

        boolean hasWork() {
            return !stopped && !blocked.contains(agent.name()) && (needsWakeUps ? woken : agent.hasWork());
        }

        int step() {
            working = true;
            try {
                woken = false;
                cycles++;
                int work = agent.doWork();
                woken |= needsWakeUps && agent.hasWork();
                return work;
            } catch (Throwable e) {
                boolean stopping = stopped;
                stopped = true;
                onFailure.onFailure(agent, e);
                if (!stopping) {
                    agent.onStop();
                }
                return 0;
            } finally {
                working = false;
            }
        }

        @Override
        public void wake() {
            woken = true;
            if (eager.contains(agent.name())) {
                while (!working && hasWork()) {
                    step();
                }
            }
        }

        @Override
        public void stop() {
            if (stopped || slowToStop.contains(agent.name())) {
                return;
            }
            stopped = true;
            step();
            agent.onStop();
        }

        @Override
        public boolean awaitStopped(long nanos) {
            return !slowToStop.contains(agent.name());
        }
    }

    /** From now on this agent runs as soon as it is woken, as if its thread were the fastest. */
    public void makeEager(String... names) {
        eager.addAll(Set.of(names));
    }

    /** From now on this agent does not hear that it is to stop: as if its thread were the slowest. */
    public void makeSlowToStop(String name) {
        slowToStop.add(name);
    }

    /** From now on an agent runs as under a real scheduler: when it is woken, or its last cycle left work. */
    void requireWakeUps() {
        runAll();
        needsWakeUps = true;
    }

    /** Leaves this agent out of {@link #runAll} until it is unblocked. */
    void block(String name) {
        blocked.add(name);
    }

    void unblock(String name) {
        blocked.remove(name);
    }

    /** The number of duty cycles that this agent has run. */
    int cycles(String name) {
        return stepped(name).cycles;
    }

    /** One duty cycle. */
    public int step(String name) {
        Stepped stepped = stepped(name);
        return stepped.stopped ? 0 : stepped.step();
    }

    /** Until no agent has anything to do. */
    public void runAll() {
        for (int i = 0; i < FOR_EVER; i++) {
            boolean idle = true;
            for (Stepped stepped : agents.values()) {
                if (stepped.hasWork()) {
                    stepped.step();
                    idle = false;
                }
            }
            if (idle) {
                return;
            }
        }
        throw new AssertionError("the agents always find something to do: " + agents.keySet());
    }

    /** When this agent wants to work without being woken. */
    long nanosToDeadline(String name) {
        return stepped(name).agent.nanosToDeadline();
    }

    public boolean hasWork(String name) {
        return stepped(name).agent.hasWork();
    }

    public boolean hasStopped(String name) {
        return stepped(name).stopped;
    }

    private Stepped stepped(String name) {
        Stepped stepped = agents.get(name);
        if (stepped == null) {
            throw new IllegalArgumentException("no agent " + name);
        }
        return stepped;
    }

    /** Runs the oldest runner that waits for a query thread. Returns false if there is none. */
    boolean stepQueries() {
        Runnable runner = queryRunners.poll();
        if (runner != null) {
            runner.run();
        }
        return runner != null;
    }

    @Override
    public Optional<QueryThreads> queryThreads() {
        return Optional.of(new QueryThreads(queryRunners::add, 2));
    }

    @Override
    public Handle start(Agent agent, FailureHandler onFailure) {
        Stepped stepped = new Stepped(agent, onFailure);
        agents.put(agent.name(), stepped);
        return stepped;
    }
}
