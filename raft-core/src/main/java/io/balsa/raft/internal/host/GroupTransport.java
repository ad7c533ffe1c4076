package io.balsa.raft.internal.host;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.internal.runtime.agent.Sender;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One group's view of the host's transport. */
final class GroupTransport implements Transport {

    private final HostedGroup group;
    private final Multiplexer shared;
    private final NodeId self;
    private volatile @Nullable Receiver receiver;
    private volatile List<Member> peers = List.of();
    private Set<NodeId> onDemand = Set.of();
    private Set<NodeId> nextOnDemand = Set.of();
    private List<Member> own = List.of();
    private boolean closed; // a consensus cycle can outlast the close timeout

    GroupTransport(HostedGroup group, Multiplexer shared, NodeId self) {
        this.group = group;
        this.shared = shared;
        this.self = self;
    }

    @Override
    public void checkAddress(String address) {
        shared.transport.checkAddress(address);
    }

    @Override
    public boolean hasSocketAddresses() {
        return shared.transport.hasSocketAddresses();
    }

    @Override
    public Duration reconnectTime(String address) {
        return shared.transport.reconnectTime(address);
    }

    @Override
    public int maxFrameBytes(Lane lane) {
        return shared.transport.maxFrameBytes(lane);
    }

    @Override
    public OptionalInt peerFrameBytes(NodeId peer) {
        return shared.transport.peerFrameBytes(peer);
    }

    @Override
    public void start(NodeIdentity identity, Receiver replica) {
        receiver = replica;
        shared.connect(group.id, this);
    }

    @Override
    public synchronized void advertise(String address) {
        if (closed) {
            return;
        }
        List<Member> before = own;
        own = List.of(new Member(self, address));
        shared.directory.replace(before, own);
    }

    @Override
    public synchronized void connectOnDemand(Set<NodeId> members) {
        nextOnDemand = Set.copyOf(members);
    }

    @Override
    public synchronized void members(Collection<Member> members) {
        if (closed) {
            return;
        }
        PeerDirectory.Listing before = new PeerDirectory.Listing(peers, onDemand);
        peers = List.copyOf(members);
        onDemand = nextOnDemand;
        shared.directory.replace(before, new PeerDirectory.Listing(peers, onDemand));
    }

    @Override
    public void send(NodeId to, Frame frame) {
        if (receiver != null) {
            shared.bundler.send(to, group.id, frame);
        }
    }

    /** The workers flush once per pass, for all groups. */
    @Override
    public void flush() {}

    /** Stops sending and receiving, and wakes the peers' replicas. */
    void disconnect() {
        receiver = null;
        shared.disconnect(group.id, this);
    }

    boolean isConnected() {
        return receiver != null;
    }

    @Override
    public synchronized void close() {
        disconnect();
        members(List.of());
        shared.directory.replace(own, List.of());
        own = List.of();
        closed = true;
        group.release();
    }

    void onFrame(NodeId from, ByteBuffer payload) {
        Receiver replica = receiver;
        if (replica != null) {
            replica.onFrame(from, Sender.GROUP, payload);
        }
    }

    /** A replica quiesces only with listed peers, so no others can concern it. */
    void onSignal(NodeId peer, Hosting.Signal signal) {
        if (lists(peer)) {
            group.onSignal(peer, signal);
        }
    }

    /** A quiescent replica has sent nothing that could be lost. */
    void onUnreachable(NodeId peer) {
        Receiver replica = receiver;
        if (replica != null && !group.isQuiescent() && lists(peer)) {
            replica.onUnreachable(peer);
        }
    }

    void onGone(NodeId peer) {
        Receiver replica = receiver;
        if (replica != null && lists(peer)) {
            replica.onGone(peer);
        }
    }

    private boolean lists(NodeId peer) {
        for (Member member : peers) {
            if (member.id().equals(peer)) {
                return true;
            }
        }
        return false;
    }
}
