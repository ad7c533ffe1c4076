package io.balsa.raft.internal.node;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.message.NodeMessage;
import io.balsa.raft.internal.feature.divergence.DivergenceLog;
import io.balsa.raft.internal.feature.divergence.DivergenceMonitor;
import io.balsa.raft.internal.feature.forwarding.ForwardedIntake;
import io.balsa.raft.internal.feature.forwarding.Forwarder;
import io.balsa.raft.internal.feature.handover.Handover;
import io.balsa.raft.internal.feature.handover.PreferredLeader;
import io.balsa.raft.internal.feature.handover.SlowLeaderMonitor;
import io.balsa.raft.internal.feature.history.GroupStateCoordinator;
import io.balsa.raft.internal.feature.history.LevelTrials;
import io.balsa.raft.internal.feature.history.SkipKeeper;
import io.balsa.raft.internal.feature.history.SplitMonitor;
import io.balsa.raft.internal.feature.quiescence.HostThrottle;
import io.balsa.raft.internal.feature.quiescence.Quiescence;
import io.balsa.raft.internal.feature.removal.RemovalMonitor;
import io.balsa.raft.internal.feature.replacement.SnapshotDonor;
import io.balsa.raft.internal.feature.replacement.SnapshotFetcher;
import io.balsa.raft.internal.feature.selfmanaged.SelfManagement;
import io.balsa.raft.internal.feature.time.LogTimeAppender;
import io.balsa.raft.internal.feature.verdict.VerdictKeeper;
import io.balsa.raft.internal.feature.witness.RetentionReporter;
import io.balsa.raft.internal.feature.witness.WitnessRetention;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Oversize;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.FeatureTask;
import io.balsa.raft.internal.runtime.consensus.Features;
import io.balsa.raft.internal.runtime.consensus.MessageGate;
import io.balsa.raft.internal.runtime.consensus.Peers;
import io.balsa.raft.internal.runtime.consensus.ProposalQueue;
import io.balsa.raft.internal.runtime.consensus.QuorumWatch;
import io.balsa.raft.internal.runtime.state.Checkpoint;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.HashEpoch;
import io.balsa.raft.internal.shared.access.StateMeter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Builds a replica's features. This is the only class that knows all of them: {@link #plugIn} lists them. */
final class FeatureAssembly {

    // The features that take requests.
    final GroupStateCoordinator groupState;
    final RemovalMonitor removal;
    final DivergenceMonitor divergence;
    final VerdictKeeper verdicts;
    final GracefulShutdown shutdown;

    private final StateAssembly state;
    private final AgentAssembly agents;
    private final NodeParts parts;
    private final NodeEnvironment environment;
    private final Placement placement;
    private final ReplicaKind kind;
    private final Runnable wakeConsensus;

    // These are set once, before any agent runs.
    private @Nullable WitnessRetention retention; // null except on a witness
    private Optional<ProposalQueue> unforwarded = Optional.empty();
    private BooleanSupplier split = () -> false;
    /** Only a self-managed node reads join frames. */
    private BiConsumer<NodeId, ByteBuffer> joinFrames = (_, _) -> {};

    FeatureAssembly(ReplicaAssembly replica, StateAssembly state, AgentAssembly agents) {
        this.state = state;
        this.agents = agents;
        parts = replica.parts;
        environment = replica.environment;
        placement = replica.placement;
        kind = replica.kind;
        wakeConsensus = replica.wakeConsensus;
        groupState = groupStateCoordinator();
        removal = new RemovalMonitor(state.core, agents.sender, parts.config());
        divergence = divergenceMonitor();
        verdicts = verdictKeeper();
        shutdown = shutdown();
    }

    /** Lists the features in the order in which they are called. {@link MessageGate} explains the order of the message filters. */
    Features plugIn(Consumer<Input> stepUnobserved) {
        Features features = new Features();
        SplitMonitor splitMonitor = plugInSplitMonitor(features);
        features.tasks().add(groupState);
        features.messageFilters().addAll(List.of(groupState, state.history.gate(), removal));
        shutdown.forwarder().ifPresent(features.messageFilters()::add);
        features.messageFilters().add(MessageGate.knownSenders(state.core));
        features.proposalFilters().addAll(List.of(groupState, agents.pacer));
        features.observers().add(state.history.gate());
        plugInSkips(features);
        features.tasks().add(verdicts);
        features.messageFilters().add(verdicts);
        shutdown.timeAppender().ifPresent(timeAppender -> plugInTime(features, timeAppender));
        plugInForwarding(features);
        features.proposalFilters().add(splitMonitor); // after the forwarded commands have joined the node's own
        SnapshotFetcher fetcher = snapshotFetcher();
        SnapshotDonor donor = snapshotDonor();
        features.tasks()
                .addAll(List.of(divergence, fetcher, donor, removal, agents.pacer, agents.lag, agents.readProbe));
        features.messageFilters().addAll(List.of(divergence, fetcher, donor));
        List<FeatureTask> periodic = new ArrayList<>(List.of(verdicts, divergence, fetcher, agents.pacer));
        periodic.addAll(plugInHandover(features));
        if (Oversize.threshold(parts.config()) != Oversize.NEVER) {
            features.tasks().add(agents.loader.oversizedSends());
            periodic.add(agents.loader.oversizedSends());
        }
        if (placement instanceof Placement.Hosted hosted) {
            plugInQuiescence(features, hosted.host(), List.copyOf(periodic), stepUnobserved);
        }
        if (!placement.isShared()) {
            plugInWitness(features);
        }
        if (isSelfManaged()) {
            plugInSelfManagement(features);
        }
        features.messageFilters().add(state.history.guard());
        return features;
    }

    private SplitMonitor plugInSplitMonitor(Features features) {
        Optional<Peers> configured = placement.isShared() ? Optional.empty() : Optional.of(agents.peers);
        SplitMonitor monitor = new SplitMonitor(
                state.core,
                state.groupLog,
                state.history.probes(),
                parts,
                configured,
                agents.requests,
                environment.clock());
        features.tasks().add(monitor);
        features.messageFilters().add(monitor);
        split = monitor::isSplit;
        return monitor;
    }

    private void plugInSkips(Features features) {
        state.replicated.failures().whenSkipIsUnlogged(wakeConsensus);
        SkipKeeper keeper = new SkipKeeper(
                state.core,
                state.groupLog,
                groupState,
                state.replicated.failures(),
                agents.apply,
                state.publisher,
                agents::startCompaction,
                environment.clock().nanoTime());
        features.tasks().add(keeper);
        features.proposalFilters().add(keeper);
    }

    private List<FeatureTask> plugInHandover(Features features) {
        long timeoutNanos = parts.config().electionTimeout().toNanos();
        long thresholdNanos = agents.watchdog.thresholdNanos();
        long nowNanos = environment.clock().nanoTime();
        Handover handover = new Handover(
                state.core,
                agents.condition,
                agents.pacer,
                divergence::isSelfOrTrusted,
                timeoutNanos,
                thresholdNanos,
                nowNanos);
        SlowLeaderMonitor slow =
                new SlowLeaderMonitor(state.core, parts, agents.apply, agents.lag, agents.pacer, handover, nowNanos);
        state.history.headerWriter().announce(() -> readiness(slow), slow::load);
        state.history.headerWriter().announceRestores(agents::isRestoring);
        features.messageFilters().add(slow);
        List<FeatureTask> tasks = List.of(slow, handover);
        if (parts.config().transferToPreferred()) {
            PreferredLeader preferred =
                    new PreferredLeader(state.core, handover, agents.lag, parts.log(), timeoutNanos, nowNanos);
            features.messageFilters().add(preferred);
            tasks = List.of(slow, preferred, handover);
        }
        features.tasks().addAll(tasks);
        return tasks;
    }

    private VerdictKeeper verdictKeeper() {

        return new VerdictKeeper(
                state.core,
                parts,
                state.replicated.failures(),
                state.verdictLog,
                agents.apply,
                state.publisher,
                agents.catchUp,
                agents.sender,
                wakeConsensus);
    }

    private LogTimeAppender timeAppender() {
        BooleanSupplier migrating = () -> groupState.isTryingMigration() || state.replicated.isChangingLevel();
        long finishNanos = NodeLifecycle.logTimeWaitNanos(parts.config());
        return new LogTimeAppender(
                state.core,
                finishNanos,
                state.groupLog,
                state.replicated.time(),
                environment.clock(),
                agents.pacer,
                migrating,
                wakeConsensus);
    }

    private static void plugInTime(Features features, LogTimeAppender timeAppender) {
        features.tasks().add(timeAppender);
        features.proposalFilters().add(timeAppender);
        features.proposalHooks().add(timeAppender);
    }

    private GracefulShutdown shutdown() {
        ForwardedIntake intake = new ForwardedIntake(
                state.core,
                parts.config(),
                state.quarantine,
                agents.commandCheck,
                agents.diskSpace,
                agents.budgets.pending(),
                agents.sender,
                () -> state.core.role() == RaftRole.LEADER ? agents.lag.isStuck() : agents.watchdog.isApplyStalled(),
                wakeConsensus);
        if (parts.config().forwardProposals()) {
            unforwarded = Optional.of(new ProposalQueue(parts.config(), environment.clock(), agents.requests));
        }
        Optional<Forwarder> forwarder = unforwarded.map(queue -> new Forwarder(
                state.core,
                environment.random().nextLong(),
                parts.config(),
                environment.clock(),
                agents.sender,
                agents.apply,
                agents.requests,
                agents.peers,
                leader -> Math.max(state.appendedLevel(), state.history.links().maxApplication(leader)),
                agents.budgets.pending(),
                queue));
        boolean waitsForSuccessor = parts.config().transferOnClose() && !placement.isShared();
        return new GracefulShutdown(
                intake,
                forwarder,
                waitsForSuccessor ? Optional.of(new QuorumWatch(state.core)) : Optional.empty(),
                state.replicated.time().isUsed() ? Optional.of(timeAppender()) : Optional.empty(),
                verdicts,
                wakeConsensus);
    }

    /**
     * Every node accepts forwarded proposals. A node forwards its own proposals only if {@code forwardProposals} is
     * set.
     */
    private void plugInForwarding(Features features) {
        features.tasks().add(shutdown.intake());
        features.messageFilters().add(shutdown.intake());
        shutdown.forwarder().ifPresent(forwarder -> {
            features.tasks().add(forwarder);
            features.observers().add(forwarder);
            features.proposalFilters().add(forwarder);
            agents.requests.offerRefusedTo(forwarder::reclaim);
            // Held reads keep their slots, and must leave some to the local reads, which need no leader.
            agents.requests.offerRefusedReadsTo(
                    (number, batch) -> !agents.readSlots.isCrowded() && forwarder.reclaimReads(number, batch));
        });
        // After the forwarder, so that no proposal is forwarded twice.
        features.proposalFilters().add(shutdown.intake());
        shutdown.quorum().ifPresent(watch -> {
            features.observers().add(watch);
            features.messageFilters().add(watch);
        });
    }

    private void plugInQuiescence(Features features, Hosting host, List<FeatureTask> periodic, Consumer<Input> step) {
        BooleanSupplier obsolete = removal::isObsolete;
        BooleanSupplier leaseInUse = () -> agents.leadership.published() != null;
        Quiescence quiescence = new Quiescence(state.core, host, parts.config(), obsolete, leaseInUse, periodic, step);
        HostThrottle turns = new HostThrottle(state.core, host, agents.loader, obsolete, step);
        features.tasks().addAll(List.of(removal.inquiries(), turns, quiescence));
        features.observers().add(quiescence);
        // First in the list, so that the timers restart before a time entry is appended.
        features.proposalHooks().add(0, quiescence);
    }

    private void plugInWitness(Features features) {
        if (kind == ReplicaKind.WITNESS) {
            long nowNanos = environment.clock().nanoTime();
            WitnessRetention keeper = new WitnessRetention(
                    state.core, parts, agents.sender, agents.condition, agents::startCompaction, nowNanos);
            retention = keeper;
            features.tasks().add(keeper);
            features.messageFilters().add(keeper);
        } else {
            long timeoutNanos = parts.config().electionTimeout().toNanos();
            features.messageFilters().add(new RetentionReporter(state.core, agents.sender, timeoutNanos));
        }
    }

    /** A witness has no state machine, so its own metrics use that meter. */
    void publishWitnessMetrics(StateMeter stateMeter) {
        if (retention != null) {
            stateMeter.publish(retention::visit, 0);
        }
    }

    private void plugInSelfManagement(Features features) {
        SelfManagement management = new SelfManagement(
                state.core,
                parts,
                environment,
                state.groupLog,
                state.history,
                agents.peers,
                agents.requests.admin(),
                removal::isObsolete,
                divergence::divergences);
        // A learner that was removed during a partition learns of its removal only by asking.
        features.tasks().addAll(List.of(management, removal.inquiries()));
        features.messageFilters().add(management);
        joinFrames = (from, payload) -> {
            management.onFrame(from, payload);
            wakeConsensus.run();
        };
    }

    boolean isSelfManaged() {
        return parts.options().selfManaged().isPresent();
    }

    private GroupStateCoordinator groupStateCoordinator() {
        LevelTrials trials = new LevelTrials(
                state.core,
                state.replicated.application(),
                agents.apply,
                agents.snapshots,
                agents.pacer,
                wakeConsensus);
        return new GroupStateCoordinator(
                state.core,
                state.groupLog,
                state.history,
                agents.peers,
                agents.apply,
                agents.pacer,
                trials,
                parts.config(),
                environment.clock());
    }

    private Readiness readiness(SlowLeaderMonitor slowLeader) {
        Readiness own = agents.condition.asSuccessor();
        if (own != Readiness.READY || state.core.role() == RaftRole.LEADER) {
            return own;
        }
        Readiness placed = placement.readiness();
        return placed == Readiness.READY
                        && slowLeader.backsOff(environment.clock().nanoTime())
                ? Readiness.DRAINING
                : placed;
    }

    private DivergenceMonitor divergenceMonitor() {
        String engine = state.replicated.application().engineVersion();
        DivergenceLog divergenceLog = new DivergenceLog(
                state.identity, state.publisher, state.replicated.application().isDatabase());
        return new DivergenceMonitor(
                state.core,
                parts.config(),
                engine,
                state.replicated.hashes(),
                state.quarantine,
                divergenceLog,
                new ComparedReplica());
    }

    private final class ComparedReplica implements DivergenceMonitor.Replica {
        @Override
        public void send(NodeMessage message) {
            agents.sender.sendNodeMessage(message);
        }

        @Override
        public void wakeApply() {
            agents.apply.requestFullCycle();
        }

        @Override
        public GroupState groupState() {
            return state.groupLog.latest();
        }

        @Override
        public void append(HashEpoch epoch, FeatureContext context) {
            groupState.appendIfSettled(group -> group.withHashEpoch(epoch), context);
        }
    }

    void onCheckpoint(Checkpoint checkpoint) {
        divergence.put(checkpoint);
        wakeConsensus.run();
    }

    private SnapshotFetcher snapshotFetcher() {
        return new SnapshotFetcher(
                state.core,
                parts.config(),
                state.publisher,
                agents.snapshots,
                agents.sender,
                state.restorer::isPending,
                wakeConsensus);
    }

    private SnapshotDonor snapshotDonor() {
        int chunkBytes = parts.config().snapshots().chunkBytes();
        return new SnapshotDonor(
                state.core,
                state.publisher,
                agents.loader,
                agents.sender,
                () -> agents.snapshotService.take(Optional.empty()),
                chunkBytes,
                wakeConsensus);
    }

    /** Passes a frame of {@code ReleasedEncodings.JOIN_GROUP} to the feature that reads it. Called by any thread. */
    void onJoinFrame(NodeId from, ByteBuffer payload) {
        joinFrames.accept(from, payload);
    }

    /** See {@link SplitMonitor#isSplit}. Called by any thread. */
    boolean isSplit() {
        return split.getAsBoolean();
    }

    /** How long the oldest command that is neither appended nor forwarded has waited. Called by any thread. */
    long queueDelayNanos() {
        return Math.max(
                agents.pacer.delayNanos(),
                unforwarded.map(ProposalQueue::delayNanos).orElse(0L));
    }
}
