package io.balsa.raft.message;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;

/**
 * Asks a peer whether its committed membership still contains the sender (ADR 102).
 *
 * <p>An inquiry is a {@link PreVote} with an empty log, whose term is a nonce. The nonce is above all real terms and
 * below the nonces of a {@link LevelProbe}. An inquiry changes no state, and every release replies with the nonce and
 * {@link PreVoteReply#removedAt}.
 */
public final class RemovalInquiry {

    private static final long FIRST_NONCE = LevelProbe.NO_SURVEY / 2; // half of a level probe's lowest nonce

    private RemovalInquiry() {}

    /** Maps any number to a nonce. */
    public static long nonce(long number) {
        return FIRST_NONCE | (number & (FIRST_NONCE - 1));
    }

    /** An inquiry. */
    public static PreVote request(NodeId from, NodeId to, long nonce) {
        return new PreVote(nonce, from, to, LogPosition.ZERO);
    }

    /** Whether the message is an inquiry or the reply to one. */
    public static boolean matches(Message message) {
        return message instanceof PreVoteReply reply
                ? reply.requestTerm() / FIRST_NONCE == 1
                : message instanceof PreVote && message.term() / FIRST_NONCE == 1;
    }
}
