package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.BatchConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.NodeMessage;
import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.read.PendingRead;
import io.balsa.raft.internal.runtime.request.CallbackRequests;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.shared.access.DeferredWakeups;
import io.balsa.raft.internal.shared.support.OwnedFuture;
import io.balsa.raft.storage.EntryKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Drives the consensus core, which no other agent touches. Each duty cycle steps what is queued, and passes the resulting
 * {@link Ready} to the {@link ReadyDispatcher}.
 *
 * <p>A <em>routine</em> cycle only replicates commands: it steps proposals, entries, acknowledgements and syncs. A <em>full</em>
 * cycle also runs the {@link SlowPath}. A cycle is full when anything else has happened or is in progress, and about once per
 * heartbeat interval (ADR 107).
 */
public final class ConsensusAgent extends AbstractAgent {

    /** A peer's message, and the frame that carried the message and its {@link MessageHeader}. */
    record Arrived(Message message, ByteBuffer frame) {}

    private static final long TURN_SLACK_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final RaftCore core;
    private final Clock clock;
    private final ReadyDispatcher dispatcher;
    private final Requests requests;
    private final SlowPath slowPath;
    private final MessageGate gate;
    private final ByteBudget inboxBytes;
    private final Inbox<Arrived> frames = new Inbox<>();
    private final ProposalInbox proposals = new ProposalInbox();
    private final ProposalBatcher batching;
    private final Pacer pacer;
    private final CommitTimes times;
    private final CallbackRequests callbacks;

    private boolean steady; // the last full cycle left nothing in progress
    private boolean leads; // whether this node was the leader in the last full cycle
    private long nextSlowPathNanos;
    private long coreTimerNanos; // the core's deadline when it was last read; routine cycles may have postponed it
    private long reportedDeadlineNanos;
    private long steppedSync;
    private volatile long lastSync; // the number of the last durable Ready
    private volatile long lastSyncNanos;
    private volatile boolean slowPathRequested;
    /** Whether a sync report may wait for the next cycle. This saves a cycle that would only record the sync. */
    private volatile boolean syncsCanWait;
    /** Whether an acknowledgement may wait for the next cycle, because it would commit and send nothing. */
    private volatile boolean acknowledgementsCanWait;

    private volatile List<Proposal> takenProposals = List.of(); // not yet stepped; kept so that abandon can fail them
    private volatile boolean stopped;

    public ConsensusAgent(
            RaftCore core,
            Clock clock,
            ByteBudget inboxBytes,
            BatchConfig batchConfig,
            ReadyDispatcher dispatcher,
            Requests requests,
            MessageGate gate,
            SlowPath slowPath,
            Pacer pacer) {
        super("consensus");
        this.pacer = pacer;
        this.core = core;
        this.clock = clock;
        this.inboxBytes = inboxBytes;
        this.dispatcher = dispatcher;
        this.requests = requests;
        this.gate = gate;
        this.slowPath = slowPath;
        callbacks = requests.callbacks();
        times = pacer.times();
        batching = new ProposalBatcher(batchConfig, callbacks, times);
        callbacks.whenDue(this::afterCallbacks);
    }

    /** The problems that the features report. Called by any thread. */
    public List<RaftHealth.Problem> problems() {
        return slowPath.problems();
    }

    // --- inputs; called by any thread ---

    /** Makes the next cycle a full one, and wakes the agent. Call it after queueing work for any part of the slow path. */
    public void requestSlowPath() {
        slowPathRequested = true;
        wake();
    }

    /** Queues an input that is never dropped while the agent runs. */
    public void put(Input input) {
        if (!stopped) {
            slowPath.put(input);
            requestSlowPath();
        }
    }

    /** Queues a report from the log agent. May run the consensus agent on the calling thread. */
    public void report(Input input) {
        if (!(input instanceof Input.Persisted sync)) {
            put(input);
            return;
        }
        lastSyncNanos = clock.nanoTime();
        lastSync = sync.number();
        if (!syncsCanWait && !stopped) {
            runNow();
        }
    }

    /** Queues a peer's message, or drops it if the inbox is full: Raft retransmits. */
    public void receive(Message message, ByteBuffer frame) {
        if (stopped || !inboxBytes.tryReserve(frame.remaining())) {
            return;
        }
        frames.put(new Arrived(message, frame));
        if (message instanceof NodeMessage) {
            wake(); // forwarded commands arrive in bursts and should be batched
        } else if (!(message instanceof AppendEntriesAccepted && acknowledgementsCanWait)) {
            runNow();
        }
    }

    /** Queues a proposal. The wake-up is left to {@code wakeups}, if there are any. */
    public void propose(Proposal proposal, @Nullable DeferredWakeups wakeups) {
        proposals.put(proposal);
        if (stopped || proposals.needsAgent()) {
            if (stopped || wakeups == null) {
                afterRequestUnlessHeld();
            } else {
                wakeups.defer(this, this::wake);
            }
        }
    }

    public void read(PendingRead<?> read) {
        slowPath.put(read);
        slowPathRequested = true;
        afterRequestUnlessHeld();
    }

    /** Reports that a local read waits for an index above the commit index. */
    public void awaitCommit(long index) {
        if (slowPath.awaitCommit(index)) {
            requestSlowPath();
        }
    }

    public void ask(AdminRequest request) {
        slowPath.put(request);
        slowPathRequested = true;
        afterRequest();
    }

    /** Transfers the leadership to the target, or to the best follower if the target is empty. */
    public CompletableFuture<NodeId> transfer(Optional<NodeId> target) {
        return askForTransfer(new AdminRequest.Transfer(target, false, new OwnedFuture<>()));
    }

    /** Transfers the leadership to the best follower, even if that fails waiting commands. */
    public CompletableFuture<NodeId> transferBeforeClose() {
        return askForTransfer(new AdminRequest.Transfer(Optional.empty(), true, new OwnedFuture<>()));
    }

    private CompletableFuture<NodeId> askForTransfer(AdminRequest.Transfer request) {
        ask(request);
        return request.future();
    }

    public void batching(BatchConfig config) {
        batching.set(config);
        wake();
    }

    private void afterRequestUnlessHeld() {
        // A stopped agent fails the request at once, because a hung callback would never deliver the deferred wake-up.
        if (stopped || !callbacks.holds()) {
            afterRequest();
        }
    }

    /**
     * The wake-up that was deferred while callbacks ran. The proposals that the callbacks made are stepped on the
     * calling thread.
     */
    private void afterCallbacks() {
        if (stopped || proposals.isEmpty()) {
            afterRequest();
        } else {
            runNow();
        }
    }

    /**
     * Wakes the agent, or fails the queued requests if the agent has stopped. No request is missed: either the stopping
     * agent sees the queued request, or this thread sees that the agent has stopped.
     */
    private void afterRequest() {
        if (stopped) {
            failQueued();
        } else {
            wake();
        }
    }

    // --- the duty cycle ---

    @Override
    protected int runCycle() {
        if (stopped) {
            return 0; // abandoned: all requests have failed
        }
        if (slowPathRequested) {
            slowPathRequested = false;
            steady = false;
        }
        if (!steady) {
            slowPath.takeInputs();
        }
        List<Arrived> arrived = frames.takeAll();
        long sync = lastSync;
        // Read the clock after the inboxes. Otherwise a pause in between would backdate messages, and a promise timed
        // from their arrival, such as a leader's lease, would end too soon.
        long nowNanos = clock.nanoTime();
        boolean routine = steady && !isSlowPathDue(nowNanos) && (leads || proposals.isEmpty());
        for (int i = 0; i < arrived.size(); i++) {
            inboxBytes.release(arrived.get(i).frame.remaining());
            routine = routine && isRoutine(arrived.get(i));
        }
        int work = arrived.size() + stepSync(sync);
        work += routine ? routineCycle(arrived, nowNanos) : fullCycle(arrived, nowNanos);
        syncsCanWait = steady && !core.awaitsSync();
        acknowledgementsCanWait = steady && leads && !core.awaitsAcknowledgements();
        return work;
    }

    private boolean isSlowPathDue(long nowNanos) {
        if (nowNanos - coreTimerNanos >= 0) {
            coreTimerNanos = core.nextDeadlineNanos();
        }
        return nowNanos - coreTimerNanos >= 0 || nowNanos - nextSlowPathNanos >= 0;
    }

    private boolean isRoutine(Arrived arrived) {
        return gate.isRoutine(arrived.message, arrived.frame, leads);
    }

    /**
     * Steps the latest sync report. This must precede {@code TimePassed}. Otherwise the time that the report has waited
     * for this cycle would count as a stalled disk.
     */
    private int stepSync(long number) {
        if (number == steppedSync) {
            return 0;
        }
        assert number > steppedSync : "syncs should be reported in order, but " + number + " follows " + steppedSync;
        steppedSync = number;
        dispatcher.step(new Input.Persisted(number));
        if (leads) {
            times.onPersisted(number, lastSyncNanos);
        }
        return 1;
    }

    private int routineCycle(List<Arrived> arrived, long nowNanos) {
        assert leads || batching.isEmpty() : "a follower that holds proposals needs a full cycle to answer them";
        dispatcher.step(new Input.TimePassed(nowNanos));
        for (int i = 0; i < arrived.size(); i++) {
            gate.onRoutine(arrived.get(i).message);
            dispatcher.step(new Input.Received(arrived.get(i).message));
        }
        int work = leads ? append(takeProposals(), nowNanos) : 0;
        Ready ready = takeReady(nowNanos);
        if (ready == null) {
            return work;
        }
        if (ReadyDispatcher.isRoutine(ready)) {
            dispatcher.dispatchRoutine(ready);
            return work + 1;
        }
        return work + finishFullCycle(ready, nowNanos);
    }

    private int fullCycle(List<Arrived> arrived, long nowNanos) {
        int work = slowPath.stepInputs(stepDeferredAcknowledgements(arrived), nowNanos);
        List<Proposal> routed = slowPath.route(takeProposals());
        takenProposals = routed;
        if ((!routed.isEmpty() || !batching.isEmpty()) && slowPath.holds(routed)) {
            batching.hold(routed);
            appendPaced(List.of(), nowNanos);
        } else {
            // Only a leader with no admin request pending lets a batch wait. A non-leader rejects the batch anyway, and
            // a transfer would reject it later. An election takes more than one cycle, so no batch waits into a later
            // term.
            boolean mayWait = core.role() == RaftRole.LEADER && !slowPath.releasesBatch();
            if (!mayWait && !(routed.isEmpty() && batching.isEmpty())) {
                batching.makeDue();
            }
            if (slowPath.hasTransfer()) {
                pacer.beforeTransfer();
            }
            append(routed, nowNanos);
        }
        work += routed.size() + slowPath.stepRequests(nowNanos);
        return work + finishFullCycle(takeReady(nowNanos), nowNanos);
    }

    /**
     * Steps the acknowledgements that were allowed to wait, and returns the remaining messages. This must precede
     * {@code TimePassed}, which may send heartbeats. A heartbeat announces only the commits that its follower is known
     * to have stored.
     */
    private List<Arrived> stepDeferredAcknowledgements(List<Arrived> arrived) {
        assert leads || !acknowledgementsCanWait : "only a leader may let acknowledgements wait";
        int count = 0;
        while (acknowledgementsCanWait && count < arrived.size() && isRoutine(arrived.get(count))) {
            dispatcher.step(new Input.Received(arrived.get(count++).message));
        }
        return count == 0 ? arrived : arrived.subList(count, arrived.size());
    }

    private int finishFullCycle(@Nullable Ready ready, long nowNanos) {
        int work = 0;
        if (ready != null) {
            dispatcher.dispatch(ready);
            work++;
        }
        work += slowPath.poll(nowNanos);
        times.afterFullCycle(core, nowNanos);
        leads = core.role() == RaftRole.LEADER;
        steady = slowPath.isSteady() && (leads || batching.isEmpty());
        // A feature task that is not steady may wait for the replies to heartbeats.
        boolean maySkipRounds = leads && steady && core.isCrowded();
        if (maySkipRounds != core.maySkipRounds()) {
            dispatcher.step(new Input.SkippedRoundsAllowed(maySkipRounds));
        }
        reportedDeadlineNanos = nowNanos;
        // A little more than the time between heartbeats, so that a follower usually receives the next heartbeat first.
        // A leader keeps its pace while it skips rounds, because it watches its state machine and its followers.
        long gapNanos = leads ? core.heartbeatIntervalNanos() : core.maxHeartbeatGapNanos();
        nextSlowPathNanos = slowPath.earlierAppendDeadline(nowNanos + gapNanos + gapNanos / 4);
        coreTimerNanos = core.nextDeadlineNanos();
        return work;
    }

    private @Nullable Ready takeReady(long nowNanos) {
        Ready ready = dispatcher.takeReady();
        if (ready != null && ready.role() == RaftRole.LEADER && ready.mustSync()) {
            times.onWrite(ready.number(), nowNanos);
        }
        return ready;
    }

    private List<Proposal> takeProposals() {
        if (proposals.isEmpty()) {
            return List.of();
        }
        List<Proposal> taken = requests.fence(proposals.takeAll(), core.currentTerm());
        takenProposals = taken;
        return taken;
    }

    private int append(List<Proposal> arrived, long nowNanos) {
        batching.onCommitIndex(core.commitIndex(), nowNanos);
        times.onCommitIndex(core.commitIndex(), nowNanos);
        boolean idle = arrived.isEmpty() && batching.isEmpty();
        if (idle && pacer.isSteady()) {
            return 0;
        }
        return appendPaced(idle ? arrived : batching.due(arrived, nowNanos, core.lastIndex()), nowNanos);
    }

    /**
     * Gives the core what the pacer admits. Consecutive proposals of one kind become one input, and so one run of entries,
     * one write and one message per follower.
     */
    private int appendPaced(List<Proposal> due, long nowNanos) {
        List<Proposal> admitted = pacer.admit(due, nowNanos);
        List<Proposal> batch = core.role() == RaftRole.LEADER ? requests.withoutEarly(admitted) : admitted;
        takenProposals = batch;
        if (!batch.isEmpty()) {
            slowPath.beforeProposals(nowNanos);
        }
        for (int from = 0; from < batch.size(); ) {
            EntryKind kind = batch.get(from).kind();
            int to = from + 1;
            while (to < batch.size() && batch.get(to).kind() == kind) {
                to++;
            }
            List<Proposal> alike = to - from == batch.size() ? batch : batch.subList(from, to);
            long number = requests.propose(alike);
            assert alike.stream().allMatch(proposal -> proposal.allowsTerm(core.currentTerm()))
                            || core.role() != RaftRole.LEADER
                    : "proposals for another term than " + core.currentTerm() + " should have been refused";
            takenProposals = to == batch.size() ? List.of() : batch.subList(to, batch.size());
            dispatcher.step(new Input.Proposed(number, kind, commandsOf(alike)));
            batching.onAppended(batch.size(), core.lastIndex());
            from = to;
        }

        proposals.wakeAt(batching.missingCommands(), batching.missingBytes());
        return batch.size();
    }

    @SuppressWarnings("MixedMutabilityReturnType") // the core only reads the list, and a copy would cost every batch
    private static List<byte[]> commandsOf(List<Proposal> batch) {
        if (batch.size() == 1) {
            return List.of(batch.getFirst().command());
        }
        List<byte[]> commands = new ArrayList<>(batch.size());
        for (int i = 0; i < batch.size(); i++) {
            commands.add(batch.get(i).command());
        }
        return commands;
    }

    @Override
    public boolean hasWork() {
        return !frames.isEmpty()
                || proposals.needsAgent()
                || (lastSync != steppedSync && !syncsCanWait)
                || (mayHoldBatch() && (batching.hasWork() || pacer.hasWork()))
                || ((slowPathRequested || !steady) && slowPath.hasWork());
    }

    @Override
    public long nanosToDeadline() {
        long deadline = slowPath.earlierAppendDeadline(coreDeadlineNanos());
        deadline = mayHoldBatch() ? batching.earlierDeadline(deadline) : deadline;
        deadline = steady ? deadline : slowPath.earlierDeadline(deadline);
        if (deadline - reportedDeadlineNanos > 0) {
            reportedDeadlineNanos = deadline;
            slowPath.expectCycleBy(deadline);
        }
        return Math.max(0, deadline - clock.nanoTime());
    }

    /**
     * The host wakes a replica for its election turn, so until then the core's timer would only start again. With thousands of
     * waiting replicas, those cycles would delay the elections.
     */
    private long coreDeadlineNanos() {
        return core.nextDeadlineNanos() + (!steady && core.awaitsElectionTurn() ? TURN_SLACK_NANOS : 0);
    }

    private boolean mayHoldBatch() {
        return leads || !steady;
    }

    @Override
    protected void end() {
        abandon();
    }

    /** Fails all pending requests. Also called by the closing thread if the agent hangs. */
    public void abandon() {
        stopped = true;
        dispatcher.stop();
        requests.failAll();
        // The outcome is unknown, because some of these proposals may have been forwarded.
        requests.failUnknown(takenProposals);
        slowPath.stop();
        failQueued();
    }

    private void failQueued() {
        requests.failQueued(batching.takeWaiting(), List.of());
        requests.failQueued(proposals.takeAll(), List.of());
        slowPath.failQueued();
    }
}
