package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * Acknowledges a {@link Heartbeat}, or reports a higher term.
 *
 * @param round the heartbeat's round, or {@link #STALE_TERM}. Rounds restart in each term, so echoing one from an
 *     earlier term could falsely confirm a read
 * @param storeId the sender's store id; 0 if unknown
 * @param leasePromiseNanos the lease promise (section 6.4.1): how long after receiving the heartbeat the sender withholds its
 *     vote, even across a restart; 0 for no promise
 */
public record HeartbeatReply(long term, NodeId from, NodeId to, long round, long storeId, long leasePromiseNanos)
        implements Message {

    /** The round of a reply that rejects the heartbeat's term. */
    public static final long STALE_TERM = 0;

    /** A reply without a store id or a lease promise. */
    public HeartbeatReply(long term, NodeId from, NodeId to, long round) {
        this(term, from, to, round, 0, 0);
    }
}
