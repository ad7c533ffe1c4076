package io.balsa.raft.transport;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import java.util.Collection;

/** A transport that does nothing. A test overrides the methods whose calls it observes. */
public class SilentTransport implements Transport {

    @Override
    public void start(NodeIdentity self, Receiver receiver) {}

    @Override
    public void members(Collection<Member> peers) {}

    @Override
    public void send(NodeId to, Frame frame) {}

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
