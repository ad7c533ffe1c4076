package io.balsa.raft.message;

import io.balsa.raft.cluster.NodeId;

/**
 * Reports a node's hash at a checkpoint to the leader. Deterministic state machines all report the same hash.
 *
 * @param index the checkpoint
 * @param hash the rolling hash of all entries up to it, and of their results
 * @param incarnation identifies the sender's state; it changes with each restart and state replacement
 */
public record HashReport(long term, NodeId from, NodeId to, long index, long hash, long incarnation)
        implements NodeMessage {

    @Override
    public void dispatch(NodeMessage.Handler handler) {
        handler.onHashReport(this);
    }
}
