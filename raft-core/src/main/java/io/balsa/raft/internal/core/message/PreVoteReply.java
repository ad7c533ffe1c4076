package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * Says whether the sender would grant its vote now. It is not a promise.
 *
 * @param term the sender's current term, which may be lower than the receiver's
 * @param requestTerm the {@link PreVote#term} of the request
 * @param removedAt the index of the sender's committed membership if that omits the receiver; otherwise 0
 */
public record PreVoteReply(long term, NodeId from, NodeId to, long requestTerm, boolean granted, long removedAt)
        implements Message {

    /** A reply to a member. */
    public PreVoteReply(long term, NodeId from, NodeId to, long requestTerm, boolean granted) {
        this(term, from, to, requestTerm, granted, 0);
    }
}
