package io.balsa.raft.testkit.scenario;

import static io.balsa.raft.testkit.scenario.LifecycleCluster.MILLISECOND;
import static io.balsa.raft.testkit.scenario.LifecycleCluster.SECOND;

import io.balsa.raft.Levels;
import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.runtime.agent.NodeParts;
import io.balsa.raft.storage.file.OfflineStore;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.scenario.LifecycleCluster.Instance;
import io.balsa.raft.testkit.scenario.LifecycleCluster.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Two of three nodes lose their disks again and again, also while they copy the log, and the survivor is often down. No leader of the
 * history may lack an acknowledged command (H4). No second history may start while a node has heard of the first, or at all with the
 * explicit bootstrap (H3). In the end the documented recovery must bring back every acknowledged command.
 */
public final class LostDisksScenario {

    /** How the cluster comes to have three voters. */
    private enum Origin {
        TOGETHER,
        /** Node 3 starts after the first commands, so the first entries do not name its store. */
        LATE_MEMBER,
        /** Node 1 is the only initial member. */
        GROWN,
        /** A release without history ids wrote the first entries, so they name no store. */
        UPGRADED
    }

    private static final List<Integer> ALL = List.of(1, 2, 3);

    private final LifecycleCluster cluster;
    private final Draws draws;
    private final Origin origin;
    private final boolean explicit;
    private final int survivor;
    private final Map<Integer, Store> stores = new TreeMap<>();
    private final List<String> acknowledged = new ArrayList<>();
    private final Set<Integer> witnesses = new TreeSet<>(); // nodes whose current store has heard of the history
    private Optional<String> history = Optional.empty();
    private boolean hasSecondHistory;

    public LostDisksScenario(LifecycleCluster cluster, Draws draws) {
        this.cluster = cluster;
        this.draws = draws;
        origin = Origin.values()[draws.nextInt(Origin.values().length)];
        explicit = origin != Origin.LATE_MEMBER && origin != Origin.UPGRADED && draws.nextBoolean();
        survivor = 1 + draws.nextInt(3);
    }

    public void run(Coverage coverage) {
        cluster.config().pipelining(new PipelineConfig(1 + draws.nextInt(2), 1 + draws.nextInt(2)));
        if (draws.chance(0.7)) {
            cluster.config().snapshots(SnapshotConfig.builder().everyEntries(0).build());
        }
        form();
        for (int round = 2 + draws.nextInt(3); round > 0 && !hasSecondHistory; round--) {
            loseDisks();
        }
        recover();
        coverage.count(Counter.LAST_COPIES_KEPT);
    }

    private void form() {
        SupportedLevels levels = origin == Origin.UPGRADED ? SupportedLevels.BASELINE : SupportedLevels.DEFAULT;
        int first = origin == Origin.GROWN ? 1 : origin == Origin.LATE_MEMBER ? 2 : 3;
        for (int id = 1; id <= first; id++) {
            start(cluster.newStore(id, initialVoters()), levels);
        }
        if (explicit) {
            bootstrapExplicitly(1 + draws.nextInt(first));
        }
        write(ALL.subList(0, first));
        for (int id = first + 1; id <= 3; id++) {
            start(cluster.newStore(id, initialVoters()), levels);
            if (origin == Origin.GROWN) {
                MembershipChange change = MembershipChange.begin().addVoter(LifecycleCluster.member(id));
                cluster.retryUntilDone(node -> node.membership().ensure(change), numbers(ALL.subList(0, id)));
            }
        }
        if (origin == Origin.UPGRADED) {
            ALL.forEach(id -> start(storeOf(id), SupportedLevels.DEFAULT));
            cluster.retryUntilDone(node -> node.features().activate(new Levels(2, 1)), 1, 2, 3);
        }
        if (origin == Origin.LATE_MEMBER || origin == Origin.UPGRADED) {
            cluster.await(
                    "the end of the bootstrap",
                    () -> cluster.all().stream().allMatch(LostDisksScenario::knowsAllStores));
        }
        write(ALL);
        history = cluster.get(survivor).node().historyId();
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
                && !instance.node().health().has(RaftHealth.Kind.BOOTSTRAP_INCOMPLETE);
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
        startIfStopped(survivor);
        startIfStopped(other);
        wipe(copier);
        int prefix = 1 + draws.nextInt(4);
        watchUntil(() -> cluster.get(copier).node().status().lastIndex() >= prefix, 4 * SECOND, MILLISECOND);
        if (draws.chance(0.8)) {
            cluster.kill(survivor);
        }
        cluster.kill(other);
        watchFor(30 * MILLISECOND); // the copier stores what it has received and heard
        if (draws.nextBoolean()) {
            start(storeOf(copier), SupportedLevels.DEFAULT);
        }
        if (draws.chance(0.8)) {
            wipe(other);
        }
        watchFor(draws.between(3 * SECOND, 7 * SECOND));
    }

    /** A sole initial member that restarts empty with its first arguments is a new cluster, unless the bootstrap is explicit. */
    private void wipe(int id) {
        boolean mustJoin = origin == Origin.GROWN && (id != 1 || !explicit);
        List<Integer> others = ALL.stream().filter(each -> each != id).toList();
        witnesses.remove(id);
        start(cluster.newStore(id, mustJoin || draws.chance(0.2) ? others : initialVoters()), SupportedLevels.DEFAULT);
    }

    private void startIfStopped(int id) {
        if (cluster.all().stream().noneMatch(each -> each.store().id() == id)) {
            start(storeOf(id), SupportedLevels.DEFAULT);
        }
    }

    private void start(Store store, SupportedLevels levels) {
        stores.put(store.id(), store);
        cluster.start(
                store, levels, UnaryOperator.identity(), NodeParts.Options.DEFAULT.withExplicitBootstrap(explicit));
    }

    private Store storeOf(int id) {
        return Optional.ofNullable(stores.get(id)).orElseThrow();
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
        if (instance.terminated().isDone()) {
            throw new Violation("H4", "node " + id + " has stopped: " + instance.terminated());
        }
        RaftStatus status = instance.node().status();
        Optional<String> own = instance.node().historyId();
        if (own.isPresent() && !own.equals(history)) {
            onSecondHistory(id);
        } else if (status.isLeader()
                && status.appliedIndex() == status.lastIndex()
                && !instance.journal().containsAll(acknowledged)) {
            throw new Violation("H4", "node " + id + " leads with " + instance.journal() + " of " + acknowledged);
        }
        if (status.lastIndex() == 0
                && !hasSecondHistory
                && instance.node().health().has(RaftHealth.Kind.CANNOT_VOTE)) {
            witnesses.add(id);
        }
    }

    /** Two wiped nodes that have never heard of the survivor cannot tell that their cluster is not new. */
    private void onSecondHistory(int id) {
        if (explicit || (!witnesses.isEmpty() && !hasSecondHistory)) {
            throw new Violation(
                    "H3",
                    "node " + id + " has a second history, although "
                            + (explicit
                                    ? "the bootstrap is explicit"
                                    : "nodes " + witnesses + " had heard of the first"));
        }
        hasSecondHistory = true;
    }

    private void recover() {
        ALL.forEach(this::startIfStopped);
        watchFor(4 * SECOND);
        cluster.killAll();
        OfflineStore.on(storeOf(survivor).disk())
                .forceMembership(Membership.ofVoters(List.of(LifecycleCluster.member(survivor))));
        start(storeOf(survivor), SupportedLevels.DEFAULT);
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
