package io.balsa.raft.transport.http.outbound;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.http.LinkStatus;
import io.balsa.raft.transport.http.wire.Address;
import io.balsa.raft.transport.http.wire.KeepAlive;
import io.balsa.raft.transport.http.wire.StreamKind;
import java.util.function.Consumer;

/** The main and bulk streams to one peer, and their counters. {@link OutboundLink} gives the threading rules. */
final class PeerLink {

    private final NodeId peer;
    private final int maxFrameBytes;
    private final LinkCounters counters = new LinkCounters();
    private final OutboundLink main;
    private final OutboundLink bulk;
    private long framesAtLastCheck = -1; // used only by the timer thread

    PeerLink(NodeId peer, Address address, LinkServices services) {
        this.peer = peer;
        this.maxFrameBytes = services.options().limits().frameBytes();
        this.main = new OutboundLink(peer, address, StreamKind.MAIN, services, counters);
        this.bulk = new OutboundLink(peer, address, StreamKind.BULK, services, counters);
    }

    void forEachStream(Consumer<OutboundLink> action) {
        action.accept(main);
        action.accept(bulk);
    }

    void send(Frame frame) {
        if (frame.sizeBytes() > maxFrameBytes) {
            counters.onDroppedTooLarge();
        } else {
            streamOf(frame.lane()).send(frame);
        }
    }

    long queuedBytes(Lane lane) {
        return streamOf(lane).queuedBytes(lane);
    }

    private OutboundLink streamOf(Lane lane) {
        return StreamKind.of(lane) == StreamKind.BULK ? bulk : main;
    }

    void flush() {
        main.flush();
        bulk.flush();
    }

    /** On the timer thread: whether a frame was sent or dropped since the last call. */
    boolean wasUsedSinceLastCheck() {
        long before = framesAtLastCheck;
        framesAtLastCheck = counters.sent().frames() + counters.dropped().total();
        return framesAtLastCheck != before;
    }

    void onReceived(int frames, long bytes) {
        counters.onReceived(frames, bytes);
    }

    /** Applies the acknowledgements in the peer's keep-alive, and samples the round-trip time. */
    void acknowledge(KeepAlive keepAlive) {
        for (KeepAlive.Ack ack : keepAlive.acks()) {
            if (main.acknowledge(ack.session()) && ack.echoNanos() != 0) {
                counters.onRoundTrip(System.nanoTime() - ack.echoNanos() - ack.heldNanos());
            }
            bulk.acknowledge(ack.session());
        }
    }

    void onInboundClosed() {
        main.onInboundClosed();
    }

    LinkStatus status() {
        return new LinkStatus(
                peer,
                main.address().toString(),
                main.state(),
                counters.connections(),
                counters.sent(),
                counters.received(),
                counters.dropped(),
                main.queuedBytes() + bulk.queuedBytes(),
                counters.roundTrip(),
                main.problem());
    }
}
