package io.balsa.raft.testkit.host;

import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.Fate;
import io.balsa.raft.testkit.plan.Fates;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.World;
import java.util.BitSet;

/**
 * Decides what happens to the frames between simulated hosts. A frame may be a bundle of several groups' messages, and
 * a fault then hits all those groups.
 */
final class HostLinks implements Fates {

    private static final long LONGEST_DELAY_NANOS = 3 * HostCluster.ELECTION_TIMEOUT;

    /** Delays the frames that this host sends before {@code untilNanos}. */
    private record Hold(int host, long untilNanos, long delayNanos) {
        static final Hold NONE = new Hold(/* host= */ 0, /* untilNanos= */ 0, /* delayNanos= */ 0);
    }

    private final World world;
    private final Draws draws;
    private long minLatencyNanos = 20_000;
    private long maxLatencyNanos;
    private final BitSet cut = new BitSet();
    private Hold hold = Hold.NONE;
    private double lossRate;
    private double lateRate;
    private double duplicationRate;
    private long lastArrivalNanos;

    HostLinks(World world, Draws draws) {
        this.world = world;
        this.draws = draws;
        maxLatencyNanos = draws.logUniform(200_000, 10_000_000);
    }

    /** Replaces the drawn latency of all links. */
    void setLatency(long minNanos, long maxNanos) {
        minLatencyNanos = minNanos;
        maxLatencyNanos = maxNanos;
    }

    /** Drops all frames in one direction. */
    void cut(SimulatedHost from, SimulatedHost to) {
        cut.set(SimulatedNetwork.link(from.number, to.number));
    }

    /** Sets the probabilities that a frame is lost, arrives seconds late, and arrives again seconds later. */
    void degrade(double lossRate, double lateRate, double duplicationRate) {
        this.lossRate = lossRate;
        this.lateRate = lateRate;
        this.duplicationRate = duplicationRate;
    }

    /**
     * Holds back the frames that the host sends in the next {@code sendingNanos}. They arrive in order, starting
     * {@code lateNanos} after that period.
     */
    void hold(SimulatedHost from, long sendingNanos, long lateNanos) {
        world.log(from, () -> "sends frames that take " + (sendingNanos + lateNanos) / 1e9 + " s");
        hold = new Hold(from.number, world.nowNanos() + sendingNanos, sendingNanos + lateNanos);
    }

    void reconnect() {
        cut.clear();
    }

    /** Ends all faults, and returns the time until the last late frame has arrived. */
    long heal() {
        reconnect();
        degrade(/* lossRate= */ 0, /* lateRate= */ 0, /* duplicationRate= */ 0);
        hold = Hold.NONE;
        return Math.max(0, lastArrivalNanos - world.nowNanos());
    }

    @Override
    public Fate fate(int link, int kind, long number) {
        if (cut.get(link) || draws.chance(lossRate)) {
            return Fate.LOST;
        }
        if (world.nowNanos() < hold.untilNanos && link / SimulatedNetwork.link(1, 0) == hold.host) {
            return Fate.arrives(recordArrival(hold.delayNanos));
        }
        return new Fate(
                /* lost= */ false,
                draws.chance(lateRate) ? lateDelayNanos() : draws.between(minLatencyNanos, maxLatencyNanos),
                draws.chance(duplicationRate) ? lateDelayNanos() : -1);
    }

    /** Draws the delay of a late frame or failure report. */
    long lateDelayNanos() {
        return recordArrival(draws.logUniform(NetworkProfile.LATE_NANOS + 1, LONGEST_DELAY_NANOS));
    }

    private long recordArrival(long nanos) {
        lastArrivalNanos = Math.max(lastArrivalNanos, world.nowNanos() + nanos);
        return nanos;
    }
}
