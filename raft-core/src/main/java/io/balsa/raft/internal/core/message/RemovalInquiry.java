package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * Asks a peer whether its committed membership still contains the sender (ADR 102). An inquiry changes no state.
 *
 * @param nonce a result of {@link #nonceOf}, which the {@link RemovalReply} repeats
 */
public record RemovalInquiry(NodeId from, NodeId to, long nonce) implements Message {

    /** Maps any number to a nonce. */
    public static long nonceOf(long number) {
        return ReleasedEncodings.FIRST_REMOVAL_NONCE | (number & (ReleasedEncodings.FIRST_REMOVAL_NONCE - 1));
    }

    /** An inquiry belongs to no term. */
    @Override
    public long term() {
        return 0;
    }
}
