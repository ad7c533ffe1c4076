package io.balsa.raft.runtime;

import io.balsa.raft.message.ReleasedEncodings;
import io.balsa.raft.Divergence;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.Levels;
import io.balsa.raft.MemberStatus;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateDivergedException;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.core.Bootstrapping;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.message.AppendEntries;
import io.balsa.raft.message.HashReply;
import io.balsa.raft.message.MalformedMessageException;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.MessageCodec;
import io.balsa.raft.runtime.agent.AbstractAgent;
import io.balsa.raft.runtime.agent.Agent;
import io.balsa.raft.runtime.agent.AgentGroup;
import io.balsa.raft.runtime.agent.AgentScheduler;
import io.balsa.raft.runtime.agent.ByteBudget;
import io.balsa.raft.runtime.agent.Hosting;
import io.balsa.raft.runtime.agent.NodeLog;
import io.balsa.raft.runtime.agent.NodeParts;
import io.balsa.raft.runtime.agent.Seams;
import io.balsa.raft.runtime.agent.Sender;
import io.balsa.raft.runtime.agent.StoreMark;
import io.balsa.raft.runtime.apply.AppliedPosition;
import io.balsa.raft.runtime.apply.ApplyAgent;
import io.balsa.raft.runtime.apply.CommittedEntries;
import io.balsa.raft.runtime.apply.Database;
import io.balsa.raft.runtime.apply.LocalSnapshots;
import io.balsa.raft.runtime.apply.Rebuild;
import io.balsa.raft.runtime.apply.Restorer;
import io.balsa.raft.runtime.apply.SnapshotTrigger;
import io.balsa.raft.runtime.apply.StateHome;
import io.balsa.raft.runtime.apply.WatchPace;
import io.balsa.raft.runtime.consensus.AdminRequest;
import io.balsa.raft.runtime.consensus.ApplyPace;
import io.balsa.raft.runtime.consensus.ConsensusAgent;
import io.balsa.raft.runtime.consensus.ConsensusMonitor;
import io.balsa.raft.runtime.consensus.FeatureCoordinator;
import io.balsa.raft.runtime.consensus.FollowerLoader;
import io.balsa.raft.runtime.consensus.ForwardedIntake;
import io.balsa.raft.runtime.consensus.Forwarder;
import io.balsa.raft.runtime.consensus.HostUpkeep;
import io.balsa.raft.runtime.consensus.LeaderWatch;
import io.balsa.raft.runtime.consensus.MemberPublisher;
import io.balsa.raft.runtime.consensus.NodeMessageRouter;
import io.balsa.raft.runtime.consensus.Peers;
import io.balsa.raft.runtime.consensus.ReadinessCheck;
import io.balsa.raft.runtime.consensus.ReadyDispatcher;
import io.balsa.raft.runtime.consensus.RemovalWatch;
import io.balsa.raft.runtime.consensus.Requests;
import io.balsa.raft.runtime.consensus.SelfManagement;
import io.balsa.raft.runtime.consensus.SnapshotDonor;
import io.balsa.raft.runtime.consensus.SnapshotFetcher;
import io.balsa.raft.runtime.consensus.StatusPublisher;
import io.balsa.raft.runtime.consensus.Supervisor;
import io.balsa.raft.runtime.consensus.Timekeeper;
import io.balsa.raft.runtime.consensus.Upkeep;
import io.balsa.raft.runtime.divergence.Checkpoint;
import io.balsa.raft.runtime.divergence.DivergenceLog;
import io.balsa.raft.runtime.divergence.DivergenceWatch;
import io.balsa.raft.runtime.divergence.Quarantine;
import io.balsa.raft.runtime.divergence.ResultHashes;
import io.balsa.raft.runtime.health.HealthCheck;
import io.balsa.raft.runtime.health.Watchdog;
import io.balsa.raft.runtime.history.BootstrapGuard;
import io.balsa.raft.runtime.history.Evidence;
import io.balsa.raft.runtime.history.FirstEntries;
import io.balsa.raft.runtime.history.GroupLog;
import io.balsa.raft.runtime.history.HistoryGate;
import io.balsa.raft.runtime.log.CorruptEntries;
import io.balsa.raft.runtime.log.LoadAgent;
import io.balsa.raft.runtime.log.LogAgent;
import io.balsa.raft.runtime.request.CommandCheck;
import io.balsa.raft.runtime.request.Completer;
import io.balsa.raft.runtime.request.Leadership;
import io.balsa.raft.runtime.request.PendingRead;
import io.balsa.raft.runtime.request.Proposal;
import io.balsa.raft.runtime.request.ReadSlots;
import io.balsa.raft.runtime.request.Watch;
import io.balsa.raft.runtime.request.WatchSlots;
import io.balsa.raft.runtime.snapshot.SnapshotAgent;
import io.balsa.raft.runtime.snapshot.SnapshotPublisher;
import io.balsa.raft.runtime.snapshot.SnapshotReceiver;
import io.balsa.raft.runtime.state.GroupState;
import io.balsa.raft.runtime.state.ReplicatedState;
import io.balsa.raft.runtime.state.TimeEntry;
import io.balsa.raft.runtime.telemetry.DroppedFrameLog;
import io.balsa.raft.runtime.telemetry.RoleLog;
import io.balsa.raft.runtime.telemetry.StallLog;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** One replica of one Raft group: builds the agents and connects them to the transport and the storage. */
public final class RunningNode implements Transport.Receiver {

    /** One load for the apply agent uses at most the memory budget divided by this. */
    private static final int PARTS_OF_A_LOAD = 64;

    // NodeRuntime passes calls straight to these.
    final NodeIdentity identity;
    final HistoryGate gate;
    final LeaderWatch leaders;
    final LoadAgent load;
    final ConsensusAgent consensus;
    final RemovalWatch removal;
    final DivergenceWatch divergence;
    final SnapshotService snapshotService;
    final AgentGroup agents;

    private final NodeParts parts;
    private final Seams seams;
    private final ReadSlots readSlots;
    private final WatchSlots watchSlots;
    private final ByteBudget pendingBytes;
    private final ByteBudget unsyncedBytes;
    private final Completer completer;
    private final StatusPublisher status;
    private final MemberPublisher members;
    private final Peers peers;
    private final FeatureCoordinator features;
    private final DroppedFrameLog droppedFrames;
    private final SnapshotPublisher publisher;
    private final LogAgent log;
    private final SnapshotAgent snapshots;
    private final ReplicatedState replicated;
    private final Restorer restorer;
    private final LocalSnapshots localSnapshots;
    private final ApplyAgent apply;
    private final Quarantine quarantine;
    private final FollowerLoader loader;
    private final Watchdog watchdog;
    private final Optional<Database> database;
    private final Set<Agent> endedAgents = new CopyOnWriteArraySet<>();
    private @Nullable SelfManagement selfManagement; // set once, while the agents are wired
    private Optional<Rebuild> rebuild = Optional.empty(); // likewise, if there is a database
    private volatile boolean agentsStarted;

    /** Opens the storage and any database, and wires the agents. {@code identity} has the store id for a new store. */
    static Opened open(NodeParts parts, Seams seams, NodeIdentity identity, SupportedLevels levels, Levels lowest) {
        Optional<Database> database = parts.stateMachine() instanceof DurableStateMachine machine
                ? Optional.of(new Database(machine, parts, identity))
                : Optional.empty();
        try {
            Membership initial = Bootstrap.forNewStore(parts, identity, levels);
            StoredState stored = database.isPresent()
                    ? database.get().open(initial, levels)
                    : parts.storage().open(identity, initial);
            RunningNode node = new RunningNode(parts, seams, stored, levels, lowest, database);
            node.apply.resume();
            return new Opened(node, stored);
        } catch (Throwable e) {
            database.ifPresent(Database::close);
            throw e;
        }
    }

    /** A node that does not run yet, and the state that it starts from. */
    record Opened(RunningNode node, StoredState stored) {}

    /**
     * Wires the agents; none of them runs yet.
     *
     * @throws StorageException if what is stored does not fit what the node was built with
     */
    private RunningNode(
            NodeParts parts,
            Seams seams,
            StoredState stored,
            SupportedLevels levels,
            Levels lowest,
            Optional<Database> database) {
        this.database = database;
        this.parts = parts;
        this.seams = seams;
        RaftConfig config = parts.config();
        identity = stored.identity();
        Bootstrap bootstrap = Bootstrap.of(stored, parts, levels);
        StoredState state = bootstrap.state();
        quarantine = new Quarantine(seams.clock().nanoTime()); // differs from earlier incarnations
        replicated = replicatedState(levels);
        BootstrapGuard.Setup setup = bootstrapSetup(bootstrap, levels, lowest);
        GroupLog group = groupLog(state, StoreMark.evidence(stored));
        RaftCore core = core(state, bootstrap.rules(setup.firstEntries(), setup.explicit()), group);
        gate = new HistoryGate(core, group, parts, levels, setup, seams.clock());
        Sender sender = new Sender(parts.transport(), seams.probe(), gate::stampFor);
        droppedFrames = new DroppedFrameLog(parts.self(), seams.clock());
        completer = new Completer(parts.callbackExecutor(), seams.probe());
        Hosting.Budgets budgets = seams.hosting().map(Hosting::budgets).orElseGet(() -> Hosting.Budgets.of(config));
        pendingBytes = budgets.pending();
        unsyncedBytes = budgets.unsynced();
        publisher = new SnapshotPublisher(identity, state.snapshot());
        log = logAgent(sender);
        load = loadAgent();
        snapshots = snapshotAgent(group);
        restorer = restorer(state);
        localSnapshots = localSnapshots();
        apply = applyAgent(state, budgets);
        readSlots = new ReadSlots(config.maxPendingReads(), apply::onReadCancelled);
        watchSlots = new WatchSlots(readSlots, apply::onWatchCancelled);
        snapshotService = snapshotService();
        peers = new Peers(parts.self(), parts.transport(), parts.founding(), state, parts::withOverride);
        status = new StatusPublisher(identity, core, peers, apply::appliedIndex);
        members = new MemberPublisher(seams.clock(), config.heartbeatInterval().toNanos(), core);
        leaders = new LeaderWatch(status::read, apply);
        divergence = divergenceWatch(core, sender);
        watchdog = new Watchdog(
                parts, seams.clock(), apply, load, snapshots, log, restorer::isPending, this::isRebuilding);
        features = new FeatureCoordinator(core, group, gate, peers, apply, config, seams.clock());
        Leadership leadership = new Leadership(seams.clock(), this::retryRead);
        loader = new FollowerLoader(load, leadership, quarantine, publisher, this::step, seams.hosting());
        removal = new RemovalWatch(core, sender, config);
        consensus = consensusAgent(core, group, sender, leadership);
        agents = new AgentGroup(seams.clock(), List.of(consensus, log, load, snapshots, apply));
    }

    private GroupLog groupLog(StoredState state, long evidence) {
        GroupLog group = new GroupLog(parts.storage(), state, database.flatMap(Database::resumable));
        group.recallCommitted(evidence);
        return group;
    }

    private ReadinessCheck readinessCheck(RaftCore core) {
        ApplyPace pace = new ApplyPace(parts.config().electionTimeout().toNanos());
        return new ReadinessCheck(core, apply::appliedIndex, watchdog, quarantine, seams, pace);
    }

    private ReplicatedState replicatedState(SupportedLevels levels) {
        ReplicatedState state = new ReplicatedState(
                parts.stateMachine(),
                new ResultHashes(parts.config().divergenceInterval(), quarantine, this::onCheckpoint),
                levels,
                parts.options().sessionLimits());
        state.time().warnTo(warning -> parts.log().warn("{}", warning));
        return state;
    }

    private BootstrapGuard.Setup bootstrapSetup(Bootstrap bootstrap, SupportedLevels levels, Levels lowest) {
        // No release without log time can run a timed state machine, so a new cluster need not survey its members.
        int library = replicated.time().isUsed() ? Math.min(TimeEntry.LEVEL, levels.maxLibrary()) : 1;
        Levels initial = new Levels(Math.max(lowest.library(), library), lowest.application());
        StoredState state = bootstrap.state();
        return new BootstrapGuard.Setup(
                new FirstEntries(
                        GroupState.first(state, levels, initial),
                        identity,
                        state.initialMembership().voters()),
                new Evidence(bootstrap.evidence(), id -> log.replaceInitialMembership(bootstrap.withEvidence(id))),
                parts.options().explicitBootstrap());
    }

    private RaftCore core(StoredState state, Bootstrapping bootstrapping, GroupLog group) {
        RaftCore core = new RaftCore(
                parts.self(),
                CoreTuning.of(parts.config(), seams.hosting().isPresent()),
                state,
                seams.random(),
                seams.clock().nanoTime(),
                bootstrapping);
        database.flatMap(Database::resumable)
                .ifPresent(saved ->
                        core.resume(saved.last().index(), saved.progress().commitTerm()));
        core.step(new Input.InitialStores(group.initialStores()));
        return core;
    }

    private SnapshotService snapshotService() {
        return new SnapshotService(parts.storage(), publisher, quarantine, snapshots, localSnapshots, apply, completer);
    }

    private Restorer restorer(StoredState state) {
        Optional<SnapshotInfo> first = database.map(Database::snapshotToRestore).orElse(state.snapshot());
        publisher.whenPublished(this::wakeRestorer);
        return new Restorer(parts.storage(), parts.stateMachine(), replicated, publisher, first);
    }

    private ReadyDispatcher dispatcher(RaftCore core, Sender sender, Leadership leadership, Requests requests) {
        StallLog stallLog = new StallLog(identity, parts.config().maxSyncDelay().toNanos());
        ConsensusMonitor monitor = new ConsensusMonitor(
                core, peers, status, members, leaders, new RoleLog(identity, seams.hosting()), stallLog, watchdog);
        ReadyDispatcher.Targets targets = new ReadyDispatcher.Targets(sender, log, loader, snapshots, apply);
        return new ReadyDispatcher(core, seams.probe(), gate, targets, leadership, requests, monitor);
    }

    private ConsensusAgent consensusAgent(RaftCore core, GroupLog group, Sender sender, Leadership leadership) {
        Requests requests = new Requests(peers, apply, completer, pendingBytes, leadership);
        ReadyDispatcher dispatcher = dispatcher(core, sender, leadership, requests);
        NodeMessageRouter router = router(core, sender, requests);
        gate.announce(readinessCheck(core)::sample);
        Supervisor supervisor = Supervisor.NONE;
        if (seams.hosting().isPresent()) {
            supervisor = new HostUpkeep(core, seams.hosting().get(), parts.config(), dispatcher, router);
        } else if (parts.options().selfManaged().isPresent()) {
            selfManagement = new SelfManagement(parts, seams, group, gate, dispatcher, requests, router);
            supervisor = selfManagement;
        }
        Timekeeper timekeeper = replicated.time().isUsed()
                ? new Timekeeper(
                        core, group, replicated.time(), seams.clock(), requests, () -> consensus.requestUpkeep())
                : null;
        Upkeep upkeep = new Upkeep(
                dispatcher, requests, router, features, timekeeper, supervisor, droppedFrames, watchSlots::isInUse);
        return new ConsensusAgent(core, seams, parts.config(), dispatcher, requests, upkeep);
    }

    private SnapshotAgent snapshotAgent(GroupLog group) {
        Consumer<Input> onStored = input -> {
            if (input instanceof Input.SnapshotReceived received) {
                group.onReceived(received.snapshot());
            }
            step(input);
        };
        SnapshotReceiver receiver =
                new SnapshotReceiver(parts.storage(), onStored, publisher, seams.clock(), seams.probe());
        return new SnapshotAgent(
                parts.storage(), parts.config().snapshots().compress(), this::step, publisher, receiver, seams.probe());
    }

    /** Takes a snapshot if there are new entries, and compacts the log without keeping trailing entries. */
    CompletableFuture<SnapshotInfo> compact() {
        return snapshotService.coverApplied().whenComplete((snapshot, cause) -> step(new Input.SpaceNeeded()));
    }

    private LogAgent logAgent(Sender sender) {
        Runnable freeSpace = () -> {
            if (seams.hosting().isEmpty()) { // a host chooses the groups to compact
                var unused = compact(); // a failure is logged, and the agent asks again
            }
        };
        Consumer<Input> report = input -> consensus.report(input); // may run the consensus agent on the log thread
        return new LogAgent(parts.storage(), sender, report, seams.clock(), seams.probe(), unsyncedBytes, freeSpace);
    }

    private LoadAgent loadAgent() {
        Optional<Duration> checks = seams.hosting().isPresent()
                ? Optional.empty()
                : Optional.of(parts.config().silenceThreshold());
        CorruptEntries corrupt = new CorruptEntries(publisher, () -> apply.appliedIndex(), this::compact);
        // A refusal is harmless: the scrubber asks again.
        Runnable snapshot = () -> apply.snapshot(Optional.empty(), new CompletableFuture<>());
        return new LoadAgent(publisher, parts.storage(), seams.clock(), snapshot, corrupt, checks);
    }

    private LocalSnapshots localSnapshots() {
        boolean copies = parts.stateMachine() instanceof DurableStateMachine machine && machine.takesFullSnapshots();
        SnapshotTrigger trigger = new SnapshotTrigger(
                parts.config().snapshots(),
                seams.clock(),
                () -> copies ? publisher.newest().map(SnapshotInfo::sizeBytes).orElse(0L) : 0);
        LocalSnapshots local =
                new LocalSnapshots(parts.stateMachine(), replicated, trigger, snapshots, publisher, completer);
        seams.hosting().ifPresent(host -> local.refuseStateIf(host::sharesStateMachine));
        return local;
    }

    private ApplyAgent applyAgent(StoredState state, Hosting.Budgets budgets) {
        AppliedPosition position = new AppliedPosition(
                state.initialMembership(), state.initialMembership().contains(parts.self()));
        ApplyAgent.State applied = new ApplyAgent.State(replicated, position, restorer, localSnapshots, quarantine);
        rebuild = database.map(unused -> new Rebuild(applied, publisher, parts, this::wakeApply));
        CommittedEntries committed = new CommittedEntries(budgets.committed());
        StateHome home = database.map(durable ->
                        durable.homeOf(applied, committed, () -> status().term(), rebuild.orElseThrow(), seams.probe()))
                .orElse(StateHome.MEMORY);
        WatchPace pace = new WatchPace(seams.clock(), budgets.watches());
        ApplyAgent agent = new ApplyAgent(
                applied, committed, this::loadForApply, completer, pendingBytes, seams.probe(), home, pace);
        if (seams.hosting().isPresent()) {
            agent.takeTurns(seams.clock());
        }
        return agent;
    }

    private DivergenceWatch divergenceWatch(RaftCore core, Sender sender) {
        return new DivergenceWatch(
                core,
                parts.config(),
                quarantine,
                sender::sendNodeMessage,
                new DivergenceLog(identity, publisher, parts.stateMachine()),
                apply::requestFullCycle,
                successor -> {
                    var unused = transfer(successor);
                });
    }

    private void onCheckpoint(Checkpoint checkpoint) {
        divergence.put(checkpoint);
        consensus.requestUpkeep();
    }

    private NodeMessageRouter router(RaftCore core, Sender sender, Requests requests) {
        RaftConfig config = parts.config();
        Runnable wake = () -> consensus.requestUpkeep();
        ForwardedIntake intake = new ForwardedIntake(parts.self(), new CommandCheck(parts), pendingBytes, sender, wake);
        Optional<Forwarder> forwarder = Optional.empty();
        if (config.forwardProposals()) {
            forwarder = Optional.of(new Forwarder(
                    parts.self(),
                    seams.random().nextLong(),
                    new Forwarder.Limits(2 * config.electionTimeout().toNanos(), config.maxInflightBytes() / 4),
                    sender,
                    apply,
                    requests,
                    peers,
                    pendingBytes));
        }
        SnapshotFetcher fetcher =
                new SnapshotFetcher(core, config, publisher, snapshots, sender, restorer::isPending, wake);
        SnapshotDonor donor = new SnapshotDonor(
                core,
                publisher,
                loader,
                sender,
                () -> snapshotService.take(Optional.empty()),
                config.snapshots().chunkBytes(),
                wake);
        return new NodeMessageRouter(core, intake, forwarder, divergence, removal, fetcher, donor);
    }

    private void wakeRestorer() {
        if (restorer.isPending() || rebuild.flatMap(Rebuild::problem).isPresent()) {
            wakeApply(); // it may wait for just this snapshot
        }
    }

    private void wakeApply() {
        apply.requestFullCycle();
    }

    private boolean isRebuilding() {
        return rebuild.isPresent() && rebuild.get().isUnderWay();
    }

    void step(Input input) {
        consensus.put(input);
    }

    private void loadForApply(long from, long to, int maxBytes) {
        // What is committed is never dropped, unless a snapshot takes its place.
        int affordable = (int) Math.min(maxBytes, parts.config().memoryBudget() / PARTS_OF_A_LOAD);
        load.load(from, to, affordable, () -> from > loader.baseIndex(), apply::onLoaded);
    }

    private void retryRead(PendingRead<?> read) {
        consensus.read(read);
    }

    /** Lets the agents run; the transport must have been started. */
    void run(AgentScheduler.FailureHandler onFailure, Consumer<Agent> onEnd) {
        peers.announce();
        agents.run(seams.scheduler(), onFailure, agent -> {
            try {
                closeDatabaseAfter(agent);
            } finally {
                onEnd.accept(agent);
            }
        });
        agentsStarted = true;
    }

    /** Closing a native database that a thread still uses can crash the JVM, so the last of its users closes it. */
    private void closeDatabaseAfter(Agent ended) {
        endedAgents.add(ended);
        if (endedAgents.contains(apply) && endedAgents.contains(snapshots)) {
            database.ifPresent(Database::close);
        }
    }

    /** A suffix for failure messages that names the index at which the state machine threw; empty if it did not. */
    String failureLocation() {
        return replicated
                .failure()
                .map(failure -> " (" + failure.getMessage() + ")")
                .orElse("");
    }

    RaftStatus status() {
        return status.read();
    }

    public long pendingBytes() {
        return pendingBytes.used();
    }

    int waitingReads() {
        return readSlots.waiting();
    }

    // --- requests; called by any thread ---

    /** Why a proposal is not queued: this node has diverged, or the apply thread that would deliver a non-leader's refusal is stalled. */
    Optional<RaftException> earlyRefusal() {
        Optional<Divergence> own = quarantine.divergence();
        if (own.isPresent() && (parts.config().forwardProposals() || status().isLeader())) {
            return Optional.of(new StateDivergedException(own.get()));
        }
        if (!watchdog.isApplyStalled() || parts.config().forwardProposals()) {
            return Optional.empty();
        }
        RaftStatus now = status();
        return now.isLeader() ? Optional.empty() : Optional.of(new NotLeaderException(now.leader()));
    }

    /** Queues the proposal; returns false if the byte budget is exhausted. */
    boolean propose(Proposal proposal) {
        if (unsyncedBytes.isCrowdedOut() || !pendingBytes.tryReserve(proposal.sizeBytes())) {
            return false;
        }
        consensus.propose(proposal);
        return true;
    }

    /** Queues a read, without a timeout; empty if no slot is free. */
    <T> Optional<CompletableFuture<T>> read(ReadPolicy policy, long minIndex, LongFunction<T> query) {
        Optional<ReadSlots.Slot<T>> slot = readSlots.tryAcquire();
        if (slot.isEmpty()) {
            return Optional.empty();
        }
        PendingRead<T> read = new PendingRead<>(
                rebuild.isPresent() ? reportingCorruption(query) : query,
                slot.get(),
                slot.get()::release,
                minIndex,
                policy == ReadPolicy.LEASE && parts.config().leaseReads());
        if (policy == ReadPolicy.LOCAL) {
            apply.readAt(0, read);
            if (minIndex > apply.committed().commitIndex()) {
                consensus.awaitCommit(minIndex);
            }
        } else {
            consensus.read(read);
        }
        return Optional.of(read.future());
    }

    private <T> LongFunction<T> reportingCorruption(LongFunction<T> query) {
        return index -> {
            try {
                return query.apply(index);
            } catch (RuntimeException e) {
                apply.onReadFailed(e);
                throw e;
            }
        };
    }

    /** Queues a watch, which begins as a linearizable read. Throws the refusal if it would exceed a limit. */
    <T> Watch<T> watch(Watch.Request<T> request) {
        Watch<T> watch = watchSlots.acquire(request);
        consensus.read(watch.asRead());
        return watch;
    }

    /** Queues a local read before which no later entry is applied. The query receives the applied index, which may be higher. */
    <T> Optional<CompletableFuture<T>> readExactly(long index, LongFunction<T> query) {
        Optional<ReadSlots.Slot<T>> slot = readSlots.tryAcquire();
        slot.ifPresent(future -> apply.readExactly(
                new PendingRead<>(due -> query.apply(apply.appliedIndex()), future, future::release, index, false)));
        return slot.map(future -> future);
    }

    CompletableFuture<Membership> change(AdminRequest.Change change) {
        consensus.ask(change);
        return change.future();
    }

    CompletableFuture<Boolean> retire() {
        CompletableFuture<Boolean> future = removal.retire();
        consensus.requestUpkeep();
        return future;
    }

    CompletableFuture<NodeId> transfer(Optional<NodeId> target) {
        CompletableFuture<NodeId> future = new CompletableFuture<>();
        consensus.ask(new AdminRequest.Transfer(target, future));
        return future;
    }

    <T> CompletableFuture<T> askFeatures(Function<FeatureCoordinator, CompletableFuture<T>> request) {
        CompletableFuture<T> future = request.apply(features);
        consensus.requestUpkeep();
        return future;
    }

    HealthCheck healthCheck(RaftStatus now) {
        return new HealthCheck(now, parts, watchdog, consensus.catchUp().goal(), members.missingVoters());
    }

    /** The problems of the store and the sessions, and peers that were recently refused for their history or levels. */
    List<RaftHealth.Problem> problems() {
        List<RaftHealth.Problem> problems = new ArrayList<>(gate.problems());
        problems.addAll(replicated.problems());
        problems.addAll(members.problems(status.isUnderRepair(), identity.storeId()));
        problems.addAll(publisher.problems(status().commitIndex()));
        rebuild.flatMap(Rebuild::problem).ifPresent(problems::add);
        if (selfManagement != null) {
            problems.addAll(selfManagement.problems()); // an obsolete replica may be asking to join again
        } else if (removal.isObsolete()) {
            problems.add(HealthCheck.OBSOLETE);
        } else {
            gate.bootstrapProblem().ifPresent(problems::add);
        }
        return problems;
    }

    List<MemberStatus> members() {
        return members.read(peer -> seams.hosting().flatMap(host -> host.quiescentContact(peer)));
    }

    // --- transport callbacks ---

    /** Decodes on the transport's threads, to offload the consensus thread. */
    @Override
    public void onFrame(NodeId from, int group, ByteBuffer payload) {
        int size = payload.remaining();
        try {
            if (group == ReleasedEncodings.JOIN_GROUP && selfManagement != null) {
                selfManagement.onFrame(from, payload);
                consensus.requestUpkeep();
                return;
            }
            Message message = MessageCodec.decode(payload);
            if (message instanceof AppendEntries && unsyncedBytes.isCrowdedOut()) {
                return; // the host's disk is far behind; the leader retransmits
            }
            if (group == Sender.GROUP && message.from().equals(from)) {
                consensus.receive(message, payload);
            } else {
                NodeLog.LOG.debug("node={} dropped a message of group {} from {}", identity.node(), group, from);
            }
        } catch (MalformedMessageException e) {
            droppedFrames.onDropped(from, size, e);
        }
    }

    @Override
    public void onUnreachable(NodeId peer) {
        consensus.put(new Input.Unreachable(peer));
    }

    @Override
    public void onGone(NodeId peer) {
        consensus.put(new Input.PeerGone(peer));
    }

    // --- shutdown ---

    /** Asks all agents to stop, without waiting. */
    void stop() {
        cancelSnapshots();
        agents.stop();
    }

    /** A snapshot that is being written or restored is not worth waiting for. */
    private void cancelSnapshots() {
        localSnapshots.stop();
        snapshots.cancel();
        restorer.cancel();
    }

    /** Stops the agents in order, and fails the requests of those that miss the close timeout. Returns those that still use the storage. */
    List<AbstractAgent> stopInOrder() {
        cancelSnapshots();
        Duration timeout = parts.config().closeTimeout();
        List<AbstractAgent> late = agents.stopInOrder(timeout.toNanos());
        if (late.contains(consensus)) {
            consensus.abandon();
        }
        if (!late.isEmpty()) {
            snapshotService.abandon();
            apply.abandon(); // last, because the others complete futures through it
        }
        if (!agentsStarted && late.isEmpty()) {
            database.ifPresent(Database::close);
        }
        List<AbstractAgent> storageUsers = late.stream()
                .filter(agent -> agent.equals(apply) ? restorer.usesStorage() : !agent.equals(consensus))
                .toList();
        if (!late.isEmpty()) {
            String consequence = storageUsers.isEmpty() ? "" : "; its storage stays open until they return";
            parts.log().warn("could not stop all its threads within {}{}", timeout, consequence);
        }
        return storageUsers;
    }
}
