package io.balsa.raft.internal.host;

import io.balsa.raft.ClientAddresses;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Load;
import io.balsa.raft.internal.node.NodeRuntime;
import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.AgentGroup;
import io.balsa.raft.internal.runtime.agent.AgentScheduler;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.QueryThreads;
import io.balsa.raft.internal.runtime.agent.TurnLength;
import io.balsa.raft.internal.shared.io.EarlyCompaction;
import io.balsa.raft.internal.shared.io.StagedCreation;
import io.balsa.raft.internal.shared.support.SessionQueues;
import io.balsa.raft.storage.Storage;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects one replica to its host's threads, limits and beats, from its start until it is closed. Thread-safe. */
final class HostedGroup implements Hosting {

    final int id;
    final NodeRuntime node;
    boolean missedTurn; // guarded by ElectionThrottle
    private final HostResources host;
    private final GroupRegistry registry;
    private final GroupTransport transport;
    private final Storage storage;
    private final Budgets budgets;
    private final AtomicBoolean awake = new AtomicBoolean();
    private final AtomicInteger runningAgents = new AtomicInteger();
    private @Nullable Lifecycle lifecycle; // shared by the agents, which one thread starts
    private volatile Supplier<RaftStatus> latestStatus;
    private volatile Runnable wake = () -> {};
    private volatile @Nullable AgentPool ownPool;
    private volatile @Nullable AgentGroup ownThread;
    private volatile @Nullable Map<NodeId, Signal> signals;
    private volatile Optional<Set<NodeId>> quiescentWith = Optional.empty();
    private volatile boolean turn;
    /** Without a leader no peer's signal is urgent, so it waits for the turn. That saves thousands of cycles when a peer starts. */
    private volatile boolean awaitsTurn;

    private volatile boolean halted;
    private volatile boolean closedByHost;

    HostedGroup(int id, Membership initial, HostResources host, GroupRegistry registry) {
        this.id = id;
        this.host = host;
        this.registry = registry;
        budgets = host.budgets().share();
        storage = host.parts().storage().group(id);
        transport = new GroupTransport(this, host.network(), host.parts().self());
        NodeEnvironment shared = host.environment();
        NodeEnvironment environment = new NodeEnvironment(
                shared.clock(),
                new SplittableRandom(shared.random().nextLong()),
                new Scheduler(),
                shared.probe(),
                Optional.of(this));
        node = host.parts().replicas().build(id, initial, storage, transport, environment);
        if (storage instanceof EarlyCompaction compaction) {
            compaction.compactEarlyIf(this::isIdleOnAllMembers);
        }
        latestStatus = node::status;
        node.reportTo(host.totals().durations());
    }

    void start(Levels levels) {
        node.start(levels);
        latestStatus = node.latestStatus();
    }

    /** Like the node's status, but its indexes may be old. It touches far less memory, which counts in a pass over all groups. */
    RaftStatus latestStatus() {
        return latestStatus.get();
    }

    /** A replica that wants a turn is still a member. */
    boolean isObsolete() {
        return !awaitsTurn && node.isObsolete();
    }

    @Override
    public void claim(StateMachine machine) {
        if (registry.machines.claim(id, machine)) {
            host.parts()
                    .log()
                    .warn(
                            "group {} shares its {} with another group, which is correct only if it has no state; otherwise create a new state machine for each group",
                            id,
                            machine.getClass().getName());
        }
    }

    @Override
    public boolean sharesStateMachine() {
        return registry.machines.isShared(id);
    }

    @Override
    public void onSpaceNeeded() {
        host.parts().storage().onSpaceNeeded();
    }

    /** Stages the store of a new replica, and returns whether that was possible. */
    boolean stageStore(Levels levels) {
        return storage instanceof StagedCreation staging && node.stageStore(levels, staging::stage);
    }

    // --- threads ---

    private final class Scheduler implements AgentScheduler {

        @Override
        public Handle start(Agent agent, FailureHandler onFailure) {
            return schedule(agent, onFailure);
        }

        @Override
        public Optional<QueryThreads> queryThreads() {
            return host.environment().scheduler().queryThreads();
        }
    }

    private AgentScheduler.Handle schedule(Agent agent, AgentScheduler.FailureHandler onFailure) {
        AgentPool pool = host.workers().poolOf(agent);
        if (agent.name().equals("apply")
                && host.parts().limits().dedicatedApplyThread().test(id)) {
            pool = new AgentPool("apply-group-" + id, 1, host.environment().clock());
            AgentGroup thread = new AgentGroup(host.environment().clock(), pool.workers());
            thread.run(host.environment().scheduler(), new Lifecycle(onFailure), _ -> {});
            host.workers().dedicated.add(pool);
            ownPool = pool;
            ownThread = thread;
        }
        runningAgents.incrementAndGet();
        if (lifecycle == null || !lifecycle.replica.equals(onFailure)) {
            lifecycle = new Lifecycle(onFailure);
        }
        PooledAgent handle = pool.add(agent, lifecycle);
        if (agent.name().equals("consensus")) {

            countAwake(true);
        }
        return handle;
    }

    private final class Lifecycle implements PooledAgent.Owner {

        private final AgentScheduler.FailureHandler replica;

        Lifecycle(AgentScheduler.FailureHandler replica) {
            this.replica = replica;
        }

        @Override
        public void onFailure(Agent agent, Throwable failure) {
            replica.onFailure(agent, failure);
            transport.disconnect();
            registry.onFailure(HostedGroup.this);
        }

        @Override
        public void onEnded(Agent agent) {
            if (agent.name().equals("consensus")) {
                leaveConsensus();
            }
            if (runningAgents.decrementAndGet() == 0) {
                registry.wake();
            }
        }

        /** The replica's watchdog runs only while it is awake. */
        @Override
        public void onSlow() {
            onSignal(host.parts().self(), Signal.WAKE);
        }

        @Override
        public boolean mayWait() {
            return !closedByHost;
        }
    }

    /** Does not wait until the replica is closed, which a blocked state machine can delay by the close timeout. */
    private void leaveConsensus() {
        transport.disconnect();
        countAwake(false);
        host.elections().release(this);
        host.transfers().release(id);
    }

    /** Stops the agents without waiting. */
    void halt(Optional<Throwable> cause) {
        halted = true;
        node.halt(cause);
    }

    /** Closes the node after {@link #halt}, once the host has waited for its listeners and agents. */
    void closeWithoutWaiting() {
        closedByHost = true;
        node.closeAfterListeners();
    }

    /** Waits for a dedicated apply thread, after {@link #halt}. */
    void stopOwnThread(long nanos) {
        AgentGroup thread = ownThread;
        if (thread != null) {
            thread.stopInOrder(nanos);
        }
    }

    /** The node leaves its storage open if an agent was still blocked when it closed. */
    void closeStorage() {
        storage.close();
    }

    boolean hasEnded() {
        return runningAgents.get() == 0;
    }

    boolean isRunning() {
        return !halted && transport.isConnected();
    }

    /** Returns the replica's memory and thread, when it is closed. */
    void release() {
        budgets.detach();
        AgentGroup thread = ownThread;
        if (thread != null) {
            host.workers().dedicated.remove(ownPool);
            thread.stop();
        }
    }

    @Override
    public void whenChanged(Runnable action) {
        wake = action;
    }

    @Override
    public SessionQueues sessionQueues() {
        return host.totals().sessionQueues();
    }

    @Override
    public TurnLength applyTurns() {
        return host.workers().applyTurns;
    }

    @Override
    public LongAdder appliedEntries() {
        return host.totals().applied();
    }

    // --- quiescence ---

    void onSignal(NodeId peer, Signal signal) {
        synchronized (this) {
            Map<NodeId, Signal> queued = signals == null ? new TreeMap<>() : signals;
            queued.merge(peer, signal, HostedGroup::latest);
            signals = queued;
        }
        if (!awaitsTurn || peer.equals(host.parts().self())) {
            wake.run();
        }
    }

    /** A follower may wake right after it has agreed to quiesce. If the two signals swap places, the leader must still wake. */
    static Signal latest(Signal queued, Signal next) {
        return queued.kind() == Signal.Kind.WAKE && next.kind() == Signal.Kind.ACKNOWLEDGE ? queued : next;
    }

    @Override
    public boolean hasSignals() {
        return signals != null;
    }

    @Override
    public Map<NodeId, Signal> takeSignals() {
        Map<NodeId, Signal> taken = signals;
        if (taken == null) {
            return Map.of();
        }
        synchronized (this) {
            signals = null;
        }
        return taken;
    }

    @Override
    public void signal(NodeId peer, Signal signal) {
        host.network().liveness.signal(peer, id, signal);
        if (!transport.isConnected()) {
            wakePeers(); // the last cycle of a failed replica must not leave its peers quiescent
        }
    }

    @Override
    public void wakePeers() {
        host.network().liveness.wakePeers(id);
    }

    @Override
    public boolean isLive(NodeId peer) {
        return host.network().liveness.isLive(peer);
    }

    @Override
    public long silentNanos(NodeId peer) {
        return host.network().liveness.silentNanos(peer);
    }

    @Override
    public boolean isOverloaded() {
        return host.workers().isOverloaded() || host.network().liveness.isAnyPeerOverloaded();
    }

    @Override
    public boolean isCrowded() {
        return host.workers().isCrowded();
    }

    @Override
    public boolean isDraining() {
        return host.draining().get();
    }

    private void countAwake(boolean now) {
        if (awake.compareAndSet(!now, now)) {
            host.workers().awakeReplicas.addAndGet(now ? 1 : -1);
        }
    }

    @Override
    public void onQuiescence(Optional<Set<NodeId>> peers) {
        quiescentWith = peers;
        countAwake(peers.isEmpty());
    }

    /** A follower does not know the other followers' logs. Its leader quiesces only with the live hosts that have the whole log. */
    private boolean isIdleOnAllMembers() {
        Optional<Set<NodeId>> peers = quiescentWith;
        if (peers.isEmpty()) {
            return false;
        }
        RaftStatus status = node.status();
        return status.membership().members().keySet().stream()
                .filter(member -> !member.equals(status.identity().node()))
                .allMatch(member -> status.isLeader() ? peers.get().contains(member) : isLive(member));
    }

    boolean isQuiescent() {
        return quiescentWith.isPresent();
    }

    @Override
    public Optional<Duration> quiescentContact(NodeId peer) {
        return quiescentWith.filter(peers -> peers.contains(peer)).map(_ -> Duration.ofNanos(silentNanos(peer)));
    }

    @Override
    public ClientAddresses clientAddresses() {
        return host.network().clients;
    }

    // --- limits ---

    @Override
    public Budgets budgets() {
        return budgets;
    }

    void setTurn(boolean granted) {
        turn = granted;
        wake.run();
    }

    /** Needs no wake-up, because only the replica's own cycle or its end gives a turn back. */
    void onTurnReleased() {
        turn = false;
    }

    @Override
    public boolean mayCampaign() {
        return turn;
    }

    @Override
    public void wantsElection(boolean wanted) {
        awaitsTurn = wanted;
        if (wanted) {
            host.elections().request(this);
        } else {
            host.elections().release(this);
            if (hasSignals()) {
                wake.run();
            }
        }
    }

    /** Whether this host should campaign before the other voters. */
    boolean isFirstChoice() {
        return firstChoice().equals(host.parts().self());
    }

    NodeId firstChoice() {
        return ElectionThrottle.firstChoice(id, latestStatus().membership());
    }

    @Override
    public void onFirstVote(NodeId peer) {
        if (peer.equals(firstChoice())) {
            host.elections().onElectedAsFirstChoice(peer);
        }
    }

    /** Whether the replica has yet to take part in an election. */
    boolean isNew() {
        return latestStatus().term() == 0;
    }

    @Override
    public void whenMaySend(Load.Chunk chunk, Runnable send) {
        host.transfers().request(id, chunk, send);
    }

    @Override
    public void retainChunks(NodeId follower, int count) {
        host.transfers().retain(id, follower, count);
    }

    @Override
    public void beforeCommitRecordSync(Runnable write) {
        host.commitRecords().put(write);
    }

    @Override
    public Optional<String> stall() {
        return ownPool == null ? host.workers().stall() : Optional.empty();
    }

    @Override
    public boolean isDiskStalled() {
        return host.workers().isDiskStalled();
    }
}
