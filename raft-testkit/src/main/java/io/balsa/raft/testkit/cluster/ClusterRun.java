package io.balsa.raft.testkit.cluster;

import io.balsa.raft.Applied;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.testkit.ClientRun;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.coverage.CoverageWatch;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.load.Overload;
import io.balsa.raft.testkit.oracle.SafetyOracle;
import io.balsa.raft.testkit.oracle.ServerEvents;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Decisions;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.SeededDecisions;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.NoLevel;
import io.balsa.raft.testkit.workload.OutcomeCounts;
import io.balsa.raft.testkit.workload.RegisterWorkload;
import io.balsa.raft.testkit.workload.Workload;
import io.balsa.raft.testkit.world.Bandwidth;
import io.balsa.raft.testkit.world.InformedStores;
import io.balsa.raft.testkit.world.RunResult;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import io.balsa.raft.testkit.world.Trace;
import io.balsa.raft.testkit.world.World;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One run of a simulated cluster: a chaos phase with faults, then the {@link LivenessPhase}, in which first a quorum
 * and then the whole cluster must make progress.
 */
public final class ClusterRun {

    private static final int FULL_CHECK_INTERVAL = 64; // in events

    private final Plan plan;
    private final Decisions decisions;
    private final Workload workload;
    private final World world;
    private final SimulatedNetwork network;
    private final InformedStores informedStores;
    private final SafetyOracle oracle;
    private final CoverageWatch counters;
    private final Coverage coverage;
    private final List<SimulatedServer> servers = new ArrayList<>();
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final MembershipTracker tracker;
    private final Nemesis nemesis;
    private final Operator operator;
    private final TimerClient timerClient;
    private final TimeRollout rollout;
    private final Deployments deployments;
    private final Overload overload;
    private final RunObserver observer;
    private final Optional<SelfManagement> selfManagement;
    private final Optional<OversizedCommands> oversized;
    private final Optional<WitnessRun> witnesses;
    private int fullCheckEvery = FULL_CHECK_INTERVAL; // in events; most checks run after every event
    private Optional<Violation> violationWhileBlocked = Optional.empty();
    private Optional<UserClients> userClients = Optional.empty();
    private Optional<LevelRollout> upgrade = Optional.empty();
    private boolean recovered;
    private boolean serverIsBlocked;
    private boolean checksClients = true;
    private Optional<Watchers> watchers = Optional.empty();
    private Optional<Readers> readers = Optional.empty();

    public ClusterRun(Plan plan) {
        this(plan, new SeededDecisions(plan), new RegisterWorkload(plan), Optional.empty());
    }

    /** Prepares a run; {@link #run} executes it. */
    public ClusterRun(Plan plan, Decisions decisions, Workload workload, Optional<Trace> trace) {
        this(plan, decisions, workload, trace, Optional.empty());
    }

    private ClusterRun(
            Plan plan, Decisions decisions, Workload workload, Optional<Trace> trace, Optional<ServerEvents> recorder) {
        this.plan = plan;
        this.decisions = decisions;
        this.workload = workload;
        world = new World(Draws.stream(plan.seed(), "ties"), trace);
        if (world.isTraced()) {
            workload.ledger().traceTo(description -> world.log("clients", description));
        }
        oracle = new SafetyOracle(plan.initialMembership(), plan.config());
        counters = new CoverageWatch(plan.initialMembership(), plan.config(), plan.size());
        coverage = counters.coverage();
        tracker = new MembershipTracker(plan.initialMembership());
        ServerEvents events = recorder.orElse(oracle);
        observer = new RunObserver(world, events, oracle.time(), counters, tracker, plan);
        network = new SimulatedNetwork(world, decisions, plan.networkProfile(), plan.size(), observer);
        informedStores = new InformedStores(world);
        SimulatedServer.Setup setup = new SimulatedServer.Setup(
                world, network, informedStores, observer, plan, workload, coverage, this::runWhileBlocked);
        for (int number = 1; number <= plan.size(); number++) {
            servers.add(new SimulatedServer(setup, number));
        }
        ServerSupervisor supervisor = new ServerSupervisor(world, plan, servers, counters, tracker, events);
        supervisor.onProcessExit(network::closeConnectionsOf);
        nemesis = new Nemesis(world, network, plan, servers, supervisor);
        operator = new Operator(world, plan, nemesis, servers, tracker);
        observer.connect(nemesis, operator);
        for (int i = 1; i <= plan.timing().clients(); i++) {
            clients.add(new SimulatedClient(world, decisions, workload, servers, i));
        }
        timerClient = new TimerClient(this);
        rollout = new TimeRollout(this);
        deployments = new Deployments(this);
        overload = new Overload(new LoadedCluster(this), world, plan, coverage);
        nemesis.floodWith(
                (server, draws) -> clients.get(draws.nextInt(clients.size())).flood(server, draws));
        selfManagement = plan.has(Trait.SELF_MANAGED) ? Optional.of(new SelfManagement(this)) : Optional.empty();
        selfManagement.ifPresent(observer::connect);
        oversized = plan.has(Trait.OVERSIZED) ? Optional.of(new OversizedCommands(this)) : Optional.empty();
        witnesses = plan.has(Trait.WITNESS) ? Optional.of(new WitnessRun(this)) : Optional.empty();
        witnesses.ifPresent(observer::connect);
    }

    /**
     * Runs the chaos phase and a short recovery with the recorder in place of the oracle, and judges neither the clients' results nor
     * progress. The plan must not be timed, because timers need the oracle.
     *
     * @return why a node stopped, if no injected fault explains that
     */
    public static Optional<Violation> record(Plan plan, ServerEvents recorder) {
        ClusterRun run = new ClusterRun(
                plan, new SeededDecisions(plan), new RegisterWorkload(plan), Optional.empty(), Optional.of(recorder));
        run.startChaosPhase();
        run.advanceUnchecked(plan.timing().chaosNanos());
        run.nemesis.end();
        run.operator.end();
        run.network.endFaults();
        run.nemesis.supervisor().restartAll();
        run.advanceUnchecked(2 * plan.electionTimeoutMaxNanos());
        return run.nemesis.supervisor().violation();
    }

    /** Runs the full cross-server check after every event. This is slower, but does not change the run. */
    public ClusterRun checkingEveryEvent() {
        fullCheckEvery = 1;
        return this;
    }

    InformedStores informedStores() {
        return informedStores;
    }

    /** Adds a user's own clients, which {@code setup} starts. */
    public void addClients(Consumer<ClientRun> setup) {
        userClients = Optional.of(new UserClients(this, setup));
    }

    /** Starts the servers on the workload's old build, and deploys its new build during the faults. */
    public void addUpgrade(int oldLevel, int newLevel) {
        upgrade = Optional.of(new LevelRollout(this, oldLevel, newLevel));
    }

    /** Gives every server a build that has only this application level. */
    public void startAtLevel(int level) {
        servers.forEach(server -> server.install(new SupportedLevels(Levels.LATEST_LIBRARY, level, level)));
    }

    /** Restores the settings that the operator changed. */
    void restoreSettings() {
        for (SimulatedServer server : servers) {
            server.node().ifPresent(node -> {
                RaftConfig config = plan.config();
                node.preVote(config.preVote());
                node.pipelining(config.pipelining());
                node.batching(config.batching());
            });
        }
    }

    /** Proposes a command that changes none of the clients' registers. */
    CompletableFuture<Applied> write(RaftNode node) {
        String command = "put " + RegisterWorkload.UNUSED_KEY + " at" + world.nowNanos();
        return workload.ledger().propose(node, command.getBytes(StandardCharsets.UTF_8));
    }

    /** Completes the checks of the oracle and of the clients' results, and turns both off. The clients stop. */
    void stopChecking() {
        if (isChecked()) {
            clients.forEach(SimulatedClient::stop);
            throwPendingViolation();
            oracle.fullCheck();
            workload.finish();
            observer.stopChecking();
            checksClients = false;
        }
    }

    /**
     * Prepares for a forced membership: stops all servers and turns the oracle off. The clients' results are still checked.
     *
     * @param keptIndex the index up to which the commands must survive
     */
    void forkAt(long keptIndex) {
        servers.forEach(nemesis.supervisor()::stopIndefinitely);
        advance(plan.config().electionTimeout().toNanos());
        stopChecking();
        workload.forkAt(keptIndex);
        checksClients = true;
    }

    /** Whether the oracle still follows the servers. */
    boolean isChecked() {
        return observer.isChecking();
    }

    /** Runs the checks that need the whole cluster, once it has recovered from the faults. */
    void checkRecovered() {
        recovered = true;
        readers.ifPresent(
                own -> own.requireCompleted(LivenessPhase.BOUND_IN_TIMEOUTS * plan.electionTimeoutMaxNanos()));
        userClients.ifPresent(UserClients::finish);
        witnesses.ifPresent(WitnessRun::checkRecovered);
        oversized.ifPresent(OversizedCommands::requireService);
        if (plan.has(Trait.TIMED)) {
            new DeadlineChecks(this, timerClient).run(rollout);
        }
    }

    /** Runs until the end or the first violation. */
    public RunResult run() {
        return run(this::runPhases);
    }

    /** Runs the faults, the recovery and the final checks. */
    void runPhases() {
        if (plan.has(Trait.OVERLOAD)) {
            overload.during(this::runChaosPhase);
        } else {
            runChaosPhase();
        }
        selfManagement.ifPresentOrElse(
                cluster -> new SettlingPhase(this, cluster).run(), () -> new LivenessPhase(this).run());
        if (recovered && plan.has(Trait.MIXED_BUILDS)) {
            deployments.finish();
        }
        finish();
    }

    /** Runs the checks that are only possible at the end. */
    void finish() {
        if (checksClients) {
            workload.finish();
        }
        operator.finish();
        if (selfManagement.isPresent()) {
            servers.forEach(nemesis.supervisor()::stopIndefinitely); // N9 is checked when a process ends
        }
    }

    /** Runs these steps in place of the usual phases. */
    RunResult run(Runnable steps) {
        Optional<Violation> violation = Optional.empty();
        try {
            steps.run();
        } catch (Violation found) {
            violation = Optional.of(found);
        } catch (RuntimeException | AssertionError escaped) {
            violation = Optional.of(new Violation("A1", "uncaught exception: " + escaped, escaped));
        }
        world.end();
        counters.finish();
        selfManagement.ifPresent(cluster -> cluster.end(workload.ledger().outcomes()));
        countOutcomes(workload.ledger().outcomes());
        return new RunResult(
                plan,
                world.hash(),
                world.eventCount(),
                world.nowNanos(),
                oracle.committed(),
                nemesis.scheduledFaults(),
                nemesis.supervisor().crashes(),
                workload.ledger().outcomes(),
                coverage,
                violation);
    }

    private void countOutcomes(OutcomeCounts outcomes) {
        coverage.count(Counter.OPERATIONS_OK, outcomes.served());
        coverage.count(Counter.OPERATIONS_UNKNOWN, outcomes.of(OutcomeCounts.Kind.UNKNOWN));
        coverage.count(
                Counter.OPERATIONS_FAILED,
                outcomes.of(OutcomeCounts.Kind.REFUSED) + outcomes.of(OutcomeCounts.Kind.READ_REFUSED));
        coverage.count(Counter.CAS_SUCCEEDED, outcomes.of(OutcomeCounts.Kind.SWAPPED));
        coverage.count(Counter.CAS_FAILED, outcomes.of(OutcomeCounts.Kind.NOT_SWAPPED));
        coverage.count(Counter.READS_RETRIED, outcomes.of(OutcomeCounts.Kind.READ_RETRIED));
        coverage.count(Counter.QUERIES_THROWN, outcomes.of(OutcomeCounts.Kind.QUERY_THREW));
    }

    private void startChaosPhase() {
        if (plan.has(Trait.THIN_LINKS)) {
            Draws draws = Draws.stream(plan.seed(), "bandwidth");
            network.limitAll(() -> Bandwidth.scarce(draws.logUniform(2 << 10, 64 << 10), draws), draws);
        }
        witnesses.ifPresent(WitnessRun::start);
        oversized.ifPresent(OversizedCommands::startFaults);
        selfManagement.ifPresentOrElse(
                cluster -> cluster.faults.startServers(),
                () -> servers.forEach(
                        server -> world.in(0, () -> nemesis.supervisor().start(server))));
        clients.forEach(SimulatedClient::start);
        userClients.ifPresent(UserClients::start);
        nemesis.start(decisions.scheduledFaults());
        operator.start(decisions.adminActions());
        upgrade.ifPresent(LevelRollout::start);
        if (plan.has(Trait.MIXED_BUILDS)) {
            deployments.start();
        }
        if (plan.has(Trait.FAILING_COMMANDS)) {
            new BuildClient(this, Build.FAILING).start();
        }
        if (plan.has(Trait.VALIDATOR)) {
            new InvalidCommands(this).start();
        }
        if (plan.has(Trait.TIMED)) {
            timerClient.start();
            rollout.start();
        }
        if (plan.has(Trait.WATCHES) && workload instanceof RegisterWorkload registers) {
            watchers = Optional.of(new Watchers(this, registers));
            watchers.get().start();
        }
    }

    private void startReaders(RegisterWorkload registers) {
        registers.checkReadsWith(oracle);
        if (plan.config().leaseReads() || plan.has(Trait.VIEWS)) {
            readers = Optional.of(new Readers(this, registers));
            observer.connect(readers.get());
            readers.get().readPeriodically();
        }
    }

    private void runChaosPhase() {
        startChaosPhase();
        if (workload instanceof RegisterWorkload registers) {
            startReaders(registers);
        }
        long end = plan.timing().chaosNanos();
        if (plan.timing().quietTail()) { // the clients pause for the last third of the chaos phase
            advance(end * 2 / 3);
            clients.forEach(SimulatedClient::stop);
            advance(end / 3);
            clients.forEach(SimulatedClient::start);
        } else if (plan.hasMildFaults()) {
            advanceRequiringCommits(end);
        } else {
            advance(end);
        }
        nemesis.end();
        operator.end();
        readers.ifPresent(Readers::endFaults);
        rollout.onFaultsEnded();
    }

    /** Advances time in a run with only mild faults, during which commits may pause only briefly (L6). */
    private void advanceRequiringCommits(long nanos) {
        long bound = LivenessPhase.BOUND_IN_TIMEOUTS * plan.electionTimeoutMaxNanos();
        for (long end = world.nowNanos() + nanos; world.nowNanos() < end; ) {
            long committed = oracle.committed();
            if (!advanceUntil(() -> oracle.committed() > committed, bound) && world.nowNanos() < end) {
                throw new Violation("L6", "nothing was committed for " + bound / 1e9 + " s, after " + committed);
            }
        }
    }

    /** Advances virtual time. */
    void advance(long nanos) {
        advanceUntil(() -> false, nanos);
    }

    /**
     * Advances virtual time until the condition holds.
     *
     * @return whether it held within the given time
     */
    boolean advanceUntil(BooleanSupplier condition, long nanos) {
        long end = world.nowNanos() + nanos;
        for (int i = 1; world.nowNanos() < end; i++) {
            if (!step()) {
                return condition.getAsBoolean();
            }
            throwPendingViolation();
            if (i % fullCheckEvery == 0 && isChecked()) {
                oracle.fullCheck();
            }
            if (i % FULL_CHECK_INTERVAL == 0 && condition.getAsBoolean()) {
                return true;
            }
        }
        return condition.getAsBoolean();
    }

    private void throwPendingViolation() {
        throwIfPresent(violationWhileBlocked);
        throwIfPresent(nemesis.supervisor().violation());
        if (checksClients) {
            throwIfPresent(workload.ledger().violation());
        }
        throwIfPresent(operator.violation());
    }

    private static void throwIfPresent(Optional<Violation> found) {
        if (found.isPresent()) {
            throw found.get();
        }
    }

    /**
     * Runs other events while one server blocks on its disk. If a second server blocks meanwhile, its call returns at
     * once, which limits the nesting.
     */
    private void runWhileBlocked(long nanos) {
        if (serverIsBlocked) {
            return;
        }
        serverIsBlocked = true;
        try {
            NoLevel.run(() -> advanceUnchecked(nanos));
        } catch (Violation found) {
            // Throw it later: if the blocked process has crashed, its exceptions are discarded.
            violationWhileBlocked = Optional.of(found);
        } finally {
            serverIsBlocked = false;
        }
    }

    private void advanceUnchecked(long nanos) {
        for (long end = world.nowNanos() + nanos; world.isDueBy(end); ) {
            step();
        }
    }

    private boolean step() {
        try {
            return world.step();
        } catch (SimulatedDisk.PowerCut _) {
            nemesis.supervisor().onPowerCut();
            return true;
        }
    }

    Optional<SelfManagement> selfManagement() {
        return selfManagement;
    }

    Optional<WitnessRun> witnesses() {
        return witnesses;
    }

    Optional<LevelRollout> upgrade() {
        return upgrade;
    }

    Optional<Watchers> watchers() {
        return watchers;
    }

    Optional<Readers> readers() {
        return readers;
    }

    Overload overload() {
        return overload;
    }

    Plan plan() {
        return plan;
    }

    Nemesis nemesis() {
        return nemesis;
    }

    MembershipTracker tracker() {
        return tracker;
    }

    Operator operator() {
        return operator;
    }

    SimulatedNetwork network() {
        return network;
    }

    SafetyOracle oracle() {
        return oracle;
    }

    Workload workload() {
        return workload;
    }

    Coverage coverage() {
        return coverage;
    }

    World world() {
        return world;
    }

    List<SimulatedServer> servers() {
        return servers;
    }

    List<SimulatedClient> clients() {
        return clients;
    }
}
