package io.balsa.raft.testkit.host;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.internal.node.NodeRuntime;
import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.AgentScheduler;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.agent.QueryThreads;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.ForwardingStorage;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.load.Reader;
import io.balsa.raft.testkit.oracle.ServerEvents;
import io.balsa.raft.testkit.oracle.TimeEntries;
import io.balsa.raft.testkit.oracle.TimePace;
import io.balsa.raft.testkit.plan.Trait;
import io.balsa.raft.testkit.workload.Timers;
import io.balsa.raft.testkit.world.MachineAdapter;
import io.balsa.raft.testkit.world.SimulatedCheckpoints;
import io.balsa.raft.testkit.world.SimulatedDatabase;
import io.balsa.raft.testkit.world.SimulatedQueryThreads;
import io.balsa.raft.testkit.world.SimulatedViews;
import io.balsa.raft.testkit.world.StoredEntries;
import io.balsa.raft.testkit.world.Trace;
import io.balsa.raft.transport.Transport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One incarnation of a group's replica on a simulated host. It reports to the group's oracle. */
final class SimulatedReplica implements Probe {

    /** A failure that the simulator injected. */
    private static final class InjectedFailure extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final SimulatedHost host;
    final NodeRuntime node;
    final Reader reader;
    final BlockingPoint syncBlockingPoint = new BlockingPoint();
    final BlockingPoint applyBlockingPoint = new BlockingPoint();
    final BlockingPoint cycleBlockingPoint = new BlockingPoint(); // after the consensus agent has read the clock
    final BlockingPoint commitBlockingPoint = new BlockingPoint(); // after a leader has sent a higher commit index
    final BlockingPoint timeoutNowBlockingPoint = new BlockingPoint(); // after it has sent TimeoutNow
    private final HostCluster cluster;
    private final SimulatedGroup group;
    private final ServerEvents oracle;
    private final NodeId id;
    private final NodeEnvironment environment;
    private final CounterMachine machine;
    private final Optional<Timers> timers;
    private final TimePace pace = new TimePace();
    private final Optional<SimulatedDatabase.Connection> database;
    private boolean running;
    private boolean hasStepped;
    private boolean quiescent;
    private boolean failing;
    private CheckedListener listener;
    private LeadershipListener.Registration registration;
    private @Nullable Runnable onActivation;
    private long publishedSnapshots;
    private long sentMessages;
    private long roundNanos; // when this replica last sent a heartbeat
    private long highestApplied;
    private long commitIndex;
    private boolean sendsCommit; // the Ready that is being dispatched raises a leader's commit index
    private boolean hasSoleVoterMembership;
    private boolean soleVoterInSnapshot; // in the newest snapshot; before the first, in the initial membership
    private boolean soleVoterInPreviousSnapshot; // false until the replica has published a snapshot

    SimulatedReplica(
            SimulatedHost host,
            SimulatedGroup group,
            Membership initial,
            Storage storage,
            Transport transport,
            NodeEnvironment environment) {
        this.host = host;
        this.group = group;
        this.environment = environment;
        cluster = host.cluster;
        oracle = group.events();
        id = host.member.id();
        machine = new CounterMachine(group, applyBlockingPoint);
        timers = group.application.has(Trait.TIMED)
                ? Optional.of(new Timers(
                        machine,
                        group.oracle.time(),
                        cluster.world::nowNanos,
                        cluster.plan.driftPpm(),
                        cluster.coverage))
                : Optional.empty();
        StateMachine outermost = timers.isPresent() ? timers.get() : machine;
        boolean durable = group.application.has(Trait.DURABLE);
        database = durable ? Optional.of(host.database(group).connect(outermost)) : Optional.empty();
        NodeParts parts = new NodeParts(
                NodeIdentity.groupName(SimulatedHost.CLUSTER, group.id),
                id,
                initial,
                adapt(outermost),
                new ObservedStorage(storage),
                group.informedStores.watch(transport),
                cluster.plan.config(),
                Runnable::run,
                new EventEmitter(id),
                options(/* rebuild= */ durable && host.database(group).contents.takeRebuildRequest()));
        node = new NodeRuntime(
                parts,
                new NodeEnvironment(
                                environment.clock(),
                                new Draws(environment.random().nextLong()),
                                new Scheduler(),
                                environment.probe(),
                                environment.hosting())
                        .withProbe(this),
                group.application.levels());
        reader = new Reader(group.forReader(), node, queryThreads(), cluster.readerDraws);
        listener = new CheckedListener(this);
        registration = register(listener);
    }

    /** Empty unless the group's state machine has views. */
    private Optional<SimulatedQueryThreads> queryThreads() {
        return host.queryThreads().filter(threads -> group.application.has(Trait.VIEWS));
    }

    private NodeParts.Options options(boolean rebuild) {
        return new NodeParts.Options(/* counts= */ true, Map.of(), List.of(), rebuild, SimulatedGroup.SESSION_LIMITS)
                .withExplicitBootstrap(group.explicitBootstrap);
    }

    private StateMachine adapt(StateMachine outermost) {
        Optional<SimulatedCheckpoints> checkpoints =
                group.application.has(Trait.FILE_SNAPSHOTS) ? Optional.of(host.checkpoints(group)) : Optional.empty();
        MachineAdapter adapter = new MachineAdapter(
                outermost,
                host::spendTimeOn,
                () -> oracle.onCaptured(id),
                database,
                checkpoints,
                queryThreads().map(threads -> new SimulatedViews(cluster.world, threads, cluster.coverage)),
                cluster.coverage);
        return group.application.has(Trait.BATCH_APPLY) ? adapter.batched() : adapter.unbatched();
    }

    private LeadershipListener.Registration register(CheckedListener added) {
        group.application.watch(added);
        return node.onLeadership(added, host.listenerExecutor());
    }

    /** Removes the leadership listener and adds another, whatever the replica's current role. */
    void replaceListener() {
        listener.onRemoved();
        registration.close();
        listener = new CheckedListener(this);
        registration = register(listener);
    }

    boolean listenerMatchesRole() {
        return listener.matchesRole();
    }

    /**
     * Runs the action when this replica next appends an entry that activates a feature level, before it sends the
     * entry.
     */
    CompletableFuture<Void> onNextActivation(Runnable action) {
        return CompletableFuture.runAsync(action, task -> onActivation = task);
    }

    private final class Scheduler implements AgentScheduler {

        @Override
        public Handle start(Agent agent, FailureHandler onFailure) {
            return schedule(agent, onFailure);
        }

        @Override
        public Optional<QueryThreads> queryThreads() {
            return environment.scheduler().queryThreads();
        }
    }

    private AgentScheduler.Handle schedule(Agent agent, AgentScheduler.FailureHandler handler) {
        return environment.scheduler().start(agent, (failed, cause) -> {
            running = false;
            if (cause instanceof InjectedFailure) {
                cluster.coverage.count(HostCounter.REPLICAS_FAILED);
            } else {
                host.onFailure(this, cause);
            }
            handler.onFailure(failed, cause);
        });
    }

    /** Makes the consensus agent throw, without any message that would wake the peers. */
    void fail() {
        cluster.world.log(this, () -> "fails");
        failing = true;
        running = false;
        node.batching(cluster.plan.config().batching()); // changes nothing, but makes the agent run a step
    }

    boolean isRunning() {
        return running;
    }

    boolean hasElectionTurn() {
        return environment.hosting().orElseThrow().mayCampaign();
    }

    boolean considersLive(SimulatedHost peer) {
        return environment.hosting().orElseThrow().isLive(peer.member.id());
    }

    boolean votesWithCurrentStore() {
        Membership membership = node.status().membership();
        return membership.isVoter(id)
                && membership.storeOf(id) == node.identity().storeId();
    }

    boolean isQuiescentUnder(RaftStatus leader) {
        RaftStatus own = node.status();
        return quiescent && own.term() == leader.term() && own.appliedIndex() == leader.lastIndex();
    }

    boolean isQuiescent() {
        return quiescent;
    }

    boolean isRemovedAndQuiescent() {
        return quiescent && node.health().has(RaftHealth.Kind.NO_MEMBER);
    }

    long count() {
        return machine.count();
    }

    boolean hasDeadline() {
        return timers.filter(own -> own.nextDeadline() != Timers.NO_DEADLINE).isPresent();
    }

    int level() {
        return machine.level();
    }

    boolean isUnderRepair() {
        return oracle.isUnderRepair(id);
    }

    /**
     * Whether its snapshot or log has a membership in which it is the only voter. If it lost the later entries, it
     * would believe that it is still the only voter.
     */
    boolean hasSoleVoterMembership() {
        return hasSoleVoterMembership;
    }

    /** Whether it is the only voter in the snapshot before its newest, to which a restart would fall back. */
    boolean isSoleVoterInPreviousSnapshot() {
        return soleVoterInPreviousSnapshot;
    }

    /** How many snapshots it has taken or received. */
    long publishedSnapshots() {
        return publishedSnapshots;
    }

    long sentMessages() {
        return sentMessages;
    }

    @Override
    public void onStep(RaftCore core, Input input) {
        if (failing) {
            throw new InjectedFailure();
        }
        hasStepped = true;
        if (input instanceof Input.TimePassed time) {
            countSkippedRound(core, time.nowNanos());
            cycleBlockingPoint.reach();
            if (environment.clock().nanoTime() != time.nowNanos()) {
                oracle.onPausedInCycle(id, environment.clock().nanoTime());
            }
        }
        pace.onStep(core, input, environment.clock().nanoTime());
        oracle.onStep(id, core, input);
        cluster.oversize.onStep(input, host.isDiskFull());
        switch (input) {
            case Input.FromHost fromHost -> {
                cluster.world.log(this, input::toString);
                onFromHost(fromHost);
            }
            case Input.Received received -> cluster.world.log(Trace.MessageEvent.DELIVERED, received.message());
            case Input.ReadRequested _ -> reader.onCoreRead();
            default -> {}
        }
    }

    private void countSkippedRound(RaftCore core, long nowNanos) {
        if (core.maySkipRounds()
                && nowNanos - roundNanos > core.heartbeatIntervalNanos()
                && core.nextDeadlineNanos() - nowNanos > 0) {
            roundNanos = nowNanos;
            cluster.coverage.count(HostCounter.SKIPPED_ROUNDS);
        }
    }

    private void onFromHost(Input.FromHost input) {
        if (input instanceof Input.SpaceNeeded) {
            cluster.coverage.count(HostCounter.COMPACTIONS);
        } else if (input instanceof Input.Crowded load && load.crowded()) {
            cluster.coverage.count(HostCounter.CROWDED);
        } else if (input instanceof Input.ElectionsAllowed turn) {
            if (turn.allowed()) {
                host.onElectionTurn();
            }
        } else if (input instanceof Input.Quiesced || input instanceof Input.Resumed) {
            quiescent = input instanceof Input.Quiesced;
            cluster.coverage.count(quiescent ? HostCounter.QUIESCED : HostCounter.RESUMED);
        }
    }

    @Override
    public void onReady(RaftCore core, Ready ready) {
        cluster.world.addToHash(ready.term() * 31 + ready.commitIndex());
        for (CoreEvent coreEvent : ready.coreEvents()) {
            cluster.world.log(this, coreEvent::toString);
            if (coreEvent instanceof CoreEvent.RoleChanged change && change.role() == RaftRole.LEADER) {
                cluster.coverage.count(Counter.ELECTIONS_WON);
            }
        }
        oracle.onReady(id, core, ready);
        sendsCommit = ready.role() == RaftRole.LEADER && ready.commitIndex() > commitIndex;
        commitIndex = ready.commitIndex();
        if (ready.entries().stream().anyMatch(run -> TimeEntries.isActivation(run, run.lastIndex()))) {
            beforeStateChange();
            Runnable action = onActivation;
            onActivation = null;
            if (action != null) {
                action.run();
            }
        }
    }

    /** The replica is about to replace or migrate its state. */
    void beforeStateChange() {
        if (hasStepped && running) {
            reader.beforeStateChange();
        }
    }

    @Override
    public void onDispatched(Ready ready) {
        sendsCommit = false;
    }

    @Override
    public void onSent(Message message) {
        long beforeNanos = environment.clock().nanoTime();
        if (message instanceof TimeoutNow) {
            timeoutNowBlockingPoint.reach();
        } else if (sendsCommit) {
            commitBlockingPoint.reach();
        }
        if (environment.clock().nanoTime() != beforeNanos) {
            oracle.onPausedInCycle(id, environment.clock().nanoTime());
        }
    }

    @Override
    public void onSend(Message message) {
        sentMessages++;
        if (message instanceof Heartbeat) {
            roundNanos = environment.clock().nanoTime();
        }
        oracle.onSent(message);
    }

    @Override
    public void onDurable(long number) {
        oracle.onDurable(id, number);
    }

    @Override
    public void onApplied(EntryRun run, long index, byte[] result) {
        oracle.onApplied(id, run, index, result);
        cluster.oversize.onApplied(run, database.isPresent());
        group.application.onApplied(run, index, result);
        if (index > highestApplied) { // a rebuild applies entries again
            highestApplied = index;
            listener.onApplied(run.term());
        }
    }

    @Override
    public void onThrown(long index, Throwable thrown) {
        cluster.fail(this, thrown);
    }

    @Override
    public void onCleared() {
        oracle.onCleared(id);
    }

    @Override
    public void onApplying(EntryRun run, long firstIndex, long lastIndex) {
        if (run.kind() != EntryKind.COMMAND && run.kind() != EntryKind.SESSION) {
            for (long index = firstIndex; index <= lastIndex; index++) {
                group.application.onApplied(run, index, new byte[0]);
            }
        }
    }

    @Override
    public void onAllApplied(EntryRun run, long firstIndex, long lastIndex) {
        database.ifPresent(open -> open.requireIdle(/* action= */ "returns results from"));
        reader.onApplied();
    }

    @Override
    public void onResumed(LogPosition last) { // from its database, at startup; unrelated to Input.Resumed
        cluster.world.log(this, () -> "resumes its database after " + last);
        cluster.coverage.count(HostCounter.DATABASES_RESUMED);
        highestApplied = last.index();
        oracle.onResumed(id, last);
    }

    @Override
    public void onSnapshot(SnapshotStage stage, SnapshotInfo snapshot) {
        switch (stage) {
            case TAKEN -> onSnapshotTaken(snapshot);
            case RECEIVED -> onSnapshotReceived(snapshot);
            case RESTORING -> {}
            case RESTORED -> onRestored(snapshot);
        }
    }

    private void onSnapshotTaken(SnapshotInfo snapshot) {
        cluster.world.log(this, () -> "has taken a " + snapshot);
        cluster.coverage.count(Counter.SNAPSHOTS_TAKEN);
        onPublished(snapshot);
        oracle.onSnapshotTaken(id, snapshot);
    }

    private void onSnapshotReceived(SnapshotInfo snapshot) {
        if (snapshot.sizeBytes() > GroupApplication.SMALL_SNAPSHOT_BYTES) {
            cluster.coverage.count(HostCounter.LARGE_SNAPSHOTS);
        }
        onPublished(snapshot);
        oracle.onSnapshotReceived(id, snapshot);
        beforeStateChange();
    }

    private void onPublished(SnapshotInfo snapshot) {
        publishedSnapshots++;
        soleVoterInPreviousSnapshot = soleVoterInSnapshot;
        soleVoterInSnapshot = isSoleVoterIn(snapshot.membership());
        hasSoleVoterMembership = soleVoterInSnapshot;
    }

    private boolean isSoleVoterIn(Membership membership) {
        return membership.voters().stream().allMatch(id::equals);
    }

    private void onRestored(SnapshotInfo snapshot) {
        highestApplied = Math.max(highestApplied, snapshot.index());
        oracle.onRestored(id, snapshot);
    }

    @Override
    public void onLeaseRead(long index) {
        cluster.coverage.count(HostCounter.LEASE_READS);
        oracle.onLeaseRead(id, index);
        oracle.onLeaseUsed(id, environment.clock().nanoTime());
    }

    String describe() {
        RaftStatus status = node.status();
        return host + ": " + (quiescent ? "quiescent " : "") + status.role() + " in term " + status.term()
                + ", applied " + status.appliedIndex() + " of " + status.lastIndex()
                + (isUnderRepair() ? ", under repair" : "");
    }

    @Override
    public String toString() {
        return group + " on " + host;
    }

    private final class ObservedStorage extends ForwardingStorage {

        ObservedStorage(Storage storage) {
            super(storage);
        }

        @Override
        public StoredState open(NodeIdentity identity, Membership initial) {
            try {
                StoredState found = super.open(identity, initial);
                oracle.onStart(id, found, StoredEntries.of(this, found));
                host.onOpened(group, found.identity().storeId());
                running = true;
                soleVoterInSnapshot = isSoleVoterIn(
                        found.snapshot().map(SnapshotInfo::membership).orElse(found.initialMembership()));
                hasSoleVoterMembership = soleVoterInSnapshot
                        || found.memberships().stream()
                                .anyMatch(entry -> isSoleVoterIn(Membership.decode(entry.data())));
                if (oracle.isUnderRepair(id)) {
                    cluster.coverage.count(HostCounter.REPAIRS);
                }
                return found;
            } catch (RuntimeException | AssertionError e) {
                host.onFailure(SimulatedReplica.this, e);
                throw e;
            }
        }

        @Override
        public CommitRecord commitRecord() {
            CommitRecord record = super.commitRecord();
            oracle.onCommitRecordRead(id, record);
            return record;
        }

        @Override
        public void writeCommitRecord(CommitRecord record) {
            oracle.onCommitRecordWritten(id, record);
            super.writeCommitRecord(record);
        }

        @Override
        public void sync() {
            syncBlockingPoint.reach();
            super.sync();
        }

        @Override
        public void close() {
            running = false;
            oracle.onCrash(id);
            super.close();
        }
    }
}
