package io.balsa.raft.testkit.cluster;

import static io.balsa.raft.testkit.cluster.ScriptedRun.MILLISECOND;
import static io.balsa.raft.testkit.cluster.ScriptedRun.SECOND;

import io.balsa.raft.Levels;
import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.testkit.cluster.ScriptedRun.Instance;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.Mark;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.OperatorProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Two of three nodes lose their disks again and again, also while they copy the log, and the survivor is often down. No leader of the
 * history may lack an acknowledged command (H4). No second history may start (H3). In the end the documented recovery must bring back every acknowledged command.
 */
final class LostDisksScenario {

    /** How the cluster comes to have three voters. */
    private enum Origin {
        TOGETHER,
        /** Node 3 starts late, and one node loses its disk around the first election. */
        LATE_MEMBER,
        /** Node 1 is the only initial member. */
        GROWN,
        /** A release without history ids wrote the first entries, so they name no store. */
        UPGRADED
    }

    private static final List<Integer> ALL = List.of(1, 2, 3);

    private final ScriptedRun cluster;
    private final Draws draws;
    private final Origin origin;
    private final boolean explicit;
    private final boolean interrupted;
    private final int survivor;

    private final List<String> acknowledged = new ArrayList<>();
    private Optional<String> history = Optional.empty();

    LostDisksScenario(long seed, Optional<Trace> trace) {
        draws = Draws.stream(seed, "lost disks scenario");
        origin = Origin.values()[draws.nextInt(Origin.values().length)];
        explicit = origin != Origin.LATE_MEMBER && origin != Origin.UPGRADED && draws.nextBoolean();
        interrupted = origin == Origin.UPGRADED
                && Draws.stream(seed, "interrupted bootstrap").nextBoolean();
        survivor = 1 + draws.nextInt(3);
        Plan plan = Plan.scripted(seed, config -> {
            config.pipelining(new PipelineConfig(1 + draws.nextInt(2), 1 + draws.nextInt(2)));
            if (draws.chance(0.7)) {
                config.snapshots(SnapshotConfig.builder().everyEntries(0).build());
            }
        });
        int voters = initialVoters().size();
        cluster = new ScriptedRun(
                plan.with(Plan.members(voters, 0)).with(new OperatorProfile(3 - voters, Set.of(), SECOND)), trace);
        cluster.explicitBootstrap(explicit);
    }

    void run(Coverage coverage) {
        form();
        cluster.expectLostMajority();
        cluster.perhapsStartClients();
        for (int round = 2 + draws.nextInt(3); round > 0; round--) {
            loseDisks();
        }
        recover();
        coverage.count(Counter.LAST_COPIES_KEPT);
        if (cluster.run.coverage().of(Mark.INPUT_SEAT_CONFIRMED) > 0) {
            coverage.see(Mark.INPUT_SEAT_CONFIRMED);
        }
    }

    private void form() {
        if (interrupted) {
            interruptBootstrapAfterRollback();
        }
        SupportedLevels levels = origin == Origin.UPGRADED ? SupportedLevels.BASELINE : SupportedLevels.DEFAULT;
        int first = origin == Origin.GROWN ? 1 : origin == Origin.LATE_MEMBER ? 2 : 3;
        for (int id = 1; id <= first && !interrupted; id++) {
            cluster.start(cluster.newStore(id, initialVoters()), levels);
        }
        if (explicit) {
            bootstrapExplicitly(1 + draws.nextInt(first));
        }
        if (origin == Origin.LATE_MEMBER) {
            startLateMember();
        }
        write(origin == Origin.GROWN ? List.of(1) : ALL);
        for (int id = 2; id <= 3 && origin == Origin.GROWN; id++) {
            cluster.start(cluster.newStore(id, initialVoters()), levels);
            MembershipChange change = MembershipChange.begin().addVoter(Plan.member(id));
            cluster.retryUntilDone(node -> node.membership().ensure(change), numbers(ALL.subList(0, id)));
        }
        if (origin == Origin.UPGRADED) {
            ALL.forEach(id -> cluster.start(cluster.storeOf(id), SupportedLevels.DEFAULT));
            cluster.retryUntilDone(node -> node.features().activate(new Levels(2, 1)), 1, 2, 3);
        }
        if (origin == Origin.LATE_MEMBER || origin == Origin.UPGRADED) {
            cluster.await(
                    "the end of the bootstrap",
                    () -> cluster.all().stream().allMatch(LostDisksScenario::knowsAllStores));
        }
        write(ALL);
        history = cluster.get(survivor).node().historyId();
        history.ifPresent(cluster.run.informedStores()::expect);
    }

    /** This release marks the empty stores, and the earlier one bootstraps. All nodes usually stop before an entry names a store. */
    private void interruptBootstrapAfterRollback() {
        for (int id : ALL) {
            cluster.start(cluster.newStore(id, ALL), SupportedLevels.DEFAULT);
            cluster.advance(100 * MILLISECOND);
            cluster.kill(id);
        }
        ALL.forEach(id -> cluster.start(cluster.storeOf(id), SupportedLevels.BASELINE));
        cluster.awaitEntry(1, 1);
        cluster.awaitEntry(2, 1);
        cluster.kill(3);
        write(List.of(1, 2));
        for (int count = draws.nextInt(3); count > 0; count--) {
            var _ = cluster.awaitLeader(1, 2).node().propose(new byte[] {'?'});
            cluster.advance(draws.between(0, 10 * MILLISECOND));
        }
        cluster.killAll();
        ALL.forEach(cluster::startIfStopped);
    }

    /** No node may lead before node 3 has started. The wiped node may have voted, led or acknowledged the first entry by then. */
    private void startLateMember() {
        cluster.advance(draws.between(0, 5 * SECOND));
        if (cluster.all().stream().anyMatch(each -> each.node().status().term() > 0)) {
            throw new Violation("H3", "an election began before the last initial voter had started");
        }
        cluster.start(cluster.newStore(3, ALL), SupportedLevels.DEFAULT);
        cluster.await(
                "an election",
                () -> cluster.all().stream()
                        .anyMatch(each -> each.node().status().term() > 0),
                MILLISECOND / 2);
        cluster.advance(draws.logUniform(MILLISECOND / 2, 200 * MILLISECOND));
        cluster.start(cluster.newStore(1 + draws.nextInt(3), ALL), SupportedLevels.DEFAULT);
    }

    private List<Integer> initialVoters() {
        return origin == Origin.GROWN ? List.of(1) : ALL;
    }

    private void bootstrapExplicitly(int id) {
        cluster.advance(draws.between(0, 3 * SECOND));
        if (cluster.all().stream().anyMatch(each -> each.node().status().lastIndex() > 0)) {
            throw new Violation("H3", "a node with the explicit bootstrap started a log by itself");
        }
        cluster.await(
                "the bootstrap",
                () -> !cluster.awaitDone(cluster.get(id).node().membership().bootstrap())
                        .isCompletedExceptionally());
    }

    private static boolean knowsAllStores(Instance instance) {
        return instance.node().status().lastIndex() > 0
                && instance.node().status().membership().learners().isEmpty()
                && instance.node().health().problems().isEmpty();
    }

    private void write(List<Integer> ids) {
        for (int count = 1 + draws.nextInt(3); count > 0; count--) {
            String command = "command " + acknowledged.size();
            cluster.write(command, numbers(ids));
            acknowledged.add(command);
        }
    }

    /** Wipes a node and lets it copy a prefix. Then the survivor stops, and the other node is wiped, stopped or left alone. */
    private void loseDisks() {
        int copier = 1 + (survivor + draws.nextInt(2)) % 3;
        int other = 6 - survivor - copier;
        cluster.startIfStopped(survivor);
        cluster.startIfStopped(other);
        wipe(copier);
        int prefix = 1 + draws.nextInt(4);
        watchUntil(() -> cluster.get(copier).node().status().lastIndex() >= prefix, 4 * SECOND, MILLISECOND);
        if (draws.chance(0.8)) {
            cluster.kill(survivor);
        }
        cluster.kill(other);
        watchFor(100 * MILLISECOND); // lets the copier store its entries and its evidence of the history
        if (draws.nextBoolean()) {
            cluster.start(cluster.storeOf(copier), SupportedLevels.DEFAULT);
        }
        if (draws.chance(0.8)) {
            wipe(other);
        }
        watchFor(draws.between(3 * SECOND, 7 * SECOND));
    }

    /** Restarts a node with an empty disk. A sole initial member must then join, or it would bootstrap a new cluster by itself. */
    private void wipe(int id) {
        boolean mustJoin = origin == Origin.GROWN && (id != 1 || !explicit);
        List<Integer> others = ALL.stream().filter(each -> each != id).toList();
        cluster.start(
                cluster.newStore(id, mustJoin || draws.chance(0.2) ? others : initialVoters()),
                SupportedLevels.DEFAULT);
    }

    private void watchFor(long nanos) {
        watchUntil(() -> false, nanos, 30 * MILLISECOND);
    }

    private void watchUntil(BooleanSupplier condition, long maxNanos, long stepNanos) {
        for (long waited = 0; waited < maxNanos && !condition.getAsBoolean(); waited += stepNanos) {
            cluster.advance(stepNanos);
            cluster.all().forEach(this::check);
        }
    }

    private void check(Instance instance) {
        int id = instance.store().id();
        RaftStatus status = instance.node().status();
        Optional<String> own = instance.node().historyId();
        if (own.isPresent() && !own.equals(history)) {
            throw new Violation("H3", "node " + id + " has the history " + own + " instead of " + history);
        } else if (status.isLeader()
                && status.appliedIndex() == status.lastIndex()
                && !instance.journal().containsAll(acknowledged)) {
            throw new Violation("H4", "node " + id + " leads with " + instance.journal() + " of " + acknowledged);
        }
    }

    private void recover() {
        ALL.forEach(cluster::startIfStopped);
        watchFor(4 * SECOND);
        cluster.killAll();
        cluster.forceMembership(survivor);
        cluster.start(cluster.storeOf(survivor), SupportedLevels.DEFAULT);
        cluster.write("recovered", survivor);
        if (!cluster.get(survivor).journal().containsAll(acknowledged)) {
            throw new Violation(
                    "H4", "the survivor has " + cluster.get(survivor).journal() + " of " + acknowledged);
        }
    }

    private static int[] numbers(List<Integer> ids) {
        return ids.stream().mapToInt(Integer::intValue).toArray();
    }
}
