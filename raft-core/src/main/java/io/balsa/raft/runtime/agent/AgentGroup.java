package io.balsa.raft.runtime.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Starts and stops the agents of one node. */
public final class AgentGroup {

    private final Clock clock;
    private final List<AbstractAgent> agents;
    private final List<AgentScheduler.Handle> handles = new CopyOnWriteArrayList<>();

    /** @param agents the agents, in the order in which they are stopped */
    public AgentGroup(Clock clock, List<AbstractAgent> agents) {
        this.clock = clock;
        this.agents = agents;
    }

    /** Starts the agents. {@code onEnd} runs on each agent's thread when it stops. */
    public void run(AgentScheduler scheduler, AgentScheduler.FailureHandler onFailure, Consumer<Agent> onEnd) {
        for (AbstractAgent agent : agents) {
            agent.whenEnded(() -> onEnd.accept(agent));
            AgentScheduler.Handle handle = scheduler.start(agent, onFailure);
            handles.add(handle);
            agent.runBy(handle);
        }
    }

    /** Asks all agents to stop, without waiting. */
    public void stop() {
        handles.forEach(AgentScheduler.Handle::stop);
    }

    /** Stops the agents in turn, so that each can drain into the next. Returns those that missed the deadline. */
    public List<AbstractAgent> stopInOrder(long nanos) {
        long deadline = clock.nanoTime() + nanos;
        List<AbstractAgent> late = new ArrayList<>();
        for (int i = 0; i < handles.size(); i++) {
            handles.get(i).stop();
            if (!handles.get(i).awaitStopped(deadline - clock.nanoTime())) {
                late.add(agents.get(i));
            }
        }
        return late;
    }

    /** Waits at most {@code nanos} in total for all agents except the calling one. */
    public void awaitStopped(long nanos) {
        long deadline = clock.nanoTime() + nanos;
        for (AgentScheduler.Handle handle : handles) {
            var unused = handle.awaitStopped(deadline - clock.nanoTime());
        }
    }
}
