package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * The reply to a {@link RequestVote} (figure 3.1).
 *
 * @param storeId the id of the store that holds the sender's vote; 0 if unknown
 * @param removedAt the index of the sender's committed membership if that omits the candidate; otherwise 0
 */
public record RequestVoteReply(long term, NodeId from, NodeId to, boolean granted, long storeId, long removedAt)
        implements AfterSync {

    /** A reply to a member, without a store id. */
    public RequestVoteReply(long term, NodeId from, NodeId to, boolean granted) {
        this(term, from, to, granted, 0, 0);
    }
}
