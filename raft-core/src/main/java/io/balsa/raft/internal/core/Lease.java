package io.balsa.raft.internal.core;

/**
 * The period in which a leader may read without a quorum round (section 6.4.1). A follower that acknowledges a
 * heartbeat withholds its vote for an election timeout after receiving it. The lease therefore counts from when the
 * round was sent, never from the reply.
 */
final class Lease {

    private static final int ROUNDS = 4096; // send times to keep; many, because reads start rounds too
    private static final int HOSTED_ROUNDS = 64; // fewer on a host, to save memory; older rounds grant no lease

    private final long nanos;
    private final long[] sentNanos;
    private boolean revoked; // for a leadership transfer

    Lease(CoreOptions options) {
        nanos = options.leaseNanos();
        sentNanos = new long[nanos == 0 ? 1 : options.hosted() ? HOSTED_ROUNDS : ROUNDS];
    }

    /** Records when a heartbeat round is sent. */
    void onRoundStarted(long round, long nowNanos) {
        sentNanos[(int) (round % sentNanos.length)] = nowNanos;
    }

    /** Gives up the lease for the rest of the term: the target of a transfer may be elected at any time from now on. */
    void revoke() {
        revoked = true;
    }

    /**
     * Whether the lease is valid now.
     *
     * @param confirmed the latest round that a quorum has acknowledged
     * @param latest the latest round sent
     */
    boolean holds(long confirmed, long latest, long nowNanos) {
        return nanos > 0
                && !revoked
                && confirmed > 0
                && latest - confirmed < sentNanos.length
                && nowNanos - untilNanos(confirmed) < 0;
    }

    /** The expiry of the lease that this confirmed round grants. */
    long untilNanos(long confirmed) {
        return sentNanos[(int) (confirmed % sentNanos.length)] + nanos;
    }
}
