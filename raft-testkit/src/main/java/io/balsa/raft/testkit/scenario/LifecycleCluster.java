package io.balsa.raft.testkit.scenario;

import io.balsa.raft.Command;
import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.message.Message;
import io.balsa.raft.runtime.NodeRuntime;
import io.balsa.raft.runtime.agent.NodeParts;
import io.balsa.raft.runtime.agent.Probe;
import io.balsa.raft.runtime.agent.Seams;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.SimulatedDisk;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.SeededDecisions;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.Trace;
import io.balsa.raft.testkit.world.World;
import io.balsa.raft.testkit.world.WorldScheduler;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Real nodes on virtual time, which a scenario can restart with any disk and any supported levels. Unlike
 * {@code ClusterRun}, it does not assume that all nodes share one history.
 */
public final class LifecycleCluster {

    static final long MILLISECOND = 1_000_000L;
    static final long SECOND = 1_000 * MILLISECOND;

    /** The only command that returns a result: the number of lines in the node's journal. */
    static final String COUNT_COMMAND = "count";

    private static final int NODES = 4;
    private static final long MAX_WAIT_NANOS = 120 * SECOND;

    /** A data directory, and the initial members that its node is started with. */
    record Store(int id, SimulatedDisk disk, Membership initial) {}

    /** A running node. Its journal lists the commands and level changes that it has applied. */
    record Instance(
            Store store,
            SupportedLevels levels,
            NodeRuntime node,
            WorldScheduler agents,
            List<String> journal,
            CompletableFuture<Void> terminated) {}

    private final Draws draws;
    private final World world;
    private final SimulatedNetwork network;
    private final RaftConfig.Builder config;
    private final SortedMap<Integer, Instance> running = new TreeMap<>();

    public LifecycleCluster(long seed, Optional<Trace> trace) {
        draws = Draws.stream(seed, "lifecycle cluster");
        world = new World(Draws.stream(seed, "lifecycle ties"), trace);
        NetworkProfile networkProfile = new NetworkProfile(
                /* minDelayNanos= */ 100_000,
                /* maxDelayNanos= */ 20 * MILLISECOND,
                draws.nextBoolean(),
                draws.nextInt(2) * 0.05,
                /* duplication= */ 0.02,
                /* lateness= */ 0,
                /* staleness= */ 0);
        network = new SimulatedNetwork(
                world, new SeededDecisions(Plan.of(seed).with(networkProfile)), networkProfile, NODES, new Tracer());
        config = RaftConfig.builder()
                .memoryBudget(Plan.MEMORY_BUDGET)
                .preVote(draws.chance(0.7))
                .catchUpTimeout(Duration.ofSeconds(3))
                .pipelining(new PipelineConfig(4, 1 + draws.nextInt(8)))
                .snapshots(SnapshotConfig.builder()
                        .everyEntries(draws.nextInt(2) * 3L)
                        .trailingEntries(0)
                        .build());
    }

    World world() {
        return world;
    }

    SimulatedNetwork network() {
        return network;
    }

    /** The settings of the nodes that start from now on. */
    RaftConfig.Builder config() {
        return config;
    }

    /**
     * Creates an empty store. Its node bootstraps the cluster if it is among the initial members, and otherwise joins.
     */
    Store newStore(int id, List<Integer> initialVoters) {
        List<Member> members =
                initialVoters.stream().map(LifecycleCluster::member).toList();
        return new Store(id, new SimulatedDisk("disk " + id, SimulatedDisk.Faults.NONE), Membership.ofVoters(members));
    }

    static Member member(int id) {
        return Member.of(id, SimulatedNetwork.address(id, 0));
    }

    /** Starts a node on this store, after killing any running node with the same id. */
    void start(Store store, SupportedLevels levels) {
        start(store, levels, UnaryOperator.identity(), NodeParts.Options.DEFAULT);
    }

    /** Starts nodes 1 to 3 on empty stores, as the initial voters. */
    void bootstrap(SupportedLevels levels) {
        for (int id = 1; id <= 3; id++) {
            start(newStore(id, List.of(1, 2, 3)), levels);
        }
    }

    /** Starts a node with these options, and with a wrapper around its state machine. */
    void start(Store store, SupportedLevels levels, UnaryOperator<StateMachine> wrapper, NodeParts.Options options) {
        kill(store.id);
        world.log("operator", () -> "starts node " + store.id + " with " + levels);
        List<String> journal = new ArrayList<>();
        WorldScheduler agents = new WorldScheduler(world, agent -> draws.between(1_000, 2 * MILLISECOND));
        FileStorage storage = FileStorage.builder(store.disk)
                .segmentBytes(4 << 10)
                .scrubBytesPerSecond(0)
                .build();
        NodeParts parts = new NodeParts(
                "simulated",
                NodeId.of(store.id),
                store.initial,
                wrapper.apply(new Journal(journal)),
                storage,
                network.transport(),
                config.build(),
                Runnable::run,
                new EventEmitter(NodeId.of(store.id)),
                options);
        NodeRuntime node = new NodeRuntime(
                parts, new Seams(world::nowNanos, new Draws(draws.nextLong()), agents, Probe.NONE), levels);
        node.start();
        running.put(store.id, new Instance(store, levels, node, agents, journal, node.terminated()));
    }

    void restart(int id) {
        start(get(id).store, get(id).levels);
    }

    void kill(int id) {
        Instance instance = running.remove(id);
        if (instance != null) {
            world.log("operator", () -> "kills node " + id);
            instance.agents.kill();
            network.disconnect(id);
            instance.store.disk.crash(SimulatedDisk.Crash.LOSE_ALL, draws);
        }
    }

    /** Kills every node and waits until no frame is in flight. */
    void killAll() {
        List.copyOf(running.keySet()).forEach(this::kill);
        advance(MAX_WAIT_NANOS);
    }

    Instance get(int id) {
        return Objects.requireNonNull(running.get(id), "not running");
    }

    List<Instance> all() {
        return List.copyOf(running.values());
    }

    Instance awaitLeader(int... nodeIds) {
        Supplier<Optional<Instance>> leader = () -> Arrays.stream(nodeIds)
                .mapToObj(this::get)
                .filter(instance ->
                        !instance.terminated.isDone() && instance.node.status().isLeader())
                .findFirst();
        await("a leader among " + Arrays.toString(nodeIds), () -> leader.get().isPresent());
        return leader.get().orElseThrow();
    }

    /** Repeats a request to the leader among these nodes until it succeeds. */
    <T> T retryUntilDone(Function<RaftNode, CompletableFuture<T>> request, int... nodeIds) {
        for (long deadline = world.nowNanos() + MAX_WAIT_NANOS; ; advance(200 * MILLISECOND)) {
            CompletableFuture<T> result = awaitDone(request.apply(awaitLeader(nodeIds).node));
            if (!result.isCompletedExceptionally()) {
                return result.join();
            }
            if (world.nowNanos() > deadline) {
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
        retryUntilDone(node -> node.propose(command.getBytes(StandardCharsets.UTF_8)), nodeIds);
        await(
                command + " on " + Arrays.toString(nodeIds),
                () -> Arrays.stream(nodeIds).allMatch(id -> get(id).journal.contains(command)));
        advance(5 * MILLISECOND);
    }

    void await(String what, BooleanSupplier condition) {
        for (long deadline = world.nowNanos() + MAX_WAIT_NANOS; !condition.getAsBoolean(); advance(10 * MILLISECOND)) {
            if (world.nowNanos() > deadline) {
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
        long deadline = world.in(nanos, () -> {}).timeNanos();
        while (world.isDueBy(deadline)) {
            world.step();
        }
    }

    private record Journal(List<String> lines) implements StateMachine {
        @Override
        public byte[] apply(Command command) {
            lines.add(new String(command.data(), StandardCharsets.UTF_8));
            return lines.get(lines.size() - 1).equals(COUNT_COMMAND) ? new byte[] {(byte) lines.size()} : new byte[0];
        }

        @Override
        public void levelChanged(int from, int to) {
            lines.add("level " + from + " to " + to);
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            byte[] bytes = String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
            return Optional.of(out -> out.write(bytes));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            lines.clear();
            new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(lines::add);
        }
    }

    private final class Tracer implements SimulatedNetwork.Watcher {
        @Override
        public void onDelivered(Message message, int link, long sentNumber) {
            world.log(Trace.MessageEvent.DELIVERED, message);
        }
    }
}
