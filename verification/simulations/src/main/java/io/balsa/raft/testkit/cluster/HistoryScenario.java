package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.Trace;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Connects nodes of two histories that have the same cluster name, node ids and addresses. The histories must not merge
 * (H1). Competing leaders during a bootstrap must not split the new cluster into two histories, and a first entry that never commits must
 * bind no node (H2).
 */
final class HistoryScenario {

    private static final int LEARNER = 4;

    private final ScriptedRun cluster;
    private final Draws draws;

    HistoryScenario(long seed, Optional<Trace> trace) {
        cluster = new ScriptedRun(Plan.scripted(seed, config -> {}).withTransientFaults(), trace);
        draws = Draws.stream(seed, "history scenario");
    }

    void run(Coverage coverage) {
        List<ScriptedRun.Store> foreign = draws.chance(0.25) ? splitByForcedMembership() : bootstrapTwice();
        cluster.start(foreign.get(0), SupportedLevels.DEFAULT);
        for (int round = 0; round < 2; round++) {
            cluster.write("own " + round, 1, 2);
            cluster.advance(draws.between(0, ScriptedRun.SECOND));
            requireSeparate();
            cluster.restart(1 + draws.nextInt(3));
        }
        cluster.await("a health problem on node 3", () -> {
            requireSeparate();
            return cluster.get(3).node().health().has(RaftHealth.Kind.FOREIGN_HISTORY);
        });
        cluster.killAll();
        foreign.forEach(store -> cluster.start(store, SupportedLevels.DEFAULT));
        cluster.write(
                "foreign again",
                foreign.stream().mapToInt(ScriptedRun.Store::id).toArray());
        List<String> journal = cluster.get(3).journal();
        if (!journal.contains("foreign") || journal.contains("own")) {
            throw new Violation("H1", "the refused node's data changed to " + journal);
        }
        coverage.count(Counter.FOREIGN_HISTORIES_REFUSED);
        replaceFirstEntryOfLearner();
    }

    /** A first election needs every voter, so only a learner can hold a first entry that a later bootstrap replaces. */
    private void replaceFirstEntryOfLearner() {
        cluster.killAll();
        List.of(1, 2, 3, LEARNER).forEach(this::startEmptyBesideLearner);
        ScriptedRun.Instance leader = cluster.awaitLeader(1, 2, 3);
        int first = leader.store().id();
        List<Integer> others = Stream.of(1, 2, 3).filter(id -> id != first).toList();
        others.forEach(cluster::kill);
        var _ = leader.node().propose(new byte[] {'?'});
        cluster.advance(200 * ScriptedRun.MILLISECOND);
        cluster.killAll();
        startEmptyBesideLearner(first);
        others.forEach(cluster::restart);
        cluster.restart(LEARNER);
        cluster.write("anew", 1, 2, 3, LEARNER);
    }

    private void startEmptyBesideLearner(int id) {
        ScriptedRun.Store empty = cluster.newStore(id, List.of(1, 2, 3));
        Membership initial = Plan.members(/* voters= */ 3, /* learners= */ 1);
        cluster.start(new ScriptedRun.Store(id, empty.disk(), initial), SupportedLevels.DEFAULT);
    }

    /**
     * Bootstraps two clusters in turn, and leaves the second running. Returns the stores of the first cluster, starting
     * with that of node 3.
     */
    private List<ScriptedRun.Store> bootstrapTwice() {
        cluster.expectOtherHistories();
        List<ScriptedRun.Store> foreign = draws.nextBoolean()
                ? List.of(cluster.newStore(3, List.of(3)))
                : Stream.of(3, 2, 1)
                        .map(id -> cluster.newStore(id, List.of(1, 2, 3)))
                        .toList();
        foreign.forEach(store -> cluster.start(store, SupportedLevels.DEFAULT));
        cluster.write(
                "foreign", foreign.stream().mapToInt(ScriptedRun.Store::id).toArray());
        cluster.advance(draws.nextInt(2) * ScriptedRun.SECOND);
        cluster.killAll();
        bootstrapWithCompetingLeaders();
        cluster.write("own", 1, 2, 3);
        return foreign;
    }

    /** Forces a single-voter membership on node 3, and restarts the others once it has a write, which it would refuse beside them. */
    private List<ScriptedRun.Store> splitByForcedMembership() {
        bootstrapWithCompetingLeaders();
        cluster.perhapsStartClients();
        cluster.write("shared", 1, 2, 3);
        ScriptedRun.Store store = cluster.storeOf(3);
        cluster.kill(3);
        cluster.write("own", 1, 2);
        List<ScriptedRun.Store> others = List.of(cluster.storeOf(1), cluster.storeOf(2));
        cluster.killAll();
        cluster.forceMembership(3);
        cluster.start(store, SupportedLevels.DEFAULT);
        cluster.write("foreign", 3);
        others.forEach(other -> cluster.start(other, SupportedLevels.DEFAULT));
        return List.of(store);
    }

    /** Bootstraps a cluster whose early leaders lose their followers before their history id commits. */
    private void bootstrapWithCompetingLeaders() {
        cluster.bootstrap(SupportedLevels.DEFAULT);
        for (int rounds = draws.nextInt(3); rounds > 0; rounds--) {
            ScriptedRun.Instance leader = cluster.awaitLeader(1, 2, 3);
            List<ScriptedRun.Store> others = Stream.of(1, 2, 3)
                    .map(cluster::storeOf)
                    .filter(store -> store.id() != leader.store().id())
                    .toList();
            others.forEach(store -> cluster.kill(store.id()));
            var _ = leader.node().propose(new byte[] {'?'});
            cluster.advance(50 * ScriptedRun.MILLISECOND);
            cluster.killAll();
            others.forEach(store -> cluster.start(store, SupportedLevels.DEFAULT));
            cluster.advance(draws.between(0, 3 * ScriptedRun.SECOND)); // they elect a leader if one has the first entry
            cluster.start(leader.store(), SupportedLevels.DEFAULT);
        }
    }

    private void requireSeparate() {
        for (ScriptedRun.Instance instance : cluster.all()) {
            String otherPrefix = instance.store().id() == 3 ? "own" : "foreign";
            if (instance.journal().stream().anyMatch(line -> line.startsWith(otherPrefix))) {
                throw new Violation(
                        "H1",
                        "another history reached node " + instance.store().id() + ": " + instance.journal() + ", "
                                + instance.node().health());
            }
        }
    }
}
