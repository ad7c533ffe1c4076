package io.balsa.raft.runtime.request;

import io.balsa.raft.runtime.agent.Clock;
import java.util.function.Consumer;

/** The term this node leads, published by the consensus agent for follower loads and lease reads. */
public final class Leadership {

    private final Clock clock;
    private final Consumer<PendingRead<?>> retryRead;
    private volatile long term; // the term that this node leads; 0 if it is not the leader

    /** @param retryRead resubmits reads whose lease has expired */
    public Leadership(Clock clock, Consumer<PendingRead<?>> retryRead) {
        this.clock = clock;
        this.retryRead = retryRead;
    }

    public void leads(long leadingTerm) {
        term = leadingTerm;
    }

    public void doesNotLead() {
        term = 0;
    }

    /** Whether this node leads this term, as far as it knows. */
    public boolean isOf(long leadingTerm) {
        return term == leadingTerm;
    }

    /** The lease that reads are served on from now on. */
    public Lease leaseUntil(long nanos) {
        return new Lease(this, term, nanos);
    }

    /** A leader lease (section 6.4.1). Checked after the query, because the thread may have paused before it. */
    public record Lease(Leadership leadership, long term, long untilNanos) {

        public boolean holds() {
            return term != 0 && leadership.isOf(term) && leadership.clock.nanoTime() - untilNanos < 0;
        }

        /** Retries the read with ReadIndex. */
        public void lost(PendingRead<?> read) {
            leadership.retryRead.accept(read.withoutLease());
        }
    }
}
