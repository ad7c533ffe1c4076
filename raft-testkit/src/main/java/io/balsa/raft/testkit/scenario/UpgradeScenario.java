package io.balsa.raft.testkit.scenario;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.oracle.Violation;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Requests the activation of a level during upgrades, downgrades, elections and a join. The level may be activated only
 * after every member has supported it (F1). All nodes must change level at the same entry, and no node may apply
 * entries of a level that it does not support (F2). In the end, all nodes must apply a new command (H2).
 */
public final class UpgradeScenario {

    private static final Levels TARGET = new Levels(Levels.LATEST_LIBRARY, 2);
    private static final SupportedLevels UPGRADED =
            new SupportedLevels(Levels.LATEST_LIBRARY, /* minApplication= */ 1, /* maxApplication= */ 2);
    private static final String LEVEL_CHANGE_LINE = "level 1 to 2";

    private final LifecycleCluster cluster;
    private final Draws draws;
    private final SupportedLevels oldLevels;
    private final Set<Integer> everUpgraded = new TreeSet<>();
    private List<String> longestJournal = List.of();

    public UpgradeScenario(LifecycleCluster cluster, Draws draws) {
        this.cluster = cluster;
        this.draws = draws;
        oldLevels = new SupportedLevels(
                1 + draws.nextInt(Levels.LATEST_LIBRARY), /* minApplication= */ 1, /* maxApplication= */ 1);
    }

    public void run(Coverage coverage) {
        for (int id = 1; id <= 4; id++) {
            cluster.start(cluster.newStore(id, List.of(1, 2, 3)), oldLevels);
        }
        cluster.write("before", 1, 2, 3);
        for (int step = 0; step < 12; step++) {
            sendRequests(step);
            cluster.advance(draws.logUniform(LifecycleCluster.MILLISECOND, LifecycleCluster.SECOND));
            check();
            restartWith(1 + draws.nextInt(4), draws.chance(0.85) ? UPGRADED : oldLevels);
            cluster.advance(draws.between(0, LifecycleCluster.SECOND / 2));
        }
        for (int id = 1; id <= 4; id++) {
            restartWith(id, UPGRADED);
        }
        cluster.retryUntilDone(node -> node.features().activate(TARGET), 1, 2, 3);
        cluster.retryUntilDone(UpgradeScenario::addLearnerOrPropose, 1, 2, 3);
        cluster.advance(draws.between(0, 200 * LifecycleCluster.MILLISECOND));
        cluster.restart(4);
        cluster.write("after", 1, 2, 3, 4);
        check();
        if (Collections.frequency(longestJournal, LEVEL_CHANGE_LINE) != 1) {
            throw new Violation("F2", "the level must change exactly once: " + longestJournal);
        }
        coverage.count(Counter.LEVELS_ACTIVATED);
    }

    private void sendRequests(int step) {
        for (LifecycleCluster.Instance instance : cluster.all()) {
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
                : node.membership()
                        .addLearner(4, LifecycleCluster.member(4).address())
                        .thenAccept(added -> {});
    }

    private void restartWith(int id, SupportedLevels levels) {
        if (levels.includes(TARGET)) {
            everUpgraded.add(id);
        }
        cluster.start(cluster.get(id).store(), levels);
    }

    private void check() {
        for (LifecycleCluster.Instance instance : cluster.all()) {
            List<String> journal = List.copyOf(instance.journal());
            int commonLength = Math.min(journal.size(), longestJournal.size());
            boolean supports = instance.levels().includes(TARGET);
            if (journal.contains(LEVEL_CHANGE_LINE) && !everUpgraded.containsAll(List.of(1, 2, 3))) {
                throw new Violation("F1", "activated although only nodes " + everUpgraded + " were ever upgraded");
            }
            if (!journal.subList(0, commonLength).equals(longestJournal.subList(0, commonLength))
                    || (!supports && journal.contains(LEVEL_CHANGE_LINE))) {
                throw new Violation(
                        "F2",
                        "a node with " + instance.levels() + " applied " + journal + ", but another applied "
                                + longestJournal);
            }
            if (supports && instance.terminated().isDone()) {
                throw new Violation(
                        "F2", "an upgraded node stopped: " + instance.node().health());
            }
            longestJournal = journal.size() > longestJournal.size() ? journal : longestJournal;
        }
    }
}
