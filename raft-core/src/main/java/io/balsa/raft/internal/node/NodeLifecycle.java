package io.balsa.raft.internal.node;

import io.balsa.raft.Levels;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.NodeEvent;
import io.balsa.raft.event.ProblemEvent;
import io.balsa.raft.internal.runtime.agent.Agent;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.agent.Startup;
import io.balsa.raft.internal.runtime.consensus.LearnerLinks;
import io.balsa.raft.internal.runtime.health.AddressReport;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.telemetry.EventProbe;
import io.balsa.raft.internal.runtime.telemetry.FlightRecorderProbe;
import io.balsa.raft.internal.runtime.telemetry.Meter;
import io.balsa.raft.internal.runtime.telemetry.StoppedView;
import io.balsa.raft.internal.shared.access.Measured;
import io.balsa.raft.internal.shared.access.StateMeter;
import io.balsa.raft.internal.shared.support.NotStarted;
import io.balsa.raft.internal.shared.support.OwnedFuture;
import io.balsa.raft.internal.shared.version.Release;
import io.balsa.raft.storage.StoredState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The lifecycle of a node: its start, its failure and its close. Requests reach the {@link RunningNode} through {@link #ask}, which fails
 * them before the start and after the end. Thread-safe.
 */
final class NodeLifecycle {

    private enum State {
        NEW,
        RUNNING,
        ENDED
    }

    /** The first agent that failed, and the cause. The agent is null if the host failed. */
    private record Failure(@Nullable Agent agent, Throwable cause) {}

    /** Nothing publishes to it, so all nodes can share it. */
    private static final StateMeter NO_STATE_METRICS = new StateMeter();

    private final NodeParts parts;
    private final Application application;
    private final NodeEnvironment environment;
    private final ReplicaKind kind;
    private final SupportedLevels levels;
    private final EventEmitter events;
    private final EventProbe eventProbe;
    private final LeadershipNotifier leadership;
    private final FlightRecorderProbe recorder;
    private final Placement placement;
    private final AtomicReference<@Nullable Failure> failure = new AtomicReference<>();
    private final StateMeter stateMeter;
    private final Termination terminated = new Termination();
    private final Startup startup = new Startup("node");
    private final Object lock = new Object(); // held by start and close only, never by an agent
    private long phaseSinceNanos; // when the current start or stop began; guarded by lock
    private long stagedStoreId; // 0 unless the host has staged a new store
    private volatile State state = State.NEW;
    private volatile boolean halted;
    private volatile @Nullable RunningNode running;

    NodeLifecycle(
            NodeParts parts,
            Application application,
            NodeEnvironment environment,
            ReplicaKind kind,
            SupportedLevels levels,
            Meter meter,
            LeadershipNotifier leadership) {
        this.kind = kind;
        this.levels = levels;
        this.parts = parts;
        this.application = application;
        StateMeter own = isWitness() ? new StateMeter() : NO_STATE_METRICS;
        stateMeter = application.as(Measured.class).map(Measured::stateMeter).orElse(own);
        this.events = parts.events();
        this.phaseSinceNanos = environment.clock().nanoTime();
        this.eventProbe = new EventProbe(parts.events(), environment.clock());
        Supplier<ClientDirectory> clients = () -> new ClientDirectory(
                parts.self(),
                parts.transport(),
                () -> state == State.RUNNING && !hasStopped() ? ClientDirectory.membersOf(status()) : List.of(),
                () -> LearnerLinks.onDemand(status().membership(), parts.self()));
        this.placement = Placement.of(parts, environment.hosting(), clients);
        this.leadership = leadership;
        this.recorder = new FlightRecorderProbe(parts.self());
        boolean counts = parts.options().counts();
        this.environment = environment.withProbe(new NodeProbe(
                environment.probe(),
                counts ? meter : Probe.NONE,
                counts ? recorder : Probe.NONE,
                eventProbe,
                leadership,
                environment.hosting().map(Hosting::appliedEntries).orElse(null)));
    }

    // --- start ---

    void start(Levels lowest) {
        startup.run(() -> open(lowest), this::close);
    }

    boolean stageStore(Levels lowest, BiPredicate<NodeIdentity, Membership> stage) {
        if (state != State.NEW || !levels.highest().isAtLeast(lowest) || application.isDatabase()) {
            return false;
        }
        NodeIdentity identity = new NodeIdentity(parts.cluster(), parts.self(), drawStoreId());
        stagedStoreId = identity.storeId();
        return stage.test(identity, Bootstrap.forNewStore(parts, identity, levels));
    }

    private long drawStoreId() {
        return kind.storeId(environment.random().nextLong());
    }

    boolean isWitness() {
        return kind == ReplicaKind.WITNESS;
    }

    private void open(Levels lowest) {
        synchronized (lock) {
            phaseSinceNanos = environment.clock().nanoTime();
            if (events.emits(EventLevel.INFO)) {
                events.emit(
                        new NodeEvent.Starting(events.origin(), parts.config().toMap()));
            }
            RunningNode node = null;
            try {
                requireSupported(lowest);
                watchForRecordings();
                // Bind first, so that a failure to listen leaves nothing on disk.
                parts.transport().bind();
                long storeId = stagedStoreId != 0 ? stagedStoreId : drawStoreId();
                NodeIdentity identity = new NodeIdentity(parts.cluster(), parts.self(), storeId);
                RunningNode.Opened opened = ReplicaAssembly.open(
                        parts, application, environment, placement, kind, identity, levels, lowest);
                node = opened.node();
                StoredState stored = opened.stored();
                parts.transport().start(stored.identity(), placement.receiverFor(node.receiver()));
                logStart(stored, node);
                running = node;
                node.agents().run(environment.scheduler(), this::onFailure, this::onEnd);
                node.state().witnessMetrics().accept(stateMeter);
                stateMeter.open();
                // Set only after run, because until then there may be no agent to answer requests.
                state = State.RUNNING;
                events.emit(new NodeEvent.Started(events.origin(), phaseDuration(), Optional.empty()));
                if (failure.get() != null) {
                    node.agents().stop(); // an agent failed before all agents had started
                }
            } catch (Throwable e) { // a part written in another JVM language may throw a checked exception
                state = State.ENDED;
                stateMeter.close();
                recorder.close();
                leadership.stop();
                eventProbe.onStopped();
                events.emit(new NodeEvent.Started(events.origin(), phaseDuration(), Optional.of(e.toString())));
                parts.close(node == null ? List.of() : node.agents().stopInOrder(), e);
                closeEvents();
                terminated.complete(Optional.of(e));
                throw e;
            }
        }
    }

    private void watchForRecordings() {
        if (parts.options().counts()) {
            recorder.open();
        }
    }

    private void logStart(StoredState stored, RunningNode node) {
        parts.log()
                .info(
                        "term={} last={} starting with {}, on Balsa {}",
                        stored.hardState().currentTerm(),
                        stored.last(),
                        placement.isShared() ? "the settings of its host" : parts.config(),
                        Release.name());
        AddressReport.warnAtStart(parts, node.status(), node.health().peers().move());
        node.state().commits().contradiction().ifPresent(problem -> parts.log().error("{}", problem.sentence()));
    }

    private void requireSupported(Levels lowest) {
        if (!levels.highest().isAtLeast(lowest)) {
            throw new IllegalArgumentException("node " + parts.self().value() + " cannot start " + parts.cluster()
                    + " at " + lowest + ": it supports " + levels);
        }
    }

    // --- failure ---

    /** Any agent failure stops the node, because its state may be inconsistent. */
    private void onFailure(Agent agent, Throwable cause) {
        failure.compareAndSet(null, new Failure(agent, cause));
        try {
            // Reports on every call for the first failed agent, not only on the call that recorded the failure. The
            // scheduler calls again if reporting ran out of memory.
            if (agent.equals(Objects.requireNonNull(failure.get()).agent)) {
                eventProbe.onStopped();
                parts.log().error("has stopped because its {} agent failed{}", agent.name(), failureLocation(), cause);
                events.emit(new ProblemEvent.Failure(
                        events.origin(),
                        agent.name(),
                        "the node has stopped: " + cause,
                        Map.of("agent", agent.name())));
            }
        } finally {
            RunningNode node = running;
            if (node != null) {
                node.agents().stop();
            }
            leadership.stop();
        }
    }

    /**
     * Called when an agent has ended. The first agent that failed waits a bounded time for the other agents. It then
     * reports the node's termination, unless {@link #close} is already doing so.
     */
    private void onEnd(Agent agent) {
        if (placement.isShared()) {
            return; // a shared thread must not wait; the host closes the node
        }
        Failure first = failure.get();
        RunningNode node = running;
        if (first == null || node == null || !agent.equals(first.agent) || state == State.ENDED) {
            return;
        }
        node.agents().awaitStopped(parts.config().closeTimeout().toNanos() / 2);
        terminated.complete(Optional.of(first.cause));
    }

    void halt(Optional<Throwable> cause) {
        halted = true;
        cause.ifPresent(reason -> failure.compareAndSet(null, new Failure(null, reason)));
        leadership.stop();
        started().ifPresent(node -> node.agents().stop());
    }

    // --- close ---

    void close() {
        // Notify the listeners first, so that leader-only work stops here before the next leader starts its own.
        leadership.stop();
        leadership.awaitDelivered(parts.config().closeTimeout().toNanos() / 2);
        closeAfterListeners();
    }

    void closeAfterListeners() {
        if (!startup.awaitBeforeClose(parts.config().closeTimeout())) {
            parts.log().warn("is still starting, and will close when start() returns");
            return;
        }
        end();
        // Outside the lock, because this runs user callbacks.
        terminated.complete(Optional.ofNullable(failure.get()).map(Failure::cause));
    }

    private void end() {
        synchronized (lock) {
            State before = state;
            RunningNode node = running;
            if (before == State.RUNNING) {
                phaseSinceNanos = environment.clock().nanoTime();
                events.emit(new NodeEvent.Stopping(events.origin()));
                if (node != null && failure.get() == null && !halted) {
                    transferOnClose(node);
                    recordTimeOnClose(node);
                    awaitVerdictsOnClose(node);
                }
            }
            state = State.ENDED;
            stateMeter.close();
            recorder.close();
            if (before != State.ENDED) {
                eventProbe.onStopped();
                parts.close(
                        before == State.NEW || node == null
                                ? List.of()
                                : node.agents().stopInOrder(),
                        null);
            }
            closeEvents();
        }
    }

    private void closeEvents() {
        events.emit(new NodeEvent.Stopped(events.origin(), phaseDuration()));
        events.close();
    }

    private Duration phaseDuration() {
        return Duration.ofNanos(environment.clock().nanoTime() - phaseSinceNanos);
    }

    /**
     * Transfers the leadership and finishes the forwarded commands before closing, if so configured. Waits for at most half of the close
     * timeout.
     */
    private void transferOnClose(RunningNode node) {
        if (!parts.config().transferOnClose()) {
            return;
        }
        GracefulShutdown shutdown = node.shutdown();
        long deadlineNanos =
                environment.clock().nanoTime() + parts.config().closeTimeout().toNanos() / 2;
        CompletableFuture<Void> own = shutdown.finishOwnCommands();
        if (node.status().role() == RaftRole.CANDIDATE) { // it may win, and would then leave without a transfer
            long votesNanos = environment.clock().nanoTime()
                    + 2 * parts.config().heartbeatInterval().toNanos();
            var _ = await(
                    "await the end of its election",
                    CompletableFuture.anyOf(node.admin().leaders().await()),
                    votesNanos - deadlineNanos < 0 ? votesNanos : deadlineNanos);
        }
        RaftStatus now = node.status();
        if (now.isLeader() && !now.membership().voters().equals(Set.of(parts.self()))) {
            CompletableFuture<Void> alone = shutdown.whenQuorumIsLost();
            CompletableFuture<NodeId> transfer = node.admin().consensus().transferBeforeClose();
            Object successor = await("transfer leadership", CompletableFuture.anyOf(transfer, alone), deadlineNanos);
            if (successor != null) {
                parts.log().info("transferred leadership to {}", successor);
            } else if (alone.isDone()) {
                parts.log().info("closes without a transfer, because too few voters are left to elect a leader");
                return;
            }
        }
        var _ = await(
                "finish the forwarded commands",
                CompletableFuture.allOf(own, shutdown.finishPeersCommands()),
                deadlineNanos);
    }

    /** Waits briefly for the commit, because a transport drops its queue when it closes. A host's transport outlives its groups. */
    private void recordTimeOnClose(RunningNode node) {
        CompletableFuture<Void> recorded = finishLogTime();
        if (!recorded.isDone() && environment.scheduler().runsInBackground()) {
            var _ = await(
                    "record the log time",
                    CompletableFuture.anyOf(recorded, node.shutdown().whenQuorumIsLost()),
                    environment.clock().nanoTime() + logTimeWaitNanos(parts.config()));
        }
    }

    private void awaitVerdictsOnClose(RunningNode node) {
        CompletableFuture<Void> finished = node.shutdown().finishVerdicts();
        if (!finished.isDone() && environment.scheduler().runsInBackground()) {
            long waitNanos = parts.config().closeTimeout().toNanos() / 2;
            var _ = await("wait for verdicts", finished, environment.clock().nanoTime() + waitNanos);
        }
    }

    /** Returns null if the step fails or is late. */
    private @Nullable Object await(String step, CompletableFuture<?> future, long deadlineNanos) {
        try {
            return future.get(deadlineNanos - environment.clock().nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            parts.log().info("could not {}: {}", step, e.toString());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return null;
    }

    static long logTimeWaitNanos(RaftConfig config) {
        return Math.min(
                2 * config.heartbeatInterval().toNanos(), config.closeTimeout().toNanos() / 2);
    }

    CompletableFuture<Void> finishLogTime() {
        return status().isLeader()
                ? whileRunning(GracefulShutdown::finishLogTime)
                : CompletableFuture.completedFuture(null);
    }

    CompletableFuture<Void> whileRunning(Function<GracefulShutdown, CompletableFuture<Void>> step) {
        RunningNode node = running;
        return node == null || hasStopped() ? CompletableFuture.completedFuture(null) : step.apply(node.shutdown());
    }

    CompletableFuture<Void> terminated() {
        RunningNode node = running;
        return node == null ? terminated.await() : ownedBy(node, terminated.await());
    }

    // --- the current state ---

    /** The node, running or stopped; null if it was never started. */
    @Nullable
    RunningNode running() {
        return running;
    }

    Optional<RunningNode> started() {
        return Optional.ofNullable(running);
    }

    RunningNode requireRunning() {
        RunningNode node = running;
        if (node == null || state != State.RUNNING) {
            throw new IllegalStateException("the node is not running");
        }
        return node;
    }

    <T> CompletableFuture<T> ask(Function<RunningNode, CompletableFuture<T>> request) {
        RunningNode node = running;
        if (node == null || !takesRequests()) {
            return CompletableFuture.failedFuture(notRunning());
        }
        return ownedBy(node, request.apply(node));
    }

    private static <T> CompletableFuture<T> ownedBy(RunningNode node, CompletableFuture<T> future) {
        if (future instanceof OwnedFuture<T> owned) {
            owned.setOwner(node.reads());
        }
        return future;
    }

    boolean takesRequests() {
        return state == State.RUNNING && !hasFailed();
    }

    boolean hasFailed() {
        return failure.get() != null;
    }

    boolean hasStopped() {
        return state == State.ENDED || halted || failure.get() != null;
    }

    Optional<RaftHealth.Problem> contradiction() {
        RunningNode node = running;
        return node == null ? Optional.empty() : node.state().commits().contradiction();
    }

    /** Why the node has refused a request. If it runs now, its start has ended since the refusal. */
    NodeStoppedException notRunning() {
        Failure first = failure.get();
        if (first != null) {
            return new NodeStoppedException("the node has stopped after a failure" + failureLocation(), first.cause);
        }
        return hasStopped()
                ? new NodeStoppedException("the node is closed")
                : NotStarted.mark(new NodeStoppedException("the node was not started"));
    }

    /** A suffix that names the index at which the state machine threw; empty if it has not thrown. */
    private String failureLocation() {
        return started()
                .flatMap(node -> node.failures().fatal())
                .map(fatal -> " (" + fatal.location() + ")")
                .orElse("");
    }

    NodeIdentity identity() {
        RunningNode node = running;
        return node == null
                ? new NodeIdentity(parts.cluster(), parts.self(), 0)
                : node.state().identity();
    }

    RaftStatus status() {
        RunningNode node = running;
        return node == null
                ? new RaftStatus(
                        identity(),
                        RaftRole.FOLLOWER,
                        0,
                        Optional.empty(),
                        0,
                        0,
                        0,
                        parts.initialMembership(),
                        0,
                        false)
                : hasStopped() ? StoppedView.status(node.status()) : node.status();
    }

    Placement placement() {
        return placement;
    }

    Application application() {
        return application;
    }

    StateMeter stateMeter() {
        return stateMeter;
    }
}
