package io.balsa.raft.runtime.history;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.PreVote;
import io.balsa.raft.message.PreVoteReply;
import io.balsa.raft.message.RemovalInquiry;
import io.balsa.raft.message.RequestVote;
import io.balsa.raft.message.RequestVoteReply;
import io.balsa.raft.runtime.agent.Clock;
import io.balsa.raft.runtime.agent.NodeLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps nodes that lost their disks from electing one another while a member still has the group's data (ADR 105). It only delays
 * and drops messages, and only while this node's log is empty. Runs on the consensus thread; any thread may call {@link #problem}.
 */
public final class BootstrapGuard {

    /** How many election timeouts the first election waits for a voter that neither replies nor is reported unreachable. */
    private static final int PATIENCE_TIMEOUTS = 2;

    private final RaftCore core;
    private final Clock clock;
    private final long patienceNanos;
    private final Set<NodeId> accountedFor = new TreeSet<>();
    private final Map<NodeId, Message> heldVotes = new TreeMap<>();
    private OptionalLong firstHeldNanos = OptionalLong.empty();
    private long refusingSinceNanos;
    private boolean warned;
    private volatile @Nullable NodeId survivor; // a peer with committed entries, which this node lacks
    private volatile boolean refusing;

    BootstrapGuard(RaftCore core, Clock clock, long timeoutNanos) {
        this.core = core;
        this.clock = clock;
        patienceNanos = PATIENCE_TIMEOUTS * timeoutNanos;
    }

    private boolean isActive() {
        return core.lastIndex() == 0 && core.membership().isVoter(core.self());
    }

    void observe(Stamp peer, Message message) {
        if (!isActive() || !core.membership().contains(message.from())) {
            return;
        }
        if (peer.established()) {
            survivor = message.from();
            heldVotes.clear();
        } else {
            accountedFor.add(message.from());
        }
    }

    void onUnreachable(NodeId peer) {
        if (isActive() && core.membership().contains(peer)) {
            accountedFor.add(peer);
        }
    }

    /** Whether the core may see the message now. A vote that is held back comes from {@link #takeVotes} later. */
    public boolean admits(Message message) {
        if (!isActive() || RemovalInquiry.matches(message)) {
            return true;
        }
        NodeId known = survivor;
        if (known != null && supportsEmptyLog(message)) {
            refuse(known);
            return false;
        }
        if (message instanceof RequestVoteReply vote
                && vote.granted()
                && core.membership().isVoter(vote.from())
                && mustWait()) {
            heldVotes.put(vote.from(), vote);
            return false;
        }
        return true;
    }

    /** With a committed entry on a majority, an empty log can win only by the votes of nodes that lost theirs. */
    private static boolean supportsEmptyLog(Message message) {
        return (message instanceof RequestVoteReply vote && vote.granted())
                || (message instanceof PreVoteReply preVote && preVote.granted())
                || (message instanceof RequestVote request && request.last().index() == 0)
                || (message instanceof PreVote question && question.last().index() == 0);
    }

    private void refuse(NodeId known) {
        if (!refusing) {
            refusing = true;
            refusingSinceNanos = clock.nanoTime();
        }
        // A node that starts late in a new group refuses a few votes too, before the leader reaches it.
        if (!warned && clock.nanoTime() - refusingSinceNanos >= patienceNanos) {
            warned = true;
            NodeLog.LOG.warn("node={} term={} {}", core.self().value(), core.currentTerm(), describe(known));
        }
    }

    /** The voters for whose reply a vote is held. */
    List<NodeId> awaited() {
        return heldVotes.isEmpty() ? List.of() : unheard();
    }

    private List<NodeId> unheard() {
        return core.membership().voters().stream()
                .filter(id -> !id.equals(core.self()) && !accountedFor.contains(id))
                .toList();
    }

    /** The patience needs no timer: a candidate whose votes are held starts another election. */
    private boolean mustWait() {
        if (unheard().isEmpty()) {
            return false;
        }
        if (firstHeldNanos.isEmpty()) {
            firstHeldNanos = OptionalLong.of(clock.nanoTime());
        }
        return clock.nanoTime() - firstHeldNanos.getAsLong() < patienceNanos;
    }

    /** The held votes, once no voter is awaited any more. */
    public List<Message> takeVotes() {
        if (refusing && !isActive()) {
            refusing = false;
        }
        if (heldVotes.isEmpty() || (isActive() && mustWait())) {
            return List.of();
        }
        List<Message> votes = List.copyOf(heldVotes.values());
        heldVotes.clear();
        return votes;
    }

    /** Present from the first refusal until a leader has sent entries. */
    Optional<RaftHealth.Problem> problem() {
        return Optional.ofNullable(refusing ? survivor : null)
                .map(known -> new RaftHealth.Problem(RaftHealth.Kind.CANNOT_VOTE, describe(known)));
    }

    private static String describe(NodeId known) {
        return "this server is empty, but node " + known.value() + " has the group's data, so it does not bootstrap"
                + " again; start the other voters, or follow 'Quorum loss' in the operations guide if a majority lost"
                + " their disks";
    }
}
