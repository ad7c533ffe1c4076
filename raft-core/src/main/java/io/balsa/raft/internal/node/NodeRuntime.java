package io.balsa.raft.internal.node;

import io.balsa.raft.Applied;
import io.balsa.raft.BatchConfig;
import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.ClientAddresses;
import io.balsa.raft.ClusterView;
import io.balsa.raft.Divergence;
import io.balsa.raft.FeatureAdmin;
import io.balsa.raft.FeatureStatus;
import io.balsa.raft.LeadershipListener;
import io.balsa.raft.Levels;
import io.balsa.raft.MemberStatus;
import io.balsa.raft.MembershipAdmin;
import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionChannel;
import io.balsa.raft.SnapshotAdmin;
import io.balsa.raft.StateContents;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.feature.history.GroupStateCoordinator;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.health.NewAddresses;
import io.balsa.raft.internal.runtime.health.TransportChecks;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.machine.ContentsCapture;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.runtime.request.ReadIndexFuture;
import io.balsa.raft.internal.runtime.telemetry.Meter;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.access.Durations;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.support.CurrentCaller;
import io.balsa.raft.internal.shared.support.SessionQueues;
import io.balsa.raft.internal.shared.version.LibraryVersions;
import io.balsa.raft.metrics.RaftMetrics;
import io.balsa.raft.storage.SnapshotInfo;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Implements {@link RaftNode}. It turns each call into a request for {@link NodeRequests}, {@link Admission}, {@link NodeLifecycle} or {@link NodeReports}, and has
 * no state of its own. Thread-safe.
 */
public final class NodeRuntime extends NodeAccess.Owner implements RaftNode {

    private final NodeParts parts;
    private final Meter meter;
    private final LeadershipNotifier leadership;
    private final NodeLifecycle lifecycle;
    private final Admission admission;
    private final NodeReports reports;
    private final NodeRequests requests;
    private final NodeAccess access;

    /** A node that does nothing before {@link #start}. */
    public NodeRuntime(NodeParts parts, NodeEnvironment environment, SupportedLevels declared) {
        super(parts.loader());
        LibraryVersions.requireSame(NodeRuntime.class); // the simulator uses no builder
        Application application = new Application(parts.stateMachine());
        ReplicaKind kind = ReplicaKind.of(application);
        SupportedLevels levels = kind.levels(declared);
        this.parts = parts;
        Clock clock = environment.clock();
        meter = new Meter(clock);
        leadership = new LeadershipNotifier(parts.self(), kind == ReplicaKind.WITNESS, parts.loader());
        lifecycle = new NodeLifecycle(parts, application, environment, kind, levels, meter, leadership);
        admission = new Admission(parts, clock, lifecycle, meter);
        reports = new NodeReports(parts, levels, lifecycle, meter);
        SessionQueues sessionQueues = environment
                .hosting()
                .map(Hosting::sessionQueues)
                .orElseGet(() -> new SessionQueues(parts.config().maxQueueDelay(), environment.clock()::nanoTime));
        requests = new NodeRequests(parts, clock, lifecycle, admission, sessionQueues, Completion.ON_EXECUTOR);
        access = new DirectAccess(requests.direct(), reports);
    }

    @Override
    protected NodeAccess access() {
        return access;
    }

    // --- lifecycle ---

    @Override
    public void start() {
        start(Levels.BASELINE);
    }

    /** Starts the node. If it appends the first entry of its group, the group starts at these levels or above. */
    public void start(Levels lowest) {
        parts.loader().run(() -> lifecycle.start(lowest));
    }

    /**
     * Offers the identity and initial membership of a new store to {@code stage}, ahead of {@link #start}, and returns its result.
     * Returns false if the start could fail before it opens the store, because such a failure must leave nothing on disk. A database
     * is opened first, and can fail in that way.
     */
    public boolean stageStore(Levels lowest, BiPredicate<NodeIdentity, Membership> stage) {
        return lifecycle.stageStore(lowest, stage);
    }

    @Override
    public void close() {
        parts.loader().run(lifecycle::close);
    }

    /** The rest of {@link #close}, for a host that has waited for the listeners itself. */
    public void closeAfterListeners() {
        lifecycle.closeAfterListeners();
    }

    @Override
    public CompletableFuture<Void> terminated() {
        return lifecycle.terminated();
    }

    NodeLifecycle lifecycle() {
        return lifecycle;
    }

    // --- for a multi-group host ---

    /**
     * Reports the loss of the current leadership, if there is one. No later leadership is reported. The future
     * completes when the listeners have returned.
     */
    public CompletableFuture<Void> stopListeners() {
        leadership.stop();
        return leadership.whenDelivered();
    }

    /** Waits for outstanding calls of the listeners, unless the caller is one of them. */
    public void awaitListeners(long nanos) {
        leadership.awaitDelivered(nanos);
    }

    /** Stops forwarding, ahead of the transfers of a closing host. The future completes when the commands in flight have outcomes. */
    public CompletableFuture<Void> finishOwnCommands() {
        return lifecycle.whileRunning(GracefulShutdown::finishOwnCommands);
    }

    /** Refuses forwarded commands, after the transfers of a closing host. The future completes when all have their replies. */
    public CompletableFuture<Void> finishPeersCommands() {
        return lifecycle.whileRunning(GracefulShutdown::finishPeersCommands);
    }

    /** How long a closing leader waits for the commit of its last time entry. */
    public static long logTimeWaitNanos(RaftConfig config) {
        return NodeLifecycle.logTimeWaitNanos(config);
    }

    /** Lets a leader that is about to stop record the log time. The future completes on the commit, or when the wait is over. */
    public CompletableFuture<Void> finishLogTime() {
        return lifecycle.finishLogTime();
    }

    /** Lets a replica that is about to stop vouch for the terms that it has led. The future completes within two election timeouts. */
    public CompletableFuture<Void> finishVerdicts() {
        return lifecycle.whileRunning(GracefulShutdown::finishVerdicts);
    }

    /** Asks the agents to stop, without waiting. The node must still be closed. */
    public void halt(Optional<Throwable> cause) {
        lifecycle.halt(cause);
    }

    /** Resumes scrubbing, so that this replica learns from the storage of the corruption that the host has found. */
    public void scrub() {
        lifecycle.started().ifPresent(node -> node.admin().load().resumeScrubbing());
    }

    /** Takes a snapshot if there are new entries, and compacts the log without keeping trailing entries. */
    public CompletableFuture<SnapshotInfo> compact() {
        return lifecycle.ask(node -> node.snapshots().compact().get());
    }

    // --- requests ---

    @Override
    public CompletableFuture<Applied> propose(byte[] command) {
        return requests.propose(command);
    }

    @Override
    public CompletableFuture<Applied> proposeInTerm(long term, byte[] command) {
        Objects.requireNonNull(command, "command");
        return admission.submit(Proposal.inTerm(term, command.clone()), null);
    }

    @Override
    public SessionChannel sessions() {
        return requests.sessions();
    }

    @Override
    public CompletableFuture<byte[]> query(ReadPolicy policy, long minIndex, byte[] query) {
        return requests.query(policy, minIndex, query);
    }

    @Override
    public CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
        return requests.awaitChange(query, known, maxWait);
    }

    @Override
    public <T> CompletableFuture<T> read(ReadPolicy policy, Supplier<T> query) {
        return read(policy, 0, query);
    }

    @Override
    public <T> CompletableFuture<T> read(ReadPolicy policy, long minIndex, Supplier<T> query) {
        return requests.read(policy, minIndex, query);
    }

    @Override
    public CompletableFuture<Long> readIndex() {
        return new ReadIndexFuture(
                () -> lifecycle.started().orElseThrow().failures().discards(),
                query -> requests.submitRead(ReadPolicy.LINEARIZABLE, 0, (index, _) -> query.apply(index)));
    }

    @Override
    @SuppressWarnings("NullAway") // the only value of Void
    public CompletableFuture<Void> barrier() {
        return requests.submitRead(ReadPolicy.LINEARIZABLE, 0, (_, _) -> null);
    }

    @Override
    public CompletableFuture<Long> awaitApplied(long index) {
        return requests.submitRead(ReadPolicy.LOCAL, index, (_, _) -> index);
    }

    @Override
    public CompletableFuture<StateContents> captureContents(long index) {
        ContentsCapture request = new ContentsCapture(lifecycle.application(), index);
        CompletableFuture<StateContents> read = admission.readExactly(index, request::capture);
        request.closeIfFailed(read);
        return read;
    }

    @Override
    public CompletableFuture<Member> awaitLeader() {
        return lifecycle.ask(node -> node.admin().leaders().await());
    }

    @Override
    public LeadershipListener.Registration onLeadership(LeadershipListener listener, Executor executor) {
        return leadership.add(
                Objects.requireNonNull(listener, "listener"), Objects.requireNonNull(executor, "executor"));
    }

    @Override
    public LeadershipListener.Registration onClusterChange(Consumer<ClusterView> listener, Executor executor) {
        return leadership.follow(
                Objects.requireNonNull(listener, "listener"), Objects.requireNonNull(executor, "executor"));
    }

    @Override
    public CompletableFuture<NodeId> transferLeadership() {
        return lifecycle.ask(node -> node.admin().consensus().transfer(Optional.empty()));
    }

    @Override
    public CompletableFuture<NodeId> transferLeadership(long id) {
        NodeId target = NodeId.of(id);
        return lifecycle.ask(node -> node.admin().consensus().transfer(Optional.of(target)));
    }

    @Override
    public MembershipAdmin membership() {
        TransportChecks checks = new TransportChecks(parts.transport(), parts.config());
        NewAddresses addresses = parts.loader().call(() -> NewAddresses.of(parts.transport()));
        return new NodeMembership(
                change -> lifecycle.ask(node -> node.admin().change(change.adjusted(addresses::respelled))),
                members -> parts.loader()
                        .run(() -> checks.checkChange(status().membership(), members, parts::withOverride)),
                parts.options().selfManaged().map(NodeParts.SelfManaged::policy),
                this::pausePolicy,
                lostHistory -> lifecycle.ask(node -> bootstrap(node, lostHistory)));
    }

    private CompletableFuture<String> bootstrap(RunningNode node, long lostHistory) {
        if (lifecycle.isWitness()) {
            return CompletableFuture.failedFuture(new ChangeRefusedException(
                    ChangeRefusal.NOT_A_VOTER,
                    "cannot bootstrap: node " + parts.self().value() + " is a witness; ask a full replica"));
        }
        return node.admin().askGroupState(coordinator -> coordinator.bootstrap(lostHistory));
    }

    private CompletableFuture<Void> pausePolicy(boolean paused) {
        if (parts.options().selfManaged().isEmpty()) {
            throw new UnsupportedOperationException(
                    "node " + parts.self().value() + " is not self-managed, so it has no membership policy");
        }
        return NodeRequests.map(
                lifecycle.ask(node -> node.admin().askGroupState(coordinator -> coordinator.pausePolicy(paused))),
                _ -> null);
    }

    /** Checks whether a hosted replica may be deleted: see {@link io.balsa.raft.internal.feature.removal.RemovalMonitor#retire}. */
    public CompletableFuture<Boolean> retire() {
        return lifecycle.ask(node -> node.admin().retire());
    }

    /** A source of this node's {@linkplain io.balsa.raft.internal.runtime.consensus.StatusPublisher#latest latest} status. */
    public Supplier<RaftStatus> latestStatus() {
        RunningNode node = lifecycle.running();
        return node == null ? this::status : node.state().status()::latest;
    }

    /** Whether a peer has reported this node's removal. */
    public boolean isObsolete() {
        RunningNode node = lifecycle.running();
        return node != null && node.admin().removal().isObsolete();
    }

    @Override
    public ClientAddresses clientAddresses() {
        return lifecycle.placement().clientAddresses();
    }

    @Override
    public SnapshotAdmin snapshots() {
        return new NodeSnapshots(this, parts.log());
    }

    @Override
    public FeatureAdmin features() {
        return new FeatureAdmin() {
            @Override
            public CompletableFuture<FeatureStatus> status() {
                return lifecycle.ask(node -> node.admin().askGroupState(GroupStateCoordinator::status));
            }

            @Override
            public CompletableFuture<Levels> activate(Levels wanted) {
                Objects.requireNonNull(wanted, "levels");
                return lifecycle.ask(node -> node.admin().askGroupState(coordinator -> coordinator.activate(wanted)));
            }

            @Override
            public CompletableFuture<Void> acceptDivergence() {
                return lifecycle
                        .ask(node -> node.admin().askGroupState(GroupStateCoordinator::acceptDivergence))
                        .thenAccept(_ -> {});
            }
        };
    }

    @Override
    public void preVote(boolean on) {
        lifecycle.requireRunning().admin().consensus().put(new Input.PreVoteSwitched(on));
    }

    @Override
    public void batching(BatchConfig config) {
        // Forwarded proposals must not time out, so the election timeout limits the delay.
        Duration longest = parts.config().electionTimeout();
        if (config.maxDelay().compareTo(longest) > 0) {
            throw new IllegalArgumentException(
                    "maxDelay is " + config.maxDelay() + " but must be at most the election timeout, " + longest);
        }
        lifecycle.requireRunning().admin().consensus().batching(config);
    }

    @Override
    public void pipelining(PipelineConfig config) {
        lifecycle
                .requireRunning()
                .admin()
                .consensus()
                .put(new Input.WindowChanged(CoreTuning.window(
                        config, parts.config(), lifecycle.placement().isShared())));
    }

    // --- inspection ---

    @Override
    public NodeIdentity identity() {
        CurrentCaller.onIdentity(access); // the one call that every wrapper forwards unchanged
        return lifecycle.identity();
    }

    @Override
    public List<MemberStatus> members() {
        return reports.members();
    }

    @Override
    public List<Divergence> divergences() {
        RunningNode node = lifecycle.running();
        return node == null ? List.of() : node.state().divergence().divergences();
    }

    @Override
    public RaftMetrics metrics() {
        return reports.metrics();
    }

    /** Adds this replica's durations to those of its host. */
    public void reportTo(Durations host) {
        meter.reportTo(host);
    }

    @Override
    public RaftHealth health() {
        return parts.loader().call(reports::health);
    }

    @Override
    public EventEmitter events() {
        return parts.events();
    }

    @Override
    public Optional<Levels> levels() {
        RunningNode node = lifecycle.running();
        return node == null || (node.history().headerWriter().historyId().isEmpty() && status().commitIndex() == 0)
                ? Optional.empty()
                : node.history().headerWriter().levels();
    }

    @Override
    public Optional<String> historyId() {
        RunningNode node = lifecycle.running();
        return node == null ? Optional.empty() : node.history().headerWriter().historyId();
    }

    @Override
    public RaftStatus status() {
        return lifecycle.status();
    }
}
