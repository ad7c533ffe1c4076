package io.balsa.raft.internal.feature.selfmanaged;

import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.message.JoinProbeReply;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.text.Endpoint;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides for how long a node asks to join. The node asks from its start until a leader has confirmed that the node is
 * a member, and the node's own log agrees. A node that is removed later stays out until it restarts. Runs on the
 * consensus thread.
 */
public final class Joiner {

    /** A refusal is reported for this many election timeouts after it was last given. */
    private static final int REFUSAL_TIMEOUTS = 4;

    /** The members' connections take a few election timeouts at a start, which is not worth a warning. */
    private static final int SILENT_TIMEOUTS = 10;

    private final RaftCore core;
    private final String ownAddress;
    private final long refusalNanos;
    private final long warningNanos;
    private final Map<NodeId, LogPosition> heard = new TreeMap<>(); // only of peers that this process has probed
    private boolean asking = true;
    private boolean answered; // whether a node with data has replied
    private boolean confirmed;
    private boolean warned;
    private @Nullable JoinProbeReply refused;

    public Joiner(RaftCore core, String ownAddress, long timeoutNanos, long nowNanos) {
        this.core = core;
        this.ownAddress = ownAddress;
        refusalNanos = REFUSAL_TIMEOUTS * timeoutNanos;
        warningNanos = nowNanos + SILENT_TIMEOUTS * timeoutNanos;
    }

    public boolean isAsking() {
        return asking;
    }

    /**
     * Stops asking once a leader and this node's log both show that the node is a member. The log alone is not enough,
     * because a leader goes on replicating to a node that it has just removed. If that node starts at that moment, it
     * replays memberships that still list it.
     */
    public void update() {
        if (asking
                && (confirmed || core.role() == RaftRole.LEADER || isConfirmedByLog())
                && core.leader().isPresent()
                && isMember()
                && core.termAt(core.commitIndex()) == core.currentTerm()) {
            asking = false;
        }
    }

    /**
     * Whether the membership is committed, and so is an entry that the leader appended after it replied to this process. No removal
     * from before this process started can follow that entry. On a congested link, entries can arrive long before a confirmation.
     */
    private boolean isConfirmedByLog() {
        LogPosition replied = core.leader().map(this::heardFrom).orElse(LogPosition.ZERO);
        return replied.term() == core.currentTerm()
                && replied.index() < core.commitIndex()
                && core.membershipIndex() <= core.commitIndex();
    }

    /** The end of the peer's log, by its latest reply. An earlier reply, or another peer's, may be about another history. */
    public LogPosition heardFrom(NodeId peer) {
        return heard.getOrDefault(peer, LogPosition.ZERO);
    }

    private boolean isMember() {
        return core.membership().contains(core.self());
    }

    /** Records a reply. The caller must have checked that the reply answers a join probe of this process. */
    public void onAnswer(NodeId from, JoinProbeReply answer) {
        confirmed |= answer.confirms();
        answered |= answer.hasData();
        heard.put(from, answer.last());
        if (answer.hasData() && !answer.refusal().isEmpty()) {
            refused = answer;
        }
    }

    /** Whether the cluster has recently refused this node. A refusal shows that the cluster has a leader. */
    public boolean isRefused(long nowNanos) {
        return asking && refused != null && nowNanos - refused.sentNanos() < refusalNanos;
    }

    /**
     * The problem to report if this node is outside the cluster, or if the membership lists it at another address.
     *
     * @param reportedRemoved whether a peer has reported this node's removal
     */
    public Optional<Problem> problem(boolean reportedRemoved, long nowNanos) {
        if (refused != null && isRefused(nowNanos)) {
            return Optional.of(new Problem(Kind.NO_MEMBER, "this server asks to join, but " + refused.refusal()));
        }
        if (asking && !answered && !isMember()) {
            return Optional.of(new Problem(Kind.NO_MEMBER, unanswered()));
        }
        if (reportedRemoved || !isMember()) {
            return Optional.of(new Problem(
                    Kind.NO_MEMBER,
                    asking
                            ? "this server asks to join, and waits for a self-managed leader to add it"
                            : "this server was removed, and asks to join again only if it is restarted"));
        }
        return core.membership()
                .member(core.self())
                .map(Member::address)
                .filter(stored -> !Endpoint.isSame(stored, ownAddress))
                .map(stored -> new Problem(
                        Kind.ADDRESS,
                        "this server is at " + ownAddress + ", but the membership lists it at " + stored
                                + "; change its address in the membership, unless another process has this id"));
    }

    /** The warning to log, once, if no member has replied to a new node for long. */
    public Optional<String> takeWarning(long nowNanos) {
        if (warned || !asking || !heard.isEmpty() || isMember() || nowNanos - warningNanos < 0) {
            return Optional.empty();
        }
        warned = true;
        return Optional.of(unanswered());
    }

    /** A member replies on a connection of its own, so only the member sees why that connection fails. */
    private String unanswered() {
        return "this server asks to join, but none of the members that it knows has answered that it has data;"
                + " at least one must be running, self-managed and in the cluster, and must be able to reach this server at "
                + ownAddress
                + ". With TLS, this server's certificate must name that host, and the members must trust it."
                + " If they cannot connect, their logs have the reason";
    }
}
