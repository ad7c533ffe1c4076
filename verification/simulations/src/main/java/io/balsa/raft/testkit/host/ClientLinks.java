package io.balsa.raft.testkit.host;

import io.balsa.raft.testkit.draws.Draws;
import java.util.BitSet;

/** Decides what happens to the requests and replies between clients and simulated hosts. */
final class ClientLinks {

    private static final long LATENCY_NANOS = 3_000_000;

    private final HostCluster cluster;
    private final Draws draws;
    private final BitSet cut = new BitSet();
    private double faultRate;
    private long lastArrivalNanos;

    ClientLinks(HostCluster cluster) {
        this.cluster = cluster;
        draws = Draws.stream(cluster.plan.seed(), "client links");
    }

    /** Drops everything between the clients and this host, without resetting a connection. */
    void cut(SimulatedHost host) {
        cut.set(host.number);
    }

    /** Sets the probability of each {@link #fails fault}. */
    void degrade(double rate) {
        faultRate = rate;
    }

    /** Ends all faults, and returns the time until the last late request has arrived. */
    long heal() {
        cut.clear();
        faultRate = 0;
        return Math.max(0, lastArrivalNanos - cluster.world.nowNanos());
    }

    /** Whether requests to this host time out instead of being refused. Most crashes take the whole machine down. */
    boolean isSilent(SimulatedHost host) {
        return cut.get(host.number)
                || (!host.isUp()
                        && Draws.of(cluster.plan.seed(), 0, host.number, host.crashes())
                                .chance(0.7));
    }

    /** Draws whether a fault hits now, such as a lost reply or a reset connection. */
    boolean fails() {
        return draws.chance(faultRate);
    }

    /** Draws the latency of a request. A delayed request may arrive after its sender has retried. */
    long delayNanos() {
        if (!fails()) {
            return draws.between(20_000, LATENCY_NANOS);
        }
        long nanos = draws.logUniform(LATENCY_NANOS, 4 * HostCluster.ELECTION_TIMEOUT);
        lastArrivalNanos = Math.max(lastArrivalNanos, cluster.world.nowNanos() + nanos);
        return nanos;
    }
}
