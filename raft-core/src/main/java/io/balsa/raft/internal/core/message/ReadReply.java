package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * The reply to a {@link ReadRequest}.
 *
 * @param id the request's id
 * @param index the read index: no entry committed before the request has a higher one
 */
public record ReadReply(long term, NodeId from, NodeId to, long id, long index) implements Message {}
