package io.balsa.raft.internal.host;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.Hosting.Signal;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.random.RandomGenerator;

/**
 * Exchanges beats with other hosts on behalf of all quiescent groups, and carries their signals (ADR 71). Thread-safe.
 *
 * <p>A beat echoes the peer's last beat, so a link is live only if it works both ways. It also lists the groups to wake, until the
 * peer acknowledges them. Each side of a link has a random epoch; a new one, after a restart or an overflow of that list, wakes all
 * shared groups. A signal carries the epoch and the list's sequence number, so it cannot undo a later wake-up.
 *
 * <p>A host also answers a peer that none of its groups lists, for as long as that peer needs the link. A joining or lagging replica
 * may not know its leader's host, and that leader would otherwise stay quiescent without it.
 *
 * <pre>
 *   beat:   epoch, time, echoed epoch, echoed time, echoed sequence, sequence (i64 each), flags (u8), groups (i32 each)
 *   signal: epoch, sequence (i64 each), kind (u8), term, last index, round (i64 each)
 * </pre>
 */
final class Liveness {

    private static final int BEAT_BYTES = 6 * Long.BYTES + 1;
    private static final int SIGNAL_BYTES = 5 * Long.BYTES + 1;
    private static final int RETENTION_TIMEOUTS = 10;
    private static final int DRAINING = 1;
    private static final int NEEDS_LINK = 2;
    private static final int OVERLOADED = 4;
    private static final int ANSWERS_SURVEYS = 8;
    private static final List<Signal.Kind> KINDS =
            List.of(Signal.Kind.QUIESCE, Signal.Kind.ACKNOWLEDGE, Signal.Kind.WAKE, Signal.Kind.ABSENT);

    private final class Link {
        private final Deque<Integer> unacknowledged = new ArrayDeque<>();
        private long epoch = random.nextLong();
        private long sequence;
        private long peerEpoch;
        private long peerSequence;
        private long peerTime;
        private long usedNanos = clock.nanoTime();
        private volatile long contactNanos = usedNanos - timeoutNanos;
        private long goneNanos = contactNanos;
        private boolean needed; // whether this host has needed the link since the last beat
        private volatile boolean live;
        private boolean draining;
        private boolean overloaded;
        private boolean answersSurveys;
    }

    private final Clock clock;
    private final RandomGenerator random;
    private final Bundler bundler;
    private final Map<Integer, GroupTransport> routes;
    private final long timeoutNanos;
    private final Map<NodeId, Link> links = new ConcurrentSkipListMap<>(); // changed under the lock
    private volatile boolean peerOverloaded;

    Liveness(
            Clock clock,
            RandomGenerator random,
            Bundler bundler,
            Map<Integer, GroupTransport> routes,
            long timeoutNanos) {
        this.clock = clock;
        this.random = random;
        this.bundler = bundler;
        this.routes = routes;
        this.timeoutNanos = timeoutNanos;
    }

    /** What a host's beats say about it. A host that is not working sends none. */
    record Condition(boolean working, boolean draining, boolean overloaded) {

        private int flags() {
            return ANSWERS_SURVEYS | (draining ? DRAINING : 0) | (overloaded ? OVERLOADED : 0);
        }
    }

    /** Keeps a link to this peer. A link that no group needs ends after a while. */
    synchronized void use(NodeId peer) {
        Link link = link(peer);
        link.usedNanos = clock.nanoTime();
        link.needed = true;
    }

    private Link link(NodeId peer) {
        return links.computeIfAbsent(peer, _ -> new Link());
    }

    /** Notices silent peers, and beats unless this host is stalled. */
    synchronized void tick(Condition own) {
        peerOverloaded = links.values().stream().anyMatch(link -> link.overloaded && link.live);
        long nowNanos = clock.nanoTime();
        for (NodeId peer : List.copyOf(links.keySet())) {
            Link link = link(peer);
            boolean unused = nowNanos - link.usedNanos >= RETENTION_TIMEOUTS * timeoutNanos;
            if (unused || nowNanos - link.contactNanos >= timeoutNanos) {
                setLive(peer, link, false);
            }
            if (unused) {
                links.remove(peer);
                bundler.forget(peer);
            } else if (own.working) {
                ByteBuffer beat = ByteBuffer.allocate(BEAT_BYTES + link.unacknowledged.size() * Integer.BYTES);
                beat.putLong(link.epoch).putLong(nowNanos);
                beat.putLong(link.peerEpoch).putLong(link.peerTime).putLong(link.peerSequence);
                beat.putLong(link.sequence).put((byte) (own.flags() | (link.needed ? NEEDS_LINK : 0)));
                link.needed = false;
                link.unacknowledged.forEach(beat::putInt);
                bundler.sendRecord(peer, Bundler.BEAT, Bundler.GROUP, beat.flip());
            }
        }
    }

    synchronized void onBeat(NodeId peer, ByteBuffer beat) {
        if (beat.remaining() < BEAT_BYTES) {
            return;
        }
        if ((beat.get(beat.position() + BEAT_BYTES - 1) & NEEDS_LINK) != 0) {
            link(peer).usedNanos = clock.nanoTime();
        }
        Link link = links.get(peer);
        if (link == null) {
            return;
        }
        long epoch = beat.getLong();
        link.peerTime = beat.getLong();
        if (epoch != link.peerEpoch) {
            link.peerEpoch = epoch;
            link.peerSequence = 0;
            wakeShared(peer);
        }
        onEcho(peer, link, beat);
        long sequence = beat.getLong();
        byte flags = beat.get();
        link.draining = (flags & DRAINING) != 0;
        link.overloaded = (flags & OVERLOADED) != 0;
        link.answersSurveys = (flags & ANSWERS_SURVEYS) != 0;
        peerOverloaded |= link.overloaded && link.live;
        for (int later = beat.remaining() / Integer.BYTES - 1; later >= 0; later--) {
            int id = beat.getInt();
            GroupTransport group = sequence - later > link.peerSequence ? routes.get(id) : null;
            if (group != null) {
                group.onSignal(peer, Signal.WAKE);
            }
        }
        link.peerSequence = Math.max(link.peerSequence, sequence);
    }

    private void onEcho(NodeId peer, Link link, ByteBuffer beat) {
        long epoch = beat.getLong();
        long sentNanos = beat.getLong();
        long acknowledged = beat.getLong();
        if (epoch != link.epoch) {
            return;
        }
        while (!link.unacknowledged.isEmpty() && link.sequence - link.unacknowledged.size() < acknowledged) {
            link.unacknowledged.remove();
        }
        if (sentNanos - link.contactNanos > 0 && sentNanos - link.goneNanos > 0) {
            link.contactNanos = sentNanos;
            setLive(peer, link, clock.nanoTime() - sentNanos < timeoutNanos);
        }
    }

    synchronized void onGone(NodeId peer) {
        Link link = link(peer);
        link.goneNanos = clock.nanoTime();
        setLive(peer, link, false);
    }

    private void setLive(NodeId peer, Link link, boolean live) {
        if (link.live != live) {
            link.live = live;
            wakeShared(peer);
        }
    }

    private void wakeShared(NodeId peer) {
        routes.values().forEach(group -> group.onSignal(peer, Signal.WAKE));
    }

    /** Lists the group in the beats to all peers. */
    synchronized void wakePeers(int group) {
        for (Link link : links.values()) {
            if (BEAT_BYTES + link.unacknowledged.size() * Integer.BYTES >= bundler.maxRecordBytes()) {
                renewEpoch(link);
            }
            link.unacknowledged.add(group);
            link.sequence++;
        }
    }

    /** Makes the next beats wake all groups that the peers share with this host. */
    synchronized void wakePeers() {
        links.values().forEach(this::renewEpoch);
    }

    private void renewEpoch(Link link) {
        link.unacknowledged.clear();
        link.epoch = random.nextLong();
    }

    synchronized void signal(NodeId peer, int group, Signal signal) {
        Link link = link(peer);
        ByteBuffer body = ByteBuffer.allocate(SIGNAL_BYTES).putLong(link.epoch).putLong(link.sequence);
        body.put((byte) KINDS.indexOf(signal.kind()))
                .putLong(signal.term())
                .putLong(signal.lastIndex())
                .putLong(signal.round());
        bundler.sendRecord(peer, Bundler.SIGNAL, group, body.flip());
    }

    /** Checked under the lock, so that the wake-up of a replica that is just starting comes later. */
    synchronized void reportIfAbsent(NodeId peer, int group) {
        if (!routes.containsKey(group)) {
            use(peer);
            signal(peer, group, Signal.ABSENT);
        }
    }

    synchronized void onSignal(NodeId peer, int id, ByteBuffer body) {
        long epoch = body.getLong();
        long sequence = body.getLong();
        int kind = Byte.toUnsignedInt(body.get());
        Link link = links.get(peer);
        GroupTransport group = routes.get(id);
        if (group == null || kind >= KINDS.size()) {
            return;
        }
        Signal signal = new Signal(KINDS.get(kind), body.getLong(), body.getLong(), body.getLong());
        if (signal.kind() == Signal.Kind.WAKE
                || (link != null && link.live && epoch == link.peerEpoch && sequence >= link.peerSequence)) {
            group.onSignal(peer, signal);
        } else if (signal.kind() == Signal.Kind.QUIESCE) {
            signal(peer, id, Signal.WAKE);
        }
    }

    boolean isAnyPeerOverloaded() {
        return peerOverloaded;
    }

    /** Takes no lock, like {@link #silentNanos}: every consensus thread asks. */
    boolean isLive(NodeId peer) {
        Link link = links.get(peer);
        return link != null && link.live;
    }

    synchronized boolean acceptsLeadership(NodeId peer) {
        return isLive(peer) && !link(peer).draining;
    }

    /** The live peers whose release answers a {@link LoadSurvey}. */
    synchronized List<NodeId> surveyablePeers() {
        return links.keySet().stream()
                .filter(peer -> link(peer).live && link(peer).answersSurveys)
                .toList();
    }

    long silentNanos(NodeId peer) {
        Link link = links.get(peer);
        return link == null ? timeoutNanos : Math.max(0, clock.nanoTime() - link.contactNanos);
    }
}
