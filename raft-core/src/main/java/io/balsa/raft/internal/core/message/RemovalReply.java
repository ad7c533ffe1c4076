package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * The reply to a {@link RemovalInquiry}. The core sends it, and the receiver's runtime takes it.
 *
 * @param wouldVote whether the sender would vote for a candidate with an empty log. The released encoding has this field, but no
 *     receiver reads it
 * @param removedAt the index of the sender's committed membership if that omits the receiver; otherwise 0
 */
public record RemovalReply(long term, NodeId from, NodeId to, long nonce, boolean wouldVote, long removedAt)
        implements Message {}
