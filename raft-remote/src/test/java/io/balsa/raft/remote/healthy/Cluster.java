package io.balsa.raft.remote.healthy;

import static io.balsa.raft.remote.healthy.Workload.MILLI;
import static io.balsa.raft.remote.healthy.Workload.SECOND;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.internal.host.HostParts;
import io.balsa.raft.internal.host.HostRuntime;
import io.balsa.raft.internal.node.NodeRuntime;
import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.remote.host.HostGroups;
import io.balsa.raft.remote.server.Groups;
import io.balsa.raft.storage.MemoryHostStorage;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.Fate;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.world.ServerClock;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.World;
import io.balsa.raft.testkit.world.WorldScheduler;
import io.balsa.raft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Three equal nodes or hosts with the settings that the manual advises, and no faults, in virtual time. A fourth waits to be added. */
final class Cluster {

    static final String NAME = "healthy";
    static final int SPARE = 4;

    /** The group under test. A host's other groups follow it. */
    static final int MAIN_GROUP = 1;

    private static final SupportedLevels LEVELS = new SupportedLevels(Levels.LATEST_LIBRARY, 1, 2);
    private static final long POLL_NANOS = 50 * MILLI;

    final Workload workload;
    final World world;
    final RaftConfig config;
    final List<Server> servers = new ArrayList<>();
    final List<Request> requests = new ArrayList<>();
    private final Draws draws;
    private final SimulatedNetwork network;
    private final Map<Integer, Long> lastArrivalNanos = new TreeMap<>(); // by link
    private final long syncNanos;
    private long originNanos;

    /** Each {@code timing} gives the same workload other delays on the network and the disks. */
    Cluster(Workload workload, int timing) {
        this.workload = workload;
        draws = Draws.stream(workload.seed(), timing == 0 ? "cluster" : "cluster" + timing);
        world = new World(Draws.stream(workload.seed(), "ties"), Optional.empty());
        RaftConfig.Builder settings = RaftConfig.builder()
                .forwardProposals(workload.route().forwards())
                .maxQueueDelay(Duration.ofNanos(workload.refusesLate() ? Workload.DEADLINE_NANOS / 3 : 0));
        workload.slowCommits()
                .filter(SlowCommits::isWide)
                .ifPresent(wide -> settings.applyWindow(Duration.ofSeconds(1)));
        config = settings.build();
        syncNanos = draws.logUniform(MILLI / 10, 5 * MILLI);
        long delayNanos = draws.logUniform(MILLI / 20, 2 * MILLI);
        network = new SimulatedNetwork(
                world,
                (link, kind, number) -> inOrder(link, draws.between(delayNanos / 2, delayNanos)),
                NetworkProfile.RELIABLE,
                SPARE,
                new SimulatedNetwork.Watcher() {});
    }

    /** Frames that arrive at the same time would be delivered in any order, unlike on a connection. */
    private Fate inOrder(int link, long delayNanos) {
        long arrivalNanos =
                lastArrivalNanos.merge(link, world.nowNanos() + delayNanos, (last, next) -> Math.max(last + 1, next));
        return Fate.arrives(arrivalNanos - world.nowNanos());
    }

    /** Starts the servers, and returns once every group serves at the latest library level. */
    void start() {
        IntStream.rangeClosed(1, SPARE).forEach(number -> servers.add(new Server(number)));
        servers.forEach(Server::start);
        BooleanSupplier settled = () -> voters().stream()
                .allMatch(server -> server.replicas.size() == 1 + workload.slowGroups()
                        && server.replicas.values().stream().allMatch(Cluster::isSettled));
        if (!advanceUntil(30 * SECOND, settled)) {
            throw new AssertionError("the cluster did not start");
        }
        advanceUntil(SECOND, () -> false);
    }

    private static boolean isSettled(RaftNode node) {
        return node.health().ready() && node.levels().map(Levels::library).orElse(0) == Levels.LATEST_LIBRARY;
    }

    /** Whether every replica has applied what it knows to be committed. */
    boolean isIdle() {
        return servers.stream()
                .flatMap(server -> server.replicas.values().stream())
                .map(RaftNode::status)
                .allMatch(status -> status.appliedIndex() >= status.commitIndex());
    }

    List<Server> voters() {
        return servers.subList(0, SPARE - 1);
    }

    static Member member(int number) {
        return Member.of(number, SimulatedNetwork.address(number, 0));
    }

    /** The server that leads the group's highest term, or else the first. */
    Server leader(int group) {
        return (group == MAIN_GROUP ? servers : voters())
                .stream()
                        .max(Comparator.comparingLong(
                                server -> server.node(group).status().isLeader()
                                        ? server.node(group).status().term()
                                        : 0))
                        .orElseThrow();
    }

    Server follower() {
        Server leader = leader(MAIN_GROUP);
        return servers.stream()
                .filter(server -> !server.equals(leader)
                        && leader.node(MAIN_GROUP)
                                .status()
                                .membership()
                                .isVoter(member(server.number).id()))
                .findFirst()
                .orElseThrow();
    }

    long term(int group) {
        long term = 0;
        for (Server server : group == MAIN_GROUP ? servers : voters()) {
            term = Math.max(term, server.node(group).status().term());
        }
        return term;
    }

    long settledTerm(int group) {
        long term = Long.MAX_VALUE;
        for (NodeId voter : leader(group).node(group).status().membership().voters()) {
            RaftStatus status = servers.get((int) voter.value() - 1).node(group).status();
            term = Math.min(term, status.term() - (status.leader().isPresent() ? 0 : 1));
        }
        return term;
    }

    /** Lets {@link #nowNanos} count from here. */
    void resetTime() {
        originNanos = world.nowNanos();
    }

    long nowNanos() {
        return world.nowNanos() - originNanos;
    }

    /** Returns whether the condition came true in time. */
    boolean advanceUntil(long nanos, BooleanSupplier condition) {
        for (long end = world.nowNanos() + nanos; !condition.getAsBoolean(); ) {
            if (world.nowNanos() >= end) {
                return false;
            }
            long next = world.in(POLL_NANOS, () -> {}).timeNanos();
            while (world.isDueBy(next)) {
                world.step();
            }
        }
        return true;
    }

    /** A node, or a host. */
    final class Server implements WorldScheduler.Timing {
        final int number;
        final WorldScheduler scheduler = new WorldScheduler(world, this);
        private final Map<Integer, NodeRuntime> replicas = new TreeMap<>();
        private Groups groups;

        Server(int number) {
            this.number = number;
        }

        RaftNode node(int group) {
            return replicas.get(group);
        }

        /** What its endpoint serves. */
        Groups groups() {
            return groups;
        }

        private void start() {
            NodeEnvironment environment = new NodeEnvironment(
                    new ServerClock(world, draws, -(1L << 40), 0), new Draws(draws.nextLong()), scheduler, Probe.NONE);
            List<Member> voters =
                    voters().stream().map(server -> member(server.number)).toList();
            if (workload.hosted()) {
                startHost(environment, voters);
            } else {
                NodeRuntime node = build(
                        MAIN_GROUP, Membership.ofVoters(voters), new MemoryStorage(), network.transport(), environment);
                node.start();
                groups = Groups.of(node);
            }
        }

        private void startHost(NodeEnvironment environment, List<Member> voters) {
            HostParts.Limits limits = new HostParts.Limits(
                    1, Workload.APPLY_THREADS, 2, 256, workload.isCrowded() ? 0 : 128, group -> false, 8);
            HostRuntime host = new HostRuntime(
                    new HostParts(
                            NAME,
                            member(number).id(),
                            new MemoryHostStorage(),
                            network.transport(),
                            config,
                            this::build,
                            group -> {},
                            limits),
                    environment);
            host.start();
            groups = new HostGroups(host);
            if (number == SPARE) {
                var _ = host.join(MAIN_GROUP, voters);
                return;
            }
            for (int group = MAIN_GROUP; group <= MAIN_GROUP + workload.slowGroups(); group++) {
                var _ = host.create(group, voters);
            }
        }

        private NodeRuntime build(
                int group, Membership initial, Storage storage, Transport transport, NodeEnvironment environment) {
            NodeParts parts = new NodeParts(
                    workload.hosted() ? NodeIdentity.groupName(NAME, group) : NAME,
                    member(number).id(),
                    initial,
                    CostlyMachine.of(Cluster.this, this, group),
                    storage,
                    transport,
                    config,
                    Runnable::run,
                    new EventEmitter(member(number).id()),
                    NodeParts.Options.DEFAULT);
            NodeRuntime node = new NodeRuntime(
                    parts,
                    new NodeEnvironment(
                            environment.clock(),
                            new Draws(draws.nextLong()),
                            environment.scheduler(),
                            environment.probe(),
                            environment.hosting()),
                    LEVELS);
            replicas.put(group, node);
            return node;
        }

        @Override
        public long cycleNanos(Agent agent) {
            return agent.name().startsWith("log")
                    ? draws.between(syncNanos / 2, syncNanos)
                    : draws.between(1000, 50_000);
        }

        @Override
        public boolean maySleep(Agent agent) {
            return agent.name().startsWith("apply");
        }
    }
}
