package io.balsa.raft.message;

import io.balsa.raft.cluster.NodeId;

/**
 * Reports that a server's state machine differs from the majority's. The leader sends it to that server, which
 * quarantines itself. The server sends it back in reply, and to every later leader.
 *
 * @param incarnation identifies the diverged state (see {@link HashReport}); the message applies to no other
 * @param server the diverged server
 * @param index the checkpoint at which the divergence was found
 * @param firstIndex a lower bound on the first entry with a different result
 * @param lastIndex an upper bound on that entry
 */
public record StateDiverged(
        long term, NodeId from, NodeId to, long incarnation, NodeId server, long index, long firstIndex, long lastIndex)
        implements NodeMessage {

    @Override
    public void dispatch(NodeMessage.Handler handler) {
        handler.onStateDiverged(this);
    }
}
