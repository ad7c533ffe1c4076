package io.balsa.raft.testkit.cluster;

import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.world.SimulatedCorruption;
import io.balsa.raft.testkit.world.SimulatedDatabase;
import java.util.List;
import java.util.Optional;

/** A simulated server's database across incarnations: injects its faults and reports its contents to the oracles. */
final class ServerDatabase implements SimulatedCorruption.Rules {

    private static final List<SimulatedDatabase.Step> STEPS = List.of(SimulatedDatabase.Step.values());

    final SimulatedDatabase contents;
    final SimulatedCorruption corruption;

    private final SimulatedServer server;
    private final SimulatedServer.Setup setup;
    private final Draws draws;
    private Optional<SimulatedDatabase.Connection> connection = Optional.empty();

    ServerDatabase(SimulatedServer server, SimulatedServer.Setup setup) {
        this.server = server;
        this.setup = setup;
        draws = Draws.stream(setup.plan().seed(), "database of " + server.id());
        corruption = new SimulatedCorruption(
                Draws.stream(setup.plan().seed(), "corruption of " + server.id()), this, setup.coverage());
        contents = new SimulatedDatabase(draws, Optional.of(corruption));
    }

    @Override
    public boolean allowsFaults() {
        return !setup.plan().hasMildFaults()
                && !setup.plan().faults().isEmpty()
                && !setup.observer().supervisor().haveFaultsEnded();
    }

    @Override
    public boolean canLoseSnapshot(boolean stateToo) {
        boolean hasPeer =
                server.membership().filter(own -> own.members().size() > 1).isPresent();
        return hasPeer && setup.observer().supervisor().integrity().canLose(server);
    }

    @Override
    public void onDetected(String how) {
        setup.world().log(server, () -> "finds corruption " + how);
        setup.observer().onDatabaseCorrupt(server);
    }

    /** Draws the faults of the next incarnation's database and file sets. */
    void injectFaults() {
        if (setup.plan().hasMildFaults()) {
            return;
        }
        if (setup.plan().has(Trait.FILE_SNAPSHOTS) && draws.chance(0.3)) {
            server.diskFaults().cutPowerInPublication(1 + draws.nextInt(6));
        }
        if (!setup.plan().has(Trait.DURABLE)) {
            return;
        }
        if (draws.chance(0.07)) {
            contents.requestRebuild();
        }
        if (draws.chance(0.07)) {
            setup.world().log(server, () -> "loses its database");
            contents.delete();
        }
        if (draws.chance(0.4)) {
            server.diskFaults().cutPowerAt(STEPS.get(draws.nextInt(STEPS.size())));
        }
    }

    /** Connects the state machine to the database. The result is empty unless the plan has a durable state machine. */
    Optional<SimulatedDatabase.Connection> connect(StateMachine machine) {
        if (setup.plan().has(Trait.DURABLE)) {
            checkContents();
            connection = Optional.of(contents.connect(machine, this::onStep));
        }
        return connection;
    }

    void beforeCompletingFutures() {
        connection.ifPresent(open -> open.requireIdle(/* action= */ "returns results from"));
    }

    void crash() {
        int lost = contents.crash();
        if (lost > 0) {
            setup.world().log(server, () -> "loses the last " + lost + " transactions of its database");
            setup.coverage().count(Counter.DATABASE_TAILS_LOST);
        }
    }

    private void onStep(SimulatedDatabase.Step step) {
        if (step == SimulatedDatabase.Step.COMMIT || step == SimulatedDatabase.Step.DATA_REPLACED) {
            server.levelTracker().ifPresent(tracker -> tracker.check("a commit"));
        }
        if (step == SimulatedDatabase.Step.COMMIT) {
            setup.observer().onTransaction(server);
            if (!draws.chance(0.05)) {
                return; // commits are so frequent that they would otherwise trigger almost every armed fault
            }
        }
        if (step != SimulatedDatabase.Step.COMMIT || draws.chance(0.2)) {
            checkContents();
        }
        if (server.diskFaults().onDatabaseStep(step)) {
            setup.world().log(server, () -> "loses power at " + step);
            setup.coverage().count(step.crashes);
        }
        server.passDiskFaultPoint();
    }

    private void checkContents() {
        contents.inspect((records, index) -> setup.observer().onDatabaseRead(server, records, index));
    }
}
