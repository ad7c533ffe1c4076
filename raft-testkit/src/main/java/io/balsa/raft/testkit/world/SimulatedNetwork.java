package io.balsa.raft.testkit.world;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.message.HistoryMessage;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.internal.shared.io.AddressBook;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.Fate;
import io.balsa.raft.testkit.plan.Fates;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Carries frames between simulated servers. It loses, duplicates, delays and reorders them, and cuts links in one or
 * both directions. A message's {@link Fate} says whether it is lost, delayed or duplicated. Servers are numbered from
 * 1. On a {@link LimitedLink}, a frame meets its fate once it has left the sender.
 */
public final class SimulatedNetwork {

    /** Observes every message. */
    public interface Watcher {

        /**
         * The message is about to be delivered.
         *
         * @param sentNumber the message's position in the link's sending order
         */
        default void onDelivered(Message message, int link, long sentNumber) {}

        /** The message was dropped at random. */
        default void onLost(Message message) {}

        /** A duplicate of the message is about to be delivered. */
        default void onDuplicated(Message message) {}

        /** The message was dropped because its link is cut. */
        default void onBlocked(Message message) {}

        /** This cut has dropped its first message. */
        default void onFirstBlocked(Cut cut) {}
    }

    private static final String SCHEME = "simulated:";
    private static final Pattern ADDRESS = Pattern.compile(SCHEME + "\\d{1,9}(/.*)?");
    private static final int MAX_SERVERS = 256;

    // A link that is opened on demand. It closes sooner than a real one, so that short runs open it again.
    private static final long HANDSHAKE_NANOS = 30_000_000;
    private static final long IDLE_LINK_NANOS = 2_000_000_000;

    private static final int KIND_OFFSET = 1; // of the kind byte in an encoded message
    private static final int KINDS = 32;
    // A fate is drawn per message kind. These two codes give a fate to events that are not Raft messages.
    private static final int OPAQUE_FRAME = 0; // a frame that the watcher does not see
    private static final int END_OF_PROCESS = 15; // a process exit; it shares this code with RepairRequest
    private static final int FIRST_NODE_MESSAGE_KIND = 64; // the first kind that is not a Raft message; see NodeMessage

    private final World world;
    private final Fates fates;
    private final Watcher watcher;
    private final @Nullable SimulatedTransport[] transports;
    private final long[] @Nullable [] sentCounts; // by link and kind
    private final long[] lastArrivalNanos; // by link
    private final long[] lastSequence; // by link
    private final long[] lastSentUnderFaults; // by link: the last sequence number before the faults ended
    private final long[] cloggedUntilNanos; // by link
    private final @Nullable String[] listenAddresses; // by server; null while it listens on all its addresses
    private final @Nullable ByteBuffer[] lastFrames; // by link
    private final @Nullable LimitedLink[] limitedLinks; // by link; null while its bandwidth is unlimited
    private final List<Cut> cuts = new ArrayList<>();
    private final boolean inOrder;
    private @Nullable FrameLimits frameLimits; // null if no command is oversized
    private boolean faultFree;
    private long highestDelayedTerm;

    public SimulatedNetwork(World world, Fates fates, NetworkProfile networkProfile, int servers, Watcher watcher) {
        this.world = world;
        this.fates = fates;
        this.watcher = watcher;
        int links = (servers + 1) * MAX_SERVERS;
        transports = new SimulatedTransport[servers + 1];
        sentCounts = new long[links][];
        listenAddresses = new String[servers + 1];
        lastArrivalNanos = new long[links];
        lastFrames = new ByteBuffer[links];
        lastSequence = new long[links];
        lastSentUnderFaults = new long[links];
        cloggedUntilNanos = new long[links];
        limitedLinks = new LimitedLink[links];
        inOrder = networkProfile.inOrder();
    }

    /** The link from one server to another. */
    public static int link(int from, int to) {
        return from * MAX_SERVERS + to;
    }

    /**
     * Returns one of a server's addresses, which differ only in {@code variant}. The server listens on all of them
     * until it is {@linkplain #move moved}.
     */
    public static String address(int server, int variant) {
        return SCHEME + server + "/" + variant;
    }

    private static int serverAt(String address) {
        int slash = address.indexOf('/');
        return Integer.parseInt(address, SCHEME.length(), slash < 0 ? address.length() : slash, 10);
    }

    /** From now on, across restarts, the server listens at this address only. */
    void move(int server, String address) {
        listenAddresses[server] = address;
    }

    private boolean listensAt(NodeId server, String address) {
        if (server.value() >= transports.length || serverAt(address) != server.value()) {
            return false;
        }
        String listenAddress = listenAddresses[(int) server.value()];
        return listenAddress == null || listenAddress.equals(address);
    }

    /**
     * Delivers a message now, unless its link is cut. The message gets the header, with the history id, of
     * the link's latest frame, because a node that enforces history ids drops frames without a header.
     */
    public void redeliver(Message message) {
        int link = link((int) message.from().value(), (int) message.to().value());
        ByteBuffer last = Objects.requireNonNullElse(lastFrames[link], ByteBuffer.allocate(0));
        ByteBuffer header = last.slice(last.position(), MessageCodec.headerBytes(last));
        ByteBuffer body = new Frame(0, Lane.BULK, MessageCodec.encode(message)).joined();
        ByteBuffer payload = ByteBuffer.allocate(header.remaining() + body.remaining());
        deliver(link, null, payload.put(header).put(body).flip(), message, 0);
    }

    /** Drops all messages on these links until the cut is healed. */
    public void cut(Cut cut) {
        cuts.add(cut);
    }

    /** Heals the links of this cut. */
    public void heal(Cut cut) {
        cuts.remove(cut);
    }

    /** Whether this cut is still in effect. */
    public boolean isActive(Cut cut) {
        return cuts.contains(cut);
    }

    /** Delays all messages on this link for the given time. */
    public void clog(int link, long nanos) {
        cloggedUntilNanos[link] = Math.max(cloggedUntilNanos[link], world.nowNanos() + nanos);
    }

    /** Scales the limits of frames down. Called before any process starts. */
    public void limitFrames(FrameLimits limits) {
        frameLimits = limits;
    }

    /** Limits each link on which this server sends. */
    public void limit(int from, Bandwidth bandwidth, Draws draws) {
        world.log("network", () -> "limits the links from server " + from + " to " + bandwidth);
        for (int to = 1; to < transports.length; to++) {
            endLimit(link(from, to));
            limitedLinks[link(from, to)] = new LimitedLink(world, draws, bandwidth);
        }
    }

    /** Limits all links, with one bandwidth for each sender. */
    public void limitAll(Supplier<Bandwidth> bandwidths, Draws draws) {
        for (int from = 1; from < transports.length; from++) {
            limit(from, bandwidths.get(), draws);
        }
    }

    /** A link that is limited now. */
    public LimitedLink limitedLink(int from, int to) {
        return Objects.requireNonNull(limitedLinks[link(from, to)], "not limited");
    }

    /** Ends all limits of bandwidth. The waiting frames leave at once. */
    public void endLimits() {
        for (int link = 0; link < limitedLinks.length; link++) {
            endLimit(link);
        }
    }

    private void endLimit(int link) {
        LimitedLink limited = limitedLinks[link];
        if (limited != null) {
            limited.drain();
            limitedLinks[link] = null;
        }
    }

    /**
     * Ends all loss, duplication, delays, limits and cuts. Messages in flight still arrive, except for {@code TimeoutNow}. That
     * message would legitimately depose the leader of its term however late it arrived (dissertation, section 3.10).
     */
    public void endFaults() {
        if (frameLimits != null) {
            frameLimits.endRestrictions();
        }
        endLimits();
        if (!faultFree) {
            System.arraycopy(lastSequence, 0, lastSentUnderFaults, 0, lastSequence.length);
        }
        faultFree = true;
        cuts.clear();
        Arrays.fill(cloggedUntilNanos, 0);
    }

    /**
     * The highest term among the messages that were sent before the faults ended and delivered afterwards. Vote and
     * pre-vote requests are ignored.
     */
    public long highestDelayedTerm() {
        return highestDelayedTerm;
    }

    /** Whether the network's faults have ended. */
    public boolean isFaultFree() {
        return faultFree;
    }

    /** The transport of a process that is about to start. */
    public Transport transport() {
        return new SimulatedTransport();
    }

    /** Stops delivering to this server's current process. */
    public void disconnect(int server) {
        transports[server] = null;
        for (int to = 1; to < transports.length; to++) {
            LimitedLink limited = limitedLinks[link(server, to)];
            if (limited != null) {
                limited.clearQueues();
            }
        }
    }

    /** Falsely reports to a server that a peer is unreachable. */
    public void reportUnreachable(int server, NodeId peer) {
        SimulatedTransport transport = transports[server];
        if (transport != null) {
            transport.reportUnreachable(peer);
        }
    }

    /** Falsely reports to a server that a peer's process is gone. */
    public void reportGone(int server, NodeId peer) {
        SimulatedTransport transport = transports[server];
        if (transport != null) {
            transport.reportGone(peer);
        }
    }

    /**
     * Simulates the exit of a server's process: the operating system closes its connections and refuses new ones. Peers
     * that can reach the machine notice the exit, unless the server restarts first.
     */
    public void closeConnectionsOf(int server) {
        for (int other = 1; other < transports.length; other++) {
            int link = link(server, other);
            int reverseLink = link(other, server);
            int notified = other;
            Fate fate = fate(link, END_OF_PROCESS);
            if (!fate.lost()) {
                world.in(fate.delayNanos(), () -> {
                    if (transports[server] == null && isOpen(link) && isOpen(reverseLink)) {
                        reportGone(notified, new NodeId(server));
                    }
                });
            }
        }
    }

    private Fate fate(int link, int kind) {
        if (faultFree) {
            return Fate.arrives(NetworkProfile.RELIABLE.maxDelayNanos());
        }
        long[] byKind = sentCounts[link];
        if (byKind == null) {
            byKind = new long[KINDS];
            sentCounts[link] = byKind;
        }
        // Raft messages are counted in the lower half of the array, and node messages in the upper half.
        int slot = kind < FIRST_NODE_MESSAGE_KIND ? kind : kind - FIRST_NODE_MESSAGE_KIND + KINDS / 2;
        return fates.fate(link, kind, ++byKind[slot]);
    }

    /** Sends a frame that is subject to the same faults as a message, but is not shown to the watcher. */
    private void sendOpaque(int from, int to, @Nullable String advertised, Frame frame) {
        int link = link(from, to);
        Fate fate = fate(link, OPAQUE_FRAME);
        if (fate.lost()) {
            return;
        }
        Runnable arrival = () -> {
            SimulatedTransport transport = transports[to];
            if (transport != null && isOpen(link)) {
                transport.receive(new NodeId(from), advertised, frame.group(), frame.joined());
            }
        };
        world.in(effectiveDelay(link, fate.delayNanos()), arrival);
        if (fate.isDuplicated()) {
            world.in(fate.duplicateDelayNanos(), arrival);
        }
    }

    private void sendMessage(int from, int to, @Nullable String advertised, Frame frame) {
        ByteBuffer payload = frame.joined();
        Message message = MessageCodec.decode(payload.duplicate());
        if (message instanceof HistoryMessage) {
            sendOpaque(from, to, advertised, frame);
            return;
        }
        int link = link(from, to);
        lastFrames[link] = payload.duplicate();
        Fate fate = fate(link, payload.get(MessageCodec.headerBytes(payload) + KIND_OFFSET));
        if (fate.lost()) {
            watcher.onLost(message);
            return;
        }
        long sequence = ++lastSequence[link];
        world.in(effectiveDelay(link, fate.delayNanos()), () -> deliver(link, advertised, payload, message, sequence));
        if (fate.isDuplicated()) {
            ByteBuffer copy = ByteBuffer.allocate(payload.remaining()).put(payload.duplicate());
            copy.flip();
            world.in(fate.duplicateDelayNanos(), () -> {
                if (transports[to] != null && isOpen(link)) {
                    watcher.onDuplicated(message);
                }
                deliver(link, advertised, copy, message, sequence);
            });
        }
    }

    /** Returns the delay after clogs and in-order delivery are taken into account. A very late message is overtaken. */
    private long effectiveDelay(int link, long drawnNanos) {
        long now = world.nowNanos();
        LimitedLink limited = limitedLinks[link];
        long arrival =
                Math.max(now + drawnNanos + (limited == null ? 0 : limited.delayNanos()), cloggedUntilNanos[link]);
        if (inOrder || faultFree) {
            // Simultaneous events run in any order, which on a limited link would cause resends that TCP does not.
            arrival = Math.max(arrival, lastArrivalNanos[link] + (limited == null ? 0 : 1));
            lastArrivalNanos[link] = drawnNanos > NetworkProfile.LATE_NANOS ? lastArrivalNanos[link] : arrival;
        }
        return arrival - now;
    }

    /** Whether no cut blocks this link. */
    public boolean isOpen(int link) {
        for (int i = 0; i < cuts.size(); i++) {
            if (cuts.get(i).has(link)) {
                return false;
            }
        }
        return true;
    }

    private void deliver(int link, @Nullable String advertised, ByteBuffer payload, Message message, long sequence) {
        if (message instanceof TimeoutNow && sequence <= lastSentUnderFaults[link]) {
            watcher.onLost(message);
            return;
        }
        for (int i = 0; i < cuts.size(); i++) {
            Cut cut = cuts.get(i);
            if (cut.has(link)) {
                watcher.onBlocked(message);
                if (cut.recordDrop()) {
                    watcher.onFirstBlocked(cut);
                }
                return;
            }
        }
        SimulatedTransport transport = transports[link % MAX_SERVERS];
        if (transport != null) {
            if (sequence <= lastSentUnderFaults[link]
                    && !(message instanceof PreVote || message instanceof RequestVote)) {
                highestDelayedTerm = Math.max(highestDelayedTerm, message.term());
            }
            watcher.onDelivered(message, link, sequence);
            transport.receive(message.from(), advertised, 0, payload);
        }
    }

    private final class SimulatedTransport implements Transport {

        private final AddressBook addresses = new AddressBook();
        private final Map<NodeId, Long> linkEndNanos = new TreeMap<>(); // for the members that are connected on demand
        private Set<NodeId> onDemand = Set.of();
        private @Nullable String advertised;
        private String cluster = "";
        private int self;
        private @Nullable Receiver receiver;

        @Override
        public void start(NodeIdentity identity, Receiver listener) {
            self = (int) identity.node().value();
            cluster = identity.cluster();
            receiver = listener;
            transports[self] = this;
        }

        @Override
        public void checkAddress(String address) {
            if (!ADDRESS.matcher(address).matches()) {
                throw new IllegalArgumentException("'" + address + "' is not a simulated address");
            }
        }

        @Override
        public int maxFrameBytes(Lane lane) {
            return frameLimits == null ? Frame.MAX_BYTES : frameLimits.sentBytes(lane);
        }

        /** Only a connected peer has stated its limit. */
        @Override
        public OptionalInt peerFrameBytes(NodeId peer) {
            if (frameLimits == null || peer.value() == self || peer.value() >= transports.length) {
                return OptionalInt.empty();
            }
            int server = (int) peer.value();
            return transports[server] != null
                            && hasLink(peer)
                            && isOpen(link(self, server))
                            && isOpen(link(server, self))
                    ? OptionalInt.of(frameLimits.receivedBytes(server))
                    : OptionalInt.empty();
        }

        @Override
        public void advertise(String address) {
            if (ADDRESS.matcher(address).matches()) {
                advertised = address;
            }
        }

        @Override
        public void connectOnDemand(Set<NodeId> peers) {
            onDemand = peers;
        }

        @Override
        public void members(Collection<Member> peers) {
            for (Member peer : peers) {
                if (onDemand.contains(peer.id())) {
                    linkEndNanos.putIfAbsent(peer.id(), world.nowNanos());
                } else {
                    useLink(peer.id());
                }
            }
            linkEndNanos.keySet().retainAll(onDemand);
            addresses.members(peers.stream()
                    .filter(peer -> ADDRESS.matcher(peer.address()).matches())
                    .toList());
        }

        @Override
        public void send(NodeId to, Frame frame) {
            String address = addresses.addressOf(to).orElse(null);
            boolean running = self != 0 && transports[self] == this;
            if (!running || address == null || frame.sizeBytes() > Frame.MAX_BYTES) {
                return;
            }
            if (!listensAt(to, address)) {
                addresses.failed(to, address);
                return;
            }
            int server = (int) to.value();
            SimulatedTransport peer = transports[server];
            if (peer != null && !peer.cluster.equals(cluster)) {
                return;
            }
            if (peer == null || !isOpen(link(self, server))) {
                addresses.failed(to, address); // a real transport cannot tell this from a wrong address
            }
            useLink(to);
            if (frameLimits != null && !frameLimits.admits(server, frame)) {
                return;
            }
            LimitedLink limited = limitedLinks[link(self, server)];
            if (limited == null) {
                depart(server, frame);
            } else if (!limited.offer(frame, () -> depart(server, frame)) && frameLimits != null) {
                frameLimits.onQueueFull(frame);
            }
        }

        private boolean hasLink(NodeId peer) {
            return world.nowNanos() < linkEndNanos.getOrDefault(peer, Long.MAX_VALUE);
        }

        /** Frames wait while a link opens. */
        private void useLink(NodeId peer) {
            if (!hasLink(peer) && peer.value() < transports.length) {
                clog(link(self, (int) peer.value()), HANDSHAKE_NANOS);
            }
            linkEndNanos.replace(peer, world.nowNanos() + IDLE_LINK_NANOS);
        }

        private void depart(int server, Frame frame) {
            if (frame.group() == 0) {
                sendMessage(self, server, advertised, frame);
            } else {
                sendOpaque(self, server, advertised, frame);
            }
        }

        @Override
        public long queuedBytes(NodeId to, Lane lane) {
            LimitedLink limited = to.value() < transports.length ? limitedLinks[link(self, (int) to.value())] : null;
            return limited == null ? 0 : limited.queuedBytes(lane);
        }

        @Override
        public void flush() {}

        void receive(NodeId from, @Nullable String senderAddress, int group, ByteBuffer payload) {
            Receiver listener = receiver;
            if (listener != null) {
                if (senderAddress != null) {
                    addresses.learn(from, senderAddress);
                }
                listener.onFrame(from, group, payload);
            }
        }

        void reportUnreachable(NodeId peer) {
            Receiver listener = receiver;
            if (listener != null) {
                listener.onUnreachable(peer);
            }
        }

        void reportGone(NodeId peer) {
            Receiver listener = receiver;
            if (listener != null && addresses.isMember(peer) && hasLink(peer)) {
                listener.onGone(peer);
            }
        }

        @Override
        public void close() {
            if (transports[self] == this) {
                disconnect(self);
            }
        }
    }
}
