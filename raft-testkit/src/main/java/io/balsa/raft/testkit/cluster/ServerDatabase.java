package io.balsa.raft.testkit.cluster;

import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.IndexedSnapshot;
import io.balsa.raft.testkit.world.SimulatedDatabase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A simulated server's database across incarnations: injects its faults and reports its contents to the oracles. */
final class ServerDatabase {

    private static final List<SimulatedDatabase.Step> STEPS = List.of(SimulatedDatabase.Step.values());

    private final SimulatedServer server;
    private final SimulatedServer.Setup setup;
    private final Draws draws;
    private final SimulatedDatabase database;
    private Optional<SimulatedDatabase.Connection> connection = Optional.empty();
    private boolean rebuilds;

    ServerDatabase(SimulatedServer server, SimulatedServer.Setup setup) {
        this.server = server;
        this.setup = setup;
        draws = Draws.stream(setup.plan().seed(), "database of " + server.id());
        database = new SimulatedDatabase(draws);
    }

    /** Draws the faults of the next incarnation's database and file sets. */
    void injectFaults() {
        if (setup.plan().isGentle()) {
            return;
        }
        if (setup.plan().has(Trait.FILE_SNAPSHOTS) && draws.chance(0.3)) {
            server.diskFaults().cutPowerInPublication(1 + draws.nextInt(6));
        }
        if (!setup.plan().has(Trait.DURABLE)) {
            return;
        }
        rebuilds = draws.chance(0.07);
        if (draws.chance(0.07)) {
            setup.world().log(server, () -> "loses its database");
            delete();
        }
        if (draws.chance(0.4)) {
            server.diskFaults().cutPowerAt(STEPS.get(draws.nextInt(STEPS.size())));
        }
    }

    /** Whether this start is the one with {@code rebuildState()}. */
    boolean takeRebuildRequest() {
        boolean requested = rebuilds;
        rebuilds = false;
        return requested;
    }

    void delete() {
        database.truncate(0);
    }

    /** Empty unless the plan has a durable state machine. */
    Optional<SimulatedDatabase.Connection> connect(StateMachine machine) {
        if (setup.plan().has(Trait.DURABLE)) {
            check();
            connection = Optional.of(database.connect(machine, this::onStep));
        }
        return connection;
    }

    void beforeCompletingFutures() {
        connection.ifPresent(open -> open.requireIdle("returns results from"));
    }

    /** Even a process crash may lose transactions, because a database may buffer them. */
    void crash() {
        if (database.size() > 0 && draws.chance(0.4)) {
            int lost = (int) draws.logUniform(1, database.size());
            database.truncate(database.size() - lost);
            setup.world().log(server, () -> "loses the last " + lost + " transactions of its database");
            setup.coverage().count(Counter.DATABASE_TAILS_LOST);
        }
    }

    private void onStep(SimulatedDatabase.Step step) {
        if (step == SimulatedDatabase.Step.COMMIT) {
            setup.watcher().onTransaction(server);
            if (!draws.chance(0.05)) {
                return; // most commits touch no disk, or every armed fault would hit the first
            }
        }
        if (step != SimulatedDatabase.Step.COMMIT || draws.chance(0.2)) {
            check();
        }
        if (server.diskFaults().reaches(step)) {
            setup.world().log(server, () -> "loses power at " + step);
            setup.coverage().count(step.crashes);
        }
        server.touchDisk();
    }

    private void check() {
        Map<Long, byte[]> records = database.records();
        if (!records.isEmpty()) {
            try {
                setup.watcher().onDatabaseRead(server, records, IndexedSnapshot.readIndex(database.data()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
