package io.balsa.raft.testkit.host;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.transport.ForwardingTransport;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;

/** The transport of one simulated host process. It scales the host's limits down, so that a few kilobytes congest a link. */
final class BoundedTransport extends ForwardingTransport {

    /** A host holds entries back once this much is queued for a peer. */
    static final int CONGESTED_BYTES = 4 << 10;

    /** A host's real threshold, unless half of the frame limit is lower. */
    private static final int REAL_CONGESTED_BYTES = 1 << 20;

    /** A host limits its bundles to half of this size, so one bundle alone does not congest a link. */
    private static final int MAX_URGENT_FRAME_BYTES = 4 << 10;

    /** The same in a run with oversized commands, whose groups have far fewer bytes pending. */
    private static final int CONGESTED_BYTES_IF_OVERSIZED = 128;

    private final HostCluster cluster;
    private final int congestedBytes;

    BoundedTransport(HostCluster cluster) {
        super(cluster.network.transport());
        this.cluster = cluster;
        congestedBytes = cluster.frameLimits.isPresent() ? CONGESTED_BYTES_IF_OVERSIZED : CONGESTED_BYTES;
    }

    @Override
    public int maxFrameBytes(Lane lane) {
        return lane == Lane.URGENT ? MAX_URGENT_FRAME_BYTES : super.maxFrameBytes(lane);
    }

    @Override
    public void send(NodeId to, Frame frame) {
        if (frame.lane() != Lane.URGENT || frame.sizeBytes() <= MAX_URGENT_FRAME_BYTES) {
            super.send(to, frame);
        }
    }

    /** Scales the size, so that a congested queue reaches the host's threshold. */
    @Override
    public long queuedBytes(NodeId to, Lane lane) {
        long bytes = super.queuedBytes(to, lane);
        if (bytes >= congestedBytes) {
            cluster.coverage.count(HostCounter.ENTRIES_HELD_BACK);
        }
        return bytes * Math.min(REAL_CONGESTED_BYTES, maxFrameBytes(Lane.ENTRIES) / 2) / congestedBytes;
    }
}
