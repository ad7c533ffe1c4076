package io.balsa.raft.internal.runtime.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Starts and stops the agents of one node. */
public final class AgentGroup {

    private final Clock clock;
    private final List<AbstractAgent> agents;

    /** @param agents the agents, in the order in which they are stopped */
    public AgentGroup(Clock clock, List<AbstractAgent> agents) {
        this.clock = clock;
        this.agents = agents;
    }

    /** Starts the agents. {@code onEnd} runs on each agent's thread when it stops. */
    public void run(AgentScheduler scheduler, AgentScheduler.FailureHandler onFailure, Consumer<Agent> onEnd) {
        for (AbstractAgent agent : agents) {
            agent.whenEnded(onEnd);
            agent.runBy(scheduler.start(agent, onFailure));
        }
    }

    /** Asks all agents to stop, without waiting. */
    public void stop() {
        agents.forEach(agent -> agent.handle().ifPresent(AgentScheduler.Handle::stop));
    }

    /** Stops the agents in turn, so that each can drain into the next. Returns those that missed the deadline. */
    public List<AbstractAgent> stopInOrder(long nanos) {
        long deadline = clock.nanoTime() + nanos;
        List<AbstractAgent> late = new ArrayList<>();
        for (AbstractAgent agent : agents) {
            agent.handle().ifPresent(AgentScheduler.Handle::stop);
            if (!stopsBy(agent, deadline)) {
                late.add(agent);
            }
        }
        return late;
    }

    /** Waits at most {@code nanos} in total for all agents except the calling one. */
    public void awaitStopped(long nanos) {
        long deadline = clock.nanoTime() + nanos;
        for (AbstractAgent agent : agents) {
            var _ = stopsBy(agent, deadline);
        }
    }

    private boolean stopsBy(AbstractAgent agent, long deadlineNanos) {
        return agent.handle()
                .map(handle -> handle.awaitStopped(deadlineNanos - clock.nanoTime()))
                .orElse(true);
    }
}
