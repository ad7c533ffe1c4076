package io.balsa.raft.transport.http.outbound;

import static io.balsa.raft.transport.http.support.TransportLog.LOG;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.shared.io.AddressBook;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.http.LinkStatus;
import io.balsa.raft.transport.http.tls.CertificateText;
import io.balsa.raft.transport.http.wire.Address;
import io.balsa.raft.transport.http.wire.Hello;
import io.balsa.raft.transport.http.wire.KeepAlive;
import io.balsa.raft.transport.http.wire.ListedPeers;
import io.balsa.raft.transport.http.wire.StreamKind;
import io.balsa.raft.transport.http.wire.StreamListener;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The outbound links of a transport. A member has a standing one, unless it is connected on demand. Such a member,
 * or a non-member that advertised its address, gets a link when the first frame is sent to it. That link is closed when idle.
 *
 * <p>Thread-safe. Sending over an existing link takes no lock.
 */
public final class PeerLinks implements StreamListener, ListedPeers {

    /** A probe for a session that was never granted opens nothing, and its refusal is not logged. */
    private static final long NO_SESSION = 0;

    private final LinkServices services;
    private final NodeId self;
    private final AddressBook addresses;
    private final LongAdder framesWithoutAddress = new LongAdder();
    private final Map<NodeId, PeerLink> links = new ConcurrentHashMap<>();
    private final Set<PeerLink> closing = ConcurrentHashMap.newKeySet();
    private final Set<NodeId> identifying = ConcurrentHashMap.newKeySet();
    private volatile Map<NodeId, String> listed = Map.of();
    private volatile PeerLink[] linksToFlush = {};
    private Set<NodeId> onDemand = Set.of(); // guarded by this

    public PeerLinks(LinkServices services) {
        this.services = services;
        this.self = services.self().node();
        this.addresses = services.addresses();
    }

    public synchronized void connectOnDemand(Set<NodeId> peers) {
        onDemand = Set.copyOf(peers);
    }

    public synchronized void members(Collection<Member> peers) {
        List<Member> usable = peers.stream()
                .filter(peer -> !peer.id().equals(self))
                .flatMap(peer -> usableAddressOf(peer).map(peer::withAddress).stream())
                .toList();
        List<NodeId> before =
                links.keySet().stream().filter(addresses::isMember).toList();
        addresses.members(usable);
        listed = usable.stream().collect(Collectors.toMap(Member::id, Member::address, (_, last) -> last));
        removeIf(peer -> before.contains(peer) ? !addresses.isMember(peer) : hasNoAddress(peer));
        usable.stream()
                .map(Member::id)
                .filter(peer -> !onDemand.contains(peer) || links.containsKey(peer))
                .forEach(peer -> services.addressOf(peer).ifPresent(address -> linkMember(peer, address)));
    }

    /** The number of other members, with or without a link. */
    public int memberCount() {
        return listed.size();
    }

    /** The member's address in canonical form. If it is unusable, returns the member's previous address. */
    private Optional<String> usableAddressOf(Member peer) {
        try {
            return Optional.of(
                    Address.ofPeer(peer.address(), services.options().security().tls())
                            .toString());
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "node={} cannot send to node {}: {}",
                    self.value(),
                    peer.id().value(),
                    e.getMessage());
            return addresses.addressOf(peer.id());
        }
    }

    private void linkMember(NodeId peer, Address address) {
        if (services.dialer().encrypts() && !links.containsKey(peer)) {
            services.executor().execute(() -> ReverseDnsCheck.warnIfSlow(self, address));
        }
        linkTo(peer, address).forEachStream(stream -> stream.moveTo(address));
    }

    private synchronized PeerLink linkTo(NodeId peer, Address address) {
        PeerLink link = links.get(peer);
        if (link == null) {
            link = new PeerLink(peer, address, services);
            links.put(peer, link);
            linksToFlush = links.values().toArray(PeerLink[]::new);
            link.forEachStream(OutboundLink::start);
        }
        return link;
    }

    /** Called for each hello and probe that passed authentication. */
    public void onAccepted(Hello hello) {
        NodeId peer = hello.sender().node();
        hello.address().ifPresent(address -> learn(peer, address));
        ifLinked(peer, link -> link.forEachStream(OutboundLink::redialSoon));
    }

    private synchronized void learn(NodeId peer, String advertised) {
        Optional<Address> before = services.addressOf(peer);
        try {
            addresses.learn(
                    peer,
                    Address.ofPeer(advertised, services.options().security().tls())
                            .toString());
        } catch (IllegalArgumentException _) {
            LOG.debug(
                    "node={} ignoring the invalid address of node {}: {}",
                    self.value(),
                    peer.value(),
                    CertificateText.printable(advertised));
            return;
        }
        if (before.isEmpty()) {
            removeIf(this::hasNoAddress);
        } else if (!before.equals(services.addressOf(peer))) {
            ifLinked(peer, link -> link.forEachStream(stream -> stream.disconnectFrom(before.get())));
        }
    }

    @Override
    public Optional<Address> listedAddressOf(NodeId peer) {
        return Optional.ofNullable(listed.get(peer)).map(Address::parse);
    }

    @Override
    public void identify(NodeId peer, Address address, LongConsumer onIncarnation) {
        if (identifying.add(peer)) {
            Dialer dialer = services.dialer();
            var _ = dialer.probe(address, peer, StreamKind.MAIN, NO_SESSION).whenComplete((response, failure) -> {
                identifying.remove(peer);
                if (failure == null) {
                    dialer.incarnationOf(response, peer).ifPresent(onIncarnation::accept);
                }
            });
        }
    }

    @Override
    public synchronized void returnTo(NodeId peer, Address address) {
        addresses.learn(peer, address.toString()); // replaces what another process has advertised
        ifLinked(peer, link -> link.forEachStream(stream -> stream.disconnectUnlessAt(address)));
    }

    /** Describes a peer's refusal of this process in favor of another with its id, if there is one. */
    public Optional<String> refusalAsDuplicate() {
        return links.values().stream()
                .map(PeerLink::status)
                .sorted(Comparator.comparing(LinkStatus::peer))
                .flatMap(link -> link.problem().filter(problem -> problem.contains(Hello.DUPLICATE_ID)).stream()
                        .map(problem -> "node " + link.peer().value() + " refuses this process: "
                                + problem.substring(problem.indexOf(Hello.DUPLICATE_ID)) + "; this process has the pid "
                                + ProcessHandle.current().pid() + ": stop it, or give it an id of its own"))
                .findFirst();
    }

    private boolean hasNoAddress(NodeId peer) {
        return addresses.addressOf(peer).isEmpty();
    }

    /**
     * On the timer thread: ends the links that are not standing and were not used since the last call. The receiver must hear of
     * that, because a member may now restart unnoticed, even with another release.
     */
    public void endUnused() {
        removeIf(peer -> (!addresses.isMember(peer) || onDemand.contains(peer))
                        && !Objects.requireNonNull(links.get(peer)).wasUsedSinceLastCheck())
                .stream()
                .filter(addresses::isMember)
                .forEach(services.receiver()::onUnreachable);
    }

    /** Returns the peers whose links have ended. */
    private synchronized List<NodeId> removeIf(Predicate<NodeId> condition) {
        List<NodeId> removed = new ArrayList<>();
        links.forEach((peer, link) -> {
            if (condition.test(peer)) {
                closing.add(link);
                links.remove(peer);
                removed.add(peer);
                services.timer().execute(() -> {
                    link.forEachStream(OutboundLink::end);
                    closing.remove(link);
                });
            }
        });
        linksToFlush = links.values().toArray(PeerLink[]::new);
        return removed;
    }

    public void send(NodeId to, Frame frame) {
        PeerLink link = links.get(to);
        if (link != null) {
            link.send(frame);
        } else {
            services.addressOf(to)
                    .ifPresentOrElse(address -> linkTo(to, address).send(frame), framesWithoutAddress::increment);
        }
    }

    public OptionalInt peerFrameBytes(NodeId peer) {
        PeerLink link = links.get(peer);
        return link == null ? OptionalInt.empty() : link.peerFrameBytes();
    }

    public long queuedBytes(NodeId to, Lane lane) {
        PeerLink link = links.get(to);
        return link == null ? 0 : link.queuedBytes(lane);
    }

    public void flush() {
        for (PeerLink link : linksToFlush) {
            link.flush();
        }
    }

    /** On the timer thread: sends keep-alives and checks for silence. */
    public void tick() {
        links.forEach((peer, link) -> {
            ByteBuffer keepAlive = services.keepAliveFor(peer);
            link.forEachStream(stream -> stream.tick(keepAlive));
        });
    }

    public void forEachStream(Consumer<OutboundLink> action) {
        links.values().forEach(link -> link.forEachStream(action));
    }

    /** The links to members, sorted by id. */
    public List<LinkStatus> status() {
        return links.values().stream()
                .map(PeerLink::status)
                .filter(status -> addresses.isMember(status.peer()))
                .sorted(Comparator.comparing(LinkStatus::peer))
                .toList();
    }

    public long framesWithoutAddress() {
        return framesWithoutAddress.sum();
    }

    /** Ends all links; the timer must have stopped. */
    public void close() {
        forEachStream(OutboundLink::end);
        closing.forEach(link -> link.forEachStream(OutboundLink::end));
    }

    @Override
    public void onFrames(NodeId from, int frames, long bytes) {
        PeerLink link = links.get(from);
        if (link != null) {
            link.onReceived(frames, bytes);
        }
    }

    @Override
    public void onKeepAlive(NodeId from, KeepAlive keepAlive) {
        ifLinked(from, link -> link.acknowledge(keepAlive));
    }

    @Override
    public void onStreamClosed(NodeId from) {
        ifLinked(from, PeerLink::onInboundClosed);
    }

    private void ifLinked(NodeId peer, Consumer<PeerLink> action) {
        PeerLink link = links.get(peer);
        if (link != null) {
            action.accept(link);
        }
    }
}
