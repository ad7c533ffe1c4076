package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.oracle.SafetyOracle;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.DiskRollbacks;
import io.balsa.raft.testkit.world.SimulatedProcess;
import io.balsa.raft.testkit.world.Trace;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Lets three nodes suffer {@link DiskRollbacks}. A forced membership must then bring back the contradicted node's commands. */
final class RollbackScenario implements DiskRollbacks.Servers {

    private final ScriptedRun script;
    private int commands;

    RollbackScenario(long seed, Optional<Trace> trace) {
        script = new ScriptedRun(Plan.scripted(seed, config -> {}), trace);
    }

    void run(Coverage coverage) {
        DiskRollbacks rollbacks =
                new DiskRollbacks(this, /* groupCount= */ 1, script.run.plan(), script.world(), coverage);
        script.perhapsStartClients();
        rollbacks.rollBackMinorities();
        script.run.clients().forEach(SimulatedClient::stop);
        rollbacks.corruptLastWrite();
        int survivor = rollbacks.rollBackMajority();

        List<String> kept = script.server(survivor).journal();
        List.of(1, 2, 3).forEach(this::crash); // beside the others' leader, the forced server would refuse commands
        script.forceMembership(survivor);
        start(survivor);
        script.write("recovered", survivor);
        if (!script.get(survivor).journal().containsAll(kept)) {
            throw new Violation("H5", "the survivor has " + script.get(survivor).journal() + " of " + kept);
        }
    }

    @Override
    public void start(int id) {
        script.start(
                new ScriptedRun.Store(
                        id, script.server(id).disk(), script.run.plan().initialMembership()),
                SupportedLevels.DEFAULT);
    }

    @Override
    public void crash(int id) {
        script.kill(id);
    }

    @Override
    public void close(int id) {
        script.run.nemesis().supervisor().close(script.server(id));
        script.kill(id);
    }

    @Override
    public SimulatedProcess process(int id) {
        return script.server(id);
    }

    @Override
    public Runnable image(int id) {
        return script.server(id).image(List.of(script.server(id).database().contents));
    }

    @Override
    public Optional<RaftNode> node(int id, int group) {
        return script.server(id).nodeEvenIfFailed();
    }

    @Override
    public Object state(int id, int group) {
        return List.copyOf(script.server(id).journal());
    }

    @Override
    public CompletableFuture<?> write(int id, int group) {
        return script.get(id).node().propose(("command " + commands++).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public SafetyOracle oracle(int group) {
        return script.run.oracle();
    }

    @Override
    public void expectContradiction(int id) {
        script.expectOtherHistories();
        script.run.nemesis().supervisor().expectStops(server -> server.number() == id);
    }

    @Override
    public void advance(long nanos) {
        script.advance(nanos);
    }
}
