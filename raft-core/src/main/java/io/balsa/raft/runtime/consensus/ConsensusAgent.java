package io.balsa.raft.runtime.consensus;

import io.balsa.raft.BatchConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Ready;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.NodeMessage;
import io.balsa.raft.runtime.agent.AbstractAgent;
import io.balsa.raft.runtime.agent.ByteBudget;
import io.balsa.raft.runtime.agent.Clock;
import io.balsa.raft.runtime.agent.Inbox;
import io.balsa.raft.runtime.agent.Probe;
import io.balsa.raft.runtime.agent.Seams;
import io.balsa.raft.runtime.health.CatchUpWatch;
import io.balsa.raft.runtime.history.Stamp;
import io.balsa.raft.runtime.request.PendingRead;
import io.balsa.raft.runtime.request.Proposal;
import io.balsa.raft.storage.EntryKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Drives the consensus core, which no other agent touches. Each duty cycle steps all queued inputs and passes the
 * resulting {@link Ready} to the {@link ReadyDispatcher}.
 */
public final class ConsensusAgent extends AbstractAgent {

    private record Arrived(Stamp stamp, Message message, int sizeBytes) {}

    private final RaftCore core;
    private final Clock clock;
    private final Probe probe;
    private final ReadyDispatcher dispatcher;
    private final Requests requests;
    private final NodeMessageRouter router;
    private final ConsensusMonitor monitor;
    private final FeatureCoordinator features;
    private final CatchUpWatch catchUp = new CatchUpWatch();
    private final RemovalWatch removal;
    private final ByteBudget inboxBytes;
    private final @Nullable Quiescence quiescence; // only on a multi-group host, like the next
    private final @Nullable ElectionGate elections;
    private final Inbox<Input> inputs = new Inbox<>();
    private final ProposalBatcher batching;
    private final Inbox<Arrived> frames = new Inbox<>();
    private final ProposalInbox proposals = new ProposalInbox();
    private final ReadBatcher reads;
    private final Inbox<PendingRead<?>> leaseReads = new Inbox<>();
    private final Inbox<AdminRequest> adminRequests = new Inbox<>();
    // Dequeued but not yet stepped; kept here so that abandon can fail them.
    private volatile List<Proposal> takenProposals = List.of();
    private volatile List<PendingRead<?>> takenReads = List.of();
    private volatile List<AdminRequest> takenAdminRequests = List.of();
    private volatile boolean stopped;

    public ConsensusAgent(
            RaftCore core,
            Seams seams,
            RaftConfig config,
            ReadyDispatcher dispatcher,
            Requests requests,
            NodeMessageRouter router,
            ConsensusMonitor monitor,
            FeatureCoordinator features) {
        super("consensus");
        this.core = core;
        this.clock = seams.clock();
        this.probe = seams.probe();
        this.dispatcher = dispatcher;
        this.requests = requests;
        this.router = router;
        this.monitor = monitor;
        this.features = features;
        this.removal = router.removal();
        this.inboxBytes = seams.hosting()
                .map(host -> host.budgets().inbox())
                .orElseGet(() -> new ByteBudget(config.maxInboxBytes()));
        this.quiescence = seams.hosting()
                .map(host -> new Quiescence(core, host, config, removal, this::stepCore))
                .orElse(null);
        this.elections = seams.hosting()
                .map(host -> new ElectionGate(core, host, removal, this::stepCore))
                .orElse(null);
        this.batching = new ProposalBatcher(config.batching(), requests.callbacks());
        this.reads = new ReadBatcher(requests.callbacks());
        inputs.put(new Input.Started());
        requests.callbacks().whenDue(this::afterCallbacks);
    }

    public CatchUpWatch catchUp() {
        return catchUp;
    }

    // --- inputs; called by any thread ---

    /** Queues an input that is never dropped while the agent runs. */
    public void put(Input input) {
        if (!stopped) {
            inputs.put(input);
            wake();
        }
    }

    /** The same, but may run the agent on the calling thread. */
    public void putAndRun(Input input) {
        if (!stopped) {
            inputs.put(input);
            if (quiescence == null || !quiescence.defers(input)) {
                runNow();
            }
        }
    }

    /** Queues a peer's message, or drops it if the inbox is full: Raft retransmits. */
    public void receive(Stamp stamp, Message message, int sizeBytes) {
        if (!stopped && inboxBytes.tryReserve(sizeBytes)) {
            frames.put(new Arrived(stamp, message, sizeBytes));
            if (message instanceof NodeMessage) {
                wake(); // forwarded commands arrive in bursts and should be batched
            } else {
                runNow();
            }
        }
    }

    public void propose(Proposal proposal) {
        proposals.put(proposal);
        if (stopped || proposals.needsAgent()) {
            afterRequestUnlessHeld();
        }
    }

    public void read(PendingRead<?> read) {
        if (read.lease()) {
            leaseReads.put(read);
        } else {
            reads.put(read);
        }
        afterRequestUnlessHeld();
    }

    private void afterRequestUnlessHeld() {
        if (stopped || !requests.callbacks().holds()) { // a hung callback would never wake the agent
            afterRequest();
        }
    }

    /** The deferred wake-up after callbacks. Their proposals are stepped on the calling thread. */
    private void afterCallbacks() {
        if (stopped || proposals.isEmpty()) {
            afterRequest();
        } else {
            runNow();
        }
    }

    public void ask(AdminRequest request) {
        adminRequests.put(request);
        afterRequest();
    }

    public void batching(BatchConfig config) {
        batching.set(config);
        wake();
    }

    /** Either the stopping agent sees the queued request, or this thread sees that it has stopped. */
    private void afterRequest() {
        if (stopped) {
            failQueued();
        } else {
            wake();
        }
    }

    // --- the duty cycle ---

    @Override
    public int doWork() {
        if (stopped) {
            return 0; // abandoned: all requests have failed
        }
        if (quiescence != null) {
            quiescence.takeSignals();
        }
        List<Input> done = inputs.takeAll();
        List<Arrived> arrived = frames.takeAll();
        // Read the clock after the inboxes. Otherwise a pause in between would backdate messages, and a promise timed
        // from their arrival, such as a leader's lease, would end too soon.
        long nowNanos = clock.nanoTime();
        if (!adminRequests.isEmpty()) {
            takenAdminRequests = adminRequests.takeAll();
        }
        step(new Input.TimePassed(nowNanos));
        int work = stepInputs(done, nowNanos)
                + stepFrames(arrived, nowNanos)
                + stepProposals(nowNanos)
                + stepReads(reads.due(nowNanos), false)
                + stepReads(leaseReads.takeAll(), true)
                + stepAdminRequests();
        proposals.wakeAt(batching.missingCommands(), batching.missingBytes());
        work += dispatchReady(nowNanos);
        work += stepFeatures(nowNanos);
        router.poll(nowNanos);
        removal.poll();
        pollHost(nowNanos);
        if (monitor.poll(nowNanos)) {
            dispatcher.releaseSnapshots(core);
            monitor.checkAgents(nowNanos).ifPresent(this::put);
        }
        return work;
    }

    private int dispatchReady(long nowNanos) {
        // Before the commit index, so that the apply agent cannot load an entry that is being overwritten.
        dispatcher.publishDurableIndex(core);
        if (!core.hasReady()) {
            return 0;
        }
        Ready ready = core.takeReady();
        probe.onReady(core, ready);
        features.gate().onReady(ready);
        if (ready.mustSync()) {
            batching.onWrite(ready.number(), nowNanos);
        }
        dispatcher.dispatch(core, ready, nowNanos);
        probe.onDispatched(ready);
        return 1;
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
        return dispatchReady(nowNanos);
    }

    private void pollHost(long nowNanos) {
        if (quiescence != null && elections != null) {
            removal.pollHosted(nowNanos);
            elections.poll();
            dispatcher.releaseSlots(core);
            quiescence.poll(router.isSettled());
            if (core.isQuiescent()) {
                router.poll(nowNanos); // lets it release memory
            }
        }
    }

    private void step(Input input) {
        if (quiescence != null) {
            quiescence.beforeStep(input);
        }
        stepCore(input);
    }

    private void stepCore(Input input) {
        probe.onStep(core, input);
        core.step(input);
    }

    private int stepInputs(List<Input> batch, long nowNanos) {
        for (int i = 0; i < batch.size(); i++) {
            Input input = batch.get(i);
            step(input);
            if (input instanceof Input.Persisted persisted) {
                monitor.onPersisted(persisted.number(), nowNanos);
                batching.persisted(persisted.number(), nowNanos);
            } else if (input instanceof Input.DiskSpaceChanged change) {
                monitor.onDiskSpace(change);
            } else if (input instanceof Input.Unreachable unreachable) {
                features.gate().onUnreachable(unreachable.peer());
            }
        }
        return batch.size();
    }

    private int stepFrames(List<Arrived> batch, long nowNanos) {
        for (int i = 0; i < batch.size(); i++) {
            Arrived arrived = batch.get(i);
            inboxBytes.release(arrived.sizeBytes);
            if (features.gate().mayConflict(arrived.stamp)) {
                dispatchReady(nowNanos); // the gate must see what earlier messages appended
            }
            if (!arrived.message.to().equals(core.self())
                    || !features.admits(arrived.stamp, arrived.message)
                    || !removal.admits(arrived.message)) {
                continue;
            }
            if (arrived.message instanceof NodeMessage message) {
                router.receive(message);
            } else if (features.gate().bootstrap().admits(arrived.message)) {
                catchUp.onMessage(arrived.message);
                step(new Input.Received(arrived.message, arrived.stamp.readiness()));
            }
        }
        List<Message> votes = features.gate().bootstrap().takeVotes();
        for (int i = 0; i < votes.size(); i++) {
            step(new Input.Received(votes.get(i)));
        }
        return batch.size();
    }

    /** Consecutive proposals of one kind become one input: one run, one write and one message per follower. */
    private int stepProposals(long nowNanos) {
        batching.onCommitIndex(core.commitIndex(), nowNanos);
        if (proposals.isEmpty() && batching.isEmpty() && !router.hasProposals()) {
            return 0;
        }
        takenProposals = requests.fence(proposals.takeAll(), core.currentTerm());
        List<Proposal> routed = router.route(takenProposals, nowNanos);
        takenProposals = routed;
        if (features.holds(routed)) {
            batching.hold(routed);
            takenProposals = List.of();
            return routed.size();
        }
        // Hold proposals only on a leader with no admin request pending: a non-leader rejects them anyway, and a
        // transfer would reject held ones. No election fits in one cycle, so none is held into a later term.
        boolean mayWait = core.role() == RaftRole.LEADER && takenAdminRequests.isEmpty();
        List<Proposal> batch = mayWait ? batching.due(routed, nowNanos, core.lastIndex()) : batching.all(routed);
        takenProposals = batch;
        for (int from = 0; from < batch.size(); ) {
            EntryKind kind = batch.get(from).kind();
            int to = from + 1;
            while (to < batch.size() && batch.get(to).kind() == kind) {
                to++;
            }
            List<Proposal> alike = to - from == batch.size() ? batch : batch.subList(from, to);
            long number = requests.propose(alike);
            takenProposals = to == batch.size() ? List.of() : batch.subList(to, batch.size());
            step(new Input.Proposed(number, kind, commandsOf(alike)));
            batching.onAppended(batch.size(), core.lastIndex());
            from = to;
        }
        takenProposals = List.of();
        return batch.size();
    }

    private static List<byte[]> commandsOf(List<Proposal> batch) {
        List<byte[]> commands = new ArrayList<>(batch.size());
        for (int i = 0; i < batch.size(); i++) {
            commands.add(batch.get(i).command());
        }
        return commands;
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

    @Override
    public boolean hasWork() {
        return !inputs.isEmpty()
                || !frames.isEmpty()
                || proposals.needsAgent()
                || reads.hasWork()
                || !leaseReads.isEmpty()
                || !adminRequests.isEmpty()
                || batching.hasWork()
                || features.hasWork()
                || removal.hasWork()
                || (quiescence != null && quiescence.hasWork())
                || router.hasWork();
    }

    @Override
    public long nanosToDeadline() {
        long deadline = router.earlierDeadline(features.earlierDeadline(core.nextDeadlineNanos()));
        deadline = reads.earlierDeadline(batching.earlierDeadline(deadline));
        deadline = quiescence == null ? deadline : quiescence.earlierDeadline(removal.earlierDeadline(deadline));
        monitor.expectCycleBy(deadline);
        return Math.max(0, deadline - clock.nanoTime());
    }

    @Override
    protected void end() {
        abandon();
    }

    /** Fails all pending requests. Also called by the closing thread if the agent hangs. */
    public void abandon() {
        stopped = true;
        dispatcher.stop();
        router.stop();
        features.stop();
        removal.stop();
        requests.failAll();
        requests.failUnknown(takenProposals); // some may have been forwarded
        requests.failQueued(List.of(), takenReads);
        requests.admin().failAll();
        requests.admin().failQueued(takenAdminRequests);
        monitor.stop();
        failQueued();
    }

    private void failQueued() {
        requests.failQueued(batching.abandon(), List.of());
        requests.failQueued(proposals.takeAll(), reads.takeAll());
        requests.failQueued(List.of(), leaseReads.takeAll());
        requests.admin().failQueued(adminRequests.takeAll());
    }
}
