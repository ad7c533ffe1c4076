package io.balsa.raft.internal.runtime.read;

import io.balsa.raft.internal.runtime.agent.Clock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The term that this node leads and its lease, published by the consensus agent for follower loads and lease reads. */
public final class Leadership {

    private final Clock clock;
    private final Consumer<PendingRead<?>> retryRead;
    private volatile long term; // the term that this node leads; 0 if it is not the leader
    private volatile @Nullable Published published;

    /**
     * A lease on which reads may skip the consensus agent, and their read index. One object holds both, because the index is kept up to date
     * only while the lease is published.
     */
    public record Published(Lease lease, long readIndex) {}

    /** @param retryRead gives the consensus agent a read that has no lease after all */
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

    /** Replaces the published lease, or withdraws it. Consensus thread only. */
    public void publish(@Nullable Published next) {
        published = next;
    }

    /** The published lease, which may have expired. It serves only the reads that began before this call. */
    public @Nullable Published published() {
        return published;
    }

    /** Gives the consensus agent a lease read that has found no published lease. */
    public void askCore(PendingRead<?> read) {
        retryRead.accept(read);
    }

    /** A leader lease (section 6.4.1). Checked after a query on the apply thread, or once a query has taken its view. */
    public record Lease(Leadership leadership, long term, long untilNanos) {

        public boolean holds() {
            return holdsAt(leadership.clock.nanoTime());
        }

        /** Like {@link #holds}, for a caller that has just read the clock. */
        public boolean holdsAt(long nowNanos) {
            return term != 0 && leadership.isOf(term) && nowNanos - untilNanos < 0;
        }

        /** Retries the read with ReadIndex. */
        public void lost(PendingRead<?> read) {
            leadership.retryRead.accept(read.withoutLease());
        }
    }
}
