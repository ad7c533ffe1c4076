package io.balsa.raft.transport.http.outbound;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.shared.io.AddressBook;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport.Receiver;
import io.balsa.raft.transport.http.support.HttpTransportOptions;
import io.balsa.raft.transport.http.support.LogDeduplicator;
import io.balsa.raft.transport.http.wire.Address;
import io.balsa.raft.transport.http.wire.FrameType;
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
 * The objects that all links of a transport share.
 *
 * @param executor runs work that would block the timer thread or a flushing thread
 * @param timer the single thread that changes the links' state
 * @param receiver is notified of lost links
 * @param logged the last logged state of each link
 * @param keepAlives creates the next keep-alive for a peer
 * @param hasInboundStream whether frames from a peer may still arrive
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
        lanes.keySet().removeIf(lane -> !FrameType.of(lane).isAllowedOn(kind));
        lanes.replaceAll((lane, _) -> options.limits().queueBytes(lane));
        return new FrameQueue(lanes);
    }

    SendBuffers newSendBuffers() {
        return new SendBuffers(dialer.encrypts());
    }

    Backoff newBackoff() {
        return new Backoff(options.reconnect(), options.random());
    }
}
