package io.balsa.raft.internal.node;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.feature.history.HeaderWriter;
import io.balsa.raft.internal.feature.watch.ParkedReads;
import io.balsa.raft.internal.feature.watch.WatchPace;
import io.balsa.raft.internal.feature.watch.WatchSlots;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.apply.AppliedPosition;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.apply.CommittedEntries;
import io.balsa.raft.internal.runtime.apply.LocalSnapshots;
import io.balsa.raft.internal.runtime.apply.Memory;
import io.balsa.raft.internal.runtime.apply.Rebuild;
import io.balsa.raft.internal.runtime.apply.SnapshotTrigger;
import io.balsa.raft.internal.runtime.apply.StateBackend;
import io.balsa.raft.internal.runtime.consensus.ConsensusAgent;
import io.balsa.raft.internal.runtime.consensus.ConsensusMonitor;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.Features;
import io.balsa.raft.internal.runtime.consensus.FollowerLoader;
import io.balsa.raft.internal.runtime.consensus.LagMonitor;
import io.balsa.raft.internal.runtime.consensus.LeaderMonitor;
import io.balsa.raft.internal.runtime.consensus.MemberPublisher;
import io.balsa.raft.internal.runtime.consensus.MessageGate;
import io.balsa.raft.internal.runtime.consensus.OversizedSends;
import io.balsa.raft.internal.runtime.consensus.Pacer;
import io.balsa.raft.internal.runtime.consensus.Peers;
import io.balsa.raft.internal.runtime.consensus.ReadProbe;
import io.balsa.raft.internal.runtime.consensus.ReadyDispatcher;
import io.balsa.raft.internal.runtime.consensus.ReplicaCondition;
import io.balsa.raft.internal.runtime.consensus.Requests;
import io.balsa.raft.internal.runtime.consensus.SlowPath;
import io.balsa.raft.internal.runtime.consensus.StatusPublisher;
import io.balsa.raft.internal.runtime.health.CatchUpMonitor;
import io.balsa.raft.internal.runtime.health.Move;
import io.balsa.raft.internal.runtime.health.Watchdog;
import io.balsa.raft.internal.runtime.log.CorruptEntries;
import io.balsa.raft.internal.runtime.log.LoadAgent;
import io.balsa.raft.internal.runtime.log.LogAgent;
import io.balsa.raft.internal.runtime.pacing.ApplyPace;
import io.balsa.raft.internal.runtime.pacing.LagLimits;
import io.balsa.raft.internal.runtime.pacing.LoadTrend;
import io.balsa.raft.internal.runtime.read.Leadership;
import io.balsa.raft.internal.runtime.read.PendingRead;
import io.balsa.raft.internal.runtime.read.ReadSlots;
import io.balsa.raft.internal.runtime.read.SlowQueries;
import io.balsa.raft.internal.runtime.read.Watches;
import io.balsa.raft.internal.runtime.request.CommandCheck;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.runtime.request.DiskSpaceCheck;
import io.balsa.raft.internal.runtime.snapshot.SnapshotAgent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotReceiver;
import io.balsa.raft.internal.runtime.telemetry.DroppedFrameLog;
import io.balsa.raft.internal.runtime.telemetry.RoleLog;
import io.balsa.raft.internal.runtime.telemetry.StallLog;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StoredState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Builds a replica's agents, the queues that lead to them, and the monitors that watch them. */
final class AgentAssembly {

    /** One load for the apply agent uses at most the memory budget divided by this. */
    private static final int PARTS_OF_A_LOAD = 64;

    final Hosting.Budgets budgets;
    final CommandCheck commandCheck;
    final DiskSpaceCheck diskSpace;
    final ReadSlots readSlots;
    final Leadership leadership;
    final WatchSlots watchSlots;
    final DroppedFrameLog droppedFrames;
    final LoadAgent load;
    final CommittedReads committedReads;
    final SnapshotAgent snapshots;
    final ApplyAgent apply;
    final LocalSnapshots localSnapshots;
    final SnapshotService snapshotService;
    final Peers peers;
    final StatusPublisher status;
    final MemberPublisher members;
    final LeaderMonitor leaders;
    final Watchdog watchdog;
    final LagMonitor lag;
    final ReplicaCondition condition;
    final CatchUpMonitor catchUp = new CatchUpMonitor();
    final Sender sender;
    final LogAgent log;
    final FollowerLoader loader;
    final Requests requests;
    final ReadProbe readProbe;
    final Pacer pacer;

    private final Completer completer;
    private final ReplicaAssembly replica;
    private final StateAssembly state;
    private final NodeParts parts;
    private final NodeEnvironment environment;
    private final Placement placement;

    private final Rebuild rebuild;

    /** Builds all but the {@linkplain #consensusAgent consensus agent}, which needs the features. */
    AgentAssembly(ReplicaAssembly replica, StateAssembly state, StoredState stored) {
        this.replica = replica;
        this.state = state;
        parts = replica.parts;
        environment = replica.environment;
        placement = replica.placement;
        budgets = placement.budgets();
        diskSpace = new DiskSpaceCheck(parts.storage(), environment.clock(), this::freeSpaceForCommand);
        HeaderWriter headers = state.history.headerWriter();
        commandCheck = new CommandCheck(
                parts, state.replicated.application(), environment.clock(), headers::appendedLibraryLevel);
        sender =
                new Sender(parts.transport(), environment.probe(), headers::headerFor, state.history.links()::isTooOld);
        droppedFrames = new DroppedFrameLog(parts.self(), environment.clock());
        completer = Completer.of(parts, environment.probe());
        log = logAgent();
        load = loadAgent();
        snapshots = snapshotAgent();
        localSnapshots = localSnapshots();
        leadership = new Leadership(environment.clock(), this::retryRead);
        Membership initial = stored.initialMembership();
        AppliedPosition position = new AppliedPosition(initial, initial.contains(parts.self()));
        ApplyAgent.State applied =
                new ApplyAgent.State(state.replicated, position, state.restorer, localSnapshots, state.quarantine);
        rebuild = new Rebuild(applied, state.publisher, parts, this::wakeApply);
        apply = applyAgent(applied);
        readSlots = new ReadSlots(parts.config().maxPendingReads(), apply.reads()::onReadCancelled);
        watchSlots = new WatchSlots(readSlots, apply.reads()::onWatchCancelled);
        snapshotService = snapshotService();
        peers = peers(stored);
        status = new StatusPublisher(state.identity, state.core, peers, apply::appliedIndex);
        members = memberPublisher();
        leaders = new LeaderMonitor(status::read, apply, environment.probe());
        watchdog = watchdog();
        loader = followerLoader();
        committedReads = new CommittedReads(load, apply.results()::execute, completer);
        requests = requests();
        readProbe = new ReadProbe(state.core, requests, environment.clock(), watchdog.thresholdNanos());
        pacer = pacer();
        lag = lagMonitor();
        condition = new ReplicaCondition(
                state.core,
                watchdog,
                lag,
                readProbe,
                members,
                state.quarantine,
                state.replicated.failures().verdicts(),
                this::isBehindStalledDisk);
    }

    private boolean isBehindStalledDisk() {
        Optional<Hosting> host = environment.hosting();
        return host.isPresent()
                && host.get().isDiskStalled()
                && (state.core.role() != RaftRole.LEADER || pacer.isCrowdedOut());
    }

    private Requests requests() {
        return new Requests(
                peers, apply, completer, budgets.pending(), leadership, state::appendedLevel, this::onCoreEvent);
    }

    private Pacer pacer() {
        return new Pacer(
                state.core,
                parts.config(),
                apply.pace(),
                state.quarantine,
                state.replicated.failures().verdicts(),
                requests,
                budgets.unsynced(),
                environment.clock(),
                replica.wakeConsensus);
    }

    private LagMonitor lagMonitor() {
        return new LagMonitor(
                state.core,
                apply,
                catchUp,
                members,
                readProbe,
                state.quarantine,
                environment.clock(),
                LagLimits.of(parts.config()),
                watchdog.thresholdNanos());
    }

    private void onCoreEvent(CoreEvent coreEvent) {
        catchUp.onCoreEvent(coreEvent);
        readProbe.onCoreEvent(coreEvent);
    }

    ConsensusAgent consensusAgent(FeatureAssembly assembled) {
        ConsensusMonitor monitor = monitor();
        ReadyDispatcher dispatcher = new ReadyDispatcher(
                state.core,
                environment.probe(),
                ready -> {
                    state.history.headerWriter().onReady(ready);
                    assembled.verdicts.onReady(ready);
                },
                sender,
                log,
                state.commits,
                loader,
                snapshots,
                apply,
                leadership,
                requests,
                monitor);
        Features features = assembled.plugIn(dispatcher::step);
        MessageGate gate = new MessageGate(
                state.core, features.messageFilters(), state.history.gate()::sharesHistory, catchUp, droppedFrames);
        FeatureContext context = new FeatureContext(state.core, dispatcher, requests, features);
        SlowPath slowPath =
                new SlowPath(state.core, context, requests, gate, features, monitor, pacer, watchSlots::isInUse);
        ConsensusAgent agent = new ConsensusAgent(
                state.core,
                environment.clock(),
                budgets.inbox(),
                parts.config().batching(),
                dispatcher,
                requests,
                gate,
                slowPath,
                pacer);
        environment.hosting().ifPresent(host -> host.whenChanged(agent::requestSlowPath));
        return agent;
    }

    private Peers peers(StoredState stored) {
        // The groups of a host share one address, so no single group can speak for it.
        return new Peers(
                parts.self(),
                parts.transport(),
                parts.initialMembership(),
                stored,
                parts::withOverride,
                past -> placement.isShared() ? Optional.empty() : Move.find(parts, past));
    }

    private MemberPublisher memberPublisher() {
        return new MemberPublisher(
                environment.clock(), parts.config().heartbeatInterval().toNanos(), state.core);
    }

    private Watchdog watchdog() {
        return new Watchdog(
                parts,
                environment.clock(),
                apply,
                load,
                snapshots,
                this::isRestoring,
                rebuild::isRepairing,
                rebuild::isUndoing,
                state.replicated.failures()::runningLocation,
                state.replicated.application().changes().threads()::waiters,
                apply.reads()::blockedNanos);
    }

    private ConsensusMonitor monitor() {
        RoleLog roleLog = new RoleLog(state.identity, /* logsSilence= */ !placement.isShared());
        StallLog stallLog = new StallLog(state.identity);
        return new ConsensusMonitor(
                state.core, peers, status, members, leaders, loader, roleLog, stallLog, watchdog, condition);
    }

    private void retryRead(PendingRead<?> read) {
        replica.consensus.read(read);
    }

    private LogAgent logAgent() {
        Runnable freeSpace = () -> placement.onDiskFull(this::startCompaction);
        Consumer<Input> report =
                input -> replica.consensus.report(input); // may run the consensus agent on the log thread
        return new LogAgent(
                parts.storage(),
                sender,
                report,
                environment.clock(),
                environment.probe(),
                budgets.unsynced(),
                freeSpace);
    }

    private void freeSpaceForCommand() {
        placement.onCommandLacksSpace(this::startCompaction);
    }

    void startCompaction() {
        var _ = compact(); // a failure is logged, and the lack of space starts another
    }

    private LoadAgent loadAgent() {
        CorruptEntries corrupt = new CorruptEntries(state.publisher, () -> apply.appliedIndex(), this::compact);
        // A refused snapshot request is harmless, because the scrubber asks again.
        Runnable snapshot = () -> apply.snapshot(Optional.empty(), new CompletableFuture<>());
        return new LoadAgent(
                state.publisher,
                parts.storage(),
                environment.clock(),
                snapshot,
                corrupt,
                state.commits,
                budgets.loads(),
                placement.maxStoreCheckInterval());
    }

    private SnapshotAgent snapshotAgent() {
        Consumer<Input> onStored = input -> {
            if (input instanceof Input.SnapshotReceived received) {
                state.groupLog.onReceived(received.snapshot());
            }
            replica.step(input);
        };
        Storage target = replica.kind.snapshotTarget(parts.storage());
        SnapshotReceiver receiver =
                new SnapshotReceiver(target, onStored, state.publisher, environment.clock(), environment.probe());
        return new SnapshotAgent(
                parts.storage(),
                parts.config().snapshots().compress(),
                replica::step,
                state.publisher,
                receiver,
                environment.probe());
    }

    private SnapshotService snapshotService() {
        return new SnapshotService(
                parts.storage(), state.publisher, state.quarantine, snapshots, localSnapshots, apply, completer);
    }

    /** Called by any thread. */
    long firstLogIndex() {
        return loader.baseIndex() + 1;
    }

    /** Takes a snapshot if there are new entries, and compacts the log without keeping trailing entries. */
    CompletableFuture<SnapshotInfo> compact() {
        return snapshotService.coverApplied().whenComplete((_, _) -> replica.step(new Input.SpaceNeeded()));
    }

    private FollowerLoader followerLoader() {
        return new FollowerLoader(
                load,
                new OversizedSends(
                        state.core,
                        environment.clock(),
                        parts.config().electionTimeout().toNanos()),
                leadership,
                state.quarantine,
                state.replicated::knownTerms,
                state.publisher,
                replica::step,
                environment.hosting());
    }

    private LocalSnapshots localSnapshots() {
        SnapshotTrigger trigger = new SnapshotTrigger(
                parts.config().snapshots(),
                environment.clock(),
                SnapshotTrigger.Kind.of(state.replicated.application()),
                parts.self(),
                state.publisher::newestBytes,
                parts.storage()::usableBytes);
        LocalSnapshots local = new LocalSnapshots(state.replicated, trigger, snapshots, state.publisher, completer);
        local.refuseStateIf(placement::sharesStateMachine);
        return local;
    }

    private ApplyAgent applyAgent(ApplyAgent.State applied) {
        CommittedEntries committed = new CommittedEntries(budgets.committed());
        StateBackend backend = state.database
                .map(durable -> durable.backendOf(
                        applied, committed, () -> status.read().term(), rebuild, environment.probe()))
                .orElseGet(() -> new Memory(applied, committed, rebuild, environment.probe()));
        Watches.Factory watches = ParkedReads.at(
                new WatchPace(environment.clock(), budgets.watches()),
                new WatchPace(environment.clock(), budgets.wokenWatches()));
        ApplyPace pace = new ApplyPace(
                environment.clock(),
                parts.config().applyWindow().toNanos(),
                state.replicated.application().appliesBatches(),
                new LoadTrend(budgets.pending(), !parts.config().maxQueueDelay().isZero()),
                environment.hosting().map(Hosting::applyTurns).orElse(null));
        ApplyAgent agent = new ApplyAgent(
                applied,
                committed,
                this::loadForApply,
                completer,
                budgets.pending(),
                environment.probe(),
                backend,
                watches,
                pace);
        agent.reads().slice(environment.clock(), new SlowQueries(parts.log()));
        agent.reads().shorten(leadership, parts, environment, state.quarantine);
        if (placement.isShared() || !backend.hasTransactions()) {
            agent.takeTurns(environment.clock());
        }
        return agent;
    }

    private void loadForApply(long from, long to, int maxBytes) {
        // Committed entries are never dropped unless a snapshot replaces them, so only compaction can make this load
        // obsolete.
        int affordable = (int) Math.min(maxBytes, parts.config().memoryBudget() / PARTS_OF_A_LOAD);
        load.load(from, to, affordable, () -> from > loader.baseIndex(), apply::onLoaded);
    }

    void wakeRestorer() {
        if (state.restorer.isPending() || rebuildProblem().isPresent()) {
            wakeApply(); // the apply agent may be waiting for this snapshot
        }
    }

    private void wakeApply() {
        apply.requestFullCycle();
    }

    /**
     * Whether a restore runs or waits for a thread, or the state is being rebuilt. A replay that waits for a verdict does not count, because
     * this node may be the only one that can lead and judge.
     */
    boolean isRestoring() {
        return state.restorer.isPending()
                || (rebuild.isUnderWay()
                        && !state.replicated.failures().verdicts().isPaused());
    }

    Optional<RaftHealth.Problem> rebuildProblem() {
        return rebuild.problem();
    }
}
