package io.balsa.raft.transport;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.shared.io.AddressBook;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A server attached to a {@link LocalNetwork}. The network's lock guards its mutable state. A restarted server is a new
 * instance, so frames sent to the old one are lost, as on a closed connection.
 */
final class LocalServer {

    private final NodeIdentity identity;
    private final Transport.Receiver receiver;
    private final LocalDelivery delivery;
    private final Map<Lane, Long> queuedBytes = new EnumMap<>(Lane.class);
    private final Set<NodeId> unreachable = new HashSet<>();
    private final AddressBook addresses = new AddressBook();
    private Optional<String> advertised = Optional.empty();

    LocalServer(NodeIdentity identity, Transport.Receiver receiver, LocalDelivery delivery) {
        this.identity = identity;
        this.receiver = receiver;
        this.delivery = delivery;
    }

    String cluster() {
        return identity.cluster();
    }

    NodeId node() {
        return identity.node();
    }

    Transport.Receiver receiver() {
        return receiver;
    }

    LocalDelivery delivery() {
        return delivery;
    }

    void setMembers(Collection<Member> peers) {
        addresses.members(peers);
        unreachable.removeIf(peer -> !addresses.isMember(peer));
    }

    void advertise(String address) {
        advertised = Optional.of(address);
    }

    void learnAddressOf(LocalServer sender) {
        sender.advertised.ifPresent(address -> addresses.learn(sender.node(), address));
    }

    boolean canSendTo(NodeId peer) {
        return addresses.addressOf(peer).isPresent();
    }

    boolean hasPeer(NodeId peer) {
        return addresses.isMember(peer);
    }

    long queuedBytes(Lane lane) {
        return queuedBytes.getOrDefault(lane, 0L);
    }

    void addQueuedBytes(Lane lane, int bytes) {
        queuedBytes.merge(lane, (long) bytes, Long::sum);
    }

    /** Marks the peer as unreachable, and returns false if it already was. */
    boolean markUnreachable(NodeId peer) {
        return unreachable.add(peer);
    }

    void markReachable(NodeId peer) {
        unreachable.remove(peer);
    }
}
