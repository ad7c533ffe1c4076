package io.balsa.raft.testkit.cluster;

import static io.balsa.raft.testkit.cluster.ScriptedRun.MILLISECOND;
import static io.balsa.raft.testkit.cluster.ScriptedRun.SECOND;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.PolicyCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.plan.OperatorProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.world.DiskLosses;
import io.balsa.raft.testkit.world.InformedStores;
import io.balsa.raft.testkit.world.RunResult;
import io.balsa.raft.testkit.world.Trace;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Forms a self-managed cluster of three voters and perhaps a spare, and lets it suffer {@link DiskLosses}. Only one server keeps its disk,
 * and that server is the spare if there is one. The recovery from that server must bring back every acknowledged write.
 */
final class LastCopyScenario implements DiskLosses.Servers {

    private final ScriptedRun script;
    private final SelfManagement cluster;
    private final Draws draws;
    private final DiskLosses.Origin origin;

    LastCopyScenario(long seed, Optional<Trace> trace) {
        draws = Draws.stream(seed, "last copy scenario");
        origin = DiskLosses.Origin.draw(draws);
        Plan plan = Plan.selfManaged(seed);
        Set<Trait> traits = new TreeSet<>(Plan.scripted(seed, config -> {}).traits());
        traits.add(Trait.SELF_MANAGED);
        script = new ScriptedRun(
                plan.with(Plan.members(3, 0))
                        .with(new OperatorProfile(draws.chance(0.4) ? 1 : 0, Set.of(), SECOND))
                        .with(Set.<Fault>of())
                        .with(new NetworkProfile(
                                /* minDelayNanos= */ 100_000,
                                draws.logUniform(MILLISECOND, 30 * MILLISECOND),
                                /* inOrder= */ draws.nextBoolean(),
                                /* loss= */ draws.nextInt(3) * 0.03,
                                /* duplication= */ draws.nextInt(2) * 0.03,
                                /* lateness= */ draws.nextInt(2) * 0.02,
                                /* staleness= */ 0))
                        .withTraits(traits),
                trace);
        cluster = script.run.selfManagement().orElseThrow();
    }

    /** Returns the hash of the scenario's run. */
    long run(Coverage coverage) {
        RunResult result = script.run.run(this::loseDisksAndRecover);
        if (result.violation().isPresent()) {
            throw result.violation().get();
        }
        for (PolicyCounter counter : List.of(PolicyCounter.ALL_BUT_ONE_WIPED, PolicyCounter.WIPE_DURING_COPY)) {
            coverage.count(counter, result.coverage().of(counter));
        }
        coverage.count(PolicyCounter.LAST_COPY_RECOVERED, 1);
        return result.hash();
    }

    private void loseDisksAndRecover() {
        form();
        script.perhapsStartClients();
        int count = cluster.servers.size();
        int survivor = count > 3 ? count : 1 + draws.nextInt(count);
        // While an initial member is down, no time is long enough for a bootstrap.
        long listeningNanos =
                count > 3 ? cluster.profile.addressing().reconnectTime.toNanos() : 0;
        long committed = script.run.oracle().committed();
        new DiskLosses(this, draws, origin, count, survivor).run(listeningNanos + 10 * cluster.profile.timeoutNanos());
        script.network().endFaults();
        script.advance(6 * cluster.profile.timeoutNanos());
        ManagedServer last = cluster.servers.get(survivor - 1);
        new SettlingPhase(script.run, cluster).recover(last, Math.max(committed, last.safeIndex()));
        script.run.finish();
    }

    private void form() {
        script.explicitBootstrap(origin == DiskLosses.Origin.EXPLICIT);
        script.bootstrap(origin == DiskLosses.Origin.UPGRADED ? SupportedLevels.BASELINE : SupportedLevels.DEFAULT);
        if (origin == DiskLosses.Origin.EXPLICIT) {
            script.await(
                    "the bootstrap",
                    () -> !script.awaitDone(script.get(1).node().membership().bootstrap())
                            .isCompletedExceptionally());
        }
        write();
        if (origin == DiskLosses.Origin.UPGRADED) {
            script.await(
                    "the first entries",
                    () -> cluster.servers(ManagedServer::isInitial).stream().allMatch(this::hasAll));
            script.killAll();
            List.of(1, 2, 3).forEach(this::start);
            script.retryUntilDone(node -> node.features().activate(new Levels(2, 1)), 1, 2, 3);
        }
        if (cluster.servers.size() > 3) {
            wipe(4);
        }
        write();
        script.await(
                "all nodes to catch up",
                () -> cluster.servers.stream()
                        .allMatch(server -> hasAll(server)
                                && server.hasCommittedStoreIds()
                                && server.node().historyId().isPresent()));
    }

    private boolean hasAll(ManagedServer server) {
        return server.isUp() && server.safeIndex() >= script.run.oracle().committed();
    }

    private void write() {
        for (int count = 1 + draws.nextInt(3); count > 0; count--) {
            script.retryUntilDone(
                    script.run::write,
                    IntStream.rangeClosed(1, cluster.servers.size()).toArray());
        }
    }

    @Override
    public void start(int id) {
        script.startIfStopped(id);
    }

    @Override
    public void crash(int id) {
        script.kill(id);
    }

    /** Also starts the server, as {@link DiskLosses} does next. */
    @Override
    public void wipe(int id) {
        script.start(script.newStore(id, List.of(1, 2, 3)), SupportedLevels.DEFAULT);
    }

    @Override
    public Optional<RaftNode> node(int id) {
        return script.server(id).node();
    }

    @Override
    public NodeId nodeId(int id) {
        return NodeId.of(id);
    }

    @Override
    public InformedStores informedStores() {
        return script.run.informedStores();
    }

    @Override
    public void advance(long nanos) {
        script.advance(nanos);
    }

    @Override
    public void onMajorityWiped(boolean duringCopy) {
        cluster.count(PolicyCounter.ALL_BUT_ONE_WIPED);
        if (duringCopy) {
            cluster.count(PolicyCounter.WIPE_DURING_COPY);
        }
    }
}
