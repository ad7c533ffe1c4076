package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * The reply to a {@link RepairRequest}. The leader's log ended at {@code lastIndex} when the request arrived, so the
 * leader had sent no later entry before then.
 *
 * @param id the request's id
 */
public record RepairReply(long term, NodeId from, NodeId to, long id, long lastIndex) implements Message {}
