package io.balsa.raft.benchmarks.round;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** A lossless transport that copies each frame once, as a socket's receiver does. Not thread-safe. */
final class MemoryTransport implements Transport {

    private record Arrival(NodeId from, int group, ByteBuffer payload) {}

    private final NodeId self;
    private final Map<NodeId, MemoryTransport> network;
    private final Queue<Arrival> arrivals = new ArrayDeque<>();
    private @Nullable Receiver receiver;

    MemoryTransport(NodeId self, Map<NodeId, MemoryTransport> network) {
        this.self = self;
        this.network = network;
    }

    @Override
    public void start(NodeIdentity identity, Receiver host) {
        receiver = host;
    }

    @Override
    public void members(Collection<Member> peers) {}

    @Override
    public void send(NodeId to, Frame frame) {
        Objects.requireNonNull(network.get(to)).arrivals.add(new Arrival(self, frame.group(), frame.joined()));
    }

    /** Delivers the frames that have arrived, and returns their number. */
    int deliver() {
        int count = arrivals.size();
        for (int i = 0; i < count; i++) {
            Arrival next = arrivals.remove();
            Objects.requireNonNull(receiver).onFrame(next.from, next.group, next.payload);
        }
        return count;
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
