package io.balsa.raft.testkit.host;

import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.world.SimulatedDatabase;

/**
 * One group's database on a simulated host, across incarnations: injects its faults and reports its contents to the
 * oracles.
 */
final class ReplicaDatabase {

    final SimulatedDatabase contents;

    private final SimulatedHost host;
    private final SimulatedGroup group;
    private final Draws draws;

    ReplicaDatabase(SimulatedHost host, SimulatedGroup group, Draws draws) {
        this.host = host;
        this.group = group;
        this.draws = draws;
        contents = new SimulatedDatabase(draws);
    }

    SimulatedDatabase.Connection connect(StateMachine machine) {
        checkContents();
        return contents.connect(machine, this::onStep);
    }

    void crash() {
        int lost = contents.crash();
        if (lost > 0) {
            host.cluster.world.log(host, () -> "loses the last " + lost + " transactions of " + group);
            host.cluster.coverage.count(HostCounter.DATABASE_TAILS_LOST);
        }
    }

    private void onStep(SimulatedDatabase.Step step) {
        if (step == SimulatedDatabase.Step.COMMIT) {
            group.oracle.onTransaction(host.member.id());
            if (!draws.chance(0.1)) {
                return; // commits are so frequent that they would otherwise trigger almost every armed fault
            }
        }
        checkContents();
        if (host.diskFaults().onDatabaseStep(step)) {
            host.cluster.world.log(host, () -> "loses power at " + step + " of " + group);
            host.cluster.coverage.count(HostCounter.CRASHES_IN_DATABASES);
        }
        host.passDiskFaultPoint();
    }

    private void checkContents() {
        contents.inspect((records, index) -> group.application.checkDatabase(host.member.id(), records, index));
    }
}
