package io.balsa.raft.internal.runtime.read;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.agent.QueryThreads;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.machine.Corruption;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.shared.adapter.ViewCheck;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs encoded queries beside the apply thread, on the views that {@link QueryHandler#captureView} returns (ADR 201).
 *
 * <p>There is either no view, or a view that contains every entry that this node has reported as applied. A query takes the view when it
 * starts to run, so it never sees an older state than a query that had finished before. A query that finds no suitable view goes back to the
 * apply agent, which captures one once the query is due.
 */
final class QueryViews {

    /** While queries keep coming, each batch ends with a capture. After this long without a query, commands stop paying for views. */
    private static final long UNUSED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record View(long index, long epoch, Application.View state) {}

    private final NodeParts parts;
    private final NodeEnvironment environment;
    private final Application application;
    private final Quarantine quarantine;
    private final Reads.Owner apply;
    private final Reads reads;
    private final Completer completer;
    private final ViewCheck check;
    private volatile @Nullable QueryRunners runners; // null until the first view, which most replicas never have
    private volatile @Nullable View latest;
    private volatile long epoch; // rises whenever the views are withdrawn
    private volatile boolean used; // since the apply thread last looked
    private volatile boolean stopped;

    // Used by the apply thread only.
    private long usedNanos;
    private boolean isDeclined; // the state machine has no view of its current state
    private boolean hasWarned;

    QueryViews(
            NodeParts parts,
            NodeEnvironment environment,
            Application application,
            Quarantine quarantine,
            Reads.Owner apply,
            Reads reads,
            Completer completer) {
        this.parts = parts;
        this.environment = environment;
        this.application = application;
        this.quarantine = quarantine;
        this.reads = reads;
        this.apply = apply;
        this.completer = completer;
        check = new ViewCheck(parts.config().viewsBehindWrappers(), this::warnOfSkippedWrapper);
    }

    // --- the apply thread ---

    /** Replaces the view, if there is one. This must precede anything that shows a caller that the index is applied. */
    void onApplied(long index) {
        isDeclined = false;
        if (latest == null) {
            return;
        }
        long nowNanos = clock().nanoTime();
        if (used) {
            used = false;
            usedNanos = nowNanos;
        }
        latest = nowNanos - usedNanos < UNUSED_NANOS ? capture(index) : null;
    }

    /** Like {@link #offer} for a read that is due, after capturing a view if there is none. */
    boolean takeOver(long appliedIndex, long readIndex, PendingRead<?> read, Optional<Leadership.Lease> lease) {
        if (read.encoded() == null || isDeclined) {
            return false;
        }
        if (latest == null) {
            View first = capture(appliedIndex);
            if (first == null) {
                isDeclined = true;
                return false;
            }
            if (runners == null) {
                runners = new QueryRunners(threads(), apply::execute, clock());
            }
            usedNanos = clock().nanoTime();
            latest = first;
        }
        return offer(readIndex, read, lease);
    }

    /** Without threads, queries take turns with the commands. */
    private QueryThreads threads() {
        return environment.scheduler().queryThreads().orElseGet(() -> new QueryThreads(apply::execute, 1));
    }

    private @Nullable View capture(long index) {
        Application.View state;
        try {
            state = application.captureView(check).orElse(null);
        } catch (Throwable e) { // a view only saves time, so the node can do without
            reads.onReadFailed(e);
            if (!hasWarned) {
                hasWarned = true;
                parts.log().warn("runs queries on the apply thread whenever captureView() fails, as it just did", e);
            }
            return null;
        }
        return state == null ? null : new View(index, epoch, state);
    }

    private void warnOfSkippedWrapper() {
        parts.log()
                .warn("runs queries on the apply thread, because a view would skip the query() of a wrapper or a proxy;"
                        + " once each wrapper's view checks what its query() checks, set viewsBehindWrappers"
                        + " in the RaftConfig (docs/guides/extending.md#wrappers)");
    }

    /**
     * The state is about to be replaced or migrated. A database's view follows the live files, so the running queries could see that. Their
     * answers are discarded, and they run again.
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    void withdraw() {
        isDeclined = false;
        latest = null;
        epoch++;
    }

    // --- any thread ---

    /** Takes over a read if it is an encoded query, and the view already contains its indexes. Returns whether it did. */
    boolean offer(long readIndex, PendingRead<?> read, Optional<Leadership.Lease> lease) {
        if (read.encoded() == null) {
            return false;
        }
        long index = Math.max(readIndex, read.minIndex());
        return viewAt(index) != null && Objects.requireNonNull(runners).offer(new Query<>(index, read, lease));
    }

    private @Nullable View viewAt(long index) {
        View view = latest;
        if (view == null || view.index < index || !isValid(view)) {
            return null;
        }
        if (!used) {
            used = true;
        }
        return view;
    }

    private boolean isValid(View view) {
        return view.epoch == epoch && !stopped && !quarantine.isImposed();
    }

    /**
     * Whether this thread must not wait for the node. The wait may need a query thread, and the other callbacks could occupy all of them in the
     * same way. The threads are shared, so this also holds for another replica's callback.
     */
    boolean needsCurrentThread() {
        return runners != null && QueryRunners.ownsCurrentThread();
    }

    /** For how long queries have waited while none could start. */
    long blockedNanos() {
        QueryRunners current = runners;
        return current == null ? 0 : current.blockedNanos();
    }

    /** Fails the queries that were taken over, including the running ones. */
    void stop() {
        stopped = true;
        latest = null;
        QueryRunners current = runners;
        if (current != null) {
            current.stop();
        }
    }

    /** Waits until the queries that were running at the stop have returned. Returns whether they did so in time. */
    boolean awaitQueries(long deadlineNanos) {
        QueryRunners current = runners;
        return current == null || current.awaitIdle(deadlineNanos);
    }

    private Clock clock() {
        return environment.clock();
    }

    private final class Query<T> implements QueryRunners.Task {

        private final long index;
        private final PendingRead<T> read;
        private final Optional<Leadership.Lease> lease;

        Query(long index, PendingRead<T> read, Optional<Leadership.Lease> lease) {
            this.index = index;
            this.read = read;
            this.lease = lease;
        }

        /** The view holds the read index and only committed entries, so the lease need not outlast the query. */
        @Override
        public void run(QueryRunners.Turn turn) {
            if (isAbandoned()) {
                read.onDone().run();
                return;
            }
            View view = viewAt(index);
            if (view == null || !leaseHolds() || !serve(view, turn)) {
                retry(turn);
            }
        }

        private void retry(QueryRunners.Turn turn) {
            if (turn.isDisplaced() && Objects.requireNonNull(runners).postpone(this)) {
                return;
            }
            if (stopped) {
                abort();
            } else if (leaseHolds()) {
                reads.readAt(index, List.of(read), lease);
            } else {
                lease.orElseThrow().lost(read);
            }
        }

        private boolean leaseHolds() {
            return lease.isEmpty() || lease.get().holds();
        }

        @Override
        public boolean isAbandoned() {
            return read.future().isDone();
        }

        private boolean serve(View view, QueryRunners.Turn turn) {
            lease.ifPresent(_ -> environment.probe().onLeaseRead(index));
            return read.serveIf(_ -> runOn(view, turn), () -> isValid(view) && !turn.isDisplaced(), index, completer);
        }

        /** A query may take the exception that stops it for corruption, so such a failure is not reported. */
        private T runOn(View view, QueryRunners.Turn turn) {
            EncodedQuery<T> query = Objects.requireNonNull(read.encoded());
            CompletableFuture<T> future = read.future();
            try {
                return query.runOn(view.state, () -> future.isDone() || turn.onRead());
            } catch (RuntimeException e) {
                if (!isAbandoned() && !turn.isDisplaced() && Corruption.in(e).isPresent()) {
                    apply.execute(() -> reportCorruption(view, e));
                }
                throw e;
            }
        }

        /** The data that replaced the view's is not suspect. */
        private void reportCorruption(View view, RuntimeException failure) {
            if (view.epoch == epoch && !stopped) {
                reads.onReadFailed(failure);
            }
        }

        @Override
        public void abort() {
            read.fail(new NodeStoppedException("the node stopped before it could serve the read"), completer);
        }
    }
}
