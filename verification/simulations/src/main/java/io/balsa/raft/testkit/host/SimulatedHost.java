package io.balsa.raft.testkit.host;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.SafetyViolation;
import io.balsa.raft.internal.host.HostParts;
import io.balsa.raft.internal.host.HostRuntime;
import io.balsa.raft.internal.node.NodeRuntime;
import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.world.CrashModes;
import io.balsa.raft.testkit.world.FailureCauses;
import io.balsa.raft.testkit.world.ServerClock;
import io.balsa.raft.testkit.world.ServerDisk;
import io.balsa.raft.testkit.world.SimulatedCheckpoints;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.SimulatedProcess;
import io.balsa.raft.transport.Transport;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A real {@link HostRuntime} with its shared log on a simulated disk, across crashes and restarts. */
final class SimulatedHost extends SimulatedProcess {

    private static final long STALL_POLL_NANOS = 50_000_000;

    static final String CLUSTER = "simulated";

    private static final int SEGMENT_BYTES = 4 << 10;
    private static final int SCRUBBED_BYTES_PER_SECOND = 64 << 10;
    private static final int REAL_TRANSFERS_PER_PEER = 8;
    private static final int LIVE_SEGMENTS = 2;

    final HostCluster cluster;
    final int number;
    final Member member;
    private final Draws draws;
    private HostParts.Limits limits;
    private final boolean scrubs;
    private final SortedMap<Integer, SimulatedReplica> replicas = new TreeMap<>();
    // by group: the id of the store that the application's data belongs to
    private final SortedMap<Integer, Long> dataStoreIds = new TreeMap<>();
    private final SortedMap<Integer, ReplicaDatabase> databases = new TreeMap<>();
    private final Set<Long> deletedStores = new TreeSet<>();

    private ListenerThreads listeners;
    private @Nullable HostRuntime runtime;
    private long backlogUntilNanos;
    private long slowLogNanos;

    boolean diskStalled;
    private long logCycleEndNanos;
    private boolean starting;
    private int crashes;
    private @Nullable String expectedCorruptFile; // a corrupt file because of which a replica may refuse to open
    private boolean refused;
    private boolean expectsContradiction;

    SimulatedHost(HostCluster cluster, int number) {
        this(cluster, number, Draws.stream(cluster.plan.seed(), "host " + number));
    }

    private SimulatedHost(HostCluster cluster, int number, Draws draws) {
        super(
                cluster.world,
                new ServerClock(cluster.world, draws, -(1L << 40), cluster.plan.driftPpm()),
                new ServerDisk(draws),
                "disk of host " + number);
        this.cluster = cluster;
        this.number = number;
        member = Member.of(number, SimulatedNetwork.address(number, 0));
        this.draws = draws;
        int dedicatedGroup = draws.nextInt(8);
        int overloadThreshold = draws.nextInt(6); // a host has at most five groups
        limits = new HostParts.Limits(
                /* consensusThreads= */ 1 + draws.nextInt(2),
                /* applyThreads= */ 2,
                /* snapshots= */ 1,
                /* elections= */ 1 << draws.nextInt(4),
                overloadThreshold,
                group -> group == dedicatedGroup,
                /* transfersPerPeer= */ cluster.plan.has(Trait.SCRIPTED)
                        ? REAL_TRANSFERS_PER_PEER
                        : 1 + draws.nextInt(2));
        scrubs = draws.nextBoolean();
        if (cluster.plan.has(Trait.VIEWS)) {
            useQueryThreads(Draws.stream(cluster.plan.seed(), "query threads of host " + number));
        }
        listeners = new ListenerThreads(this, draws);
    }

    boolean isUp() {
        return runtime != null;
    }

    HostRuntime runtime() {
        return Objects.requireNonNull(runtime, "the host is down");
    }

    Optional<SimulatedReplica> replica(SimulatedGroup group) {
        return replicaEvenIfFailed(group.id).filter(SimulatedReplica::isRunning);
    }

    Optional<SimulatedReplica> replicaEvenIfFailed(int group) {
        return Optional.ofNullable(replicas.get(group));
    }

    /** The replicas that are built but not running. */
    long unstartedReplicas() {
        return replicas.values().stream()
                .filter(replica -> !replica.isRunning())
                .count();
    }

    int crashes() {
        return crashes;
    }

    // --- lifecycle ---

    /** Replaces the drawn limit, before the start. */
    void allowElections(int count) {
        limits = new HostParts.Limits(
                limits.consensusThreads(),
                limits.applyThreads(),
                limits.snapshots(),
                count,
                limits.crowdedThreshold(),
                limits.dedicatedApplyThread(),
                limits.transfersPerPeer());
    }

    void start() {
        cluster.world.log(this, () -> "starts");
        HostStorage storage = SharedFileStorage.builder(disk())
                .segmentBytes(segmentBytes())
                .maxLiveBytes((long) LIVE_SEGMENTS * segmentBytes())
                .scrubBytesPerSecond(scrubs ? SCRUBBED_BYTES_PER_SECOND : 0)
                .build();
        HostParts parts = new HostParts(
                CLUSTER,
                member.id(),
                storage,
                new BoundedTransport(cluster),
                cluster.plan.config(),
                this::build,
                this::deleteData,
                limits);
        runtime = new HostRuntime(
                parts, new NodeEnvironment(clock, new Draws(draws.nextLong()), startAgents(), Probe.NONE));
        var _ = runtime.terminated()
                .whenComplete(
                        (done, cause) -> Optional.ofNullable(cause).ifPresent(failure -> onFailure(this, failure)));
        starting = true;
        try {
            runtime().start();
        } catch (StorageException | SimulatedDisk.PowerCut e) {
            onFailure(this, e);
        }
        starting = false;
        crashIfDiskFailed();
        cluster.advance(0);
    }

    /** Starts the host, and returns whether a replica refused to open because this file is corrupt. Other failures are violations. */
    boolean startAndDetectRefusal(String corruptFile) {
        expectedCorruptFile = corruptFile;
        refused = false;
        start();
        cluster.advance(HostCluster.ELECTION_TIMEOUT);
        expectedCorruptFile = null;
        return refused;
    }

    private NodeRuntime build(
            int group, Membership initial, Storage storage, Transport transport, NodeEnvironment environment) {
        SimulatedReplica replica =
                new SimulatedReplica(this, cluster.groups.get(group - 1), initial, storage, transport, environment);
        replicas.put(group, replica);
        return replica.node;
    }

    /** Ends this host's faults, and restarts it or its stopped replicas. */
    void recover() {
        diskFaults().endFaults();
        restoreDiskSpace();
        cluster.advance(Math.max(pausedUntilNanos(), backlogUntilNanos) - cluster.world.nowNanos());
        if (!isUp()) {
            start();
        }
        for (SimulatedGroup group : cluster.groups) {
            if (runtime().groups().contains(group.id) && replica(group).isEmpty()) {
                cluster.awaitResult("a restart of " + group, runtime().restart(group.id));
            }
        }
        if (!runtime().groups().equals(dataStoreIds.keySet())) {
            throw new Violation(
                    "G4",
                    this + " has the groups " + runtime().groups() + ", but application data of "
                            + dataStoreIds.keySet());
        }
    }

    /** Replaces the disk, and deletes the application's data. The host must be down. */
    void replaceDisk() {
        replaceDisk("disk of host " + number);
        dataStoreIds.clear();
        databases.clear();
    }

    /** One group's commands say nothing about the others, and a turn ends each transaction. */
    @Override
    public long slowCommands() {
        return 0;
    }

    @Override
    public void pause(long nanos) {
        cluster.world.log(this, () -> "pauses for " + nanos / 1e9 + " s");
        super.pause(nanos);
        cluster.hosts.forEach(peer -> cluster.network.clog(SimulatedNetwork.link(peer.number, number), nanos));
    }

    /** Delays only the consensus workers, as thousands of other groups would. */
    void delayConsensus(long nanos) {
        cluster.world.log(this, () -> "has a consensus backlog of " + nanos / 1e9 + " s");
        backlogUntilNanos = Math.max(backlogUntilNanos, cluster.world.nowNanos() + nanos);
    }

    /** Makes each cycle of the shared log take this long. */
    void slowLog(long nanos) {
        slowLogNanos = nanos;
    }

    boolean canBeOverloaded() {
        return replicas.values().stream().filter(SimulatedReplica::isRunning).count() > limits.crowdedThreshold();
    }

    boolean isPaused() {
        return pausedUntilNanos() > cluster.world.nowNanos();
    }

    /** Shuts the host down cleanly. It must notify the listeners of every leadership that it loses (E2). */
    void close() {
        listeners.stopDelaying();
        runtime().close();
        if (!replicas.values().stream().allMatch(SimulatedReplica::listenerMatchesRole)) {
            throw new Violation("E2", this + " is closed, but a listener still holds a leadership");
        }
        crash();
    }

    /** Ends the process. The peers' transports notice only if the machine keeps running. */
    void crash() {
        SimulatedDisk.Crash mode = draws.chance(0.3) ? SimulatedDisk.Crash.PROCESS_ONLY : CrashModes.any(draws);
        cluster.world.log(this, () -> "crashes: " + mode);
        crashes++;
        killAgents();
        listeners.kill();
        listeners = new ListenerThreads(this, draws);
        cluster.network.disconnect(number);
        replicas.keySet().forEach(group -> cluster.groups.get(group - 1).oracle.onCrash(member.id()));
        replicas.clear();
        runtime = null;
        disk().crash(mode, draws);
        databases.values().forEach(ReplicaDatabase::crash);

        if (mode == SimulatedDisk.Crash.PROCESS_ONLY) {
            cluster.network.closeConnectionsOf(number);
        }
    }

    /**
     * Crashes the host if a disk fault has occurred. The fault's exception cannot do that, because the workers catch
     * it.
     */
    void crashIfDiskFailed() {
        if (diskFaults().hasLostPower()) {
            cluster.coverage.count(HostCounter.POWER_CUTS);
        }
        if (diskFaults().hasLostPower() || diskFaults().hasInjectedError()) {
            crash();
        }
    }

    // --- the application ---

    /** Half of the listeners run directly on the replica's threads, where they see every intermediate state. */
    Executor listenerExecutor() {
        return draws.nextBoolean() ? Runnable::run : listeners;
    }

    ReplicaDatabase database(SimulatedGroup group) {
        return databases.computeIfAbsent(group.id, id -> new ReplicaDatabase(this, group, draws));
    }

    SimulatedCheckpoints checkpoints(SimulatedGroup group) {
        return new SimulatedCheckpoints(disk(), "checkpoint-" + group.id, this::isDiskFull, cluster.coverage);
    }

    // --- the store ---

    private int segmentBytes() {
        return cluster.plan.has(Trait.SCRIPTED) ? cluster.plan.sizes().segmentBytes() : SEGMENT_BYTES;
    }

    /**
     * The largest size of a compacted log. It allows for the live entries, an equal amount of obsolete ones, three
     * segments in use, and two segments' worth of unused space at segment ends. The newest segment
     * cannot be deleted, and an oversized entry may have extended it.
     */
    int maxLogBytes() {
        long extension = cluster.plan.has(Trait.OVERSIZED)
                ? Math.min(
                        files().newestSegmentBytes() - segmentBytes(),
                        cluster.plan.config().maxCommandBytes() + segmentBytes())
                : 0;
        return (2 * LIVE_SEGMENTS + 5) * segmentBytes() + (int) Math.max(0, extension);
    }

    void fillDisk() {
        cluster.world.log(this, () -> "has a full disk");
        limitDiskSpace(0);
    }

    HostFiles files() {
        return new HostFiles(this, disk());
    }

    boolean scrubs() {
        return scrubs;
    }

    // --- checks; codes such as G4 name invariants in docs/internals/invariants.md ---

    void expectContradiction() {
        expectsContradiction = true;
    }

    void onFailure(Object where, Throwable cause) {
        if (expectsContradiction && cause instanceof SafetyViolation violation && violation.isContradiction()) {
            return;
        }
        for (Throwable reason = cause; reason != null; reason = reason.getCause()) {
            if (reason instanceof CorruptionException corruption
                    && corruption.file().equals(expectedCorruptFile)) {
                refused = true;
                return;
            }
        }
        boolean injected = (diskFaults().hasLostPower() || diskFaults().hasInjectedError())
                && (cause instanceof SimulatedDisk.PowerCut || FailureCauses.isStorageFailure(cause));
        if (!injected) {
            cluster.fail(where, cause);
        }
    }

    /** Checks that a deleted store does not reappear, and that a new store finds no earlier application data (G4). */
    void onOpened(SimulatedGroup group, long storeId) {
        if (deletedStores.contains(storeId)) {
            throw new Violation("G4", "a deleted replica has reappeared");
        }
        if (dataStoreIds.computeIfAbsent(group.id, id -> storeId) != storeId) {
            throw new Violation("G4", "a new store finds the application data of an earlier one");
        }
    }

    private void deleteData(int group) {
        passDiskFaultPoint();
        databases.remove(group);
        Optional.ofNullable(dataStoreIds.remove(group)).ifPresent(deletedStores::add);
        if (starting) {
            cluster.coverage.count(HostCounter.DELETIONS_RESUMED);
        }
    }

    void onElectionTurn() {
        cluster.coverage.count(HostCounter.ELECTION_TURNS);
        long turns = replicas.values().stream()
                .filter(SimulatedReplica::hasElectionTurn)
                .count();
        if (turns > limits.elections()) {
            throw new Violation("G5", turns + " replicas may campaign, but the limit is " + limits.elections());
        }
    }

    // --- time ---

    @Override
    public long cycleNanos(Agent agent) {
        boolean cpuBound = agent.name().startsWith("consensus")
                || agent.name().startsWith("apply")
                || agent.name().equals("beat");
        return cpuBound ? draws.between(1_000, 50_000) : draws.between(32_000, 64_000) << draws.nextInt(8);
    }

    @Override
    public long blockedUntilNanos(Agent agent) {
        if (diskStalled && agent.name().startsWith("load")) { // those workers write the commit records
            return cluster.world.nowNanos() + STALL_POLL_NANOS;
        }
        if (slowLogNanos > 0 && agent.name().startsWith("log")) {
            if (logCycleEndNanos < cluster.world.nowNanos()) {
                logCycleEndNanos = cluster.world.nowNanos() + slowLogNanos;
            }
            return Math.max(pausedUntilNanos(), logCycleEndNanos);
        }
        return Math.max(pausedUntilNanos(), agent.name().startsWith("consensus") ? backlogUntilNanos : 0);
    }

    @Override
    public String toString() {
        return "host " + number;
    }
}
