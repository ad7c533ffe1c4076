package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.PeerProgress;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.Message;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks a leader's view of its followers (S11). Three values only grow within a term: the match index, the last
 * heartbeat round that the follower confirmed, and the last round in which it granted a lease. The match index also
 * never exceeds what the follower acknowledged in that term. A removed server may delete its store, so its earlier
 * acknowledgements do not count once it is added again.
 *
 * <p>All three may start over when the follower replies from another store or has left the membership. If a follower
 * reports that corruption truncated its log, the match index may also fall to the new end of that log.
 */
final class ProgressRules {

    private static final class Peer {
        private @Nullable PeerProgress previous;
        private long minMatchIndex;
        private long acknowledged;
        private long acknowledgedSinceCheck;
        private boolean wasLeaving;

        void onReplyFrom(long storeId) {
            if (previous != null && storeId != 0 && storeId != previous.storeId()) {
                previous = null;
            }
        }
    }

    private final NodeId self;
    private final Map<NodeId, Peer> peers = new HashMap<>(); // never iterated
    private long term;

    ProgressRules(NodeId self) {
        this.self = self;
    }

    /** The leader of this term is about to handle a message. */
    void onReceived(long leaderTerm, Message message) {
        if (message.term() != leaderTerm) {
            return;
        }
        Peer peer = peer(leaderTerm, message.from());
        switch (message) {
            case AppendEntriesAccepted reply -> {
                peer.acknowledged = Math.max(peer.acknowledged, reply.matchIndex());
                peer.acknowledgedSinceCheck = Math.max(peer.acknowledgedSinceCheck, reply.matchIndex());
                peer.onReplyFrom(reply.storeId());
            }
            case HeartbeatReply reply -> peer.onReplyFrom(reply.storeId());
            case AppendEntriesRejected reply
            when reply.lost() ->
                peer.minMatchIndex = Math.min(peer.minMatchIndex, reply.hint().index());
            default -> {}
        }
    }

    /** A rejection at the match index may lower that index, but not below the leader's commit index. */
    void onRejected(AppendEntriesRejected reply, long commitIndex) {
        Peer peer = peer(reply.term(), reply.from());
        if (peer.minMatchIndex <= reply.rejectedIndex() && reply.rejectedIndex() <= peer.acknowledged) {
            peer.minMatchIndex = Math.min(peer.minMatchIndex, commitIndex);
        }
    }

    /** Checks the leader's current view of a follower against the previous one. */
    void check(long leaderTerm, PeerProgress current) {
        Peer peer = peer(leaderTerm, current.id());
        PeerProgress previous = peer.previous;
        if (peer.wasLeaving && !current.isLeaving()) {
            peer.acknowledged = peer.acknowledgedSinceCheck; // the member was added again since the last check
        }
        peer.wasLeaving = current.isLeaving();
        peer.acknowledgedSinceCheck = 0;
        if (current.matchIndex() > peer.acknowledged) {
            throw new Violation(
                    "S11",
                    self + " in term " + term + " has " + current + ", but the acknowledged value is "
                            + peer.acknowledged);
        }
        if (previous != null
                && (current.matchIndex() < peer.minMatchIndex
                        || current.confirmedRound() < previous.confirmedRound()
                        || current.leaseRound() < previous.leaseRound())) {
            throw new Violation("S11", self + " in term " + term + " goes back from " + previous + " to " + current);
        }
        peer.previous = current.isLeaving() ? null : current;
        peer.minMatchIndex = current.matchIndex();
    }

    private Peer peer(long leaderTerm, NodeId id) {
        if (term != leaderTerm) {
            term = leaderTerm;
            peers.clear();
        }
        return peers.computeIfAbsent(id, _ -> new Peer());
    }
}
