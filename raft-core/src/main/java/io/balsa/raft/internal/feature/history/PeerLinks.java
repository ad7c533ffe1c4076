package io.balsa.raft.internal.feature.history;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.identity.HistoryRules;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.consensus.MessageHeader;
import io.balsa.raft.internal.shared.support.SmallMap;
import io.balsa.raft.internal.shared.version.PeerLevel;
import java.util.Map;

/**
 * Detects each peer's release from its headers, and limits how often the peer is probed or notified. Runs on the consensus thread; any thread
 * may call the methods that only read.
 */
public final class PeerLinks {

    private enum Release {
        UNKNOWN,
        TOO_OLD,
        SUPPORTED
    }

    private static final class Link {
        private volatile Release release = Release.UNKNOWN;
        private volatile boolean hasHistory;
        private volatile int maxApplication = Integer.MAX_VALUE;
        private long nextProbeNanos;
        private long nextNoticeNanos;

        Link(long nowNanos) {
            nextProbeNanos = nowNanos;
            nextNoticeNanos = nowNanos;
        }
    }

    private final RaftCore core;
    private final Clock clock;
    private final long timeoutNanos;
    private final int requiredLevel;
    private final Map<NodeId, Link> links = new SmallMap<>();

    public PeerLinks(RaftCore core, Clock clock, long timeoutNanos, int maxLibrary) {
        this.core = core;
        this.clock = clock;
        this.timeoutNanos = timeoutNanos;
        requiredLevel = PeerLevel.requiredBy(maxLibrary);
    }

    /** The lowest library level that a peer must support. */
    int requiredLevel() {
        return requiredLevel;
    }

    /** A node of any release sends no header while it has no history id, but only release 1 replies to a probe without one. */
    void learn(MessageHeader peer, Message message) {
        Link link = link(message.from());
        link.hasHistory = peer.history().exists();
        // Any other message may be a late one from a process that ran another build.
        if (HistoryRules.isFromLeader(message) && message.term() >= core.currentTerm()) {
            link.maxApplication = peer.supported().maxApplication();
        }
        if (!peer.isAbsent() || message instanceof LevelReply) {
            link.release = peer.supported().maxLibrary() < requiredLevel ? Release.TOO_OLD : Release.SUPPORTED;
        }
    }

    /** An unreachable peer may come back running another release. */
    void onUnreachable(NodeId peer) {
        link(peer).release = Release.UNKNOWN;
    }

    boolean isKnownToBeSupported(NodeId peer) {
        return releaseOf(peer) == Release.SUPPORTED;
    }

    public boolean isTooOld(NodeId peer) {
        return releaseOf(peer) == Release.TOO_OLD;
    }

    private Release releaseOf(NodeId peer) {
        Link link = links.get(peer);
        return link == null ? Release.UNKNOWN : link.release;
    }

    /** Whether to put a header on a frame to this peer while the group's level allows frames without headers. */
    boolean takesHeaders(NodeId peer, boolean hasOwnHistory) {
        Link link = links.get(peer);
        return hasOwnHistory || (link != null && link.hasHistory);
    }

    /** The highest application level that the peer supported when it last led; unlimited if it has not led. */
    public int maxApplication(NodeId peer) {
        Link link = links.get(peer);
        return link == null ? Integer.MAX_VALUE : link.maxApplication;
    }

    long probeIntervalNanos() {
        return timeoutNanos / 4;
    }

    /** Returns whether a probe is due, and if so counts it as sent. */
    boolean takeProbeTurn(NodeId peer) {
        Link link = link(peer);
        long nowNanos = clock.nanoTime();
        boolean due = nowNanos - link.nextProbeNanos >= 0;
        link.nextProbeNanos = due ? nowNanos + probeIntervalNanos() : link.nextProbeNanos;
        return due;
    }

    /** Returns whether a notice is due, and if so counts it as sent. */
    boolean takeNoticeTurn(NodeId peer) {
        Link link = link(peer);
        long nowNanos = clock.nanoTime();
        boolean due = nowNanos - link.nextNoticeNanos >= 0;
        link.nextNoticeNanos = due ? nowNanos + timeoutNanos : link.nextNoticeNanos;
        return due;
    }

    private Link link(NodeId peer) {
        Link link = links.get(peer);
        if (link == null) {
            if (links.size() >= 2 * Membership.MAX_MEMBERS) {
                links.keySet().retainAll(core.membership().members().keySet());
            }
            link = new Link(clock.nanoTime());
            links.put(peer, link);
        }
        return link;
    }
}
