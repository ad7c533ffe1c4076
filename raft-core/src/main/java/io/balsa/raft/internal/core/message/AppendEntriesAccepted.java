package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * The follower's log matches the leader's up to {@code matchIndex}, and is durable.
 *
 * @param matchIndex the last index known to match; the follower's later entries may differ
 * @param storeId the sender's store id; 0 if unknown
 */
public record AppendEntriesAccepted(long term, NodeId from, NodeId to, long matchIndex, long storeId)
        implements AfterSync {

    /** A reply without a store id. */
    public AppendEntriesAccepted(long term, NodeId from, NodeId to, long matchIndex) {
        this(term, from, to, matchIndex, 0);
    }
}
