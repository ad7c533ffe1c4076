package io.balsa.raft.examples.kvstore.demo;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.ForwardingReceiver;
import io.balsa.raft.transport.ForwardingTransport;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** A transport that silently drops all messages, in both directions, while its server is partitioned. */
public final class CutOffTransport extends ForwardingTransport {

    private final Path marker;

    /** Wraps the network of the server with this data directory. */
    public CutOffTransport(Transport network, Path data) {
        super(network);
        this.marker = markerOf(data);
    }

    /** The server is partitioned while this file exists, so a partition holds from the first message after a restart. */
    static Path markerOf(Path data) {
        return data.resolveSibling(data.getFileName() + ".partitioned");
    }

    @Override
    public void start(NodeIdentity self, Receiver receiver) {
        super.start(self, new ForwardingReceiver(receiver) {
            @Override
            public void onFrame(NodeId from, int group, ByteBuffer payload) {
                if (!Files.exists(marker)) {
                    super.onFrame(from, group, payload);
                }
            }

            // A real partition would hide the peer's death too.
            @Override
            public void onGone(NodeId peer) {
                if (!Files.exists(marker)) {
                    super.onGone(peer);
                }
            }
        });
    }

    @Override
    public void send(NodeId to, Frame frame) {
        if (!Files.exists(marker)) {
            super.send(to, frame);
        }
    }
}
