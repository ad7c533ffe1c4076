package io.balsa.raft.examples.kvstore.demo;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A transport that silently drops all messages, in both directions, while its server is partitioned. */
public record CutOffTransport(Transport network, BooleanSupplier isCutOff) implements Transport {

    /** The byte on a demo server's standard input that starts the partition. */
    public static final byte CUT_OFF = '-';

    /** The byte that ends the partition. */
    public static final byte HEAL = '+';

    @Override
    public void bind() {
        network.bind();
    }

    @Override
    public void checkAddress(String address) {
        network.checkAddress(address);
    }

    @Override
    public Duration reconnectTime(String address) {
        return network.reconnectTime(address);
    }

    @Override
    public int maxFrameBytes(Lane lane) {
        return network.maxFrameBytes(lane);
    }

    @Override
    public Optional<String> failure() {
        return network.failure();
    }

    @Override
    public List<String> duplicateIds() {
        return network.duplicateIds();
    }

    @Override
    public List<String> failingTasks() {
        return network.failingTasks();
    }

    @Override
    public void advertise(String address) {
        network.advertise(address);
    }

    @Override
    public void start(NodeIdentity self, Receiver receiver) {
        network.start(self, new Receiver() {
            @Override
            public void onFrame(NodeId from, int group, ByteBuffer payload) {
                if (!isCutOff.getAsBoolean()) {
                    receiver.onFrame(from, group, payload);
                }
            }

            @Override
            public void onUnreachable(NodeId peer) {
                receiver.onUnreachable(peer);
            }
        });
    }

    @Override
    public void members(Collection<Member> peers) {
        network.members(peers);
    }

    @Override
    public void send(NodeId to, Frame frame) {
        if (!isCutOff.getAsBoolean()) {
            network.send(to, frame);
        }
    }

    @Override
    public long queuedBytes(NodeId to, Lane lane) {
        return network.queuedBytes(to, lane);
    }

    @Override
    public void flush() {
        network.flush();
    }

    @Override
    public void close() {
        network.close();
    }
}
