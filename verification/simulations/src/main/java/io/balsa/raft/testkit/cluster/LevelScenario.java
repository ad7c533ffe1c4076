package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Applied;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.SeededDecisions;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.Ledger;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import io.balsa.raft.testkit.workload.Upgrade;
import io.balsa.raft.testkit.world.Trace;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a seed's run, with all its faults, around a {@link LevelRollout}. From the start, clients send commands that need the new level
 * to the upgraded servers, with and without a session. A {@link LevelTracker} checks each state machine (F4, F5).
 */
final class LevelScenario {

    private static final long MAX_GAP_NANOS = 150_000_000;

    private final ClusterRun run;
    private final Coverage coverage;
    private final Draws draws;

    LevelScenario(Plan original, Optional<Trace> trace, Coverage coverage) {
        Set<Trait> traits = new TreeSet<>(original.traits());
        traits.removeAll(Set.of(Trait.MIXED_BUILDS, Trait.FAILING_COMMANDS)); // they have builds of their own
        Plan plan = original.withTraits(traits);
        run = new ClusterRun(plan, new SeededDecisions(plan), new RegisterWorkload(plan), trace);
        this.coverage = coverage;
        draws = Draws.stream(plan.seed(), "new commands");
    }

    /** Whether a sweep runs this scenario after the plan. Databases and views have the most ways to get a level. Overloaded runs are slow. */
    static boolean follows(Plan plan) {
        return !plan.has(Trait.SELF_MANAGED)
                && !plan.has(Trait.OVERLOAD)
                && Draws.stream(plan.seed(), "level scenario")
                        .chance(plan.has(Trait.DURABLE) || plan.has(Trait.VIEWS) ? 0.15 : 0.05);
    }

    void run() {
        run.addUpgrade(/* oldLevel= */ 1, LevelTracker.NEW_LEVEL);
        run.servers().forEach(SimulatedServer::trackLevels);
        new BuildClient(run, LevelTracker.NEW_COMMAND).start(LevelScenario::isUpgraded);
        for (long at = 0; at < run.plan().timing().chaosNanos(); at += draws.between(1, MAX_GAP_NANOS)) {
            SimulatedServer server =
                    run.servers().get(draws.nextInt(run.servers().size()));
            run.world()
                    .in(
                            at,
                            () -> server.node()
                                    .filter(node -> !server.isWitness())
                                    .ifPresent(node -> send(server, node)));
        }
        run.run(run::runPhases).violation().ifPresent(found -> {
            throw found;
        });
        coverage.count(Counter.LEVEL_CHANGES_DURING_QUERIES, run.coverage().of(Counter.LEVEL_CHANGES_DURING_QUERIES));
    }

    private static boolean isUpgraded(SimulatedServer server) {
        return server.runningBuild() == Upgrade.NEW_BUILD;
    }

    private void send(SimulatedServer server, RaftNode node) {
        LevelTracker tracker = server.levelTracker().orElseThrow();
        var _ = node.read(draws.nextBoolean() ? ReadPolicy.LOCAL : ReadPolicy.LINEARIZABLE, () -> {
            tracker.check("a read");
            return true;
        });
        if (isUpgraded(server)) {
            propose(node);
        }
    }

    private void propose(RaftNode node) {
        byte[] command = (LevelTracker.NEW_COMMAND + draws.nextLong()).getBytes(StandardCharsets.UTF_8);
        var _ = run.workload()
                .ledger()
                .propose(node, command)
                .whenComplete((Applied applied, @Nullable Throwable failure) -> {
                    if (failure == null) {
                        coverage.count(Counter.NEW_COMMANDS_APPLIED);
                    } else if (Ledger.raftException(failure).orElse(null) instanceof ProposalRefusedException refused
                            && refused.reason() == ProposalRefusedException.Reason.INVALID) {
                        coverage.count(Counter.EARLY_COMMANDS_REFUSED);
                    }
                });
    }
}
