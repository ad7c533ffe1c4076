package io.balsa.raft.transport;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A transport that forwards every call to another. Extend it to wrap a transport, and override only the methods that you change. Unlike a
 * hand-written wrapper, it also forwards the optional methods that later releases add. It has no state, so {@link Transport}'s rules for
 * threads and errors apply unchanged.
 *
 * <p>To intercept what arrives, override {@link #start} and wrap the receiver in a {@link ForwardingReceiver}.
 */
public abstract class ForwardingTransport implements Transport {

    private final Transport delegate;

    /** Wraps a transport, which {@link #close} closes. */
    protected ForwardingTransport(Transport delegate) {
        this.delegate = Objects.requireNonNull(delegate, "delegate");
    }

    @Override
    public void bind() {
        delegate.bind();
    }

    @Override
    public void checkAddress(String address) {
        delegate.checkAddress(address);
    }

    @Override
    public boolean hasSocketAddresses() {
        return delegate.hasSocketAddresses();
    }

    @Override
    public Duration reconnectTime(String address) {
        return delegate.reconnectTime(address);
    }

    @Override
    public int maxFrameBytes(Lane lane) {
        return delegate.maxFrameBytes(lane);
    }

    @Override
    public void raiseFrameLimit(int bytes) {
        delegate.raiseFrameLimit(bytes);
    }

    @Override
    public OptionalInt peerFrameBytes(NodeId peer) {
        return delegate.peerFrameBytes(peer);
    }

    @Override
    public Optional<String> failure() {
        return delegate.failure();
    }

    @Override
    public List<String> duplicateIds() {
        return delegate.duplicateIds();
    }

    @Override
    public List<String> failingTasks() {
        return delegate.failingTasks();
    }

    @Override
    public void start(NodeIdentity self, Receiver receiver) {
        delegate.start(self, receiver);
    }

    @Override
    public void advertise(String address) {
        delegate.advertise(address);
    }

    @Override
    public void connectOnDemand(Set<NodeId> peers) {
        delegate.connectOnDemand(peers);
    }

    @Override
    public void members(Collection<Member> peers) {
        delegate.members(peers);
    }

    @Override
    public void send(NodeId to, Frame frame) {
        delegate.send(to, frame);
    }

    @Override
    public long queuedBytes(NodeId to, Lane lane) {
        return delegate.queuedBytes(to, lane);
    }

    @Override
    public void flush() {
        delegate.flush();
    }

    @Override
    public void close() {
        delegate.close();
    }
}
