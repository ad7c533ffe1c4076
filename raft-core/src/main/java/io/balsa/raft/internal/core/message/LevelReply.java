package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * The reply to a {@link LevelProbe}. Its header holds the sender's levels; a reply without a header comes from a release without
 * feature levels. A server also sends this message unasked, to show its header to a peer.
 *
 * @param nonce the probe's nonce, or {@link LevelProbe#NO_SURVEY} if there was no probe
 */
public record LevelReply(NodeId from, NodeId to, long nonce) implements HistoryMessage {}
