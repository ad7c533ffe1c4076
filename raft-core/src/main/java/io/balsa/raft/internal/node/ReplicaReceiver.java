package io.balsa.raft.internal.node;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.MalformedMessageException;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.core.message.ReleasedEncodings;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.internal.runtime.consensus.ConsensusAgent;
import io.balsa.raft.internal.runtime.log.CommitRecorder;
import io.balsa.raft.internal.runtime.telemetry.DroppedFrameLog;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;

/** Passes the transport's frames and reports to a started replica. */
record ReplicaReceiver(
        NodeId self,
        CommitRecorder commits,
        BiConsumer<NodeId, ByteBuffer> joinFrames,
        ByteBudget unsynced,
        ConsensusAgent consensus,
        DroppedFrameLog droppedFrames)
        implements Transport.Receiver {

    /** Decodes on the transport's threads, to offload the consensus thread. */
    @Override
    public void onFrame(NodeId from, int group, ByteBuffer payload) {
        if (commits.contradiction().isPresent()) {
            return; // no peer may change the log, get a vote or have the replica deleted
        }
        int size = payload.remaining();
        try {
            if (group == ReleasedEncodings.JOIN_GROUP) {
                joinFrames.accept(from, payload);
                return;
            }
            Message message = MessageCodec.decode(payload);
            if (message instanceof AppendEntries && unsynced.isCrowdedOut()) {
                return; // the host's disk is far behind; the leader retransmits
            }
            if (group == Sender.GROUP && message.from().equals(from)) {
                consensus.receive(message, payload);
            } else {
                NodeLog.LOG.debug(
                        "node={} dropped a message of group {} from node {}", self.value(), group, from.value());
            }
        } catch (MalformedMessageException e) {
            droppedFrames.onDropped(from, size, e);
        }
    }

    @Override
    public void onUnreachable(NodeId peer) {
        consensus.put(new Input.Unreachable(peer));
    }

    @Override
    public void onGone(NodeId peer) {
        consensus.put(new Input.PeerGone(peer));
    }
}
