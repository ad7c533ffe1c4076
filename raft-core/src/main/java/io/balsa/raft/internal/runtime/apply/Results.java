package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.Applied;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.read.Reads;
import io.balsa.raft.internal.runtime.request.CallbackRequests;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.runtime.request.PendingBatch;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.runtime.state.Failures;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.runtime.state.TimeEntry;
import io.balsa.raft.internal.shared.access.ApplyFailure;
import io.balsa.raft.internal.shared.access.FailedCommands;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Completes the futures of committed proposals, and those of other agents' requests, on the apply thread. A request stays visible until its
 * future is complete, so that the closing thread can fail the rest if a callback hangs. Apply thread only, unless noted.
 */
public final class Results {

    /** Applied entries whose futures are not complete yet. */
    private record AppliedRun(EntryRun run, long first, long last, List<byte[]> results) {}

    private final Reads.Owner agent;
    private final Failures failures;
    private final CallbackRequests callbackRequests;
    private final Completer completer;
    private final ByteBudget pendingBytes;
    private final Probe probe;
    private final Inbox<PendingBatch> committedBatches = new Inbox<>();
    private final Deque<PendingBatch> batches = new ConcurrentLinkedDeque<>();
    private final List<AppliedRun> held = new ArrayList<>(1);
    private final Inbox<Runnable> arrivedCompletions = new Inbox<>();
    private final Queue<Runnable> completions = new ConcurrentLinkedQueue<>();

    Results(
            Reads.Owner agent,
            Failures failures,
            CallbackRequests callbackRequests,
            Completer completer,
            ByteBudget pendingBytes,
            Probe probe) {
        this.agent = agent;
        this.failures = failures;
        this.callbackRequests = callbackRequests;
        this.completer = completer;
        this.pendingBytes = pendingBytes;
        this.probe = probe;
    }

    // --- other agents' requests ---

    /** Runs a completion on the apply thread. Called by any thread. */
    public void execute(Runnable completion) {
        arrivedCompletions.put(completion);
        agent.onQueued();
    }

    /** Completes a future on the apply thread. Called by any thread. */
    public <T> void completeLater(CompletableFuture<T> future, T value) {
        execute(() -> completer.complete(future, value));
    }

    /** Fails a future on the apply thread. Called by any thread. */
    public void failLater(CompletableFuture<?> future, RaftException failure) {
        execute(() -> fail(future, failure));
    }

    /** Fails a future at once. */
    void fail(CompletableFuture<?> future, RaftException failure) {
        completer.fail(future, failure);
    }

    boolean hasCompletions() {
        return !arrivedCompletions.isEmpty() || !completions.isEmpty();
    }

    /** Runs each queued completion once, and returns their number. Called by any thread. */
    int runCompletions(Runnable afterEach) {
        arrivedCompletions.drainTo(completions);
        int count = 0;
        for (Runnable completion = completions.poll(); completion != null; completion = completions.poll()) {
            completion.run();
            afterEach.run();
            count++;
        }
        return count;
    }

    // --- proposals ---

    /** Called by the consensus agent. */
    void expect(PendingBatch batch) {
        committedBatches.put(batch);
    }

    /** Takes the proposals that were committed since the last call. */
    void collect() {
        committedBatches.drainTo(batches);
    }

    boolean isAwaited() {
        return !committedBatches.isEmpty() || !batches.isEmpty();
    }

    /** Whether the state machine's own result arrays may reach a caller. A session's results are encoded anew. */
    boolean isProposedHere(EntryRun run) {
        return run.kind() == EntryKind.COMMAND && !batches.isEmpty();
    }

    /** The state machine may reuse its array, and a caller may modify its result. */
    static byte[] copyOf(byte[] result) {
        return result.length == 0 ? result : result.clone();
    }

    /** Keeps the results of applied entries until {@link #completeHeld}. */
    void hold(EntryRun run, long first, long last, List<byte[]> results) {
        held.add(new AppliedRun(run, first, last, results));
    }

    boolean holdsNothing() {
        return held.isEmpty();
    }

    /** The transaction is lost. Its futures complete when the entries are applied again. */
    void dropHeld() {
        held.clear();
    }

    /** Blames the held entries for the failure of their commit. */
    void locate(Throwable failure, LogPosition last) {
        AppliedRun first = held.getFirst();
        failures.locate(
                failure, first.first, last.index(), last.term(), ReplicatedState.isCommand(first.run, first.first));
    }

    int heldCommands() {
        int commands = 0;
        for (int i = 0; i < held.size(); i++) {
            AppliedRun applied = held.get(i);
            commands += TimeEntry.isAt(applied.run, applied.first) ? 0 : applied.results.size();
        }
        return commands;
    }

    /** Completes the futures of the held entries, which end at this index. */
    void completeHeld(long appliedIndex) {
        for (int i = 0; i < held.size(); i++) {
            AppliedRun applied = held.get(i);
            probe.onAllApplied(applied.run, applied.first, applied.last);
            if (!applied.results.isEmpty() && !batches.isEmpty()) {
                callbackRequests.begin();
                completeProposals(applied.run, applied.first, applied.results, appliedIndex);
            }
        }
        held.clear();
        failures.clear();
    }

    private void completeProposals(EntryRun run, long first, List<byte[]> results, long appliedIndex) {
        long last = first + results.size() - 1;
        for (PendingBatch batch = batches.peek(); batch != null && batch.firstIndex() <= last; batch = batches.peek()) {
            assert batch.term() == run.term() : "another entry was committed at " + batch.firstIndex();
            long until = Math.min(last, batch.lastIndex());
            long from = Math.max(first, batch.firstIndex());
            pendingBytes.release(batch.sizeBytes(from, until), until - from + 1);
            for (long index = from; index <= until; index++) {
                Proposal proposal = batch.proposals().get((int) (index - batch.firstIndex()));
                agent.onProgress();
                callbackRequests.next();
                if (index == appliedIndex) {
                    callbackRequests.reach(index);
                }
                CommandFailedException failure = failures.at(index);
                if (failure == null) {
                    proposal.complete(new Applied(index, run.term(), results.get((int) (index - first))), completer);
                } else {
                    proposal.fail(FailedCommands.refusalOf(failure), completer);
                }
            }
            batches.remove(); // removed last, so that another thread can still fail the batch
            if (until < batch.lastIndex()) {
                batches.addFirst(batch.after(until));
                return;
            }
        }
    }

    /** Fails the commands that a restored snapshot covers, because their results are unknown on this node. */
    void failUpTo(long snapshotIndex) {
        for (PendingBatch batch = batches.peek();
                batch != null && batch.firstIndex() <= snapshotIndex;
                batch = batches.peek()) {
            long covered = Math.min(batch.lastIndex(), snapshotIndex);
            fail(batch.upTo(covered), "a snapshot replaced the command before this node applied it");
            batches.remove();
            if (covered < batch.lastIndex()) {
                batches.addFirst(batch.after(covered));
            }
        }
    }

    /** Fails the commands that this node will not apply, and returns the number of batches. */
    int reject(String reason) {
        int count = batches.size();
        batches.forEach(batch -> fail(batch, "committed, but not applied by this node, which " + reason));
        clear();
        return count;
    }

    /** The state machine has stopped the node. Peers can get the cause only while the node still sends messages. */
    void announceFailure() {
        failures.fatal()
                .map(fatal -> fatal.explain("the leader stopped"))
                .ifPresent(failure ->
                        batches.forEach(batch -> batch.proposals().forEach(proposal -> proposal.beforeStop(failure))));
    }

    /** Runs the queued completions, and fails the proposals that were not collected. Called by any thread. */
    void failArrived() {
        var _ = runCompletions(() -> {}); // on any thread, so not counted as progress
        committedBatches.takeAll().forEach(this::fail);
    }

    /** Fails the collected proposals. Called by any thread. */
    void failWaiting() {
        batches.forEach(this::fail);
    }

    /** Forgets the proposals that have failed. */
    void clear() {
        batches.clear();
    }

    private void fail(PendingBatch batch) {
        fail(batch, "the node stopped before it applied the command");
    }

    private void fail(PendingBatch batch, String message) {
        for (Proposal proposal : batch.proposals()) {
            pendingBytes.release(proposal.sizeBytes());
            proposal.fail(withCause(new OutcomeUnknownException(message)), completer);
        }
    }

    /** Adds the state machine's exception to an unknown outcome, if that exception has stopped the node. Called by any thread. */
    public RaftException withCause(RaftException failure) {
        Optional<ApplyFailure> fatal = failures.fatal();
        return fatal.isPresent() && failure instanceof OutcomeUnknownException
                ? fatal.get().explain(String.valueOf(failure.getMessage()))
                : failure;
    }
}
