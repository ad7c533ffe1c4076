package io.balsa.raft.testkit.conformance;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The transports of one conformance check and the frames they received. Used by the checking thread. */
final class TransportFixture implements AutoCloseable {

    /** A group id that nodes do not use, so its frames may carry any payload. */
    static final int GROUP = 7;

    record Received(NodeId from, int group, ByteBuffer payload) {}

    /** A started transport and its receiver. */
    final class Peer implements Transport.Receiver {

        final NodeId id;
        final Transport transport;
        final Queue<Received> received = new ConcurrentLinkedQueue<>();
        final Queue<NodeId> unreachable = new ConcurrentLinkedQueue<>();
        volatile Consumer<Received> onFrame = _ -> {};

        private Peer(NodeId id) {
            this.id = id;
            transport = subject.create(id);
        }

        Member member() {
            return new Member(id, subject.addressOf(id, transport));
        }

        void setMembers(Member... members) {
            transport.members(List.of(members));
        }

        void advertise() {
            transport.advertise(member().address());
        }

        void send(Peer to, Frame frame) {
            transport.send(to.id, frame);
            transport.flush();
        }

        boolean hasReceived(Peer from, Frame frame) {
            return received.contains(new Received(from.id, frame.group(), frame.joined()));
        }

        @Override
        public void onFrame(NodeId from, int group, ByteBuffer payload) {
            Received frame = new Received(from, group, payload);
            received.add(frame);
            onFrame.accept(frame);
        }

        @Override
        public void onUnreachable(NodeId peer) {
            unreachable.add(peer);
        }
    }

    private final TransportUnderTest subject;
    private final List<Transport> transports = new ArrayList<>();
    private long frames;

    TransportFixture(TransportUnderTest subject) {
        this.subject = subject;
    }

    boolean keepsOrder() {
        return subject.keepsOrder();
    }

    Peer start(long id) {
        return start("conformance", id);
    }

    Peer start(String cluster, long id) {
        Peer peer = new Peer(NodeId.of(id));
        transports.add(peer.transport);
        peer.transport.bind();
        peer.transport.start(new NodeIdentity(cluster, peer.id, id), peer);
        return peer;
    }

    /** A small frame that differs from all earlier ones. */
    Frame newFrame(Lane lane) {
        return new Frame(GROUP, lane, List.of(ByteBuffer.allocate(Long.BYTES).putLong(0, ++frames)));
    }

    /**
     * Waits until the link works, by resending a new frame until it arrives. A transport may drop frames while it
     * connects.
     */
    void awaitLink(Peer from, Peer to, Lane lane) {
        Frame frame = newFrame(lane);
        await(from.id + " does not reach " + to.id + " in lane " + lane, () -> {
            from.send(to, frame);
            return to.hasReceived(from, frame);
        });
    }

    /** Sends a frame once over a working link and waits for it. */
    void deliver(Peer from, Peer to, Frame frame) {
        awaitLink(from, to, frame.lane());
        from.send(to, frame);
        await(frame + " does not arrive intact", () -> to.hasReceived(from, frame));
    }

    void await(String failure, BooleanSupplier condition) {
        long deadline = System.nanoTime() + subject.timeout().toNanos();
        while (!condition.getAsBoolean()) {
            Expect.that(System.nanoTime() - deadline < 0, failure);
            subject.idle();
        }
    }

    @Override
    public void close() {
        transports.forEach(Transport::close);
    }
}
