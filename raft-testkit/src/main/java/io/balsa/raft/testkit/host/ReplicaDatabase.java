package io.balsa.raft.testkit.host;

import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.workload.IndexedSnapshot;
import io.balsa.raft.testkit.world.SimulatedDatabase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/** One group's database on a simulated host, across incarnations: injects its faults and reports its contents to the oracles. */
final class ReplicaDatabase {

    private final SimulatedHost host;
    private final SimulatedGroup group;
    private final Draws draws;
    private final SimulatedDatabase database;
    private boolean rebuilds;

    ReplicaDatabase(SimulatedHost host, SimulatedGroup group, Draws draws) {
        this.host = host;
        this.group = group;
        this.draws = draws;
        database = new SimulatedDatabase(draws);
    }

    SimulatedDatabase.Connection connect(StateMachine machine) {
        check();
        return database.connect(machine, this::onStep);
    }

    /** Makes the next start one with {@code rebuildState()}. */
    void requestRebuild() {
        rebuilds = true;
    }

    boolean takeRebuildRequest() {
        boolean requested = rebuilds;
        rebuilds = false;
        return requested;
    }

    /** Only while the replica is down. */
    void delete() {
        database.truncate(0);
    }

    /** Even a process crash may lose transactions, because a database may buffer them. */
    void crash() {
        if (database.size() > 0 && draws.chance(0.4)) {
            int lost = (int) draws.logUniform(1, database.size());
            database.truncate(database.size() - lost);
            host.cluster.world.log(host, () -> "loses the last " + lost + " transactions of " + group);
            host.cluster.coverage.count(HostCounter.DATABASE_TAILS_LOST);
        }
    }

    private void onStep(SimulatedDatabase.Step step) {
        if (step == SimulatedDatabase.Step.COMMIT) {
            group.oracle.onTransaction(host.member.id());
            if (!draws.chance(0.1)) {
                return; // most commits touch no disk, or every armed fault would hit the first
            }
        }
        check();
        if (host.faults.reaches(step)) {
            host.cluster.world.log(host, () -> "loses power at " + step + " of " + group);
            host.cluster.coverage.count(HostCounter.CRASHES_IN_DATABASES);
        }
        host.touchDisk();
    }

    private void check() {
        Map<Long, byte[]> records = database.records();
        if (!records.isEmpty()) {
            try {
                group.application.checkDatabase(host.member.id(), records, IndexedSnapshot.readIndex(database.data()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
