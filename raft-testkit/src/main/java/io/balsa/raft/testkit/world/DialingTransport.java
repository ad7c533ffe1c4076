package io.balsa.raft.testkit.world;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.testkit.plan.Addressing;
import io.balsa.raft.transport.ForwardingTransport;
import io.balsa.raft.transport.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Gives the simulated network connections like those of the HTTP transport with default settings. A frame travels only
 * over an open stream. After a failure the link drops frames for a growing random pause, and then dials again.
 */
public final class DialingTransport extends ForwardingTransport {

    private static final long MILLISECOND = 1_000_000;
    private static final long MIN_PAUSE = 50 * MILLISECOND;
    private static final long MAX_PAUSE = 2000 * MILLISECOND;
    private static final long KEEP_ALIVE_INTERVAL = 100 * MILLISECOND;
    private static final long SILENCE_TIMEOUT = 1000 * MILLISECOND;
    private static final long REQUEST_TIMEOUT = 2000 * MILLISECOND;
    private static final long MAX_HANDSHAKE = 30 * MILLISECOND;
    private static final long IDLE_LINK = 10 * SILENCE_TIMEOUT;
    private static final long NAME_CACHE = 30_000 * MILLISECOND;

    /** Without faults, every link to an unchanged IP address is open after this time. */
    public static final long MAX_REDIAL = REQUEST_TIMEOUT + MAX_PAUSE + MAX_HANDSHAKE;

    private record Lookup(int address, long expiresNanos) {}

    private final World world;
    private final Routes routes;
    private final SimulatedProcess process;
    private final NodeId self;
    private final Map<NodeId, Link> links = new TreeMap<>();
    private final Map<NodeId, Lookup> lookups = new TreeMap<>();
    private List<NodeId> members = List.of();
    private Set<NodeId> onDemand = Set.of();

    private boolean closed;

    /** Creates the transport of a process that is about to start. The caller must close it when the process ends, even by a crash. */
    public DialingTransport(Routes routes, SimulatedProcess process, NodeId self) {
        super(routes.network.transport());
        this.routes = routes;
        this.process = process;
        this.self = self;
        world = routes.world;
    }

    boolean isRunning() {
        return !closed;
    }

    private boolean isPaused() {
        return process.pausedUntilNanos() > world.nowNanos();
    }

    @Override
    public Duration reconnectTime(String address) {
        return routes.addressing.reconnectTime;
    }

    @Override
    public void start(NodeIdentity identity, Receiver receiver) {
        super.start(identity, receiver);
        routes.listen(self, this);
        world.in(KEEP_ALIVE_INTERVAL, this::tick);
    }

    private void tick() {
        if (isRunning()) {
            links.values().removeIf(Link::isIdle);
            links.values().forEach(Link::checkStream);
            world.in(KEEP_ALIVE_INTERVAL, this::tick);
        }
    }

    @Override
    public void connectOnDemand(Set<NodeId> peers) {
        super.connectOnDemand(peers);
        onDemand = peers;
    }

    @Override
    public void members(Collection<Member> peers) {
        super.members(peers);
        List<NodeId> before = members;
        members = peers.stream().map(Member::id).toList();
        links.keySet().removeIf(peer -> before.contains(peer) && !members.contains(peer));
        members.stream().filter(peer -> !onDemand.contains(peer)).forEach(this::linkTo);
    }

    private Link linkTo(NodeId peer) {
        Link link = links.get(peer);
        if (link == null) {
            link = new Link(peer);
            links.put(peer, link);
            link.dial();
        }
        return link;
    }

    @Override
    public void send(NodeId to, Frame frame) {
        linkTo(to).send(frame);
    }

    @Override
    public void close() {
        closed = true;
        super.close();
    }

    /** Whether this process would dial the peer's current IP address. */
    private boolean resolves(NodeId peer) {
        Lookup lookup = lookups.get(peer);
        if (lookup == null || lookup.expiresNanos <= world.nowNanos()) {
            lookup = new Lookup(routes.lookUp(peer), world.nowNanos() + NAME_CACHE);
            lookups.put(peer, lookup);
        }
        return lookup.address == routes.lookUp(peer);
    }

    private final class Link {

        private final NodeId peer;
        private final List<Frame> queued = new ArrayList<>(); // during a dial
        private Optional<DialingTransport> stream = Optional.empty(); // the process at the other end
        private Optional<World.Event> redial = Optional.empty();
        private long pauseBoundNanos = MIN_PAUSE;
        private long acknowledgedNanos;
        private long usedNanos = world.nowNanos();

        Link(NodeId peer) {
            this.peer = peer;
        }

        boolean isIdle() {
            return onDemand.contains(peer) && world.nowNanos() - usedNanos > IDLE_LINK;
        }

        void send(Frame frame) {
            usedNanos = world.nowNanos();
            if (stream.isPresent()) {
                if (stream.get().isRunning()) {
                    DialingTransport.super.send(peer, frame);
                }
            } else if (redial.isEmpty()) {
                queued.add(frame);
            }
        }

        /** Schedules a step, which is dropped if the link or its process ends first, and delayed while the process is paused. */
        private World.Event in(long nanos, Runnable step) {
            return world.in(nanos, () -> {
                if (isRunning() && equals(links.get(peer))) {
                    if (isPaused()) {
                        World.Event delayed = in(KEEP_ALIVE_INTERVAL, step);
                        redial = redial.map(_ -> delayed);
                    } else {
                        step.run();
                    }
                }
            });
        }

        void dial() {
            redial = Optional.empty();
            boolean resolves = resolves(peer);
            Optional<DialingTransport> listener = routes.listenerOn(peer);
            if (resolves && listener.filter(this::responds).isPresent()) {
                in(routes.draws.between(0, MAX_HANDSHAKE), () -> open(listener.get()));
            } else {
                in(isRefused(listener) ? 0 : REQUEST_TIMEOUT, this::fail);
            }
        }

        private boolean responds(DialingTransport other) {
            return other.isRunning() && !other.isPaused() && !routes.isPartitioned(self, peer);
        }

        private boolean isRefused(Optional<DialingTransport> other) {
            return routes.addressing == Addressing.LOOPBACK
                    && other.filter(DialingTransport::isRunning).isEmpty()
                    && !routes.isPartitioned(self, peer);
        }

        private void open(DialingTransport other) {
            stream = Optional.of(other);
            acknowledgedNanos = world.nowNanos();
            queued.forEach(this::send);
            queued.clear();
            Optional.ofNullable(other.links.get(self)).ifPresent(Link::redialSoon);
        }

        /** Shortens the pause before the next dial. The peer has just connected to this process, so it is probably reachable. */
        private void redialSoon() {
            redial.ifPresent(waiting -> {
                waiting.cancel();
                pauseBoundNanos = MIN_PAUSE;
                pause();
            });
        }

        void checkStream() {
            if (stream.isEmpty()) {
                return;
            }
            if (isPaused() || responds(stream.get())) {
                acknowledgedNanos = world.nowNanos();
                pauseBoundNanos = MIN_PAUSE;
            } else if (isRefused(stream) || world.nowNanos() - acknowledgedNanos > SILENCE_TIMEOUT) {
                fail();
            }
        }

        private void fail() {
            stream = Optional.empty();
            queued.clear();
            pause();
        }

        private void pause() {
            redial = Optional.of(in(routes.draws.between(1, pauseBoundNanos), this::dial));
            pauseBoundNanos = Math.min(2 * pauseBoundNanos, MAX_PAUSE);
        }
    }
}
