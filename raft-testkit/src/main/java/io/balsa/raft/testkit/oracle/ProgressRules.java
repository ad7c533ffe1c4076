package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.PeerProgress;
import io.balsa.raft.message.AppendEntriesAccepted;
import io.balsa.raft.message.AppendEntriesRejected;
import io.balsa.raft.message.HeartbeatReply;
import io.balsa.raft.message.Message;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks a leader's view of its followers (S11). Within a term the match index, the confirmed heartbeat round and the lease
 * round only grow, and the match index never exceeds what the follower acknowledged in that term.
 *
 * <p>All three may start over when the follower replies from another store or has left the membership. The match index may
 * also fall to where a follower reports that corruption has cut its log.
 */
final class ProgressRules {

    private static final class Peer {
        private @Nullable PeerProgress last;
        private long leastMatch;
        private long acknowledged;

        void repliesFrom(long storeId) {
            if (last != null && storeId != 0 && storeId != last.storeId()) {
                last = null;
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
        if (message instanceof AppendEntriesAccepted reply) {
            peer.acknowledged = Math.max(peer.acknowledged, reply.matchIndex());
            peer.repliesFrom(reply.storeId());
        } else if (message instanceof HeartbeatReply reply) {
            peer.repliesFrom(reply.storeId());
        } else if (message instanceof AppendEntriesRejected reply && reply.lost()) {
            peer.leastMatch = Math.min(peer.leastMatch, reply.hint().index());
        }
    }

    /** The leader of this term now has this view of a follower. */
    void check(long leaderTerm, PeerProgress now) {
        Peer peer = peer(leaderTerm, now.id());
        PeerProgress last = peer.last;
        if (now.matchIndex() > peer.acknowledged) {
            throw new Violation(
                    "S11",
                    self + " in term " + term + " has " + now + ", but the acknowledged value is " + peer.acknowledged);
        }
        if (last != null
                && (now.matchIndex() < peer.leastMatch
                        || now.confirmedRound() < last.confirmedRound()
                        || now.leaseRound() < last.leaseRound())) {
            throw new Violation("S11", self + " in term " + term + " goes back from " + last + " to " + now);
        }
        peer.last = now.isLeaving() ? null : now;
        peer.leastMatch = now.matchIndex();
    }

    private Peer peer(long leaderTerm, NodeId id) {
        if (term != leaderTerm) {
            term = leaderTerm;
            peers.clear();
        }
        return peers.computeIfAbsent(id, absent -> new Peer());
    }
}
