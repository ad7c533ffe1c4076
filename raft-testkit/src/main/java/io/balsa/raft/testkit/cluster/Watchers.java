package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Clients that watch the registers during all faults. Some stay with one server, and others choose one for each call. Several
 * watch the same register, so that they share evaluations.
 */
final class Watchers {

    private static final int OF_EACH_KIND = 3;
    private static final long CHECK_INTERVAL_NANOS = 250_000_000;

    /** A plan with more read slots is not filled to its limit. */
    private static final int MAX_PROBED_SLOTS = 64;

    private final ClusterRun run;
    private final RegisterWorkload registers;
    private final Draws draws;
    private final List<WatchConnection> connections = new ArrayList<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final List<LongPoller> pollers = new ArrayList<>();
    private List<SimulatedServer> reachable;
    private long evaluations;
    private boolean recovered;

    Watchers(ClusterRun run, RegisterWorkload registers) {
        this.run = run;
        this.registers = registers;
        draws = Draws.stream(run.plan().seed(), "watchers");
        reachable = run.servers();
    }

    void start() {
        registers.beforeEachQuery(this::beforeQuery);
        for (int i = 0; i < OF_EACH_KIND; i++) {
            subscribers.add(new Subscriber(run, draws, "k" + draws.nextInt(2), connect()));
            pollers.add(new LongPoller(run, draws, "k" + draws.nextInt(2), connect()));
        }
        subscribers.forEach(Subscriber::subscribe);
        pollers.forEach(LongPoller::poll);
        checkPeriodically();
    }

    private WatchConnection connect() {
        SimulatedServer home = pick();
        Supplier<SimulatedServer> route =
                draws.chance(0.3) ? this::pick : () -> reachable.contains(home) && !home.isWitness() ? home : pick();
        WatchConnection connection = new WatchConnection(run, registers, route);
        connections.add(connection);
        return connection;
    }

    private SimulatedServer pick() {
        return reachable.get(draws.nextInt(reachable.size()));
    }

    /** A slow query exceeds the budget's credit, so that entries and new watches arrive before its watches are settled. */
    private void beforeQuery(int server) {
        evaluations++;
        if (!recovered && draws.chance(0.05)) {
            run.coverage().count(Counter.SLOW_WATCHED_QUERIES);
            run.servers().get(server - 1).blockApply(draws.logUniform(6_000_000, 20_000_000));
        }
    }

    private void checkPeriodically() {
        connections.forEach(connection -> connection.breakUnlessAt(reachable));
        registers.ledger().runRecordingViolation(() -> subscribers.forEach(Subscriber::checkSilence));
        run.world().in(CHECK_INTERVAL_NANOS, this::checkPeriodically);
    }

    /** In some runs, lets the current partition outlast the patience of the subscribers behind it (W3). */
    void prolongPartition() {
        if (draws.chance(0.3)) {
            run.clients().forEach(SimulatedClient::stop);
            run.advance(Subscriber.MAX_SILENCE_NANOS + 2 * CHECK_INTERVAL_NANOS);
            run.clients().forEach(SimulatedClient::start);
        }
    }

    /** Once these members have converged, checks that the last change arrives (W2), and that ended watches leave nothing (W4). */
    void finish(List<SimulatedServer> members, long boundNanos) {
        recovered = true;
        reachable = members;
        pollers.forEach(LongPoller::stopCancelling);
        run.advance(boundNanos / LivenessPhase.BOUND_IN_TIMEOUTS); // the clients change the registers meanwhile
        run.clients().forEach(SimulatedClient::stop);
        await("W2", "a watcher misses the last change", boundNanos, this::haveLastValues);
        subscribers.forEach(Subscriber::stop);
        pollers.forEach(LongPoller::stop);
        List<RaftNode> nodes =
                members.stream().flatMap(server -> server.node().stream()).toList();
        checkIdleWait(nodes.get(draws.nextInt(nodes.size())), boundNanos);
        nodes.forEach(this::checkLimit);
        await(
                "W4",
                "read slots stay taken",
                boundNanos,
                () -> nodes.stream().allMatch(node -> node.metrics().queues().reads() == 0));
        run.clients().forEach(SimulatedClient::start);
        long before = evaluations;
        run.advance(boundNanos / LivenessPhase.BOUND_IN_TIMEOUTS);
        if (evaluations != before) {
            throw new Violation("W4", "a query is still evaluated after all watches have ended");
        }
    }

    private boolean haveLastValues() {
        return subscribers.stream().allMatch(it -> it.value().equals(registers.latestValue(it.key())))
                && pollers.stream().allMatch(it -> it.value().equals(registers.latestValue(it.key())));
    }

    /** Nothing else wakes the apply agent now, so only its deadline can end this wait. */
    private void checkIdleWait(RaftNode node, long boundNanos) {
        CompletableFuture<byte[]> watch = watchUnchanged(node, Duration.ofMillis(draws.between(0, 2000)));
        await("W2", "a watch outlasts its longest wait", boundNanos, watch::isDone);
    }

    /** Exactly half of the read slots must be free for watches. */
    private void checkLimit(RaftNode node) {
        int slots = run.plan().config().maxPendingReads();
        if (slots > MAX_PROBED_SLOTS || node.metrics().queues().reads() > slots / 2) {
            return;
        }
        List<CompletableFuture<byte[]>> watches = new ArrayList<>();
        for (int i = 0; i < slots; i++) {
            watches.add(watchUnchanged(node, Duration.ofHours(1)));
        }
        long admitted = watches.stream().filter(watch -> watch.cancel(false)).count();
        if (admitted != slots / 2) {
            throw new Violation("W4", "a node with " + slots + " read slots admits " + admitted + " watches");
        }
    }

    private CompletableFuture<byte[]> watchUnchanged(RaftNode node, Duration maxWait) {
        return node.awaitChange(
                WatchConnection.bytes("k0"), WatchConnection.bytes(registers.latestValue("k0")), maxWait);
    }

    private void await(String invariant, String problem, long boundNanos, BooleanSupplier condition) {
        if (!run.advanceUntil(condition, boundNanos)) {
            throw new Violation(invariant, problem + " on " + reachable);
        }
    }
}
