package io.balsa.raft.message;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;

/**
 * The messages with which a node asks a peer for its feature levels, the versions of behavior that the peer supports.
 * The consensus core never sees them.
 *
 * <p>A probe is a {@link PreVote} whose term is a nonce, far above any real term. A pre-vote changes no state and every
 * release echoes its term, so even a release without feature levels replies. Later releases put their levels in the
 * reply's stamp, an optional prefix of the frame (see {@link MessageCodec#STAMPED}). The probes that are sent to all
 * peers with one nonce form a <em>survey</em>.
 */
public final class LevelProbe {

    /** The lowest nonce. A probe or reply that is not part of a survey of all members uses it. */
    public static final long NO_SURVEY = 1L << 61;

    private LevelProbe() {}

    /** Maps any number to a nonce. */
    public static long nonce(long number) {
        return NO_SURVEY | (number & (NO_SURVEY - 1));
    }

    /** A probe; it is sent without a stamp. */
    public static PreVote request(NodeId from, NodeId to, long nonce) {
        return new PreVote(nonce, from, to, LogPosition.ZERO);
    }

    /** The reply to a probe. */
    public static PreVoteReply reply(NodeId from, NodeId to, long nonce) {
        return new PreVoteReply(0, from, to, nonce, /* granted= */ true, 0);
    }

    /** An unsolicited reply, which says that the two servers' logs come from different bootstraps of the cluster. */
    public static PreVoteReply refusal(NodeId from, NodeId to) {
        return new PreVoteReply(0, from, to, NO_SURVEY, /* granted= */ false, 0);
    }

    /** Whether the message is a probe, a reply to one or a refusal. */
    public static boolean matches(Message message) {
        return message instanceof PreVoteReply reply
                ? reply.requestTerm() >= NO_SURVEY
                : message instanceof PreVote && message.term() >= NO_SURVEY;
    }
}
