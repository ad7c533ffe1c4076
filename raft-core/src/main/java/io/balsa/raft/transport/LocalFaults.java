package io.balsa.raft.transport;

import io.balsa.raft.cluster.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The current faults of a {@link LocalNetwork}, and the random draws for each frame. Guarded by the network's lock. */
final class LocalFaults {

    private static final int UNLISTED_SIDE = -1;

    private record Link(NodeId from, NodeId to) {}

    private final RandomGenerator random;
    private final Set<Link> cutLinks = new HashSet<>();
    private Map<NodeId, Integer> sideOf = new HashMap<>();
    private long minDelayNanos;
    private long maxDelayNanos;
    private double loss;
    private double duplication;

    LocalFaults(RandomGenerator random) {
        this.random = random;
    }

    void delay(long minNanos, long maxNanos) {
        minDelayNanos = minNanos;
        maxDelayNanos = maxNanos;
    }

    void loss(double probability) {
        loss = probability;
    }

    void duplication(double probability) {
        duplication = probability;
    }

    void partition(Map<NodeId, Integer> sideOf) {
        this.sideOf = sideOf;
    }

    void cut(NodeId from, NodeId to) {
        cutLinks.add(new Link(from, to));
    }

    void heal() {
        sideOf = new HashMap<>();
        cutLinks.clear();
    }

    boolean isCut(NodeId from, NodeId to) {
        return cutLinks.contains(new Link(from, to)) || sideOf(from) != sideOf(to);
    }

    private int sideOf(NodeId node) {
        return sideOf.getOrDefault(node, UNLISTED_SIDE);
    }

    /** How many copies of a frame arrive: 0 if it is lost, 2 if it is duplicated. */
    int drawCopies() {
        if (draw(loss)) {
            return 0;
        }
        return draw(duplication) ? 2 : 1;
    }

    private boolean draw(double probability) {
        return probability > 0 && random.nextDouble() < probability;
    }

    long drawDelayNanos() {
        return maxDelayNanos == minDelayNanos ? minDelayNanos : random.nextLong(minDelayNanos, maxDelayNanos + 1);
    }
}
