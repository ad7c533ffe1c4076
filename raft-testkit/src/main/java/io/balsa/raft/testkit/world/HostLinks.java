package io.balsa.raft.testkit.world;

import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.plan.Fate;
import io.balsa.raft.testkit.plan.Fates;
import io.balsa.raft.testkit.plan.Weather;
import java.util.BitSet;

/** Decides what happens to the frames between simulated hosts. Bundles are opaque, so a fault hits all groups in one. */
final class HostLinks implements Fates {

    private static final long LONGEST_DELAY_NANOS = 3 * HostCluster.TIMEOUT;

    private final World world;
    private final Draws draws;
    private final long latencyNanos;
    private final BitSet cut = new BitSet();
    private double loss;
    private double lateness;
    private double repetition;
    private long lastLateNanos;

    HostLinks(World world, Draws draws) {
        this.world = world;
        this.draws = draws;
        latencyNanos = draws.logUniform(200_000, 10_000_000);
    }

    /** Drops all frames in one direction. */
    void cut(SimulatedHost from, SimulatedHost to) {
        cut.set(SimulatedNetwork.link(from.number, to.number));
    }

    /** Sets the probabilities that a frame is lost, arrives seconds late, and arrives again seconds later. */
    void degrade(double loss, double lateness, double repetition) {
        this.loss = loss;
        this.lateness = lateness;
        this.repetition = repetition;
    }

    void reconnect() {
        cut.clear();
    }

    /** Ends all faults, and returns the time until the last late frame has arrived. */
    long heal() {
        reconnect();
        degrade(0, 0, 0);
        return Math.max(0, lastLateNanos - world.nowNanos());
    }

    @Override
    public Fate fate(int link, int kind, long number) {
        if (cut.get(link) || draws.chance(loss)) {
            return Fate.LOST;
        }
        return new Fate(
                false,
                draws.chance(lateness) ? late() : draws.between(20_000, latencyNanos),
                draws.chance(repetition) ? late() : -1);
    }

    private long late() {
        long nanos = draws.logUniform(Weather.LATE_NANOS + 1, LONGEST_DELAY_NANOS);
        lastLateNanos = Math.max(lastLateNanos, world.nowNanos() + nanos);
        return nanos;
    }
}
