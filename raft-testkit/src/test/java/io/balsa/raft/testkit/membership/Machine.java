package io.balsa.raft.testkit.membership;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.runtime.NodeRuntime;
import io.balsa.raft.runtime.agent.Agent;
import io.balsa.raft.runtime.agent.Seams;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.world.CrashModes;
import io.balsa.raft.testkit.world.ServerClock;
import io.balsa.raft.testkit.world.ServerDisk;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.SimulatedProcess;
import java.util.Optional;

/** A machine whose node always starts from the template, whatever its disk holds. */
final class Machine extends SimulatedProcess {

    final int number;
    final NodeId id;

    /** Whether the machine is gone for good. */
    boolean lost;

    private final Cluster cluster;
    private final Draws draws;
    private Optional<Incarnation> latest = Optional.empty(); // on the current disk
    private Optional<RaftCore> core = Optional.empty(); // the latest that has stepped on the current disk
    private boolean up;
    private boolean stepped;
    private boolean wiped;

    Machine(Cluster cluster, int number, Draws draws) {
        super(
                cluster.world,
                new ServerClock(cluster.world, draws, 0, cluster.template.driftPpm()),
                new ServerDisk(draws),
                "disk " + number);
        this.cluster = cluster;
        this.number = number;
        this.draws = draws;
        id = NodeId.of(number);
    }

    /** Starts the node, unless it is running or lost. An additional node sometimes claims another address. */
    void start() {
        if (up || lost) {
            return;
        }
        String address = SimulatedNetwork.address(number, isInitial() || draws.chance(0.7) ? 0 : 1);
        cluster.world.log(this, () -> "starts at " + address);
        Incarnation process = new Incarnation(cluster, this, address);
        latest = Optional.of(process);
        up = true;
        stepped = false;
        process.start(new Seams(clock, new Draws(draws.nextLong()), startAgents(), process));
    }

    void crash() {
        if (up) {
            cluster.world.log(this, () -> "crashes");
            up = false;
            killAgents();
            endPause();
            cluster.network.disconnect(number);
            cluster.oracle.ifPresent(oracle -> oracle.onCrash(id));
            disk().crash(CrashModes.any(draws), draws);
            if (draws.nextBoolean()) {
                cluster.network.closeConnectionsOf(number);
            }
            process().end();
        }
    }

    void wipe() {
        crash();
        cluster.world.log(this, () -> "loses its disk");
        replaceDisk("disk " + number);
        latest = Optional.empty();
        core = Optional.empty();
        wiped = true;
    }

    @Override
    public void pause(long nanos) {
        if (up) {
            cluster.world.log(this, () -> "pauses for " + nanos / Template.MILLISECOND + " ms");
            super.pause(nanos);
        }
    }

    void resume() {
        endPause();
        latest.flatMap(Incarnation::term).ifPresent(Term::onResumed);
    }

    void onStep(RaftCore stepping) {
        if (!stepped) {
            stepped = true;
            core = Optional.of(stepping);
        }
    }

    /** Whether its node runs, and has made its first step. */
    boolean isUp() {
        return up && stepped;
    }

    boolean runs(Incarnation process) {
        return up && process.equals(process());
    }

    boolean isInitial() {
        return number <= cluster.template.initial();
    }

    boolean wasWiped() {
        return wiped;
    }

    /** Whether a node has run on the current disk. */
    boolean hasStore() {
        return core.isPresent();
    }

    /** Whether the current disk has the store that this membership records for the node, or it records none. */
    boolean hasStoreOf(Membership membership) {
        long store = membership.storeOf(id);
        return hasStore() && (store == 0 || store == node().identity().storeId());
    }

    /** Whether the disk holds a committed history. No leader appends a second entry before the first is committed. */
    boolean hasData() {
        return hasStore() && core().durableIndex() > 1;
    }

    LogPosition last() {
        return new LogPosition(core().lastIndex(), core().termAt(core().lastIndex()));
    }

    /** The running process, or the last one that ran on the current disk. */
    Incarnation process() {
        return latest.orElseThrow();
    }

    NodeRuntime node() {
        return process().node();
    }

    RaftCore core() {
        return core.orElseThrow();
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public long cycleNanos(Agent agent) {
        return switch (agent.name()) {
            case "log", "snapshot", "load" -> draws.between(32_000, 64_000) << draws.nextInt(8);
            default -> draws.between(1_000, 20_000);
        };
    }

    @Override
    public void onDelayedByPause(Agent agent, long nanos) {
        if (agent.name().equals("consensus")) {
            process().onPaused(nanos);
        }
    }

    @Override
    public String toString() {
        return "node " + number;
    }
}
