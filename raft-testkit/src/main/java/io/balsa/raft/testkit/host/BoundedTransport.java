package io.balsa.raft.testkit.host;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The transport of one simulated host process. While its bandwidth is limited, frames wait in a bounded queue for each
 * peer and lane, and leave in the order of the lanes' priority. Snapshot chunks have a stream of their own, as in the
 * HTTP transport.
 *
 * <p>The queues are much smaller than real ones, so that a few kilobytes congest a link.
 */
final class BoundedTransport implements Transport {

    /** A host holds entries back once this much is queued for a peer. */
    static final int CONGESTED_BYTES = 4 << 10;

    /**
     * Multiplies the reported queue sizes, so that {@link #CONGESTED_BYTES} reaches a host's real threshold of 1 MiB.
     */
    private static final int SCALE = (1 << 20) / CONGESTED_BYTES;

    /** A host limits its bundles to half of this size, so one bundle alone does not congest a link. */
    private static final int MAX_URGENT_FRAME_BYTES = 4 << 10;

    private static final int MAX_QUEUE_BYTES = 64 << 10;

    private final SimulatedHost host;
    private final HostCluster cluster;
    private final Transport network;
    private final Map<NodeId, Stream> mainStreams = new TreeMap<>();
    private final Map<NodeId, Stream> bulkStreams = new TreeMap<>();

    BoundedTransport(SimulatedHost host) {
        this.host = host;
        cluster = host.cluster;
        network = cluster.network.transport();
    }

    @Override
    public int maxFrameBytes(Lane lane) {
        return lane == Lane.URGENT ? MAX_URGENT_FRAME_BYTES : Frame.MAX_BYTES;
    }

    @Override
    public void send(NodeId to, Frame frame) {
        if (frame.sizeBytes() <= maxFrameBytes(frame.lane())) {
            stream(to, frame.lane()).add(frame);
        }
    }

    @Override
    public long queuedBytes(NodeId to, Lane lane) {
        long bytes = stream(to, lane).queue(lane).bytes;
        if (bytes >= CONGESTED_BYTES) {
            cluster.coverage.count(HostCounter.ENTRIES_HELD_BACK);
        }
        return bytes * SCALE;
    }

    private Stream stream(NodeId to, Lane lane) {
        return (lane == Lane.BULK ? bulkStreams : mainStreams).computeIfAbsent(to, Stream::new);
    }

    @Override
    public void start(NodeIdentity self, Receiver receiver) {
        network.start(self, receiver);
    }

    @Override
    public void checkAddress(String address) {
        network.checkAddress(address);
    }

    @Override
    public void advertise(String address) {
        network.advertise(address);
    }

    @Override
    public void members(Collection<Member> peers) {
        network.members(peers);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        network.close();
    }

    private static final class Queue {
        private final Deque<Frame> frames = new ArrayDeque<>();
        private long bytes;
    }

    /** Sends one frame at a time. The network drops frames that are sent after the process has ended. */
    private final class Stream {

        private final NodeId to;
        private final Map<Lane, Queue> queues = new EnumMap<>(Lane.class);
        private boolean busy;

        Stream(NodeId to) {
            this.to = to;
        }

        Queue queue(Lane lane) {
            return queues.computeIfAbsent(lane, any -> new Queue());
        }

        void add(Frame frame) {
            Queue queue = queue(frame.lane());
            if (queue.frames.isEmpty() || queue.bytes + frame.sizeBytes() <= MAX_QUEUE_BYTES) {
                queue.frames.add(frame);
                queue.bytes += frame.sizeBytes();
                transmit();
            }
        }

        private void transmit() {
            for (Queue queue : queues.values()) {
                while (!busy && !queue.frames.isEmpty()) {
                    Frame frame = queue.frames.remove();
                    queue.bytes -= frame.sizeBytes();
                    transmit(frame);
                }
            }
        }

        private void transmit(Frame frame) {
            long nanos = cluster.links.transmit(host, frame.sizeBytes());
            if (nanos == 0) {
                network.send(to, frame);
                return;
            }
            busy = true;
            cluster.world.in(nanos, () -> {
                network.send(to, frame);
                busy = false;
                transmit();
            });
        }
    }
}
