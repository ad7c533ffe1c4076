package io.balsa.raft.internal.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.ClientAddresses;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AddressAnnouncement;
import io.balsa.raft.internal.core.message.AddressLookup;
import io.balsa.raft.internal.core.message.MalformedMessageException;
import io.balsa.raft.internal.core.message.ReleasedEncodings;
import io.balsa.raft.transport.ForwardingReceiver;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Exchanges the addresses at which the members serve clients (ADR 67). Thread-safe. */
public final class ClientDirectory implements ClientAddresses {

    private final NodeId self;
    private final Transport transport;
    private final Supplier<Collection<NodeId>> members;
    private final Supplier<Set<NodeId>> onDemand;
    private final AtomicLong rounds = new AtomicLong();
    private final Map<NodeId, String> addresses = new ConcurrentSkipListMap<>();
    private final Map<String, List<RaftHealth.Problem>> problems = new ConcurrentSkipListMap<>(); // by kind and address

    /**
     * @param members supplies the current members and their leader; it must return an empty collection while the
     *     transport is not running
     * @param onDemand supplies the members to which this node has no standing link
     */
    public ClientDirectory(
            NodeId self, Transport transport, Supplier<Collection<NodeId>> members, Supplier<Set<NodeId>> onDemand) {
        this.self = self;
        this.transport = transport;
        this.members = members;
        this.onDemand = onDemand;
    }

    /** The members and the leader. A leader may be missing from a lagging node's membership, or be about to leave. */
    static Collection<NodeId> membersOf(RaftStatus status) {
        Set<NodeId> members = status.membership().members().keySet();
        return status.leader()
                .map(Member::id)
                .filter(leader -> !members.isEmpty() && !members.contains(leader))
                .<Collection<NodeId>>map(leader ->
                        Stream.concat(members.stream(), Stream.of(leader)).toList())
                .orElse(members);
    }

    @Override
    public void announce(String address) {
        if (address.isBlank() || address.getBytes(UTF_8).length > Member.MAX_ADDRESS_LENGTH) {
            throw new IllegalArgumentException(
                    "a client address must have 1 to " + Member.MAX_ADDRESS_LENGTH + " bytes");
        }
        addresses.put(self, address);
        Collection<NodeId> current = members.get();
        if (current.isEmpty()) {
            return;
        }
        forgetAllBut(current);
        Set<NodeId> unlinked = onDemand.get();
        List<NodeId> linked = current.stream()
                .filter(peer -> !peer.equals(self) && !unlinked.contains(peer))
                .toList();
        linked.forEach(peer -> send(peer, new AddressAnnouncement(address, !addresses.containsKey(peer))));
        lookUp(unlinked.stream().sorted().toList(), linked);
        transport.flush();
    }

    /** Asks each peer about one node, so that the traffic does not grow with the nodes. Each peer is asked about all in turn. */
    private void lookUp(List<NodeId> nodes, List<NodeId> peers) {
        long round = rounds.getAndIncrement();
        for (int i = 0; i < peers.size() && !nodes.isEmpty(); i++) {
            NodeId node = nodes.get(Math.floorMod(round + (long) i * nodes.size() / peers.size(), nodes.size()));
            send(peers.get(i), new AddressLookup(node, ""));
        }
    }

    @Override
    public void reportFailingTasks(String address, List<String> sentences) {
        report(RaftHealth.Kind.TASK_FAILING, address, sentences);
    }

    @Override
    public void reportOverload(String address, List<String> sentences) {
        report(RaftHealth.Kind.OVERLOADED, address, sentences);
    }

    private void report(RaftHealth.Kind kind, String address, List<String> sentences) {
        String key = kind + " " + address;
        if (sentences.isEmpty()) {
            problems.remove(key);
        } else {
            problems.put(
                    key,
                    sentences.stream()
                            .map(sentence -> new RaftHealth.Problem(kind, sentence))
                            .toList());
        }
    }

    /** The problems that this process's client-facing servers have reported. */
    public List<RaftHealth.Problem> problems() {
        return problems.values().stream().flatMap(List::stream).toList();
    }

    /** A receiver that handles address announcements, and passes everything else to {@code next}. */
    public Transport.Receiver inFrontOf(Transport.Receiver next) {
        return new ForwardingReceiver(next) {
            @Override
            public void onFrame(NodeId from, int group, ByteBuffer payload) {
                if (group != ReleasedEncodings.ADDRESS_GROUP || !receive(from, payload.duplicate())) {
                    super.onFrame(from, group, payload);
                }
            }
        };
    }

    private boolean receive(NodeId from, ByteBuffer payload) {
        try {
            ReleasedEncodings.decodeLookup(payload.duplicate()).ifPresent(lookup -> onLookup(from, lookup));
            ReleasedEncodings.decodeAnnouncement(payload).ifPresent(announcement -> learn(from, announcement));
            return true;
        } catch (MalformedMessageException _) {
            return false; // the next receiver reports the malformed frame
        }
    }

    private void learn(NodeId from, AddressAnnouncement announcement) {
        Collection<NodeId> current = members.get();
        // A removed node may keep running, and may never learn of its removal.
        boolean isWanted = current.isEmpty() ? addresses.size() < Membership.MAX_MEMBERS : current.contains(from);
        if (addresses.replace(from, announcement.address()) == null && isWanted) {
            addresses.put(from, announcement.address());
            forgetAllBut(members.get()); // a node without an endpoint never announces
        }
        String own = addresses.get(self);
        if (announcement.asksBack() && own != null && !current.isEmpty()) {
            send(from, new AddressAnnouncement(own, /* asksBack= */ false));
            transport.flush();
        }
    }

    private void forgetAllBut(Collection<NodeId> current) {
        if (!current.isEmpty()) {
            addresses.keySet().removeIf(id -> !id.equals(self) && !current.contains(id));
        }
    }

    private void onLookup(NodeId from, AddressLookup lookup) {
        if (members.get().isEmpty()) {
            return;
        }
        String known = addresses.get(lookup.node());
        if (lookup.address().isEmpty() && known != null) {
            send(from, new AddressLookup(lookup.node(), known));
            transport.flush();
        } else if (!lookup.address().isEmpty() && onDemand.get().contains(lookup.node())) {
            learn(lookup.node(), new AddressAnnouncement(lookup.address(), /* asksBack= */ false));
        }
    }

    private void send(NodeId peer, AddressAnnouncement announcement) {
        send(peer, ReleasedEncodings.encode(self, peer, announcement));
    }

    private void send(NodeId peer, AddressLookup lookup) {
        send(peer, ReleasedEncodings.encode(self, peer, lookup));
    }

    private void send(NodeId peer, List<ByteBuffer> payload) {
        transport.send(peer, new Frame(ReleasedEncodings.ADDRESS_GROUP, Lane.URGENT, payload));
    }

    @Override
    public Map<NodeId, String> known() {
        return Collections.unmodifiableMap(new TreeMap<>(addresses));
    }
}
