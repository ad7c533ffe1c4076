package io.balsa.raft.internal.runtime.read;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.request.CallbackRequests;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One replica's reads, watches and views. Any thread queues a read, and the apply agent gives it time between entries. */
public final class Reads {

    /** What reads need of the apply agent. Called on the apply thread, unless noted. */
    public interface Owner {

        /** The last applied index, or {@link Watches#NO_STATE} while the state cannot be read. */
        long readableIndex();

        /** Shows the watchdog that the thread is not stuck. */
        void onProgress();

        /** A query has thrown. Returns whether a rebuild of the database will remove the cause. */
        boolean onReadFailed(Throwable failure);

        /** Called by any thread. */
        void requestFullCycle();

        /** Requests a full cycle, or fails all that is queued if the agent has stopped. Called by any thread. */
        void onQueued();

        /** Runs the task on the apply thread. Called by any thread. */
        void execute(Runnable task);
    }

    private final Owner owner;
    private final ReplicatedState replicated;
    private final Completer completer;
    private final PendingReads pending;
    private final Watches watches;

    // Set before the agent starts.
    private ReadSlice slice = new ReadSlice(() -> 0, null);
    private @Nullable QueryViews views; // null unless the state machine serves encoded queries

    public Reads(
            Owner owner, ReplicatedState replicated, Watches.Factory watchFactory, Completer completer, Probe probe) {
        this.owner = owner;
        this.replicated = replicated;
        this.completer = completer;
        pending = new PendingReads(completer, probe, this::park);
        watches = watchFactory.create(
                owner::readableIndex, completer, pending.callbacks(), owner::onProgress, owner::onReadFailed);
    }

    private boolean park(PendingRead<?> read) {
        return watches.takeOver(read);
    }

    /** Makes a backlog of reads alternate with applying. Call it before the agent starts. */
    public void slice(Clock clock, SlowQueries slow) {
        slice = new ReadSlice(clock, slow);
    }

    /** Lets lease reads skip the consensus agent, and queries on views skip the apply agent. Call it before the agent starts. */
    public void shorten(Leadership leadership, NodeParts parts, NodeEnvironment environment, Quarantine quarantine) {
        if (replicated.application().queryHandler().isPresent()) {
            views = new QueryViews(parts, environment, replicated.application(), quarantine, owner, this, completer);
            replicated.beforeLevelChange(views::withdraw);
        }
        pending.use(leadership, views);
    }

    public CallbackRequests callbackRequests() {
        return pending.callbacks();
    }

    // --- any thread ---

    /** Serves a read once both {@code index} and the read's own minimum index are applied. */
    public void readAt(long index, PendingRead<?> read) {
        readAt(index, List.of(read), Optional.empty());
    }

    /**
     * Serves each read of a batch once both {@code index} and its own minimum index are applied. A lease, if given,
     * must still hold after each query, or once the query has taken its view.
     */
    public void readAt(long index, List<PendingRead<?>> batch, Optional<Leadership.Lease> lease) {
        if (pending.put(index, batch, lease)) {
            owner.onQueued();
        }
    }

    /** Serves a lease read that has found this lease, without the consensus agent. */
    public void readUnder(Leadership.Published lease, PendingRead<?> read) {
        if (pending.putLeased(read, lease)) {
            owner.onQueued();
        }
    }

    /** Serves a read right after its minimum index is applied, unless this node is past it or a snapshot skips it. */
    public void readExactly(PendingRead<?> read) {
        pending.putExact(read);
        owner.onQueued();
    }

    /** Serves a read that only completes a forwarded command, once its minimum index is applied and ahead of any queries. */
    public void completeAt(PendingRead<?> read) {
        pending.putResult(read);
        owner.onQueued();
    }

    /** A caller has cancelled a read, whose index may never be applied. */
    public void onReadCancelled() {
        pending.onCancelled();
        owner.requestFullCycle();
    }

    /** A caller has cancelled a watch that the apply agent holds. */
    public void onWatchCancelled(CompletableFuture<?> watch) {
        watches.onCancelled(watch);
        owner.requestFullCycle();
    }

    /** Whether this thread runs queries on views, and so must not wait for the node. */
    public boolean needsCurrentThread() {
        return views != null && views.needsCurrentThread();
    }

    /** For how long queries on views have waited while none could start. */
    public long blockedNanos() {
        return views == null ? 0 : views.blockedNanos();
    }

    /** Waits until the queries that were running on views at the stop have returned. Returns whether they did so in time. */
    public boolean awaitQueries(long deadlineNanos) {
        return views == null || views.awaitQueries(deadlineNanos);
    }

    // --- the apply thread ---

    /** A query has thrown, which may show that the database is corrupt. */
    public void onReadFailed(Throwable failure) {
        var _ = owner.onReadFailed(failure);
    }

    /** A long read shows the watchdog that it is not stuck. */
    public void onProgress() {
        owner.onProgress();
    }

    /** Takes the reads that have arrived, and drops cancelled reads and watches. */
    public void collect(long appliedIndex) {
        pending.collect(appliedIndex);
        watches.collect();
    }

    /** The last index that may be applied before {@link #onApplied}, because a read wants exactly that index. */
    public long limit(long appliedIndex) {
        return pending.limit(appliedIndex);
    }

    /** Readies the queries that are due at this index. Serves the other kinds of read at once, and returns their number. */
    public int onApplied(long appliedIndex) {
        return pending.onApplied(appliedIndex, owner::onProgress);
    }

    public boolean hasReadyQueries() {
        return pending.hasReady();
    }

    /** Whether committed entries are owed time for the last slice of queries. */
    public boolean yieldsTo(long appliedIndex, long commitIndex) {
        return slice.yieldsTo(appliedIndex, commitIndex);
    }

    /** Serves ready queries for one slice, and returns their number. */
    public int serveQueries(long appliedIndex) {
        owner.onProgress(); // a slice is short unless one read is slow, so the watchdog needs no report of each read
        int served = pending.serve(appliedIndex, slice);
        owner.onProgress();
        return served;
    }

    /** Evaluates watches for one slice, if one is due. Returns the number of slices. */
    public int serveWatches() {
        return watches.serve(replicated.application());
    }

    /** No rebuild is pending, so the watches that met a corrupt database can run again. */
    public void resumeWatches() {
        watches.resumeDeferred();
    }

    /** Replaces the view, if there is one. This must precede anything that shows a caller that the index is applied. */
    public void renewView(long appliedIndex) {
        if (views != null) {
            views.onApplied(appliedIndex);
        }
    }

    /** The state is about to be replaced, or is broken. */
    public void withdrawViews() {
        if (views != null) {
            views.withdraw();
        }
    }

    /** Whether a read, other than a watch, waits for its index or its turn. */
    public boolean isWaiting() {
        return !pending.isEmpty();
    }

    public boolean isEmpty() {
        return pending.isEmpty() && watches.isEmpty();
    }

    /** Whether {@link #collect} or {@link #serveWatches} has something to do. */
    public boolean hasWork() {
        return pending.hasWork() || watches.hasWork();
    }

    public boolean areWatchesDue() {
        return watches.isSliceDue();
    }

    public long nanosToDeadline() {
        return watches.nanosToDeadline();
    }

    /** Fails the reads and watches of a state that is not served, and returns the amount of work. */
    public int reject(Supplier<RaftException> failure) {
        watches.failAll(failure);
        return watches.clear() + pending.reject(failure);
    }

    // --- stopping, in this order; any thread, because the apply thread may hang ---

    /** Serves no further read or watch on the apply thread. */
    public void stop() {
        pending.stop();
        watches.stop();
    }

    /** Fails the queries on views, including the running ones. */
    public void stopViews() {
        if (views != null) {
            views.stop();
        }
    }

    public void failArrived() {
        pending.failArrived();
    }

    public void failWaiting() {
        pending.failWaiting();
        // After the reads, which become watches.
        watches.failAll(() -> new NodeStoppedException("the node stopped during the watch"));
    }

    /** Forgets what has failed. Apply thread only. */
    public void clear() {
        pending.clear();
        watches.clear();
    }
}
