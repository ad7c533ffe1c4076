package io.balsa.raft.runtime.apply;

import io.balsa.raft.Applied;
import io.balsa.raft.Divergence;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.StateDivergedException;
import io.balsa.raft.runtime.agent.AbstractAgent;
import io.balsa.raft.runtime.agent.ByteBudget;
import io.balsa.raft.runtime.agent.Inbox;
import io.balsa.raft.runtime.agent.Probe;
import io.balsa.raft.runtime.divergence.Quarantine;
import io.balsa.raft.runtime.request.CallbackRequests;
import io.balsa.raft.runtime.request.Completer;
import io.balsa.raft.runtime.request.Leadership;
import io.balsa.raft.runtime.request.PendingBatch;
import io.balsa.raft.runtime.request.PendingRead;
import io.balsa.raft.runtime.request.Proposal;
import io.balsa.raft.runtime.state.ReplicatedState;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.SnapshotInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries to the state machine (figure 3.1), restores snapshots, serves reads and completes futures.
 * All state machine code runs here, except snapshot writers.
 *
 * <p>A durable state machine gets several runs per transaction. Nothing of a transaction is visible before it commits, and
 * none stays open between duty cycles.
 */
public final class ApplyAgent extends AbstractAgent {

    private static final int MAX_LOAD_BYTES = 1 << 20;

    // A transaction takes no further queued run once it has reached either bound.
    private static final int TRANSACTION_ENTRIES = 4096;
    private static final int TRANSACTION_BYTES = 1 << 20;

    private final State state;
    private final @Nullable Database database; // null unless the state machine is durable
    private final LongSupplier currentTerm;
    private final List<AppliedRun> uncommitted = new ArrayList<>();
    private final ReplicatedState replicated;
    private final AppliedPosition position;
    private final Restorer restorer;
    private final LocalSnapshots snapshots;
    private final Quarantine quarantine;
    private final CommittedEntries committed;
    private final Loader loader;
    private final Completer completer;
    private final ByteBudget pendingBytes;
    private final Probe probe;
    private final Inbox<PendingBatch> committedBatches = new Inbox<>();
    private final Inbox<DueReads> arrivedReads = new Inbox<>();
    private final Inbox<List<EntryRun>> loaded = new Inbox<>();
    private final Completions completions = new Completions();
    private final AtomicInteger cancelledReads = new AtomicInteger(); // since the last purge
    private final CallbackRequests callbackRequests = new CallbackRequests(arrivedReads);
    // Used by this agent only, unless it hangs: see abandon.
    private final Deque<PendingBatch> batches = new ConcurrentLinkedDeque<>();
    private final Queue<DueReads> reads = new PriorityBlockingQueue<>();
    private final ExactReads exactReads = new ExactReads();
    private boolean awaitsLoad;
    private volatile long publishedIndex; // trails the position during a transaction
    private volatile boolean stopped;

    /** Applied entries whose futures are not complete yet. */
    private record AppliedRun(EntryRun run, long first, long last, List<byte[]> results) {}

    /** The replicated state and its snapshot lifecycle. */
    public record State(
            ReplicatedState replicated,
            AppliedPosition position,
            Restorer restorer,
            LocalSnapshots snapshots,
            Quarantine quarantine) {}

    /** Requests entries from storage; they arrive at {@link #onLoaded}. */
    @FunctionalInterface
    public interface Loader {
        void load(long from, long to, int maxBytes);
    }

    public ApplyAgent(
            State state,
            CommittedEntries committed,
            Loader loader,
            Completer completer,
            ByteBudget pendingBytes,
            Probe probe) {
        this(state, committed, loader, completer, pendingBytes, probe, null, () -> 0);
    }

    /** @param currentTerm the node's term, published no later than the commit index */
    public ApplyAgent(
            State state,
            CommittedEntries committed,
            Loader loader,
            Completer completer,
            ByteBudget pendingBytes,
            Probe probe,
            @Nullable Database database,
            LongSupplier currentTerm) {
        super("apply");
        this.state = state;
        this.database = database;
        this.currentTerm = currentTerm;
        this.replicated = state.replicated;
        this.position = state.position;
        this.restorer = state.restorer;
        this.snapshots = state.snapshots;
        this.quarantine = state.quarantine;
        this.committed = committed;
        this.loader = loader;
        this.completer = completer;
        this.pendingBytes = pendingBytes;
        this.probe = probe;
    }

    public CommittedEntries committed() {
        return committed;
    }

    public CallbackRequests callbackRequests() {
        return callbackRequests;
    }

    public long appliedIndex() {
        return publishedIndex;
    }

    /** Adopts a durable state machine's position if the log has confirmed it. First called before the agents start. */
    public void resume() {
        if (database != null && database.phase() == Database.Phase.RESUME) {
            database.resume(state);
            publishedIndex = position.index();
            probe.onResumed(position.last());
            callbackRequests.end(position.index());
        }
    }

    /** Registers committed proposals. Called before the commit index is published. */
    public void expect(PendingBatch batch) {
        committedBatches.put(batch);
        if (stopped) {
            failQueued();
        }
    }

    /** Serves a read once both {@code index} and the read's own minimum index are applied. */
    public void readAt(long index, PendingRead<?> read) {
        readAt(index, List.of(read), Optional.empty());
    }

    /** The same for a batch. A lease, if given, must still hold after each query. */
    public void readAt(long index, List<PendingRead<?>> batch, Optional<Leadership.Lease> lease) {
        List<PendingRead<?>> together = new ArrayList<>(batch.size());
        for (PendingRead<?> read : batch) {
            if (read.minIndex() <= index) {
                together.add(read);
            } else {
                arrivedReads.put(new DueReads(read.minIndex(), List.of(read), lease));
            }
        }
        if (!together.isEmpty()) {
            arrivedReads.put(new DueReads(index, together, lease));
        }
        afterRequest();
    }

    /** Serves a read right after its minimum index is applied, unless this node is past it or a snapshot skips it. */
    public void readExactly(PendingRead<?> read) {
        arrivedReads.put(DueReads.exact(read));
        afterRequest();
    }

    /** A caller has cancelled a read, whose index may never be applied. */
    public void onReadCancelled() {
        cancelledReads.incrementAndGet();
        wake();
    }

    /** Queues an installed snapshot for restore. Called before the commit index is published. */
    public void install(SnapshotInfo snapshot) {
        restorer.install(snapshot);
        wake();
    }

    public boolean hasDatabase() {
        return database != null;
    }

    /** Requests a snapshot. */
    public void snapshot(Optional<Path> backup, CompletableFuture<SnapshotInfo> future) {
        execute(() -> quarantine
                .divergence()
                .ifPresentOrElse(
                        divergence -> completer.fail(future, new StateDivergedException(divergence)),
                        () -> snapshots.request(position, !hasState(), this::execute, backup, future)));
    }

    /** Runs a completion on this agent's thread. */
    public void execute(Runnable execute) {
        completions.put(execute);
        afterRequest();
    }

    /** Either the stopping agent sees the queued request, or this thread sees that it has stopped. */
    private void afterRequest() {
        if (stopped) {
            failQueued();
        } else {
            wake();
        }
    }

    /** The entries that {@link Loader} was asked for. */
    public void onLoaded(List<EntryRun> runs) {
        loaded.put(runs);
        wake();
    }

    @Override
    public int doWork() {
        if (stopped) {
            return 0; // abandoned: the state machine must not be used
        }
        int work = completions.isEmpty() ? 0 : completions.runAll(activity::step);
        // Read the commit index first: the futures of all entries up to it are then queued.
        long commitIndex = committed.commitIndex();
        committedBatches.drainTo(batches);
        queueReads();
        if (stopped) {
            return work; // abandoned during a callback
        }
        work += restore(commitIndex);
        if (database != null && !restorer.isPending() && !stopped) {
            work += prepare(database, commitIndex);
        }
        if (!hasState()) {
            return work;
        }
        Optional<Divergence> divergence = quarantine.divergence();
        if (divergence.isPresent()) {
            return work + rejectPending(divergence.get());
        }
        long limit = exactReads.limit(position.index());
        long lastIndex = Math.min(commitIndex, limit);
        work += applyLoaded(limit);
        work += database == null ? applyQueued(lastIndex) : applyTransaction(database, lastIndex);
        work += serveReads();
        committed.releaseBefore(position.index() + 1);
        snapshots.poll(position, commitIndex - position.index(), pendingBytes.isNearlyUsedUp(), this::execute);
        return work;
    }

    /** Whether there is a state to apply entries to and to read. */
    private boolean hasState() {
        return !restorer.isPending() && (database == null || database.phase() == Database.Phase.READY);
    }

    /** Does the database's work other than applying entries. */
    private int prepare(Database durable, long commitIndex) {
        if (durable.phase() == Database.Phase.VERIFY) {
            return verify(durable, commitIndex);
        }
        if (durable.phase() == Database.Phase.REBUILD) {
            durable.clear();
            durable.commitRebuilt(state, currentTerm.getAsLong());
            return 1;
        }
        if (mustPrepare(durable)) {
            durable.commit(state, currentTerm.getAsLong()); // records the quarantine
            return 1;
        }
        return 0;
    }

    private boolean mustPrepare(Database durable) {
        return switch (durable.phase()) {
            case REBUILD -> true;
            case VERIFY -> !awaitsLoad && committed.loadableIndex() >= durable.unverifiedIndex();
            case RESUME, READY -> quarantine.isImposed() && !durable.isSavedAsQuarantined();
        };
    }

    /** Compares the database's position with the repaired log, once that index is committed and durable. */
    private int verify(Database durable, long commitIndex) {
        long index = durable.unverifiedIndex();
        for (List<EntryRun> runs : loaded.takeAll()) {
            awaitsLoad = false;
            if (!runs.isEmpty()) {
                durable.verify(runs.get(0).term());
                resume();
                return 1;
            }
        }
        if (!awaitsLoad && applicableIndex(commitIndex) >= index) {
            awaitsLoad = true;
            loader.load(index, index, MAX_LOAD_BYTES);
        }
        return 0;
    }

    /** A database must not overtake the local log: after a crash, the log could not confirm its position. */
    private long applicableIndex(long commitIndex) {
        return database == null ? commitIndex : Math.min(commitIndex, committed.loadableIndex());
    }

    private void queueReads() {
        for (DueReads due : arrivedReads.takeAll()) {
            if (due.index() <= position.index() || !due.releaseIfCancelled()) {
                reads.add(due);
                if (due.isExact()) {
                    exactReads.add(due);
                }
            }
        }
        if (isPurgeDue()) {
            cancelledReads.set(0);
            reads.removeIf(DueReads::releaseIfCancelled);
        }
    }

    /** A purge scans the queue, so it waits until half of the queue may be cancelled. */
    private boolean isPurgeDue() {
        int cancelled = cancelledReads.get();
        return cancelled > 0 && cancelled >= reads.size() / 2;
    }

    private int restore(long commitIndex) {
        Optional<SnapshotInfo> restored = restorer.restore(commitIndex, probe::onRestoring, activity::step);
        restored.ifPresent(this::jump);
        return restored.isPresent() ? 1 : 0;
    }

    /** Skips to the snapshot. The results of the commands it covers are unknown on this node. */
    private void jump(SnapshotInfo snapshot) {
        position.jump(snapshot);
        if (database != null) {
            database.commitRebuilt(state, currentTerm.getAsLong());
        }
        publishedIndex = position.index();
        probe.onRestored(snapshot);
        for (PendingBatch batch = batches.peek();
                batch != null && batch.firstIndex() <= snapshot.index();
                batch = batches.peek()) {
            long covered = Math.min(batch.lastIndex(), snapshot.index());
            fail(batch.upTo(covered), "a snapshot replaced the command before this node applied it");
            batches.remove();
            if (covered < batch.lastIndex()) {
                batches.addFirst(batch.after(covered));
            }
        }
    }

    /** A diverged state is neither updated nor read. */
    private int rejectPending(Divergence divergence) {
        loaded.takeAll();
        awaitsLoad = false;
        int work = batches.size() + reads.size();
        batches.forEach(
                batch -> fail(batch, "committed, but not applied by this node, which is in quarantine: " + divergence));
        batches.clear();
        reads.forEach(due -> due.fail(new StateDivergedException(divergence), completer));
        reads.clear();
        return work;
    }

    /** Entries beyond the limit are dropped, and loaded again. */
    private int applyLoaded(long limit) {
        int work = 0;
        for (List<EntryRun> runs : loaded.takeAll()) {
            awaitsLoad = false;
            for (EntryRun run : runs) {
                if (stopped) {
                    return work; // abandoned during the previous run
                }
                apply(run, Math.min(run.lastIndex(), limit));
                work++;
            }
        }
        return work;
    }

    /** Adds queued runs to any loaded ones, commits them together, then completes their futures. */
    private int applyTransaction(Database durable, long commitIndex) {
        long lastIndex = applicableIndex(commitIndex);
        long maxEntries = position.entries() + TRANSACTION_ENTRIES;
        long maxBytes = position.bytes() + TRANSACTION_BYTES;
        boolean more = true;
        while (more && !stopped) {
            more = applyQueued(lastIndex) > 0 && position.entries() < maxEntries && position.bytes() < maxBytes;
        }
        if (uncommitted.isEmpty() || stopped) {
            return 0;
        }
        durable.commit(state, currentTerm.getAsLong());
        activity.step();
        complete(uncommitted);
        uncommitted.clear();
        return 1;
    }

    /** Applies one run at a time, so that reads can interleave. */
    private int applyQueued(long commitIndex) {
        long appliedIndex = position.index();
        if (appliedIndex >= commitIndex || awaitsLoad) {
            return 0;
        }
        CommittedEntries.Part part = committed.at(appliedIndex + 1);
        if (part != null) {
            // A run queued during this cycle may extend beyond the futures taken so far.
            apply(part.run(), Math.min(part.lastIndex(), commitIndex));
            return 1;
        }
        long loadable = committed.loadableIndex();
        if (loadable > appliedIndex) {
            awaitsLoad = true;
            loader.load(appliedIndex + 1, loadable, MAX_LOAD_BYTES);
        }
        return 0;
    }

    /** Applies the rest of a run up to an index. Its futures complete now, or when the transaction commits. */
    private void apply(EntryRun run, long lastIndex) {
        long first = position.index() + 1;
        if (lastIndex < first) {
            return;
        }
        assert run.contains(first) : run + " does not follow " + position.last();
        probe.onApplying(run, first, lastIndex);
        List<byte[]> results =
                replicated.isBatch(run) ? applyAll(run, first, lastIndex) : applyEach(run, first, lastIndex);
        if (stopped) {
            return; // abandoned meanwhile
        }
        position.advance(run, lastIndex);
        AppliedRun applied = new AppliedRun(run, first, lastIndex, results);
        if (database == null) {
            complete(List.of(applied));
        } else {
            uncommitted.add(applied);
        }
    }

    private List<byte[]> applyAll(EntryRun run, long first, long last) {
        List<byte[]> results;
        try {
            results = replicated.applyAll(run, first, last, this::afterCommand);
        } catch (CancellationException e) {
            if (stopped) {
                return List.of();
            }
            throw e;
        }
        activity.step();
        for (int i = 0; i < results.size(); i++) {
            probe.onApplied(run, first + i, results.get(i));
        }
        return results;
    }

    private void afterCommand() {
        activity.step();
        if (stopped) {
            throw new CancellationException("the node was closed during this batch");
        }
    }

    private List<byte[]> applyEach(EntryRun run, long first, long last) {
        List<byte[]> results = new ArrayList<>((int) (last - first + 1));
        for (long index = first; index <= last && !stopped; index++) {
            byte[] result = replicated.apply(run, index);
            activity.step();
            if (ReplicatedState.hasResult(run.kind())) {
                probe.onApplied(run, index, result);
                results.add(result);
            }
        }
        return results;
    }

    private void complete(List<AppliedRun> runs) {
        long lastIndex = position.index();
        publishedIndex = lastIndex;
        for (AppliedRun applied : runs) {
            probe.onAllApplied(applied.run, applied.first, applied.last);
            if (!applied.results.isEmpty()) {
                callbackRequests.begin();
                completeProposals(applied.run, applied.first, applied.results);
            }
        }
        callbackRequests.end(lastIndex);
    }

    private void completeProposals(EntryRun run, long first, List<byte[]> results) {
        long last = first + results.size() - 1;
        for (PendingBatch batch = batches.peek(); batch != null && batch.firstIndex() <= last; batch = batches.peek()) {
            assert batch.term() == run.term() : "another entry was committed at " + batch.firstIndex();
            long until = Math.min(last, batch.lastIndex());
            pendingBytes.release(batch.sizeBytes(Math.max(first, batch.firstIndex()), until));
            for (long index = Math.max(first, batch.firstIndex()); index <= until; index++) {
                Proposal proposal = batch.proposals().get((int) (index - batch.firstIndex()));
                activity.step();
                callbackRequests.next();
                if (index == position.index()) {
                    callbackRequests.reach(index);
                }
                proposal.complete(new Applied(index, run.term(), results.get((int) (index - first))), completer);
            }
            batches.remove(); // last, so that abandon can still fail it
            if (until < batch.lastIndex()) {
                batches.addFirst(batch.after(until));
                return;
            }
        }
    }

    private int serveReads() {
        int served = 0;
        for (DueReads due = reads.peek(); isDue(due) && !stopped; due = reads.peek()) {
            callbackRequests.begin();
            for (PendingRead<?> read = due.next(); read != null && !stopped; read = due.next()) {
                callbackRequests.next();
                serve(read, due);
                due.served();
                served++;
                activity.step();
            }
            callbackRequests.end(position.index());
            reads.remove(); // last, so that abandon can still fail it
        }
        return served;
    }

    private boolean isDue(@Nullable DueReads due) {
        return due != null && due.index() <= position.index();
    }

    private void serve(PendingRead<?> read, DueReads due) {
        if (read.future().isDone()) {
            read.onDone().run();
        } else if (due.lease().isEmpty()) {
            read.serve(due.index(), completer);
        } else if (read.serveIf(due.lease().get()::holds, due.index(), completer)) {
            probe.onLeaseRead(due.index());
        } else {
            due.lease().get().lost(read);
        }
    }

    @Override
    public boolean hasWork() {
        return !completions.isEmpty()
                || !arrivedReads.isEmpty()
                || isPurgeDue()
                || !loaded.isEmpty()
                || restorer.hasWork(committed.commitIndex())
                || (database != null && !restorer.isPending() && mustPrepare(database))
                || (hasState() && (quarantine.isImposed() ? isAwaited() : canApply()));
    }

    @Override
    public long nanosToDeadline() {
        boolean polls = !quarantine.isImposed() && hasState();
        return polls ? snapshots.nanosToDeadline(position) : Long.MAX_VALUE;
    }

    @Override
    public long nextSnapshotBytes() {
        return restorer.pendingBytes();
    }

    private boolean isAwaited() {
        return !committedBatches.isEmpty() || !batches.isEmpty() || !reads.isEmpty();
    }

    private boolean canApply() {
        long appliedIndex = position.index();
        return !awaitsLoad
                && appliedIndex < applicableIndex(committed.commitIndex())
                && (committed.at(appliedIndex + 1) != null || committed.loadableIndex() > appliedIndex);
    }

    /** Fails committed but unapplied commands: this node will not learn their results. */
    @Override
    protected void end() {
        snapshots.stop();
        stopped = true;
        batches.forEach(this::fail);
        batches.clear();
        failQueued();
        reads.forEach(this::fail);
        reads.clear();
    }

    /** Fails all pending futures from the closing thread, because this agent or another did not stop in time. */
    public void abandon() {
        snapshots.stop();
        stopped = true;
        failQueued();
        batches.forEach(this::fail);
        reads.forEach(this::fail);
        snapshots.abandon();
    }

    private void failQueued() {
        completions.runAll(() -> {}); // on any thread, so not counted as progress
        committedBatches.takeAll().forEach(this::fail);
        arrivedReads.takeAll().forEach(this::fail);
    }

    private void fail(PendingBatch batch) {
        fail(batch, "the node stopped before it applied the command");
    }

    private void fail(PendingBatch batch, String message) {
        for (Proposal proposal : batch.proposals()) {
            pendingBytes.release(proposal.sizeBytes());
            proposal.fail(new OutcomeUnknownException(message), completer);
        }
    }

    private void fail(DueReads due) {
        due.fail(new NodeStoppedException("the node stopped before it could serve the read"), completer);
    }

    /** Queued completions. Each stays visible until it runs, so another thread can run the rest if a callback hangs. */
    private static final class Completions {

        private final Inbox<Runnable> arrived = new Inbox<>();
        private final Queue<Runnable> taken = new ConcurrentLinkedQueue<>();

        void put(Runnable execute) {
            arrived.put(execute);
        }

        boolean isEmpty() {
            return arrived.isEmpty() && taken.isEmpty();
        }

        /** Runs each queued completion once and returns their number. */
        int runAll(Runnable afterEach) {
            arrived.drainTo(taken);
            int count = 0;
            for (Runnable execute = taken.poll(); execute != null; execute = taken.poll()) {
                execute.run();
                afterEach.run();
                count++;
            }
            return count;
        }
    }
}
