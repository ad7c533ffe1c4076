package io.balsa.raft.internal.runtime.agent;

import io.balsa.raft.IdleStrategy;
import io.balsa.raft.cluster.NodeId;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * A node's sources of nondeterminism, other than transport and storage. The simulator replaces them.
 *
 * @param random used by the consensus agent only, once the node is started
 * @param hosting empty for a standalone node
 */
public record NodeEnvironment(
        Clock clock, RandomGenerator random, AgentScheduler scheduler, Probe probe, Optional<Hosting> hosting) {

    /** The environment of a standalone node. */
    public NodeEnvironment(Clock clock, RandomGenerator random, AgentScheduler scheduler, Probe probe) {
        this(clock, random, scheduler, probe, Optional.empty());
    }

    public NodeEnvironment withProbe(Probe replacement) {
        return new NodeEnvironment(clock, random, scheduler, replacement, hosting);
    }

    /** The environment of production: the system's clock, a random seed, a thread for each agent. */
    public static NodeEnvironment production(NodeId node, IdleStrategy idleStrategy) {
        return new NodeEnvironment(
                System::nanoTime,
                new SplittableRandom(),
                new ThreadScheduler("raft-" + node.value(), idleStrategy),
                Probe.NONE);
    }
}
