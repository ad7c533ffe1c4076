package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.Divergence;
import io.balsa.raft.StateDivergedException;
import io.balsa.raft.internal.runtime.agent.AbstractAgent;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.LoadedRuns;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.pacing.ApplyPace;
import io.balsa.raft.internal.runtime.read.Reads;
import io.balsa.raft.internal.runtime.read.Watches;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.runtime.request.PendingBatch;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.runtime.state.RunSlice;
import io.balsa.raft.internal.runtime.state.Verdicts;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.SnapshotInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Applies committed entries to the state machine (figure 3.1), and restores snapshots. Between entries it gives time to
 * {@link Reads} and {@link Results}. All state machine code runs here, except snapshot writers and the queries on views.
 *
 * <p>A durable state machine gets several runs per transaction. Nothing of a transaction is visible before it commits, and
 * none stays open between duty cycles.
 *
 * <p>A {@link Rebuild} takes the position back. The published index stays, and nothing is read until the position has reached it again.
 *
 * <p>After an entry has thrown, nothing is published until its verdict; see {@link Verdicts}. A transaction then stays open.
 *
 * <p>While nothing but committed entries arrives, a cycle only applies them. Anything else asks for a full cycle (ADR 107).
 */
public final class ApplyAgent extends AbstractAgent {

    /** The entries that throw within this time share one verdict. */
    private static final long RUN_AHEAD_NANOS = 20_000_000;

    private final StateBackend backend;
    private final Verdicts verdicts;
    private final Holds holds;

    private final ReplicatedState replicated;
    private final AppliedPosition position;
    private final Restorer restorer;
    private final LocalSnapshots snapshots;
    private final Quarantine quarantine;
    private final CommittedEntries committed;
    private final EntryLoads loads;
    private final Reads reads;
    private final Results results;
    private final RunApplier applier;

    private final ByteBudget pendingBytes;
    private final Probe probe;
    private final ApplyPace pace;
    private final WorkMeter workMeter;

    private ApplyTurn turn = ApplyTurn.endless();
    private boolean steady; // the last full cycle left nothing in progress
    private volatile boolean fullCycleRequested;
    private volatile long publishedIndex; // trails the position during a transaction
    private volatile boolean stopped;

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
            Probe probe,
            StateBackend backend,
            Watches.Factory watchFactory,
            ApplyPace pace) {
        super("apply");
        this.pace = pace;
        this.workMeter = new WorkMeter(pace);
        this.backend = backend;
        this.replicated = state.replicated;
        this.position = state.position;
        this.restorer = state.restorer;
        this.snapshots = state.snapshots;
        this.quarantine = state.quarantine;
        this.committed = committed;
        this.loads = new EntryLoads(loader);
        Reads.Owner owner = new Owner();
        this.reads = new Reads(owner, replicated, watchFactory, completer, probe);
        this.results =
                new Results(owner, replicated.failures(), reads.callbackRequests(), completer, pendingBytes, probe);
        this.applier = new RunApplier(state, committed, backend, pace, results, probe, this::onProgress, () -> stopped);
        this.verdicts = replicated.failures().verdicts();
        this.holds = new Holds(state, backend, results, reads);
        this.pendingBytes = pendingBytes;
        this.probe = probe;
        replicated.application().changes().threads().setApplyThread(this::runsOnCurrentThread);
    }

    /** Makes a cycle stop applying after a while, because callers or other groups wait. Call it before the agent starts. */
    public void takeTurns(Clock clock) {
        turn = new ApplyTurn(clock);
    }

    public CommittedEntries committed() {
        return committed;
    }

    public Reads reads() {
        return reads;
    }

    public Results results() {
        return results;
    }

    public ApplyPace pace() {
        return pace;
    }

    public WorkMeter workMeter() {
        return workMeter;
    }

    public long appliedIndex() {
        return publishedIndex;
    }

    /** Adopts a durable state machine's position if the log has confirmed it. First called before the agents start. */
    public void resume() {
        if (backend.resume()) {
            publishedIndex = position.index();
            measureApplied(publishedIndex, 0);
            probe.onResumed(position.last());
            reads.callbackRequests().end(position.index());
        }
    }

    /** Registers committed proposals. Called before the commit index is published. */
    public void expect(PendingBatch batch) {
        results.expect(batch);
        if (stopped) {
            failQueued();
        }
    }

    /** Queues an installed snapshot for restore. Called before the commit index is published. */
    public void install(SnapshotInfo snapshot) {
        restorer.install(snapshot);
        requestFullCycle();
    }

    public void snapshot(Optional<Path> backup, CompletableFuture<SnapshotInfo> future) {
        results.execute(() -> {
            Optional<Divergence> divergence = quarantine.divergence();
            if (divergence.isPresent()) {
                results.fail(future, new StateDivergedException(divergence.get()));
            } else if (verdicts.isStuck()) {
                results.fail(future, Verdicts.refusal());
            } else {
                snapshots.request(position, !isCurrent(), results::execute, backup, future);
            }
        });
    }

    /** Tries a snapshot of the applied state at this library level; see {@link LocalSnapshots#tryAt}. Apply thread only. */
    public void trySnapshot(int libraryLevel, CompletableFuture<Optional<Exception>> outcome) {
        snapshots.tryAt(libraryLevel, results::execute, outcome);
    }

    /** Wakes the agent for anything other than committed entries. */
    public void requestFullCycle() {
        if (!fullCycleRequested) { // saves a fence for most reads of a batch
            fullCycleRequested = true;
        }
        wake();
    }

    /** The entries that {@link Loader} was asked for. */
    public void onLoaded(LoadedRuns runs) {
        loads.onLoaded(runs);
        requestFullCycle();
    }

    @Override
    protected int runCycle() {
        if (stopped) {
            return 0; // abandoned: the state machine must not be used
        }
        long startNanos = pace.onCycleStart(committed.commitIndex());
        workMeter.onCycleStart(startNanos);
        turn.begin(startNanos, pace.turnNanos());
        try {
            return cycle();
        } catch (Exception | AssertionError | StackOverflowError e) {
            reads.withdrawViews();
            if (stopped || !holds.recoversFrom(e, publishedIndex)) {
                results.announceFailure();
                throw e;
            }
            return 1;
        } finally {
            loads.release();
            workMeter.onCycleEnd();
            pace.onCycleEnd();
        }
    }

    private int cycle() {
        if (verdicts.isPaused()) {
            return pausedCycle();
        }
        assert results.holdsNothing() : "the previous cycle should have committed or dropped what it applied";

        // Read the commit index first: the futures of all entries up to it are then queued, and so is an installed
        // snapshot.
        long commitIndex = committed.commitIndex();
        if (steady && !fullCycleRequested) {
            results.collect();
            long limit = Math.min(commitIndex, lastIndexOfCycle());
            int work = applyUpTo(limit);
            if (verdicts.isHolding()) {
                return pause(limit);
            }
            endCycle(commitIndex);
            return work + reads.serveWatches();
        }
        fullCycleRequested = false;
        steady = false;
        int work = fullCycle();
        return verdicts.isPaused() ? work : work + reads.serveWatches();
    }

    /** An entry has thrown. Applies what else is at hand, so that one verdict can cover it, and then waits. */
    private int pause(long limit) {
        turn.begin(pace.clock().nanoTime(), RUN_AHEAD_NANOS);
        while (!backend.hasTransactions() && !stopped && applyQueued(limit) > 0) {
            turn.checkTime();
        }
        steady = false;
        verdicts.pauseAt(position.index());
        return 1;
    }

    private int pausedCycle() {
        fullCycleRequested = false;
        int work = runCompletions();
        long commitIndex = committed.commitIndex();
        results.collect();
        reads.collect(publishedIndex);
        if (!stopped && holds.end()) {
            commit();
            return 1 + serve(commitIndex) + reads.serveWatches(); // before the next entry can throw
        }
        if (!verdicts.isPaused()) {
            return 1;
        }
        loads.dropOversized();
        if (verdicts.waiting() != Verdicts.Wait.BRIEF) {
            committed.releaseAll();
        }
        if (verdicts.isStuck()) {
            snapshots.onRestoreEnded();
            work += results.reject("is stuck at an entry that another node has applied")
                    + reads.reject(Verdicts::refusal);
        }
        return work;
    }

    private int fullCycle() {
        int work = results.hasCompletions() ? runCompletions() : 0;
        long commitIndex = committed.commitIndex();
        results.collect();
        reads.collect(position.index());

        if (stopped) {
            return work; // abandoned during a callback
        }
        work += restore(commitIndex);
        if (!restorer.isPending() && !stopped) {
            work += backend.prepare(loads, reads::withdrawViews);
            resume();
        }
        if (!hasState() || holds.discardIfContradicted()) {
            loads.dropOversized();
            return work;
        }
        Optional<Divergence> divergence = quarantine.divergence();
        if (divergence.isPresent()) {
            snapshots.onRestoreEnded();
            var _ = loads.take(); // a diverged state is neither updated nor read
            committed.releaseAll();
            return work
                    + results.reject("is in quarantine: " + divergence.get())
                    + reads.reject(() -> new StateDivergedException(divergence.get()));
        }
        long limit = Math.min(reads.limit(Math.max(position.index(), publishedIndex)), lastIndexOfCycle());
        work += applyLoaded(Math.min(commitIndex, limit));
        work += applyUpTo(Math.min(commitIndex, limit));
        return work + (verdicts.isHolding() ? pause(Math.min(commitIndex, limit)) : serve(commitIndex));
    }

    /** Ends a full cycle with the reads that the state allows. */
    private int serve(long commitIndex) {
        if (!isCurrent() || quarantine.isImposed()) {
            return 0;
        }
        if (verdicts.lastFailed() != 0) {
            verdicts.forgetUpTo(Math.min(position.index(), snapshots.newestIndex()));
        }
        snapshots.onRestoreEnded();
        boolean settled = backend.onCaughtUp();
        if (settled) {
            reads.resumeWatches();
        }
        int work = reads.onApplied(position.index()) + serveQueries(commitIndex);
        steady = settled && !reads.isWaiting() && !loads.isAwaited();
        endCycle(commitIndex);
        return work;
    }

    private long lastIndexOfCycle() {
        return Math.min(holds.limit(), replicated.failures().lastBatchedWith(position.index() + 1));
    }

    private int runCompletions() {
        long workNanos = workMeter.interrupt(committed.commitIndex());
        int count = results.runCompletions(this::onProgress);
        workMeter.resume(workNanos);
        return count;
    }

    /** A cycle applies only one run, so after a long slice the reads sit out several cycles. */
    private int serveQueries(long commitIndex) {
        assert results.holdsNothing() || stopped : "a query must not see an open transaction";
        if (!reads.hasReadyQueries() || (reads.yieldsTo(position.index(), commitIndex) && canApply())) {
            return 0;
        }
        workMeter.pause();
        return reads.serveQueries(position.index());
    }

    private void endCycle(long commitIndex) {
        assert results.holdsNothing() || stopped : "a snapshot or a watch must not see an open transaction";
        if (!stopped) {
            replicated.publishDeadline();
            replicated.hashes().publish();
        }
        committed.releaseBefore(position.index() + 1);
        if (snapshots.mayBeDue(position)) {
            snapshots.poll(position, commitIndex - position.index(), pendingBytes.isNearlyUsedUp(), results::execute);
        }
    }

    /** Whether there is a state to apply entries to and to read. */
    private boolean hasState() {
        return !restorer.isPending() && backend.isReady();
    }

    /** Whether the state can be read: a rebuild must not let it go back in time. */
    private boolean isCurrent() {
        return hasState() && position.index() >= publishedIndex && !verdicts.isHolding();
    }

    private int restore(long commitIndex) {
        Optional<SnapshotInfo> restored = restorer.restore(commitIndex, this::beforeRestore, this::onProgress);
        restored.ifPresent(this::jump);
        return restored.isPresent() ? 1 : 0;
    }

    private void beforeRestore(SnapshotInfo snapshot) {
        reads.withdrawViews();
        probe.onSnapshot(Probe.SnapshotStage.RESTORING, snapshot);
    }

    /** Skips to the snapshot. The results of the commands it covers are unknown on this node. */
    private void jump(SnapshotInfo snapshot) {
        assert results.holdsNothing() : "no transaction should be open when " + snapshot.last() + " is restored";
        position.jump(snapshot);
        var _ = verdicts.claim(position.index());
        backend.onRestored();
        publishedIndex = Math.max(publishedIndex, position.index());
        measureApplied(publishedIndex, 0);
        probe.onSnapshot(Probe.SnapshotStage.RESTORED, snapshot);
        if (restorer.hasReplaced()) {
            snapshots.adopt(snapshot, position);
        }
        results.failUpTo(snapshot.index());
    }

    /**
     * Applies loaded entries. Entries beyond the limit are dropped and loaded again later. Entries that remain when the
     * turn ends are kept.
     */
    private int applyLoaded(long limit) {
        int work = 0;
        List<EntryRun> runs = loads.take();
        for (int i = 0; i < runs.size(); i++) {
            if (stopped) {
                return work; // abandoned during the previous run
            }
            if (runs.get(i).firstIndex() > position.index() + 1) {
                break; // beyond the limit, or requested before a rebuild
            }
            apply(runs.get(i), runs.get(i).lastIndex(), limit, runs.subList(i + 1, runs.size()));
            workMeter.proceed();
            work++;
            if (turn.isOver()) {
                loads.putBack(List.copyOf(runs.subList(i, runs.size())));
                break;
            }
        }
        return work;
    }

    private int applyUpTo(long commitIndex) {
        return backend.hasTransactions() ? applyTransaction(commitIndex) : applyRuns(commitIndex);
    }

    /** A group that shares its thread uses its whole turn, because it may wait long for the next. */
    private int applyRuns(long commitIndex) {
        int work = applyQueued(commitIndex);
        for (int more = work; more > 0 && pace.sharesThread() && position.index() < commitIndex && !stopped; ) {
            turn.checkTime();
            workMeter.proceed();
            more = applyQueued(commitIndex);
        }
        return work;
    }

    /** Adds queued runs to any loaded ones, commits them together, then completes their futures. */
    private int applyTransaction(long commitIndex) {
        long pacedIndex = results.holdsNothing() ? position.index() + pace.transactionEntries() : commitIndex;
        long lastIndex = backend.applicableIndex(Math.min(commitIndex, pacedIndex));
        long maxEntries = position.entries() + RunApplier.MAX_ENTRIES;
        long maxBytes = position.bytes() + RunApplier.MAX_BYTES;
        boolean more = true;
        while (more && !stopped) {
            more = applyQueued(lastIndex) > 0 && position.entries() < maxEntries && position.bytes() < maxBytes;
        }
        if (results.holdsNothing() || stopped || verdicts.isHolding()) {
            return 0;
        }
        commit();
        return 1;
    }

    private void commit() {
        try {
            backend.commit();
        } catch (Throwable e) {
            results.locate(e, position.last());
            throw e;
        }
        onProgress();
        complete();
    }

    /** Applies one run or batch at a time, so that reads can interleave. */
    private int applyQueued(long commitIndex) {
        long appliedIndex = position.index();
        if (appliedIndex >= Math.min(commitIndex, verdicts.limit()) || isLoading() || turn.isOver()) {
            return 0;
        }
        CommittedEntries.Part part = committed.at(appliedIndex + 1);
        if (part != null) {
            // A run queued during this cycle may extend beyond the futures taken so far.
            apply(part.run(), part.lastIndex(), commitIndex, List.of());
            return 1;
        }
        long loadable = committed.loadableIndex();
        if (loadable > appliedIndex) {
            steady = false;
            loads.request(appliedIndex + 1, loadable);
        }
        return 0;
    }

    /**
     * Applies the rest of a run up to {@code committedIndex}, but nothing beyond the limit. A batch continues with the following
     * runs, loaded or queued. The futures complete now, or when the transaction commits.
     */
    private void apply(EntryRun run, long committedIndex, long limit, List<EntryRun> loaded) {
        long reach = replicated.application().appliesBatches() ? limit : Math.min(committedIndex, limit);
        applyWithin(run, committedIndex, Math.min(reach, verdicts.claim(reach)), loaded);
        if (position.index() < reach) {
            var _ = verdicts.claim(position.index());
        }
    }

    private void applyWithin(EntryRun run, long committedIndex, long limit, List<EntryRun> loaded) {
        RunSlice slice = new RunSlice(run, position.index() + 1, Math.min(committedIndex, limit));
        if (slice.last() < slice.first()) {
            return;
        }
        assert run.contains(slice.first()) : run + " does not follow " + position.last();
        assert slice.last() <= committed.commitIndex()
                : "entry " + slice.last() + " should be committed, but the commit index is " + committed.commitIndex();
        assert run.term() >= position.last().term() : run + " should not have an earlier term than " + position.last();
        applier.apply(slice, limit, loaded, turn);
        if (!backend.hasTransactions() && !stopped && !verdicts.isHolding()) {
            complete();
        }
    }

    private void complete() {
        reads.renewView(position.index()); // first, so that a caller who learns of these entries can read them
        long lastIndex = Math.max(publishedIndex, position.index());
        publishedIndex = lastIndex;
        int commands = results.heldCommands();
        measureApplied(lastIndex, commands);
        results.completeHeld(position.index());
        reads.callbackRequests().end(lastIndex);
        if (commands > 0) {
            pace.afterCallbacks();
        }
    }

    private void measureApplied(long index, int commands) {
        replicated.failures().onPublished(index);
        long nowNanos = pace.clock().nanoTime();
        workMeter.onApplied(nowNanos);
        pace.onApplied(index, commands, nowNanos);
    }

    @Override
    public boolean hasWork() {
        if (verdicts.isPaused()) {
            return fullCycleRequested
                    || holds.mayEnd()
                    || (verdicts.waiting() != Verdicts.Wait.BRIEF && committed.holdsParts())
                    || (verdicts.isStuck() && results.isAwaited());
        }
        if (steady && !fullCycleRequested) {
            return canApply() || reads.areWatchesDue();
        }
        return results.hasCompletions()
                || reads.hasWork()
                || (reads.hasReadyQueries() && isCurrent())
                || loads.hasArrived()
                || restorer.hasWork(committed.commitIndex())
                || (!restorer.isPending() && backend.mustPrepare(loads))
                || (hasState() && (verdicts.isUnchecked() || (quarantine.isImposed() ? mustTurnAway() : canApply())));
    }

    private boolean mustTurnAway() {
        return results.isAwaited() || !reads.isEmpty() || committed.holdsParts();
    }

    @Override
    public long nanosToDeadline() {
        if (verdicts.isPaused()) {
            return Long.MAX_VALUE;
        }
        boolean polls = snapshots.mayBeDue(position) && !quarantine.isImposed() && isCurrent();
        return Math.min(polls ? snapshots.nanosToDeadline(position) : Long.MAX_VALUE, reads.nanosToDeadline());
    }

    @Override
    public long nextSnapshotBytes() {
        return steady && !fullCycleRequested ? 0 : restorer.pendingBytes();
    }

    private boolean isLoading() {
        return !steady && loads.isAwaited();
    }

    private boolean canApply() {
        long appliedIndex = position.index();
        return appliedIndex < Math.min(backend.applicableIndex(committed.commitIndex()), verdicts.limit())
                && !isLoading()
                && (committed.at(appliedIndex + 1) != null || committed.loadableIndex() > appliedIndex);
    }

    /** Fails committed but unapplied commands: this node will not learn their results. */
    @Override
    protected void end() {
        snapshots.stop();
        reads.stop();
        stopped = true;
        replicated.application().changes().release();
        results.failWaiting();
        results.clear();
        failQueued();
        snapshots.onRestoreEnded();
        reads.failWaiting();
        reads.clear();
    }

    /** Fails all pending futures from the closing thread, because this agent or another did not stop in time. */
    public void abandon() {
        snapshots.stop();
        reads.stop();
        stopped = true;
        failQueued();
        results.failWaiting();
        reads.failWaiting();
        snapshots.abandon();
    }

    private void failQueued() {
        reads.stopViews();
        results.failArrived();
        reads.failArrived();
    }

    private final class Owner implements Reads.Owner {

        @Override
        public long readableIndex() {
            return isCurrent() && !quarantine.isImposed() ? position.index() : Watches.NO_STATE;
        }

        @Override
        public void onProgress() {
            ApplyAgent.this.onProgress();
        }

        @Override
        public boolean onReadFailed(Throwable failure) {
            return backend.onReadFailed(failure);
        }

        @Override
        public void requestFullCycle() {
            ApplyAgent.this.requestFullCycle();
        }

        /** Either the stopping agent sees the queued request, or this thread sees that it has stopped. */
        @Override
        public void onQueued() {
            if (stopped) {
                failQueued();
            } else {
                requestFullCycle();
            }
        }

        @Override
        public void execute(Runnable task) {
            results.execute(task);
        }
    }
}
