package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.world.Trace;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Requests the activation of a level during upgrades, downgrades, elections and a join. The level may be activated only
 * after every member has supported it (F1). All nodes must change level at the same entry, and no node may apply
 * entries of a level that it does not support (F2). Only such a node may stop. In the end, all nodes must apply a new command (H2).
 */
final class UpgradeScenario {

    private static final Levels TARGET = new Levels(Levels.LATEST_LIBRARY, 2);
    private static final SupportedLevels UPGRADED =
            new SupportedLevels(Levels.LATEST_LIBRARY, /* minApplication= */ 1, /* maxApplication= */ 2);
    private static final String LEVEL_CHANGE_LINE = "level 1 to 2";

    private final ScriptedRun cluster;
    private final Draws draws;
    private final SupportedLevels firstLevels;
    private final Set<Integer> everUpgraded = new TreeSet<>();
    private List<String> longestJournal = List.of();

    UpgradeScenario(long seed, Optional<Trace> trace) {
        cluster = new ScriptedRun(Plan.scripted(seed, config -> {}).withTransientFaults(), trace);
        cluster.expectStops(levels -> !levels.includes(TARGET));
        draws = Draws.stream(seed, "upgrade scenario");
        firstLevels = new SupportedLevels(
                1 + draws.nextInt(Levels.LATEST_LIBRARY), /* minApplication= */ 1, /* maxApplication= */ 1);
    }

    void run(Coverage coverage) {
        for (int id = 1; id <= 4; id++) {
            cluster.start(cluster.newStore(id, List.of(1, 2, 3)), firstLevels);
        }
        cluster.write("before", 1, 2, 3);
        for (int id = 1; id <= 4; id++) {
            restartWith(id, SupportedLevels.DEFAULT); // nodes of older releases are upgraded together
        }
        cluster.perhapsStartClients();
        for (int step = 0; step < 12; step++) {
            sendRequests(step);
            cluster.advance(draws.logUniform(ScriptedRun.MILLISECOND, ScriptedRun.SECOND));
            check();
            restartWith(1 + draws.nextInt(4), draws.chance(0.85) ? UPGRADED : SupportedLevels.DEFAULT);
            cluster.advance(draws.between(0, ScriptedRun.SECOND / 2));
        }
        for (int id = 1; id <= 4; id++) {
            restartWith(id, UPGRADED);
        }
        cluster.retryUntilDone(node -> node.features().activate(TARGET), 1, 2, 3);
        cluster.retryUntilDone(UpgradeScenario::addLearnerOrPropose, 1, 2, 3);
        cluster.advance(draws.between(0, 200 * ScriptedRun.MILLISECOND));
        cluster.restart(4);
        cluster.write("after", 1, 2, 3, 4);
        check();
        if (Collections.frequency(longestJournal, LEVEL_CHANGE_LINE) != 1) {
            throw new Violation("F2", "the level must change exactly once: " + longestJournal);
        }
        cluster.run.finish();
        coverage.count(Counter.LEVELS_ACTIVATED);
    }

    private void sendRequests(int step) {
        for (ScriptedRun.Instance instance : cluster.all()) {
            var unusedActivation = instance.node().features().activate(TARGET);
            var unusedCommand = instance.node().propose(("step " + step).getBytes(StandardCharsets.UTF_8));
            if (draws.chance(0.1)) {
                var unusedChange = addLearnerOrPropose(instance.node());
            }
        }
    }

    private static CompletableFuture<Void> addLearnerOrPropose(RaftNode node) {
        return node.status().membership().contains(NodeId.of(4))
                ? node.propose(new byte[] {'.'}).thenAccept(committed -> {})
                : node.membership().addLearner(4, Plan.member(4).address()).thenAccept(added -> {});
    }

    private void restartWith(int id, SupportedLevels levels) {
        if (levels.includes(TARGET)) {
            everUpgraded.add(id);
        }
        cluster.start(cluster.storeOf(id), levels);
    }

    private void check() {
        for (ScriptedRun.Instance instance : cluster.all()) {
            List<String> journal = List.copyOf(instance.journal());
            int commonLength = Math.min(journal.size(), longestJournal.size());
            // A database keeps the lines that an earlier, upgraded process has applied.
            boolean mayHaveLevel = instance.levels().includes(TARGET)
                    || (cluster.run.plan().has(Trait.DURABLE)
                            && everUpgraded.contains(instance.store().id()));
            if (journal.contains(LEVEL_CHANGE_LINE) && !everUpgraded.containsAll(List.of(1, 2, 3))) {
                throw new Violation("F1", "activated although only nodes " + everUpgraded + " were ever upgraded");
            }
            if (!journal.subList(0, commonLength).equals(longestJournal.subList(0, commonLength))
                    || (!mayHaveLevel && journal.contains(LEVEL_CHANGE_LINE))) {
                throw new Violation(
                        "F2",
                        "a node with " + instance.levels() + " applied " + journal + ", but another applied "
                                + longestJournal);
            }

            longestJournal = journal.size() > longestJournal.size() ? journal : longestJournal;
        }
    }
}
