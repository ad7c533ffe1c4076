package io.balsa.raft.internal.host;

import io.balsa.raft.ClientAddresses;
import io.balsa.raft.GroupResults;
import io.balsa.raft.HostStatus;
import io.balsa.raft.Levels;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.node.NodeRuntime;
import io.balsa.raft.internal.node.Termination;
import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.AgentGroup;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Startup;
import io.balsa.raft.internal.runtime.health.HealthCheck;
import io.balsa.raft.internal.runtime.health.NewAddresses;
import io.balsa.raft.internal.shared.access.Profile;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.internal.shared.support.CurrentCaller;
import io.balsa.raft.internal.shared.version.Release;
import io.balsa.raft.transport.TransportException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link RaftHost}: owns the shared parts and their lifecycle. Each group is a {@code NodeRuntime}. */
public final class HostRuntime implements RaftHost {

    /** An echo takes up to two beats, so they must be much more frequent than the election timeout. */
    private static final int BEATS_PER_TIMEOUT = 10;

    private final ContextLoader loader = ContextLoader.current();
    private final HostParts parts;
    private final HostResources shared;
    private final Profile profile;
    private final GroupRegistry groups;
    private final StorageMaintenance maintenance;
    private final LeaderBalancer balancer;
    private final AgentGroup workers;
    private final AgentGroup control;
    private final Termination terminated = new Termination();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final Startup startup = new Startup("host");
    private final Object lifecycle = new Object();
    private volatile NodeIdentity identity;
    private volatile @Nullable Membership lastValid; // most new groups have the members of the previous one
    private boolean closed;

    /** A host that does nothing before {@link #start}. */
    public HostRuntime(HostParts parts, NodeEnvironment environment) {
        this.parts = parts;
        identity = new NodeIdentity(parts.cluster(), parts.self(), 0);
        shared = HostResources.of(parts, environment);
        profile = new Profile(
                parts.config().maxCommandBytes(),
                parts.config().maxQueueDelay(),
                shared.totals().durations());
        groups = new GroupRegistry(shared);
        maintenance = new StorageMaintenance(shared, groups, this::onFailure);
        balancer = new LeaderBalancer(shared, groups);
        workers = new AgentGroup(environment.clock(), shared.workers().agents());
        control = new AgentGroup(
                environment.clock(), List.of(new PeriodicAgent("beat", environment.clock(), this::beat), groups));
    }

    // --- lifecycle ---

    @Override
    public void start() {
        loader.run(() -> startup.run(this::open, this::close));
    }

    private void open() {
        synchronized (lifecycle) {
            try {
                NodeEnvironment environment = shared.environment();
                parts.transport().bind();
                identity = parts.storage()
                        .open(new NodeIdentity(
                                parts.cluster(),
                                parts.self(),
                                environment.random().nextLong()));
                parts.transport().start(identity, shared.network().clients.inFrontOf(shared.network()));
                workers.run(environment.scheduler(), this::onFailure, _ -> {});
                groups.openStored();
                maintenance.start();
                control.run(environment.scheduler(), this::onFailure, _ -> {});
                parts.log()
                        .info(
                                "started {} groups with {}, on Balsa {}",
                                groups.opened().size(),
                                parts.config(),
                                Release.name());
                Optional.ofNullable(failure.get()).ifPresent(this::stopAfter); // a worker failed meanwhile
            } catch (Throwable e) {
                failure.compareAndSet(null, e);
                close();
                throw e;
            }
        }
    }

    private long beat() {
        parts.transport().failure().ifPresent(cause -> {
            throw new TransportException("the transport has failed: " + cause);
        });
        boolean working = shared.workers().sample(shared.environment().clock().nanoTime(), this::onFailure);
        shared.network()
                .beat(new Liveness.Condition(
                        working && failure.get() == null,
                        shared.draining().get(),
                        shared.workers().isOverloaded()));
        shared.elections()
                .tick(shared.workers().isOverloaded()
                        || shared.network().liveness.isAnyPeerOverloaded());
        shared.transfers().tick();
        balancer.tick();
        groups.startBatchBehindSlowFactory();
        return parts.config().electionTimeout().toNanos() / BEATS_PER_TIMEOUT;
    }

    /** A failure of a shared part stops all groups. */
    private void onFailure(Agent agent, Throwable cause) {
        if (failure.compareAndSet(null, cause)) {
            parts.log().error("the host has stopped because its {} agent failed", agent.name(), cause);
        }
        stopAfter(Objects.requireNonNull(failure.get()));
    }

    private void stopAfter(Throwable cause) {
        groups.refuse(new NodeStoppedException("the host has stopped after a failure: " + cause, cause));
        balancer.failIfStopped();
        maintenance.stop();
        for (HostedGroup group : groups.opened()) {
            group.halt(Optional.of(cause));
            groups.onFailure(group);
        }
        terminated.complete(Optional.of(cause));
    }

    @Override
    public void close() {
        loader.run(this::end);
    }

    private void end() {
        boolean startEnded = startup.awaitBeforeClose(parts.config().closeTimeout());
        stopListeners();
        if (!startEnded) {
            parts.log().warn("is still starting, and will close when start() returns");
            groups.opened().forEach(group -> group.halt(Optional.empty()));
            return;
        }
        synchronized (lifecycle) {
            if (!closed) {
                closed = true;
                drainOnClose();
                recordTimeOnClose();
                awaitVerdictsOnClose();
                stop();
            }
        }
        terminated.complete(Optional.ofNullable(failure.get()));
    }

    /** Leader-only work stops before a successor starts its own. All groups share half of the close timeout. */
    private void stopListeners() {
        Clock clock = shared.environment().clock();
        long deadline = clock.nanoTime() + parts.config().closeTimeout().toNanos() / 2;
        List<HostedGroup> all = List.copyOf(groups.opened());
        for (HostedGroup group : all) {
            var _ = group.node.stopListeners();
        }
        all.forEach(group -> group.node.awaitListeners(deadline - clock.nanoTime()));
    }

    private void drainOnClose() {
        if (!parts.config().transferOnClose() || groups.refusal().isPresent()) {
            return;
        }
        long deadlineNanos = shared.environment().clock().nanoTime()
                + parts.config().closeTimeout().toNanos() / 2;
        CompletableFuture<Void> own = onAllGroups(NodeRuntime::finishOwnCommands);
        await("transfer all leaderships", drain(), deadlineNanos);
        CompletableFuture<Void> peers = onAllGroups(NodeRuntime::finishPeersCommands);
        await("finish the forwarded commands", CompletableFuture.allOf(own, peers), deadlineNanos);
    }

    /** The groups that this host still leads share one short wait (ADR 183). */
    private void recordTimeOnClose() {
        CompletableFuture<Void> recorded = onAllGroups(NodeRuntime::finishLogTime);
        if (shared.environment().scheduler().runsInBackground()) {
            long nowNanos = shared.environment().clock().nanoTime();
            await("record the log time", recorded, nowNanos + NodeRuntime.logTimeWaitNanos(parts.config()));
        }
    }

    private void awaitVerdictsOnClose() {
        CompletableFuture<Void> finished = onAllGroups(NodeRuntime::finishVerdicts);
        if (shared.environment().scheduler().runsInBackground()) {
            long nowNanos = shared.environment().clock().nanoTime();
            await(
                    "wait for verdicts",
                    finished,
                    nowNanos + parts.config().closeTimeout().toNanos() / 2);
        }
    }

    private CompletableFuture<Void> onAllGroups(Function<NodeRuntime, CompletableFuture<Void>> step) {
        return CompletableFuture.allOf(
                groups.opened().stream().map(group -> step.apply(group.node)).toArray(CompletableFuture<?>[]::new));
    }

    private void await(String step, CompletableFuture<?> future, long deadlineNanos) {
        try {
            future.get(deadlineNanos - shared.environment().clock().nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            parts.log().info("could not {}: {}", step, e.toString());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void stop() {
        Clock clock = shared.environment().clock();
        long deadline = clock.nanoTime() + parts.config().closeTimeout().toNanos();
        if (failure.get() == null) {
            groups.refuse(new NodeStoppedException("the host is closed"));
        }
        List<AbstractAgent> late = new ArrayList<>(control.stopInOrder(deadline - clock.nanoTime()));
        groups.failRunningRequest();
        balancer.failIfStopped();
        maintenance.stop();
        groups.opened().forEach(group -> group.halt(Optional.empty()));
        late.addAll(workers.stopInOrder(deadline - clock.nanoTime()));
        late.addAll(shared.workers().stopSpares(deadline));
        shared.network().directory.close();
        closeQuietly(parts.transport());
        closeGroups(deadline);
        late.removeIf(agent -> agent.name().startsWith("apply"));
        if (!late.isEmpty()) {
            parts.log()
                    .warn(
                            "leaves its storage open until these threads return: {}",
                            late.stream().map(Agent::name).toList());
        }
        AbstractAgent.afterAll(late, () -> {
            if (late.contains(groups)) { // the registry may have opened another replica meanwhile
                groups.opened().forEach(group -> group.halt(Optional.empty()));
                closeGroups(clock.nanoTime() + parts.config().closeTimeout().toNanos());
            }
            closeQuietly(parts.storage());
        });
    }

    private void closeGroups(long deadlineNanos) {
        for (HostedGroup group : groups.opened()) {
            group.stopOwnThread(deadlineNanos - shared.environment().clock().nanoTime());
            group.closeWithoutWaiting();
        }
    }

    private void closeQuietly(AutoCloseable part) {
        NodeParts.closeQuietly(parts.self(), part, part);
    }

    @Override
    public CompletableFuture<Void> terminated() {
        return terminated.await();
    }

    // --- groups ---

    @Override
    public CompletableFuture<RaftNode> create(int group, Membership initial) {
        return create(group, initial, Levels.BASELINE);
    }

    @Override
    public CompletableFuture<RaftNode> create(int group, Membership initial, Levels levels) {
        return add(group, initial, true, Objects.requireNonNull(levels, "levels"));
    }

    @Override
    public CompletableFuture<RaftNode> join(int group, Collection<Member> seeds) {
        return add(group, Membership.ofVoters(seeds), false, Levels.BASELINE);
    }

    private CompletableFuture<RaftNode> add(int group, Membership initial, boolean bootstraps, Levels levels) {
        if (group < 0) {
            throw new IllegalArgumentException("a group id must not be negative: " + group);
        }
        if (initial.contains(parts.self()) != bootstraps) {
            throw new IllegalArgumentException("host " + parts.self().value()
                    + (bootstraps ? " must be among the members" : " must not be among the seeds") + " of group "
                    + group);
        }
        initial.members().values().forEach(member -> checkAddress(member.address()));
        if (bootstraps && !initial.equals(lastValid)) {
            List<String> problems = loader.call(() -> NewAddresses.of(parts.transport()))
                    .problems(initial.members().values());
            if (problems.isEmpty()) {
                lastValid = initial;
            } else if (!groups().contains(group)) {
                throw new IllegalArgumentException(String.join("; ", problems));
            }
        }
        return groups.add(group, initial, levels);
    }

    private void checkAddress(String address) {
        loader.run(() -> parts.transport().checkAddress(address));
    }

    @Override
    public RaftNode group(int group) {
        groups.startBatchForFactory();
        return groups.require(group).node;
    }

    @Override
    public SortedSet<Integer> groups() {
        groups.startBatchForFactory();
        SortedSet<Integer> ids = new TreeSet<>(groups.unopened().keySet());
        groups.opened().forEach(group -> ids.add(group.id));
        return Collections.unmodifiableSortedSet(ids);
    }

    @Override
    public CompletableFuture<RaftNode> restart(int group) {
        return groups.restart(group);
    }

    @Override
    public CompletableFuture<Void> delete(int group) {
        return groups.delete(group, false);
    }

    @Override
    public CompletableFuture<Void> destroy(int group) {
        return groups.delete(group, true);
    }

    // --- operations ---

    @Override
    public CompletableFuture<GroupResults> balanceLeaders() {
        return unlessStopped(balancer::balance);
    }

    @Override
    public CompletableFuture<GroupResults> drain() {
        shared.draining().set(true);
        return balanceLeaders();
    }

    @Override
    public void endDrain() {
        if (shared.draining().getAndSet(false) && parts.config().transferToPreferred()) {
            shared.network().liveness.wakePeers(); // a quiescent leader would not notice that this host is ready again
        }
    }

    @Override
    public CompletableFuture<GroupResults> replaceHost(long oldId, long newId, String address) {
        NodeId old = NodeId.of(oldId);
        Member successor = Member.of(newId, address);
        if (oldId == newId) {
            throw new IllegalArgumentException("host " + oldId + " cannot replace itself");
        }
        checkAddress(address);
        shared.network().directory.checkCorrectable(successor);
        HostReplacement replacement = new HostReplacement(old, successor);
        Map<Integer, Supplier<CompletableFuture<?>>> steps = new TreeMap<>();
        groups.led().forEach((id, membership) -> {
            if (membership.contains(old)) {
                steps.put(id, () -> replacement.in(group(id)));
            }
        });
        return unlessStopped(() -> BulkOperation.run(steps));
    }

    private CompletableFuture<GroupResults> unlessStopped(Supplier<CompletableFuture<GroupResults>> operation) {
        return groups.refusal()
                .map(CompletableFuture::<GroupResults>failedFuture)
                .orElseGet(operation);
    }

    // --- inspection ---

    @Override
    public ClientAddresses clientAddresses() {
        return shared.network().clients;
    }

    @Override
    public NodeIdentity identity() {
        CurrentCaller.onIdentity(profile);
        return identity;
    }

    @Override
    public HostStatus status() {
        int stored = 0;
        int running = 0;
        int leaders = 0;
        int quiescent = 0;
        int leaderless = 0;
        for (HostedGroup group : groups.opened()) {
            stored++;
            if (group.isRunning()) {
                RaftStatus status = group.latestStatus();
                running++;
                leaders += status.isLeader() ? 1 : 0;
                quiescent += group.isQuiescent() ? 1 : 0;
                leaderless += status.leader().isEmpty() && !group.isObsolete() ? 1 : 0;
            }
        }
        stored += groups.unopened().size();
        return new HostStatus(
                stored,
                leaders,
                quiescent,
                leaderless,
                stored - running,
                shared.elections().waiting(),
                shared.totals().applied().sum(),
                shared.budgets().pending().used(),
                shared.draining().get());
    }

    @Override
    public RaftHealth health() {
        return groups.refusal()
                .map(stopped -> HealthCheck.stopped(String.valueOf(stopped.getMessage())))
                .orElseGet(() -> loader.call(() -> HostHealth.of(shared, groups, maintenance)));
    }
}
