package io.balsa.raft.internal.runtime.read;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.read.DueReads.Kind;
import io.balsa.raft.internal.runtime.request.CallbackRequests;
import io.balsa.raft.internal.runtime.request.Completer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The reads that wait for an index to be applied. Any thread may queue them; the rest is for the apply thread, unless it hangs. */
final class PendingReads {

    /** Shared by the replicas that have never had a read, which are most of a host's followers. It stays empty. */
    private static final Queue<DueReads> NONE = new ArrayDeque<>(0);

    private final Inbox<DueReads> arrived = new Inbox<>();
    private final Inbox<PendingRead<?>> leased = new Inbox<>(); // these get their read index when they are collected
    private volatile Queue<DueReads> waiting = NONE;
    private final Queue<DueReads> ready = new ConcurrentLinkedQueue<>(); // queries whose index is applied
    private final List<DueReads> exact =
            new ArrayList<>(); // those that need exactly their index; bounded by the read slots
    private final AtomicInteger cancelled = new AtomicInteger(); // since the last purge
    private final CallbackRequests callbacks = new CallbackRequests(arrived);
    private final Completer completer;
    private final Probe probe;
    private final Predicate<PendingRead<?>> park;
    private volatile boolean stopped;

    // Set before the agent starts.
    private @Nullable Leadership leadership;
    private @Nullable QueryViews views; // null unless the state machine serves encoded queries

    /** @param park takes over a due read if the read is a watch, and returns whether it is one */
    PendingReads(Completer completer, Probe probe, Predicate<PendingRead<?>> park) {
        this.park = park;
        this.completer = completer;
        this.probe = probe;
    }

    CallbackRequests callbacks() {
        return callbacks;
    }

    void use(Leadership published, @Nullable QueryViews queryViews) {
        leadership = published;
        views = queryViews;
    }

    /** Queues the reads that no view can serve at once, and returns whether there were any. */
    boolean put(long index, List<PendingRead<?>> batch, Optional<Leadership.Lease> lease) {
        boolean isQueued = false;
        List<PendingRead<?>> together = new ArrayList<>(batch.size());
        for (PendingRead<?> read : batch) {
            if (views != null && views.offer(index, read, lease)) {
                continue;
            }
            isQueued = true;
            if (read.minIndex() <= index) {
                together.add(read);
            } else {
                arrived.put(new DueReads(read.minIndex(), List.of(read), lease, Kind.QUERY));
            }
        }
        if (!together.isEmpty()) {
            arrived.put(new DueReads(index, together, lease, Kind.QUERY));
        }
        return isQueued;
    }

    /** Queues a read that has found a published lease, unless a view can serve it at once. Returns whether it was queued. */
    boolean putLeased(PendingRead<?> read, Leadership.Published published) {
        if (views != null
                && read.encoded() != null
                && views.offer(published.readIndex(), read, Optional.of(published.lease()))) {
            return false;
        }
        leased.put(read);
        return true;
    }

    void putExact(PendingRead<?> read) {
        arrived.put(new DueReads(read.minIndex(), List.of(read), Optional.empty(), Kind.EXACT));
    }

    void putResult(PendingRead<?> read) {
        arrived.put(new DueReads(read.minIndex(), List.of(read), Optional.empty(), Kind.RESULT));
    }

    void onCancelled() {
        cancelled.incrementAndGet();
    }

    /** Takes the reads that have arrived, and drops cancelled ones. */
    void collect(long appliedIndex) {
        if (!leased.isEmpty()) {
            collectLeased(leased.takeAll(), Objects.requireNonNull(leadership));
        }
        for (DueReads due : arrived.takeAll()) {
            if (due.index() <= appliedIndex || !due.releaseIfCancelled()) {
                if (!(waiting instanceof PriorityBlockingQueue)) {
                    waiting = new PriorityBlockingQueue<>(1);
                }
                waiting.add(due);
                if (due.kind() == Kind.EXACT) {
                    exact.add(due);
                }
            }
        }
        if (isPurgeDue()) {
            cancelled.set(0);
            waiting.removeIf(DueReads::releaseIfCancelled);
        }
    }

    /** One lease and one index serve the whole batch. They are taken now, after each of these reads has begun. */
    private void collectLeased(List<PendingRead<?>> batch, Leadership source) {
        Leadership.Published published = source.published();
        if (published != null && published.lease().holds()) {
            var _ = put(published.readIndex(), batch, Optional.of(published.lease()));
        } else {
            batch.forEach(source::askCore);
        }
    }

    /** A purge scans the queue, so it waits until half of the queue may be cancelled. */
    private boolean isPurgeDue() {
        int count = cancelled.get();
        return count > 0 && count >= waiting.size() / 2;
    }

    /** The last index that may be applied before reads are served: a batch ends at an exact read, which is served in the same cycle. */
    long limit(long appliedIndex) {
        if (exact.isEmpty()) {
            return Long.MAX_VALUE;
        }
        exact.removeIf(due -> due.index() < appliedIndex || isOver(due));
        return exact.stream().mapToLong(DueReads::index).min().orElse(Long.MAX_VALUE);
    }

    private static boolean isOver(DueReads due) {
        PendingRead<?> read = due.next();
        return read == null || read.future().isDone();
    }

    /** Readies the queries that are due at this index. Serves the other kinds of read at once, and returns their number. */
    int onApplied(long appliedIndex, Runnable afterEach) {
        int served = 0;
        for (DueReads due = waiting.peek();
                due != null && due.index() <= appliedIndex && !stopped;
                due = waiting.peek()) {
            if (due.kind() == Kind.QUERY) {
                ready.add(due);
            } else {
                callbacks.begin();
                serveNext(due, appliedIndex, () -> true);
                afterEach.run();
                callbacks.end(appliedIndex);
                served++;
            }
            waiting.remove(); // removed last, so that another thread can still fail these reads
        }
        return served;
    }

    boolean hasReady() {
        return !ready.isEmpty();
    }

    /** Serves ready reads for one slice, and returns their number. A batch that outlasts the slice goes behind the others. */
    int serve(long appliedIndex, ReadSlice slice) {
        int served = 0;
        slice.begin();
        for (DueReads due = ready.peek(); due != null && !slice.isOver() && !stopped; due = ready.peek()) {
            Leadership.Lease lease = due.lease().orElse(null);
            BooleanSupplier holds = lease == null ? () -> true : () -> lease.holdsAt(slice.afterQuery());
            callbacks.begin();
            while (due.next() != null && !slice.isOver() && !stopped) {
                serveNext(due, appliedIndex, holds);
                served++;
                slice.afterRead();
            }
            callbacks.end(appliedIndex);
            if (due.next() != null) {
                ready.add(due);
            }
            ready.remove();
        }
        return served;
    }

    /** @param holds checks the batch's lease after the query */
    private void serveNext(DueReads due, long appliedIndex, BooleanSupplier holds) {
        callbacks.next();
        PendingRead<?> read = Objects.requireNonNull(due.next());
        if (read.future().isDone()) {
            read.onDone().run();
        } else if (!park.test(read)
                && (views == null || !views.takeOver(appliedIndex, due.index(), read, due.lease()))) {
            runQuery(read, due, holds);
        }
        due.served();
    }

    private <T> void runQuery(PendingRead<T> read, DueReads due, BooleanSupplier holds) {
        if (!read.serveIf(read.query(), holds, due.index(), completer)) {
            due.lease().orElseThrow().lost(read);
        } else if (due.lease().isPresent()) {
            probe.onLeaseRead(due.index());
        }
    }

    boolean hasWork() {
        return !arrived.isEmpty() || !leased.isEmpty() || isPurgeDue();
    }

    boolean isEmpty() {
        return waiting.isEmpty() && ready.isEmpty();
    }

    /** Fails the reads of a state that is not served, and returns the number of batches. */
    int reject(Supplier<RaftException> failure) {
        int count = waiting.size() + ready.size();
        waiting.forEach(due -> due.fail(failure.get(), completer));
        ready.forEach(due -> due.fail(failure.get(), completer));
        clear();
        return count;
    }

    /** Serves no further read. Called by any thread. */
    void stop() {
        stopped = true;
    }

    /** Called by any thread. */
    void failArrived() {
        fail(new DueReads(0, leased.takeAll(), Optional.empty(), Kind.QUERY));
        arrived.takeAll().forEach(this::fail);
    }

    /** Called by any thread. */
    void failWaiting() {
        waiting.forEach(this::fail);
        ready.forEach(this::fail); // second, because batches move here
    }

    void clear() {
        waiting.clear();
        ready.clear();
    }

    private void fail(DueReads due) {
        due.fail(new NodeStoppedException("the node stopped before it could serve the read"), completer);
    }
}
