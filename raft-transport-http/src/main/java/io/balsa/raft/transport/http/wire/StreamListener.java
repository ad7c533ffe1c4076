package io.balsa.raft.transport.http.wire;

import io.balsa.raft.cluster.NodeId;

/** Passes what inbound streams observe to the outbound links. Called on the streams' reader threads. */
public interface StreamListener {

    /** Reports received traffic. Keep-alives count towards the bytes but not the frames. */
    void onFrames(NodeId from, int frames, long bytes);

    void onKeepAlive(NodeId from, KeepAlive keepAlive);

    /** The peer has ended a stream, and all its frames have been delivered. */
    void onStreamClosed(NodeId from);
}
