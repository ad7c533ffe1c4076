package io.balsa.raft.internal.core.identity;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.ForwardedResult;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.ReadReply;
import io.balsa.raft.internal.core.message.RepairReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.StateDiverged;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.LogPosition;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/**
 * Decides how far a node may trust a peer, from the two history ids (ADR 57).
 *
 * <p>Raft takes two entries with the same index and term for equal, which is false across bootstraps (H1). Nodes 2 and 3 are wiped while node 1
 * is down, and bootstrap again. Their leader would append to the log of node 1, or overwrite it. The ids differ, so node 1 refuses that leader.
 * The <em>activation</em> below is the entry that raised an existing cluster to library level 2, and gave it an id.
 */
public final class HistoryRules {

    enum Verdict {
        /** Ordinary Raft applies. */
        TRUSTED,
        /** The peer lacks the committed entry that holds this history's id: it may follow and vote, but not lead. */
        BEHIND,
        /** The peer holds another history. */
        FOREIGN
    }

    private final ServerFacts server;
    private final HistoryFacts log;

    private @Nullable PeerFacts source; // the header of the leader whose history this node is still copying

    HistoryRules(ServerFacts server, HistoryFacts log) {
        this.server = server;
        this.log = log;
    }

    Verdict judge(PeerFacts peer, Message message) {
        History own = log.latestHistory();
        History other = peer.history();
        boolean isRival = log.isBootstrapping()
                && other.exists()
                && own.id() != other.id()
                && other.forkFrom(own).isEmpty();
        if (isRival && collides(message)) {
            return Verdict.FOREIGN;
        }
        if (server.role() == RaftRole.LEADER) {
            source = null;
        }
        if (source != null && isCopying() && (other.exists() || source.requiresHistoryIds())) {
            // A forced membership may have ended the history that this node began to copy.
            boolean continuesSource = other.id() == source.history().id()
                    || other.forkFrom(source.history()).filter(this::endsWithin).isPresent();
            return continuesSource ? Verdict.TRUSTED : judgeAgainst(source.history(), peer);
        }
        if (own.id() == other.id()) {
            return Verdict.TRUSTED;
        }
        boolean requiresIds = log.requiresHistoryIds();
        boolean enrolled = peer.enrolledStore() == server.storeId()
                && !log.committedHistory().exists();
        if (!requiresIds && (!other.exists() || enrolled)) {
            return Verdict.TRUSTED;
        }
        if (log.isEstablished()) {
            return other.forkFrom(own).filter(this::endsWithin).isPresent() ? Verdict.TRUSTED : judgeAgainst(own, peer);
        }
        if (log.isBootstrapping()) {
            return Verdict.TRUSTED; // this log's history id is not committed, and may still lose to a rival's id
        }
        return peer.requiresHistoryIds() && !mayPrecede(other) ? Verdict.FOREIGN : Verdict.TRUSTED;
    }

    /**
     * Whether the peer's log and this node's log begin with different first entries. Two first leaders can share a
     * term, if one leader has lost its disk and the other has received the votes that were meant for the lost store.
     * Such a peer may be replying to the other leader.
     */
    boolean hasRivalFirstEntry(PeerFacts peer) {
        History own = log.latestHistory();
        return hasIdInFirstEntry(own)
                && hasIdInFirstEntry(peer.history())
                && own.id() != peer.history().id();
    }

    /**
     * Whether a second first leader of this term contacts this empty node, which has no entry to tell the two apart. The core would stop at
     * two leaders of one term, although no data is at stake.
     */
    boolean isFromSecondFirstLeader(Message message) {
        return server.lastIndex() == 0
                && isFromLeader(message)
                && message.term() == server.currentTerm()
                && !server.leader().orElse(message.from()).equals(message.from());
    }

    /**
     * Whether a peer that is behind still leads an earlier term of this cluster. The core only replies to such a heartbeat with its term.
     * Without CheckQuorum, nothing else would depose that leader, and it would refuse every pre-vote.
     */
    boolean isFromDeposedLeader(PeerFacts peer, Message message) {
        return message instanceof Heartbeat
                && message.term() < server.currentTerm()
                && !peer.established()
                && !peer.isAbsent()
                && (hasRivalFirstEntry(peer) || log.isEnrolled(peer.storeId()));
    }

    private static boolean hasIdInFirstEntry(History history) {
        return history.exists() && !history.upgraded() && history.forks().isEmpty();
    }

    /**
     * Binds this node to the leader's history until the node's own log has committed its id. The node thus cannot copy
     * from two histories at once.
     */
    public void onLeaderMessage(PeerFacts leader) {
        if (leader.established()
                && leader.history().id() != log.committedHistory().id()) {
            source = leader;
        }
    }

    public boolean isCopying() {
        return source != null && source.history().id() != log.committedHistory().id();
    }

    private Verdict judgeAgainst(History own, PeerFacts peer) {
        boolean mayCatchUp = !peer.established()
                || own.forkFrom(peer.history()).isPresent()
                || (!peer.requiresHistoryIds() && log.isEnrolled(peer.storeId()));
        return mayCatchUp ? Verdict.BEHIND : Verdict.FOREIGN;
    }

    /**
     * Whether this log ends at or before the last entry that a fork shares with its parent history. If so, the log
     * holds nothing that the parent can have committed after the fork.
     */
    private boolean endsWithin(LogPosition shared) {
        return server.lastIndex() <= shared.index() && server.last().term() <= shared.term();
    }

    /**
     * Whether a rival leader's message shows that its log shares a term with this log. Within one history, logs with
     * different first entries share no term. If these two logs share one, Raft's consistency check would mistake
     * different entries for equal ones.
     */
    private boolean collides(Message message) {
        if (message instanceof AppendEntries append) {
            LogPosition compared =
                    append.previous().index() > 0 || append.runs().isEmpty()
                            ? append.previous()
                            : new LogPosition(1, append.runs().getFirst().term());
            if (compared.index() > 0 && server.hasEntry(compared)) {
                return true;
            }
        }
        if (message instanceof InstallSnapshot install
                && server.hasEntry(install.snapshot().last())) {
            return true;
        }
        return isFromLeader(message) && message.term() == server.last().term();
    }

    /**
     * Whether this log, which has no history id and whose store is not enrolled, can be the start of the other history.
     * A node that joined after the activation replays entries without a history id. However, none of those entries can
     * name that node's store as a voter.
     */
    private boolean mayPrecede(History other) {
        Membership membership = server.membership();
        boolean voted = membership.storeOf(server.self()) == server.storeId()
                || (server.membershipIndex() == 0 && membership.voters().equals(Collections.singleton(server.self())));
        return server.lastIndex() == 0 || (other.upgraded() && !voted);
    }

    public static boolean isFromLeader(Message message) {
        return message instanceof AppendEntries || message instanceof Heartbeat || message instanceof InstallSnapshot;
    }

    /** Whether only a leader or a candidate sends this kind of message. */
    static boolean claimsAuthority(Message message) {
        return isFromLeader(message)
                || message instanceof RequestVote
                || message instanceof TimeoutNow
                || message instanceof ReadReply
                || message instanceof RepairReply
                || message instanceof ForwardedResult
                || message instanceof StateDiverged;
    }
}
