package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.read.PendingRead;
import io.balsa.raft.internal.runtime.request.Proposal;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Everything that the consensus agent does besides replicating commands. The slow path itself steps time, reads and admin requests.
 * All other work belongs to the features, which it calls through their interfaces in a fixed order. Runs in full cycles, on the
 * consensus thread. Any thread may queue work, and must then ask the agent for a full cycle.
 */
public final class SlowPath {

    /** A caller may repeat its request while an earlier attempt waits. */
    private static final int MAX_POSTPONED = 8;

    /** A change that would end this node's leadership, and so fail the commands that wait before the barrier. */
    private record Postponed(AdminRequest change, BooleanSupplier barrier) {}

    private final RaftCore core;
    private final FeatureContext context;
    private final Requests requests;
    private final MessageGate gate;
    private final FeatureTask[] tasks;
    private final ProposalFilter[] proposalFilters;
    private final ProposalHook[] proposalHooks;
    private final ConsensusMonitor monitor;
    private final Pacer pacer;
    private final CommitInquiry inquiry;
    private final ReadBatcher reads;
    private final Inbox<Input> inputs = new Inbox<>();
    private final Inbox<PendingRead<?>> leaseReads = new Inbox<>();
    private final Inbox<AdminRequest> adminRequests = new Inbox<>();
    private List<Input> takenInputs = List.of();

    // These requests are dequeued but not yet stepped. They are kept here so that stop can fail them.
    private volatile List<PendingRead<?>> takenReads = List.of();
    private volatile List<AdminRequest> takenAdminRequests = List.of();
    private volatile List<Postponed> postponed = List.of(); // oldest first

    /** @param watched whether any caller has a watch on this node */
    public SlowPath(
            RaftCore core,
            FeatureContext context,
            Requests requests,
            MessageGate gate,
            Features features,
            ConsensusMonitor monitor,
            Pacer pacer,
            BooleanSupplier watched) {
        this.core = core;
        this.context = context;
        this.requests = requests;
        this.gate = gate;
        tasks = features.tasks().toArray(FeatureTask[]::new);
        proposalFilters = features.proposalFilters().toArray(ProposalFilter[]::new);
        proposalHooks = features.proposalHooks().toArray(ProposalHook[]::new);
        this.monitor = monitor;
        this.pacer = pacer;
        reads = new ReadBatcher(requests.callbacks());
        inquiry = new CommitInquiry(core, requests, watched);
        inputs.put(new Input.Started());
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

    /** Notes that a local read waits for this index. Returns whether the caller must request a full cycle. */
    boolean awaitCommit(long index) {
        return inquiry.await(index);
    }

    // --- the steps of a full cycle, in order ---

    /**
     * Takes the queued inputs and admin requests. Call this before taking the frames: if the cycle sees a host's
     * quiescence signal, it must also see the heartbeat that preceded the signal.
     */
    void takeInputs() {
        context.beforeInputs();
        takenInputs = inputs.takeAll();
        takenAdminRequests = adminRequests.takeAll();
    }

    /** Steps the time, the inputs that were taken, and these messages. */
    int stepInputs(List<ConsensusAgent.Arrived> arrived, long nowNanos) {
        List<Input> batch = takenInputs;
        takenInputs = List.of();
        context.setTime(nowNanos);
        context.step(new Input.TimePassed(nowNanos));
        for (int i = 0; i < batch.size(); i++) {
            context.step(batch.get(i));
            if (batch.get(i) instanceof Input.DiskSpaceChanged change) {
                monitor.onDiskSpace(change);
            }
        }
        for (int i = 0; i < arrived.size(); i++) {
            gate.receive(arrived.get(i).message(), arrived.get(i).frame(), context);
        }
        gate.afterMessages(context);
        return batch.size();
    }

    /** Returns the proposals that this node should append: its own, unless it forwards them, and those that peers forwarded. */
    List<Proposal> route(List<Proposal> own) {
        List<Proposal> routed = own;
        for (ProposalFilter filter : proposalFilters) {
            routed = filter.route(routed, context);
        }
        return routed;
    }

    /** Whether these proposals, and all that were held before, must wait. */
    boolean holds(List<Proposal> routed) {
        for (ProposalFilter filter : proposalFilters) {
            if (filter.holds(routed)) {
                return true;
            }
        }
        return false;
    }

    boolean hasTransfer() {
        return !takenAdminRequests.isEmpty()
                && takenAdminRequests.stream().anyMatch(AdminRequest.Transfer.class::isInstance);
    }

    /** Whether a request must follow all commands that were proposed so far, so that none may wait for a larger batch. */
    boolean releasesBatch() {
        boolean releases = !takenAdminRequests.isEmpty();
        for (int i = 0; !releases && i < proposalFilters.length; i++) {
            releases = proposalFilters[i].releasesBatch();
        }
        return releases;
    }

    /** Runs the proposal hooks. Unlike the other steps, this one also runs in routine cycles. */
    void beforeProposals(long nowNanos) {
        context.setTime(nowNanos);
        for (ProposalHook hook : proposalHooks) {
            hook.beforeProposals(context);
        }
    }

    int stepRequests(long nowNanos) {
        Optional<Input> request = inquiry.poll(nowNanos);
        if (request.isPresent()) {
            context.step(request.get());
        }
        return stepReads(reads.due(nowNanos), false) + stepReads(leaseReads.takeAll(), true) + stepAdminRequests();
    }

    private int stepReads(List<PendingRead<?>> batch, boolean lease) {
        if (!batch.isEmpty()) {
            takenReads = batch;
            long number = requests.read(batch);
            takenReads = List.of();
            context.step(new Input.ReadRequested(number, lease));
        }
        return batch.size();
    }

    private int stepAdminRequests() {
        int work = takenAdminRequests.size();
        while (!postponed.isEmpty() && postponed.getFirst().barrier.getAsBoolean()) {
            AdminRequest change = postponed.getFirst().change;
            postponed = List.copyOf(postponed.subList(1, postponed.size()));
            step(change);
            work++;
        }
        List<AdminRequest> batch = takenAdminRequests;
        for (int i = 0; i < batch.size(); i++) {
            takenAdminRequests = batch.subList(i + 1, batch.size());
            if (!pacer.isSteady()
                    && batch.get(i) instanceof AdminRequest.Change change
                    && AdminRequest.Change.endsVoteOf(
                            core.self(), change.change().apply(core.membership()))) {
                postpone(change);
            } else {
                step(batch.get(i));
            }
        }
        return work;
    }

    private void postpone(AdminRequest change) {
        if (postponed.size() == MAX_POSTPONED) {
            requests.admin().refuse(change, ChangeRefusal.CHANGE_IN_PROGRESS);
        } else {
            postponed = Stream.concat(postponed.stream(), Stream.of(new Postponed(change, pacer.barrier())))
                    .toList();
        }
    }

    private void step(AdminRequest request) {
        if (request instanceof AdminRequest.Change && blocksMembershipChanges()) {
            requests.admin().refuse(request, ChangeRefusal.CHANGE_IN_PROGRESS);
        } else if (request instanceof AdminRequest.Transfer transfer && blocks(transfer)) {
            requests.admin().refuse(transfer, ChangeRefusal.LAGS);
        } else {
            context.step(requests.admin().ask(request, core.membership()));
        }
    }

    /** A transfer to an invalid target goes to the core, whose refusal says that a retry cannot help. */
    private boolean blocks(AdminRequest.Transfer transfer) {
        boolean valid = transfer.target()
                .map(id -> !id.equals(core.self()) && core.membership().voters().contains(id))
                .orElse(true);
        return valid && !transfer.closing() && Arrays.stream(proposalFilters).anyMatch(ProposalFilter::blocksTransfers);
    }

    private boolean blocksMembershipChanges() {
        return Arrays.stream(proposalFilters).anyMatch(ProposalFilter::blocksMembershipChanges);
    }

    /** Ends the cycle, and returns the amount of work that was done. The core must have no Ready pending. */
    int poll(long nowNanos) {
        context.setTime(nowNanos);
        int dispatchedBefore = context.dispatched();
        requests.failOrphans(core);
        for (FeatureTask task : tasks) {
            task.poll(context);
        }
        monitor.poll(nowNanos);
        return context.dispatched() - dispatchedBefore;
    }

    // --- between cycles ---

    /** Whether nothing is in progress, so that the next cycles need only replicate commands. */
    boolean isSteady() {
        boolean steady = core.leader().isPresent()
                && !core.isUnderRepair()
                && core.membershipIndex() <= core.commitIndex()
                && !requests.hasOrphans(core)
                && gate.isSteady()
                && inputs.isEmpty()
                && reads.isEmpty()
                && inquiry.isIdle()
                && monitor.isSteady();
        for (int i = 0; steady && i < tasks.length; i++) {
            steady = tasks[i].isSteady();
        }
        return steady;
    }

    boolean hasWork() {
        boolean hasWork = !inputs.isEmpty()
                || reads.hasWork()
                || inquiry.hasWork()
                || !leaseReads.isEmpty()
                || !adminRequests.isEmpty();
        for (int i = 0; !hasWork && i < tasks.length; i++) {
            hasWork = tasks[i].hasWork();
        }
        return hasWork;
    }

    long earlierDeadline(long deadlineNanos) {
        long earliest = reads.earlierDeadline(inquiry.earlierDeadline(deadlineNanos));
        for (FeatureTask task : tasks) {
            earliest = task.earlierDeadline(earliest);
        }
        return earliest;
    }

    /**
     * The earlier of the given time and the time at which a feature must append its next entry. Even a steady or
     * quiescent leader must meet that time.
     */
    long earlierAppendDeadline(long deadlineNanos) {
        long earliest = deadlineNanos;
        for (ProposalHook hook : proposalHooks) {
            earliest = hook.earlierAppendDeadline(earliest);
        }
        return earliest;
    }

    List<RaftHealth.Problem> problems() {
        return Arrays.stream(tasks).flatMap(task -> task.problems().stream()).toList();
    }

    void expectCycleBy(long deadlineNanos) {
        monitor.expectCycleBy(deadlineNanos);
    }

    /** Fails the requests that were taken. Also called by the closing thread. */
    void stop() {
        for (FeatureTask task : tasks) {
            task.stop();
        }
        requests.failQueued(List.of(), takenReads);
        requests.admin().failAll();
        requests.admin().failQueued(takenAdminRequests);
        requests.admin().failQueued(postponed.stream().map(Postponed::change).toList());
        monitor.stop();
    }

    /** Fails the requests that are queued. Called by any thread. */
    void failQueued() {
        requests.failQueued(List.of(), reads.takeAll());
        requests.failQueued(List.of(), leaseReads.takeAll());
        requests.admin().failQueued(adminRequests.takeAll());
    }
}
