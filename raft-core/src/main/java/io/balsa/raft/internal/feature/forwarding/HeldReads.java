package io.balsa.raft.internal.feature.forwarding;

import io.balsa.raft.RaftException;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.consensus.Requests;
import io.balsa.raft.internal.runtime.read.PendingRead;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The reads that the core has refused for lack of a leader, and that wait for the next one during a {@link ForwardingPause} (ADR 182). They keep
 * their slots, so {@code maxPendingReads} bounds them. Consensus thread only, except for {@link #stop}.
 */
final class HeldReads {

    private final long limitNanos;
    private final Requests requests;
    private final Queue<PendingRead<?>> reads = new ConcurrentLinkedQueue<>();
    private long untilNanos;
    // The core refuses all of its reads when it loses a leader, so at most one repeated batch is outstanding.
    private long repeatedBatch;
    private long repeatedUntilNanos;

    HeldReads(long limitNanos, Requests requests) {
        this.limitNanos = limitNanos;
        this.requests = requests;
    }

    /** Keeps a refused batch. A batch that was held before keeps its deadline, and the result is false if that has passed. */
    boolean keep(long number, List<PendingRead<?>> batch, long nowNanos) {
        long deadlineNanos = number == repeatedBatch ? repeatedUntilNanos : nowNanos + limitNanos;
        if (nowNanos - deadlineNanos >= 0) {
            return false;
        }
        untilNanos = isEmpty() ? deadlineNanos : Route.earlier(untilNanos, deadlineNanos);
        reads.addAll(batch);
        return true;
    }

    boolean isEmpty() {
        return reads.isEmpty();
    }

    boolean isOver(long nowNanos) {
        return nowNanos - untilNanos >= 0;
    }

    long earlierDeadline(long deadlineNanos) {
        return isEmpty() ? deadlineNanos : Route.earlier(deadlineNanos, untilNanos);
    }

    /** Asks for a fresh read index, also for the lease reads. */
    void repeat(FeatureContext context) {
        repeatedBatch = context.read(List.copyOf(reads));
        repeatedUntilNanos = untilNanos;
        reads.clear();
        context.dispatch();
    }

    void fail(RaftException failure) {
        requests.failReads(List.copyOf(reads), failure);
        reads.clear();
    }

    /** Also called by the closing thread. */
    void stop() {
        requests.failQueued(List.of(), List.copyOf(reads));
        reads.clear();
    }
}
