package io.balsa.raft.internal.host;

import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.AgentGroup;
import io.balsa.raft.internal.runtime.agent.AgentScheduler;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Adds threads to a pool while slow cycles occupy all its workers, and stops them when they are idle (ADR 87). */
final class SpareWorkers {

    static final int MAX_SPARES = 32;

    private record Spare(AbstractAgent worker, AgentGroup thread) {}

    private final AgentPool pool;
    private final NodeEnvironment environment;
    private final List<Spare> spares = new CopyOnWriteArrayList<>(); // until their threads end

    SpareWorkers(AgentPool pool, NodeEnvironment environment) {
        this.pool = pool;
        this.environment = environment;
    }

    /** Samples the pool, and starts at most one thread. For one sampling thread. */
    void sample(long nowNanos, AgentScheduler.FailureHandler onFailure) {
        if (pool.sampleStall(nowNanos) == 0) {
            spares.stream().filter(spare -> pool.removeIfIdle(spare.worker)).forEach(spare -> spare.thread.stop());
        } else if (pool.hasQueued() && spares.size() < MAX_SPARES) {
            AbstractAgent worker = pool.addSpare();
            Spare spare = new Spare(worker, new AgentGroup(environment.clock(), List.of(worker)));
            spares.add(spare);
            spare.thread.run(environment.scheduler(), onFailure, _ -> spares.remove(spare));
        } else {
            pool.reportQueued();
        }
    }

    /** Stops all spare threads, and returns those that missed the deadline. */
    List<AbstractAgent> stop(long deadlineNanos) {
        List<AbstractAgent> late = new ArrayList<>();
        for (Spare spare : spares) {
            late.addAll(
                    spare.thread.stopInOrder(deadlineNanos - environment.clock().nanoTime()));
        }
        return late;
    }
}
