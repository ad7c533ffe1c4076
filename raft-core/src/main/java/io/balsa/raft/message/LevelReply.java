package io.balsa.raft.message;

import io.balsa.raft.cluster.NodeId;

/**
 * The reply to a {@link LevelProbe}. Its stamp holds the sender's levels; a reply without a stamp comes from a release without
 * feature levels. A server also sends this message unasked, to show its stamp to a peer.
 *
 * @param nonce the probe's nonce, or {@link LevelProbe#NO_SURVEY} if there was no probe
 */
public record LevelReply(NodeId from, NodeId to, long nonce) implements HistoryMessage {

    /** Replaces {@link LevelProbe#ASKS_FOR_LEADER} if the sender has a live leader. Earlier releases always repeat the nonce. */
    public static final long HAS_LEADER = LevelProbe.ASKS_FOR_LEADER + 1;
}
