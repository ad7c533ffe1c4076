package io.balsa.raft.transport.http.inbound;

import io.balsa.raft.cluster.NodeId;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Holds a control stream back while nothing arrives on its peer's main stream. Otherwise heartbeats would keep a leader in place
 * whose entries are blocked (ADR 130). Used only by the stream's reader thread.
 */
final class ControlGate extends FilterInputStream {

    private final InboundStreams streams;
    private final NodeId peer;

    /** Kept after it ends, so that the last frames of a peer that has just died are not held. */
    private @Nullable InboundStream main;

    ControlGate(InputStream body, InboundStreams streams, NodeId peer) {
        super(body);
        this.streams = streams;
        this.peer = peer;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = super.read(bytes, offset, length);
        if (count > 0 && (main == null || !streams.isActive(main))) {
            main = streams.awaitActiveMain(peer);
        }
        return count;
    }
}
