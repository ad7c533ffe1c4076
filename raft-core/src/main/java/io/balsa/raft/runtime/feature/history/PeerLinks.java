package io.balsa.raft.runtime.feature.history;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.compact.SmallMap;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.identity.HistoryRules;
import io.balsa.raft.message.LevelReply;
import io.balsa.raft.message.Message;
import io.balsa.raft.runtime.agent.Clock;
import io.balsa.raft.runtime.consensus.Stamp;
import java.util.Map;

/**
 * Detects each peer's release from its stamps, and limits how often the peer is probed or notified. Runs on the consensus thread; any thread
 * may call the methods that only read.
 */
public final class PeerLinks {

    private enum Release {
        UNKNOWN,
        /** The peer's reply to a probe had no stamp, so the peer runs a release that cannot decode stamps. */
        BASELINE,
        STAMPING
    }

    private static final class Link {
        private volatile Release release = Release.UNKNOWN;
        private volatile boolean hasHistory;
        private volatile int maxLibrary;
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
    private final Map<NodeId, Link> links = new SmallMap<>();

    public PeerLinks(RaftCore core, Clock clock, long timeoutNanos) {
        this.core = core;
        this.clock = clock;
        this.timeoutNanos = timeoutNanos;
    }

    /** Learns from a message. Returns whether it shows the peer's release: an empty node of any release may send no stamp. */
    boolean learn(Stamp peer, Message message) {
        Link link = link(message.from());
        link.hasHistory = peer.history().exists();
        link.maxLibrary = peer.supported().maxLibrary();
        // Any other message may be a late one from a process that ran another build.
        if (HistoryRules.isFromLeader(message) && message.term() >= core.currentTerm()) {
            link.maxApplication = peer.supported().maxApplication();
        }
        if (peer.isAbsent() && !(message instanceof LevelReply)) {
            return false;
        }
        link.release = peer.isAbsent() ? Release.BASELINE : Release.STAMPING;
        return true;
    }

    /** An unreachable peer may come back running another release. */
    void onUnreachable(NodeId peer) {
        link(peer).release = Release.UNKNOWN;
    }

    boolean isKnownToStamp(NodeId peer) {
        Link link = links.get(peer);
        return link != null && link.release == Release.STAMPING;
    }

    /** Whether to stamp a frame to this peer while the group's level allows releases without stamps. */
    boolean takesStamps(NodeId peer, boolean hasOwnHistory) {
        Link link = links.get(peer);
        return hasOwnHistory ? link == null || link.release != Release.BASELINE : link != null && link.hasHistory;
    }

    /** The highest library level that the peer last reported to support; 0 if it has sent nothing. */
    int maxLibrary(NodeId peer) {
        Link link = links.get(peer);
        return link == null ? 0 : link.maxLibrary;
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
