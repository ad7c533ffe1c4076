package io.balsa.raft.examples.kvstore.demo;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.ForwardingReceiver;
import io.balsa.raft.transport.ForwardingTransport;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

/** A transport that silently drops all messages, in both directions, while its server is partitioned. */
public final class CutOffTransport extends ForwardingTransport {

    /** The byte on a demo server's standard input that starts the partition. */
    public static final byte CUT_OFF = '-';

    /** The byte that ends the partition. */
    public static final byte HEAL = '+';

    private final BooleanSupplier isCutOff;

    public CutOffTransport(Transport network, BooleanSupplier isCutOff) {
        super(network);
        this.isCutOff = isCutOff;
    }

    @Override
    public void start(NodeIdentity self, Receiver receiver) {
        super.start(self, new ForwardingReceiver(receiver) {
            @Override
            public void onFrame(NodeId from, int group, ByteBuffer payload) {
                if (!isCutOff.getAsBoolean()) {
                    super.onFrame(from, group, payload);
                }
            }

            // A real partition would hide the peer's death too.
            @Override
            public void onGone(NodeId peer) {
                if (!isCutOff.getAsBoolean()) {
                    super.onGone(peer);
                }
            }
        });
    }

    @Override
    public void send(NodeId to, Frame frame) {
        if (!isCutOff.getAsBoolean()) {
            super.send(to, frame);
        }
    }
}
