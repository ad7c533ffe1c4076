package io.balsa.raft.testkit.throwing;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.host.HostParts;
import io.balsa.raft.internal.host.HostRuntime;
import io.balsa.raft.internal.node.NodeRuntime;
import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.world.FailureCauses;
import io.balsa.raft.testkit.world.ServerClock;
import io.balsa.raft.testkit.world.ServerDisk;
import io.balsa.raft.testkit.world.SimulatedDatabase;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.SimulatedProcess;
import io.balsa.raft.transport.Transport;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A machine that runs a standalone node, or a host with a replica of each group. */
final class Server extends SimulatedProcess {

    static final String CLUSTER = "simulated";

    private static final int SEGMENT_BYTES = 64 << 10;
    private static final long POLL_NANOS = 10_000_000;

    final int number;
    final boolean isWitness;

    private final ThrowingRun run;
    private final Draws draws;
    private final Map<Group, Replica> replicas = new TreeMap<>(Comparator.comparingInt(group -> group.id));
    private final Map<Integer, SimulatedDatabase> databases = new TreeMap<>(); // by group
    private Optional<HostRuntime> host = Optional.empty();
    private int incarnation;
    private boolean isUp;
    private boolean isClosing;
    private boolean isCorrected;
    private boolean isApplySuspended;

    Server(ThrowingRun run, int number, boolean isWitness, Draws draws) {
        super(
                run.world,
                new ServerClock(run.world, draws, 0, /* maxPpm= */ 100),
                new ServerDisk(draws),
                "disk " + number);
        this.run = run;
        this.number = number;
        this.isWitness = isWitness;
        this.draws = draws;
    }

    NodeId id() {
        return NodeId.of(number);
    }

    Member member() {
        return Member.of(number, SimulatedNetwork.address(number, 0));
    }

    Optional<Replica> replica(Group group) {
        return Optional.ofNullable(replicas.get(group));
    }

    Build buildOf(Group group) {
        Build build = isCorrected ? Build.CORRECTED : run.pick(group.design.builds());
        run.world.log(this, () -> "starts " + group + " with the build " + build);
        return build;
    }

    SimulatedDatabase databaseOf(Group group) {
        return databases.computeIfAbsent(group.id, _ -> new SimulatedDatabase(draws));
    }

    /** The next start gets the corrected build. During the faults, later ones may bring the bug back. */
    void correct() {
        isCorrected = true;
    }

    void start() {
        if (isUp) {
            return;
        }
        isUp = true;
        NodeEnvironment environment =
                new NodeEnvironment(clock, new Draws(draws.nextLong()), startAgents(), Probe.NONE);
        if (run.onHosts) {
            startHost(environment);
        } else {
            Group group = run.groups.getFirst();
            Storage storage = FileStorage.builder(disk())
                    .segmentBytes(SEGMENT_BYTES)
                    .scrubBytesPerSecond(0)
                    .build();
            newReplica(group.id, group.initial, storage, run.network.transport(), environment)
                    .start();
        }
    }

    private void startHost(NodeEnvironment environment) {
        HostParts parts = new HostParts(
                CLUSTER,
                id(),
                SharedFileStorage.builder(disk())
                        .segmentBytes(SEGMENT_BYTES)
                        .scrubBytesPerSecond(0)
                        .build(),
                run.network.transport(),
                run.config,
                this::newReplica,
                databases::remove,
                new HostParts.Limits(
                        /* consensusThreads= */ 1,
                        /* applyThreads= */ 1 + draws.nextInt(2),
                        /* snapshots= */ 1,
                        /* elections= */ 4,
                        /* crowdedThreshold= */ draws.nextInt(4),
                        _ -> false,
                        /* transfersPerPeer= */ 1));
        HostRuntime started = new HostRuntime(parts, environment);
        host = Optional.of(started);
        var _ = started.terminated().whenComplete((_, cause) -> {
            if (cause != null && host.equals(Optional.of(started))) {
                run.fail(FailureCauses.asViolation(this + " has stopped", cause));
            }
        });
        started.start();
    }

    /** Gives a new host its replica of this group. A standalone node has it from the start. */
    CompletableFuture<?> create(Group group) {
        return host.map(own -> group.initial.contains(id())
                        ? own.create(group.id, group.initial)
                        : own.join(group.id, group.initial.members().values()))
                .orElseGet(CompletableFuture::new);
    }

    private NodeRuntime newReplica(
            int id, Membership initial, Storage storage, Transport transport, NodeEnvironment environment) {
        Group group = run.groups.get(id - 1);
        Replica replica = new Replica(this, group, initial, storage, transport, environment);
        replicas.put(group, replica);
        return replica.node;
    }

    /** Kills the process, or the machine, and starts it again after this time. */
    void crash(SimulatedDisk.Crash mode, long downNanos) {
        if (!isUp) {
            return;
        }
        run.world.log(this, () -> "ends, " + mode);
        isCorrected &= isClosing || run.network.isFaultFree();
        killAgents();
        endPause();
        run.network.disconnect(number);
        replicas.values().forEach(Replica::end);
        replicas.clear();
        host = Optional.empty();
        incarnation++;
        isUp = false;
        isClosing = false;
        disk().crash(mode, draws);
        databases.values().forEach(SimulatedDatabase::crash);
        if (mode == SimulatedDisk.Crash.PROCESS_ONLY) {
            run.network.closeConnectionsOf(number);
        }
        run.world.in(downNanos, this::start);
    }

    /** Restarts cleanly. In virtual time {@code close} cannot wait for the verdicts, so this method does. */
    void restart(long downNanos) {
        if (!isUp || isClosing) {
            return;
        }
        run.world.log(this, () -> "begins to close");
        isClosing = true;
        int closed = incarnation;
        CompletableFuture<?>[] finished = replicas.values().stream()
                .map(replica -> replica.node.finishVerdicts())
                .toArray(CompletableFuture<?>[]::new);
        long stopNanos = draws.logUniform(1, ThrowingRun.ELECTION_NANOS);
        var _ = CompletableFuture.allOf(finished)
                .whenComplete((_, _) -> run.world.in(stopNanos, () -> {
                    if (incarnation == closed) {
                        host.ifPresentOrElse(
                                HostRuntime::close, () -> replicas.values().forEach(own -> own.node.close()));
                        crash(SimulatedDisk.Crash.PROCESS_ONLY, downNanos);
                    }
                }));
    }

    /** Ends the faults of this machine. */
    void recover() {
        endPause();
        commandCost(0);
        suspendApply(false);
        start();
    }

    void suspendApply(boolean isSuspended) {
        isApplySuspended = isSuspended;
    }

    @Override
    public long blockedUntilNanos(Agent agent) {
        return isApplySuspended && agent.name().startsWith("apply")
                ? run.world.nowNanos() + POLL_NANOS
                : super.blockedUntilNanos(agent);
    }

    /** A busy apply thread lets the consensus thread get ahead of it. */
    @Override
    public long cycleNanos(Agent agent) {
        if (agent.name().startsWith("apply")
                && run.script.isEmpty()
                && !run.network.isFaultFree()
                && draws.chance(0.05)) {
            return draws.logUniform(1_000_000, ThrowingRun.ELECTION_NANOS);
        }
        boolean usesDisk = Stream.of("log", "snapshot", "load").anyMatch(agent.name()::startsWith);
        return usesDisk ? draws.between(32_000, 64_000) << draws.nextInt(8) : draws.between(1_000, 50_000);
    }

    @Override
    public String toString() {
        return "server " + number;
    }
}
