package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * Asks a peer for its feature levels, the versions of behavior that the peer supports. A probe is sent without a header, so that
 * every release can decode it. The probes that are sent to all peers with one nonce form a <em>survey</em>.
 *
 * @param nonce {@link #NO_SURVEY} or a result of {@link #nonceOf}
 */
public record LevelProbe(NodeId from, NodeId to, long nonce) implements HistoryMessage {

    /** The nonce of a probe or reply that is not part of a survey. */
    public static final long NO_SURVEY = ReleasedEncodings.FIRST_LEVEL_NONCE;

    /** Maps any number to a nonce. */
    public static long nonceOf(long number) {
        return NO_SURVEY | (number & (NO_SURVEY - 1));
    }
}
