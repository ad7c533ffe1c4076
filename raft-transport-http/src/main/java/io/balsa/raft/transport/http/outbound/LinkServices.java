package io.balsa.raft.transport.http.outbound;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.AddressBook;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport.Receiver;
import io.balsa.raft.transport.http.support.HttpTransportOptions;
import io.balsa.raft.transport.http.support.LogDeduplicator;
import io.balsa.raft.transport.http.wire.Address;
import io.balsa.raft.transport.http.wire.KeepAlive;
import io.balsa.raft.transport.http.wire.StreamKind;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What all links of a transport share.
 *
 * @param self who we are
 * @param options how they behave
 * @param dialer makes their requests
 * @param executor writes what the thread that flushes should not
 * @param timer its one thread does everything that happens to a link
 * @param receiver is told when a link has ended
 * @param logged what was logged last about each link
 * @param keepAlives what to tell a peer to show that we live
 * @param hasInboundStream whether there is a stream from a peer, of which something may still come
 * @param addresses where to dial each peer; holds only addresses that {@link Address#ofPeer} accepted
 */
public record LinkServices(
        NodeIdentity self,
        HttpTransportOptions options,
        Dialer dialer,
        Executor executor,
        ScheduledExecutorService timer,
        Receiver receiver,
        LogDeduplicator logged,
        Function<NodeId, KeepAlive> keepAlives,
        Predicate<NodeId> hasInboundStream,
        AddressBook addresses) {

    Optional<Address> addressOf(NodeId peer) {
        return addresses.addressOf(peer).map(Address::parse);
    }

    Duration silenceTimeout() {
        return options.silenceTimeout();
    }

    ByteBuffer keepAliveFor(NodeId peer) {
        return keepAlives.apply(peer).encode();
    }

    FrameQueue newQueue(StreamKind kind) {
        Map<Lane, Integer> lanes = new EnumMap<>(options.limits().queueBytes());
        lanes.keySet().removeIf(lane -> StreamKind.of(lane) != kind);
        return new FrameQueue(lanes);
    }

    SendBuffers newSendBuffers() {
        return new SendBuffers(dialer.encrypts());
    }

    Backoff newBackoff() {
        return new Backoff(options.reconnect(), options.random());
    }
}
