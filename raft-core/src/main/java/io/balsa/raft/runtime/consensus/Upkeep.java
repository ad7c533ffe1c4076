package io.balsa.raft.runtime.consensus;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Ready;
import io.balsa.raft.message.MalformedMessageException;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.NodeMessage;
import io.balsa.raft.runtime.agent.Inbox;
import io.balsa.raft.runtime.health.CatchUpWatch;
import io.balsa.raft.runtime.history.HistoryGate;
import io.balsa.raft.runtime.history.Stamp;
import io.balsa.raft.runtime.request.PendingRead;
import io.balsa.raft.runtime.request.Proposal;
import io.balsa.raft.runtime.telemetry.DroppedFrameLog;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the consensus agent does besides replicating commands: elections, heartbeats, reads, admin requests, feature
 * levels, log time, forwarding, divergence checks, status, a host's timers and self-management. It runs in full cycles only, on the consensus thread. Any
 * thread may queue work, and must then ask the agent for a full cycle.
 */
public final class Upkeep {

    private final RaftCore core;
    private final ReadyDispatcher dispatcher;
    private final Requests requests;
    private final NodeMessageRouter router;
    private final ConsensusMonitor monitor;
    private final FeatureCoordinator features;
    private final @Nullable Timekeeper timekeeper; // null if the state machine does not use time
    private final RemovalWatch removal;
    private final Supervisor supervisor;
    private final DroppedFrameLog droppedFrames;
    private final CatchUpWatch catchUp = new CatchUpWatch();
    private final Inbox<Input> inputs = new Inbox<>();
    private final ReadBatcher reads;
    private final CommitInquiry inquiry;
    private final Inbox<PendingRead<?>> leaseReads = new Inbox<>();
    private final Inbox<AdminRequest> adminRequests = new Inbox<>();
    private List<Input> takenInputs = List.of();

    // Dequeued but not yet stepped; kept here so that stop can fail them.
    private volatile List<PendingRead<?>> takenReads = List.of();
    private volatile List<AdminRequest> takenAdminRequests = List.of();

    public Upkeep(
            ReadyDispatcher dispatcher,
            Requests requests,
            NodeMessageRouter router,
            FeatureCoordinator features,
            @Nullable Timekeeper timekeeper,
            Supervisor supervisor,
            DroppedFrameLog droppedFrames,
            BooleanSupplier watched) {
        this.dispatcher = dispatcher;
        this.requests = requests;
        this.router = router;
        this.features = features;
        this.timekeeper = timekeeper;
        this.supervisor = supervisor;
        this.droppedFrames = droppedFrames;
        monitor = dispatcher.monitor();
        core = monitor.core();
        removal = router.removal();
        reads = new ReadBatcher(requests.callbacks());
        inquiry = new CommitInquiry(core, requests, watched);
        inputs.put(new Input.Started());
    }

    CatchUpWatch catchUp() {
        return catchUp;
    }

    HistoryGate gate() {
        return features.gate();
    }

    void put(Input input) {
        inputs.put(input);
    }

    void put(PendingRead<?> read) {
        if (read.lease()) {
            leaseReads.put(read);
        } else {
            reads.put(read);
        }
    }

    void put(AdminRequest request) {
        adminRequests.put(request);
    }

    /** Returns whether the caller must request a full cycle. */
    boolean awaitCommit(long index) {
        return inquiry.await(index);
    }

    // --- the steps of a full cycle, in order ---

    /** Call before taking the frames, so that the cycle sees the heartbeat that precedes a host's signal. */
    void takeInputs() {
        supervisor.takeSignals();
        takenInputs = inputs.takeAll();
        takenAdminRequests = adminRequests.takeAll();
    }

    /** Steps the time, the inputs that were taken, and these messages. */
    int stepInputs(List<ConsensusAgent.Arrived> arrived, long nowNanos) {
        List<Input> batch = takenInputs;
        takenInputs = List.of();
        step(new Input.TimePassed(nowNanos));
        for (int i = 0; i < batch.size(); i++) {
            Input input = batch.get(i);
            step(input);
            if (input instanceof Input.DiskSpaceChanged change) {
                monitor.onDiskSpace(change);
            } else if (input instanceof Input.Unreachable unreachable) {
                gate().onUnreachable(unreachable.peer());
            }
        }
        for (int i = 0; i < arrived.size(); i++) {
            stepFrame(arrived.get(i).message(), arrived.get(i).frame(), nowNanos);
        }
        List<Input> election = gate().bootstrap().takeInputs();
        for (int i = 0; i < election.size(); i++) {
            step(election.get(i));
        }
        return batch.size();
    }

    private void stepFrame(Message message, ByteBuffer frame, long nowNanos) {
        Stamp stamp;
        try {
            stamp = Stamp.of(frame);
        } catch (MalformedMessageException e) {
            droppedFrames.onDropped(message.from(), frame.remaining(), e);
            return;
        }
        if (gate().mayConflict(stamp)) {
            dispatchReady(); // the gate must see what earlier messages appended
        }
        if (!message.to().equals(core.self()) || !features.admits(stamp, message) || !removal.admits(message)) {
            return;
        }
        if (message instanceof NodeMessage nodeMessage) {
            router.receive(nodeMessage);
        } else if (supervisor.admits(stamp, message, nowNanos)
                && gate().bootstrap().admits(message)) {
            catchUp.onMessage(message);
            step(new Input.Received(gate().discounted(stamp, message), stamp.readiness()));
        }
    }

    /** Forwards this node's proposals if appropriate, and returns those for the core, including any that peers forwarded. */
    List<Proposal> route(List<Proposal> own, long nowNanos) {
        return router.route(own, nowNanos);
    }

    /** Whether these proposals, and all that were held before, must wait for a new cluster's history or levels. */
    boolean holds(List<Proposal> routed) {
        return features.holds(routed) || holdsForTime();
    }

    private boolean holdsForTime() {
        return timekeeper != null && timekeeper.holdsCommands();
    }

    boolean hasAdminRequests() {
        return !takenAdminRequests.isEmpty();
    }

    /** Also called in routine cycles. */
    void beforeProposals(long nowNanos) {
        supervisor.beforeProposals(nowNanos);
        if (timekeeper != null) {
            timekeeper.beforeCommands(dispatcher::step);
        }
    }

    int stepRequests(long nowNanos) {
        Optional<Input> request = inquiry.poll(nowNanos);
        if (request.isPresent()) {
            step(request.get());
        }
        return stepReads(reads.due(nowNanos), false) + stepReads(leaseReads.takeAll(), true) + stepAdminRequests();
    }

    private int stepReads(List<PendingRead<?>> batch, boolean lease) {
        if (!batch.isEmpty()) {
            takenReads = batch;
            long number = requests.read(batch);
            takenReads = List.of();
            step(new Input.ReadRequested(number, lease));
        }
        return batch.size();
    }

    private int stepAdminRequests() {
        List<AdminRequest> batch = takenAdminRequests;
        for (int i = 0; i < batch.size(); i++) {
            takenAdminRequests = batch.subList(i + 1, batch.size());
            if (batch.get(i) instanceof AdminRequest.Change && features.blocksMembershipChanges()) {
                requests.admin().refuse(batch.get(i), ChangeRefusal.CHANGE_IN_PROGRESS);
            } else {
                step(requests.admin().ask(batch.get(i), core.membership()));
            }
        }
        return batch.size();
    }

    /** Ends the cycle. The core must have no Ready pending. */
    int poll(long nowNanos) {
        int work = stepFeatures(nowNanos) + stepBootstrap(nowNanos) + stepTime() + sendForwardedReplies();
        router.poll(nowNanos);
        removal.poll();
        supervisor.poll(nowNanos);
        if (monitor.poll(nowNanos)) {
            dispatcher.loader().releaseSnapshots(core);
            monitor.watchdog().poll(core, nowNanos).ifPresent(inputs::put);
        }
        return work;
    }

    private int sendForwardedReplies() {
        List<Input.CommitAwaited> awaited = router.intake().sendReplies();
        if (awaited.isEmpty()) {
            return 0;
        }
        awaited.forEach(this::step);
        return dispatchReady();
    }

    private int stepFeatures(long nowNanos) {
        Optional<Proposal> entry = features.poll(nowNanos);
        if (entry.isEmpty()) {
            return 0;
        }
        long lastIndex = core.lastIndex();
        long number = requests.propose(List.of(entry.get()));
        step(new Input.Proposed(number, entry.get().kind(), List.of(entry.get().command())));
        if (core.lastIndex() == lastIndex) {
            features.onRefused(nowNanos);
        }
        return dispatchReady();
    }

    private int stepBootstrap(long nowNanos) {
        Optional<Input> election = features.takeElection();
        election.ifPresent(this::step);
        int work = election.isPresent() ? dispatchReady() : 0;
        gate().pollBootstrap(this::step, nowNanos);
        return work;
    }

    private int stepTime() {
        return timekeeper != null && timekeeper.poll(this::step) ? dispatchReady() : 0;
    }

    private int dispatchReady() {
        Ready ready = dispatcher.takeReady();
        if (ready == null) {
            return 0;
        }
        dispatcher.dispatch(ready);
        return 1;
    }

    private void step(Input input) {
        supervisor.beforeStep(input);
        dispatcher.step(input);
    }

    // --- between cycles ---

    /** Whether no part has anything in progress, so that replicating commands concerns none of them. */
    boolean isSteady() {
        return core.leader().isPresent()
                && !core.isUnderRepair()
                && core.membershipIndex() <= core.commitIndex()
                && (core.role() == RaftRole.LEADER || catchUp.isContacted())
                && inputs.isEmpty()
                && reads.isEmpty()
                && inquiry.isIdle()
                && features.isSteady()
                && !holdsForTime()
                && router.isSteady()
                && removal.isSteady()
                && monitor.isSteady()
                && supervisor.isSteady();
    }

    boolean hasWork() {
        return !inputs.isEmpty()
                || reads.hasWork()
                || inquiry.hasWork()
                || !leaseReads.isEmpty()
                || !adminRequests.isEmpty()
                || features.hasWork()
                || removal.hasWork()
                || supervisor.hasWork()
                || router.hasWork();
    }

    long earlierDeadline(long deadlineNanos) {
        long earliest = inquiry.earlierDeadline(features.earlierDeadline(deadlineNanos));
        return supervisor.earlierDeadline(reads.earlierDeadline(router.earlierDeadline(earliest)));
    }

    /** The earlier of this and the next time entry, which a steady or quiescent leader must also append. */
    long earlierTimeEntry(long deadlineNanos) {
        return timekeeper == null ? deadlineNanos : timekeeper.earlierDeadline(deadlineNanos);
    }

    void expectCycleBy(long deadlineNanos) {
        monitor.watchdog().expectCycleBy(deadlineNanos);
    }

    /** Fails the requests that were taken. Also called by the closing thread. */
    void stop() {
        router.stop();
        features.stop();
        removal.stop();
        requests.failQueued(List.of(), takenReads);
        requests.admin().failAll();
        requests.admin().failQueued(takenAdminRequests);
        monitor.leaders().stop();
    }

    /** Fails the requests that are queued. Called by any thread. */
    void failQueued() {
        requests.failQueued(List.of(), reads.takeAll());
        requests.failQueued(List.of(), leaseReads.takeAll());
        requests.admin().failQueued(adminRequests.takeAll());
    }
}
