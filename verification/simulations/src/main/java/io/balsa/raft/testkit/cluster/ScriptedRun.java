package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.SeededDecisions;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import io.balsa.raft.testkit.world.CrashModes;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.Trace;
import io.balsa.raft.testkit.world.World;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Lets a scenario or a test drive a {@link ClusterRun} step by step: it starts each server with any disk and any supported levels, and
 * waits for results. The plan's faults and the oracle apply as in any run, until the script calls {@link #expectOtherHistories}.
 *
 * <p>A <i>history</i> is the log that descends from one bootstrap or forced membership. A <i>level</i> is a feature version that the
 * whole cluster activates.
 */
final class ScriptedRun {

    static final long MILLISECOND = 1_000_000L;
    static final long SECOND = 1_000 * MILLISECOND;

    private static final long MAX_WAIT_NANOS = 120 * SECOND;

    /** A data directory, and the initial members that its node is started with. */
    record Store(int id, SimulatedDisk disk, Membership initial) {}

    /** A running node. Its journal lists the script's commands and the level changes that it has applied. */
    record Instance(
            Store store,
            SupportedLevels levels,
            RaftNode node,
            List<String> journal,
            CompletableFuture<Void> terminated) {}

    final ClusterRun run;

    private final ServerSupervisor supervisor;
    private final Draws draws;
    private final Map<Integer, Store> stores = new TreeMap<>();
    private final Map<Integer, Instance> instances = new TreeMap<>();

    /** Prepares a run of a {@linkplain Plan#scripted scripted plan}, in which all servers are down. */
    ScriptedRun(Plan plan, Optional<Trace> trace) {
        run = new ClusterRun(plan, new SeededDecisions(plan), new RegisterWorkload(plan), trace);
        supervisor = run.nemesis().supervisor();
        draws = Draws.stream(plan.seed(), "script");
        if (plan.faults().isEmpty()) {
            supervisor.endFaults(); // the supervisor would otherwise inject database faults at each start
        } else {
            run.nemesis().start(new SeededDecisions(plan).scheduledFaults());
            run.world().in(plan.timing().chaosNanos(), supervisor::endFaults); // the network keeps losing messages
        }
    }

    /** A run without faults or an oracle, for a test that makes its own assertions. Any node may stop. */
    static ScriptedRun unchecked(long seed, Consumer<RaftConfig.Builder> settings) {
        ScriptedRun script =
                new ScriptedRun(Plan.scripted(seed, settings).withTraits(Set.of(Trait.SCRIPTED)), Optional.empty());
        script.expectOtherHistories();
        script.expectStops(levels -> true);
        return script;
    }

    /** Ends the checks of the oracle and of the clients' results, which can follow only one history without divergence. */
    void expectOtherHistories() {
        run.stopChecking();
    }

    /**
     * Must be called before a majority loses its disks. The oracle counts a lost store towards a quorum only if the membership that
     * committed the latest entry records that store. Without such a membership the oracle is turned off.
     */
    void expectLostMajority() {
        Membership membership = run.tracker().committed();
        if (run.tracker().committedIndex() == run.oracle().committed()
                || membership.voters().stream().anyMatch(id -> membership.storeOf(id) == 0)) {
            expectOtherHistories();
        }
    }

    /** Allows a node to stop by itself if its supported levels match. */
    void expectStops(Predicate<SupportedLevels> levels) {
        supervisor.expectStops(server -> levels.test(server.runningLevels()));
    }

    /** In half of the runs, starts the simulated clients. The other runs keep a short log. */
    void perhapsStartClients() {
        if (draws.nextBoolean()) {
            run.clients().forEach(SimulatedClient::start);
        }
    }

    /** Makes the servers that start from now on wait for an operator to bootstrap the cluster, or not. */
    void explicitBootstrap(boolean explicit) {
        run.servers().forEach(server -> server.explicitBootstrap(explicit));
        if (explicit) {
            run.oracle().expectExplicitBootstrap();
        }
    }

    World world() {
        return run.world();
    }

    SimulatedNetwork network() {
        return run.network();
    }

    SimulatedServer server(int id) {
        return run.servers().get(id - 1);
    }

    /** Creates an empty store. Its node bootstraps the cluster if it is among the initial members, and otherwise joins. */
    Store newStore(int id, List<Integer> initialVoters) {
        List<Member> members = initialVoters.stream().map(Plan::member).toList();
        return new Store(id, new SimulatedDisk("disk " + id, server(id).diskFaults()), Membership.ofVoters(members));
    }

    /** The store on which this server was last started. */
    Store storeOf(int id) {
        return Objects.requireNonNull(stores.get(id), "never started");
    }

    /** Starts nodes 1 to 3 on empty stores, as the initial voters. */
    void bootstrap(SupportedLevels levels) {
        for (int id = 1; id <= 3; id++) {
            start(newStore(id, List.of(1, 2, 3)), levels);
        }
    }

    /**
     * Starts a node on this store, after killing any running node with the same id.
     *
     * @throws StorageException if the node refuses the store
     */
    void start(Store store, SupportedLevels levels) {
        kill(store.id);
        stores.put(store.id, store);
        SimulatedServer server = server(store.id);
        if (!server.disk().equals(store.disk)) {
            run.tracker().onWiped(server.id());
        }
        server.restoreDiskSpace();
        server.mount(store.disk, store.initial);
        server.install(levels);
        world().log("operator", () -> "starts " + server + " with " + levels);
        try {
            supervisor.restart(server);
        } catch (SimulatedDisk.PowerCut cut) {
            supervisor.onPowerCut();
        } catch (Violation refusal) {
            throw refusal.getCause() instanceof StorageException cause ? cause : refusal;
        }
    }

    void restart(int id) {
        start(storeOf(id), server(id).runningLevels());
    }

    void startIfStopped(int id) {
        if (!server(id).isUp()) {
            start(storeOf(id), SupportedLevels.DEFAULT);
        }
    }

    /** Crashes a server's machine. The server stays down until the script starts it. */
    void kill(int id) {
        if (server(id).isUp()) {
            supervisor.crash(server(id), draws.nextBoolean() ? SimulatedDisk.Crash.LOSE_ALL : CrashModes.any(draws));
        }
        supervisor.keepDown(server(id));
    }

    /** Kills every node and waits until no frame is in flight. */
    void killAll() {
        stores.keySet().forEach(this::kill);
        advance(SECOND);
    }

    /** Forces a membership of only this server on its store, which starts another history. The server is killed first. */
    void forceMembership(int id) {
        kill(id);
        expectOtherHistories();
        var _ = server(id).forceMembership();
    }

    /** The server's node. If a fault has taken the server down, this waits for the restart. */
    Instance get(int id) {
        await("server " + id + " to run", () -> find(id).isPresent());
        return find(id).orElseThrow();
    }

    private Optional<Instance> find(int id) {
        SimulatedServer server = server(id);
        Instance known = instances.get(id);
        Optional<Instance> running = server.nodeEvenIfFailed()
                .map(node -> known != null && known.node.equals(node)
                        ? known
                        : new Instance(storeOf(id), server.runningLevels(), node, server.journal(), node.terminated()));
        running.ifPresent(instance -> instances.put(id, instance));
        return running;
    }

    /** The nodes of the running servers. */
    List<Instance> all() {
        return stores.keySet().stream().flatMap(id -> find(id).stream()).toList();
    }

    Instance awaitLeader(int... nodeIds) {
        IntPredicate leads = id -> server(id).leads();
        await(
                "a leader among " + Arrays.toString(nodeIds),
                () -> Arrays.stream(nodeIds).anyMatch(leads));
        return get(Arrays.stream(nodeIds).filter(leads).findFirst().orElseThrow());
    }

    /** Repeats a request to the leader among these nodes until it succeeds. */
    <T> T retryUntilDone(Function<RaftNode, CompletableFuture<T>> request, int... nodeIds) {
        for (long deadline = world().nowNanos() + MAX_WAIT_NANOS; ; advance(200 * MILLISECOND)) {
            Instance leader = awaitLeader(nodeIds);
            CompletableFuture<T> result = request.apply(leader.node);
            await("a request to complete", () -> result.isDone() || !all().contains(leader));
            if (result.isDone() && !result.isCompletedExceptionally()) {
                return result.join();
            }
            if (world().nowNanos() > deadline) {
                throw new Violation("H2", "a request keeps failing: " + result);
            }
        }
    }

    <T> CompletableFuture<T> awaitDone(CompletableFuture<T> future) {
        await("a request to complete", future::isDone);
        return future;
    }

    /** Commits a command, and waits until all these nodes have applied and stored it. */
    void write(String command, int... nodeIds) {
        long index = retryUntilDone(node -> node.propose(command.getBytes(StandardCharsets.UTF_8)), nodeIds)
                .index();
        Predicate<Instance> hasCommand =
                each -> each.journal.contains(command) && server(each.store.id).durableIndex() >= index;
        await(
                command + " on " + Arrays.toString(nodeIds),
                () -> Arrays.stream(nodeIds)
                        .allMatch(id -> find(id).filter(hasCommand).isPresent()));
    }

    void await(String what, BooleanSupplier condition) {
        await(what, condition, 10 * MILLISECOND);
    }

    /** Waits in short steps until a node's log reaches the index, so that the node seldom gets further. */
    void awaitEntry(int id, long index) {
        await("entry " + index + " on node " + id, () -> get(id).node.status().lastIndex() >= index, MILLISECOND / 2);
    }

    void await(String what, BooleanSupplier condition, long stepNanos) {
        for (long deadline = world().nowNanos() + MAX_WAIT_NANOS; !condition.getAsBoolean(); advance(stepNanos)) {
            if (world().nowNanos() > deadline) {
                throw new Violation(
                        "H2",
                        "timed out waiting for " + what + ": "
                                + all().stream()
                                        .map(each -> each.node.health() + " " + each.terminated)
                                        .toList());
            }
        }
    }

    void advance(long nanos) {
        world().in(nanos, () -> {}); // otherwise time would jump to the next event, which may be much later
        run.advance(nanos);
    }
}
