package io.balsa.raft.internal.core.message;

import io.balsa.raft.cluster.NodeId;

/**
 * Requests the hashes leading up to a checkpoint, so that the leader can find where a divergence began.
 *
 * @param index the checkpoint
 */
public record HashRequest(long term, NodeId from, NodeId to, long index) implements NodeMessage {}
