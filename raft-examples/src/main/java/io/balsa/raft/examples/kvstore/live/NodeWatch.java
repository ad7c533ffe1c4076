package io.balsa.raft.examples.kvstore.live;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeId;
import java.time.Instant;

/**
 * Publishes a node's status and events.
 *
 * @deprecated use {@link io.balsa.raft.remote.live.NodeWatch}
 */
@Deprecated
public final class NodeWatch implements AutoCloseable {

    private final io.balsa.raft.remote.live.NodeWatch delegate;

    private NodeWatch(RaftNode node, LiveStream stream) {
        delegate = io.balsa.raft.remote.live.NodeWatch.start(node, stream.delegate);
    }

    public static NodeWatch start(RaftNode node, LiveStream stream) {
        return new NodeWatch(node, stream);
    }

    public static String nameOf(NodeId node) {
        return io.balsa.raft.remote.live.NodeWatch.nameOf(node);
    }

    public static double millis(Instant time) {
        return io.balsa.raft.remote.live.NodeWatch.millis(time);
    }

    @Override
    public void close() {
        delegate.close();
    }
}
