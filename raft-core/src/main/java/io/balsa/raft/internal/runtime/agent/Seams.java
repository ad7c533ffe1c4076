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
public record Seams(
        Clock clock, RandomGenerator random, AgentScheduler scheduler, Probe probe, Optional<Hosting> hosting) {

    /** The seams of a standalone node. */
    public Seams(Clock clock, RandomGenerator random, AgentScheduler scheduler, Probe probe) {
        this(clock, random, scheduler, probe, Optional.empty());
    }

    public Seams withProbe(Probe replacement) {
        return new Seams(clock, random, scheduler, replacement, hosting);
    }

    /** The seams of production: the system's clock, a random seed, a thread for each agent. */
    public static Seams production(NodeId node, IdleStrategy idleStrategy) {
        return new Seams(
                System::nanoTime,
                new SplittableRandom(),
                new ThreadScheduler("raft-" + node.value(), idleStrategy),
                Probe.NONE);
    }
}
