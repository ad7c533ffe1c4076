package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * A follower's request for a read index (section 6.4).
 *
 * @param id unique for this sender, even across restarts
 */
public record ReadRequest(long term, NodeId from, NodeId to, long id) implements Message {}
