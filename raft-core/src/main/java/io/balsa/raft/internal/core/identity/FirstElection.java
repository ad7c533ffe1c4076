package io.balsa.raft.internal.core.identity;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.LevelProbe;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.shared.support.SmallMap;
import io.balsa.raft.internal.shared.support.SmallSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides whether an empty node may help to start a history (H3), and collects the stores and the level for its first entry.
 *
 * <table>
 *   <caption>What each kind of bootstrap requires. {@link Evidence} of an existing history forbids all three.</caption>
 *   <tr><th>kind</th><th>who starts it</th><th>what the candidate needs beside the vote of every voter</th></tr>
 *   <tr><td>automatic</td><td>any voter</td><td>after the last vote, every voter has replied to a probe, and every learner too, unless it is unreachable or time is up</td></tr>
 *   <tr><td>self-managed</td><td>any voter</td><td>the same, and a {@link BootstrapSurvey} by each participant</td></tr>
 *   <tr><td>explicit</td><td>an {@link OperatorBootstrap}</td><td>every member has replied, and the surveyed stores have voted</td></tr>
 * </table>
 *
 * <p>The candidate's core sees no vote until that condition holds, and a sole voter does not campaign before. A learner may hold the only
 * copy of an earlier history, or support a lower library level than the voters.
 *
 * <p>A joining node starts no bootstrap, but a candidate may list it as a voter. With evidence or the explicit bootstrap, it supports an empty
 * candidate only in an operator's bootstrap. It still follows any leader, because an operator has told it to join.
 */
public final class FirstElection {

    /** How many election timeouts an automatic bootstrap waits for a learner that neither replies nor is reported unreachable. */
    private static final int PATIENCE_TIMEOUTS = 2;

    private final ServerFacts server;

    private final Evidence evidence;
    private final boolean explicit;
    private final long patienceNanos;
    private final Map<NodeId, Long> stores = new SmallMap<>(); // the other members' store ids, as last reported
    private final Map<NodeId, Long> confirmedNonces = new SmallMap<>(); // what each voter has last replied to
    private final Map<NodeId, Integer> levels = new SmallMap<>(); // their highest library levels, as last reported
    private final Set<NodeId> unreachable = new SmallSet<>();
    private final Map<NodeId, RequestVoteReply> heldVotes = new TreeMap<>();
    private OptionalLong waitingSinceNanos = OptionalLong.empty();
    private long requestedTerm; // the term of this node's election for an operator's bootstrap; 0 if there was none
    private boolean requested; // this node has campaigned or voted in an operator's bootstrap
    private long sharedHistory; // the history id that this process has sent to the other members as evidence

    FirstElection(ServerFacts server, Evidence evidence, boolean explicit, long timeoutNanos) {
        this.server = server;
        this.evidence = evidence;
        this.explicit = explicit;
        patienceNanos = PATIENCE_TIMEOUTS * timeoutNanos;
    }

    /**
     * Whether the core of an empty voter campaigns by itself. Held votes normally delay a bootstrap, and dropped votes stop it. A sole
     * voter needs no votes, so it never campaigns with evidence, and with learners only once it {@linkplain #startsAlone may start}.
     */
    public static boolean isAutomatic(boolean explicit, StoreOrigin origin, Membership initial) {
        boolean mustNotLeadAtOnce = origin.heardOf() != 0 || !initial.learners().isEmpty();
        return !explicit && !(initial.voters().size() == 1 && mustNotLeadAtOnce);
    }

    /** Whether this node is an empty sole voter, and bootstraps as soon as its learners are accounted for. */
    private boolean asksLearners() {
        return isActive()
                && !holdsBack()
                && server.role() == RaftRole.FOLLOWER
                && server.leader().isEmpty()
                && server.membership().voters().size() == 1
                && !server.membership().learners().isEmpty();
    }

    /** Whether this sole voter has waited long enough for its learners, and must start its election now. */
    public boolean startsAlone(long nowNanos) {
        return asksLearners() && !mustWait(nowNanos);
    }

    boolean isActive() {
        return server.lastIndex() == 0 && server.membership().isVoter(server.self());
    }

    private boolean isJoining() {
        return server.lastIndex() == 0 && !server.membership().contains(server.self());
    }

    /**
     * The id of the existing history that this node has heard of, as long as the node is an empty voter; otherwise 0.
     */
    public long heardOf() {
        return isActive() ? evidence.historyId() : 0;
    }

    /**
     * Saves new evidence, and returns the members to send it to. With the automatic bootstrap, the members get it in reply to their pre-votes
     * instead. A node that has a leader saves its evidence too, because the leader may fail before it sends any entry.
     */
    public List<NodeId> spreadEvidence() {
        if (!isActive()) {
            return List.of();
        }
        evidence.save();
        if (!explicit || server.leader().isPresent() || !evidence.exists() || evidence.historyId() == sharedHistory) {
            return List.of();
        }
        sharedHistory = evidence.historyId();
        return server.membership().members().keySet().stream()
                .filter(id -> !id.equals(server.self()))
                .toList();
    }

    /** Whether this node is empty, and will not bootstrap without an operator. */
    public boolean holdsBack() {
        return isActive() && (explicit || evidence.exists());
    }

    /** Whether an operator has asked for the bootstrap that is under way. If so, no other check applies. */
    public boolean isOperatorBootstrap(Message message) {
        return requested || isRequestedElection(message);
    }

    /** Whether the message is the vote request of an operator's bootstrap. */
    public static boolean isRequestedElection(Message message) {
        return message instanceof RequestVote request && request.cause() == RequestVote.Cause.BOOTSTRAP;
    }

    /** Learns from a peer's header, whatever message carried it. */
    public void observe(NodeId from, PeerFacts peer) {
        if (!isActive()) {
            return;
        }
        evidence.observe(from, peer);
        if (!peer.isAbsent()) {
            onStore(from, peer.storeId());
            onLevel(from, peer.maxLibrary());
        }
    }

    /** Learns that a peer holds the committed history with this id. An id of 0 means that the peer holds none. */
    public void onCommittedHistory(NodeId from, long historyId) {
        if (isActive()) {
            evidence.onCommitted(from, History.of(historyId));
        }
    }

    /** Saves the evidence before the leader's entries are appended, because only an empty store can save evidence. */
    void beforeFirstEntries(PeerFacts leader) {
        if (!isActive() && leader.established()) {
            evidence.onCopying(leader.history());
        }
        evidence.save();
    }

    void observe(PeerFacts peer, Message message) {
        if (isJoining()) {
            evidence.observe(message.from(), peer);
            evidence.save();
        }
        if (!isActive()) {
            return;
        }
        if (isRequestedElection(message)) {
            if (peer.report() instanceof Report.GivenUp givenUp) {
                evidence.dismiss(givenUp.historyId());
            }
            requested |= !evidence.exists();
        }
        observe(message.from(), peer);
        RequestVoteReply held = heldVotes.get(message.from());
        if (message instanceof LevelReply reply
                && reply.nonce() == nonce()
                && !peer.history().exists()
                && held != null
                && held.storeId() == peer.storeId()) {
            confirmedNonces.put(reply.from(), reply.nonce());
        }
        if (message instanceof RequestVoteReply vote) {
            onStore(vote.from(), vote.storeId());
        }
    }

    private void onLevel(NodeId peer, int maxLibrary) {
        if (server.membership().contains(peer)) {
            levels.put(peer, maxLibrary);
        }
    }

    /**
     * Records a member's store id, except during the election of an operator's bootstrap. That election keeps the store
     * ids from its survey, because those cannot have come from a late message.
     */
    private void onStore(NodeId peer, long storeId) {
        if (server.membership().contains(peer) && !isInRequestedElection()) {
            stores.put(peer, storeId);
        }
    }

    public void onUnreachable(NodeId peer) {
        if (isActive() && server.membership().contains(peer)) {
            unreachable.add(peer);
        }
    }

    /** Whether the core may see the message now. A granted vote is held back until {@link #takeVotes} returns it. */
    public boolean admits(Message message) {
        if (isJoining() && (explicit || evidence.exists())) {
            return isRequestedElection(message) || !supportsEmptyLog(message);
        }
        if (!isActive()) {
            return true;
        }
        boolean allowed = !explicit || isRequestedElection(message) || isInRequestedElection();
        if ((evidence.exists() || !allowed) && supportsEmptyLog(message)) {
            return false;
        }
        if (message instanceof RequestVoteReply vote
                && vote.granted()
                && vote.term() == server.currentTerm()
                && server.membership().isVoter(vote.from())) {
            heldVotes.put(vote.from(), vote);
            return false;
        }
        return true;
    }

    /**
     * Whether the message could help a candidate with an empty log to win an election. Once a majority has stored a
     * committed entry, such a candidate can win only with the votes of nodes that have lost their logs.
     */
    static boolean supportsEmptyLog(Message message) {
        return (message instanceof RequestVoteReply vote && vote.granted())
                || (message instanceof PreVoteReply preVote && preVote.granted())
                || (message instanceof RequestVote request && request.last().index() == 0)
                || (message instanceof PreVote question && question.last().index() == 0);
    }

    /**
     * Begins an operator's bootstrap. The core must start its election next.
     *
     * @param surveyed the members' store ids; every member has just reported that it is empty
     * @param despite the id of a history that the operator has given up; 0 if there is none
     */
    void request(Map<NodeId, Long> surveyed, long despite) {
        evidence.dismiss(despite);
        requested = true;
        requestedTerm = server.currentTerm() + 1;
        stores.clear();
        stores.putAll(surveyed);
    }

    boolean isInRequestedElection() {
        return server.currentTerm() == requestedTerm && server.role() == RaftRole.CANDIDATE;
    }

    /** The members to probe: once every vote is held, or before a sole voter campaigns. */
    public List<NodeId> awaited() {
        boolean holdsEveryVote = !heldVotes.isEmpty()
                && heldVotes.size() == server.membership().voters().size() - 1;
        return holdsEveryVote || asksLearners() ? unheard() : List.of();
    }

    /** The nonce for probing the {@link #awaited} members. A reply with it was sent after this very store had received all the held votes. */
    public long nonce() {
        long hash = server.storeId();
        for (RequestVoteReply vote : heldVotes.values()) {
            hash = (hash * 31 + vote.term()) * 31 + vote.storeId();
        }
        return LevelProbe.nonceOf(hash);
    }

    /** Whether this voter has granted a vote that the core has not seen yet. */
    public boolean holdsVoteOf(NodeId voter) {
        return heldVotes.containsKey(voter);
    }

    private List<NodeId> unheard() {
        return server.membership().members().keySet().stream()
                .filter(id -> !id.equals(server.self()) && !isAccountedFor(id))
                .toList();
    }

    /**
     * Whether the candidate need not wait for this member any longer. A voter's vote must come from the store that the first entry
     * will name, because a later store knows nothing of that vote. In an operator's bootstrap, the vote also shows that the voter has dismissed its evidence.
     */
    private boolean isAccountedFor(NodeId member) {
        if (!server.membership().isVoter(member)) {
            return stores.containsKey(member) || unreachable.contains(member);
        }
        RequestVoteReply vote = heldVotes.get(member);
        return vote != null && vote.storeId() == stores.getOrDefault(member, 0L) && isKnownToBeEmpty(vote);
    }

    /**
     * Whether the store that voted still existed, and was empty, after the last vote had arrived. All voters were then empty at one moment.
     * Votes alone do not show that: node 3 votes and is wiped, its new store commits with node 1, and node 1 is wiped and votes too.
     * An operator's survey shows the same for the moment before the votes.
     */
    private boolean isKnownToBeEmpty(RequestVoteReply vote) {
        return isInRequestedElection() || confirmedNonces.getOrDefault(vote.from(), 0L) == nonce();
    }

    /**
     * Whether the bootstrap must wait for more members. Only the wait for learners has a time limit.
     */
    private boolean mustWait(long nowNanos) {
        List<NodeId> unheard = unheard();
        if (unheard.isEmpty()) {
            return false;
        } else if (unheard.stream().anyMatch(server.membership()::isVoter)) {
            return true;
        }
        if (waitingSinceNanos.isEmpty()) {
            waitingSinceNanos = OptionalLong.of(nowNanos);
        }
        return nowNanos - waitingSinceNanos.getAsLong() < patienceNanos;
    }

    /** Drops what this server no longer needs. Returns whether any votes are still held back. */
    public boolean retainVotes() {
        if (server.commitIndex() > 0 && !stores.isEmpty()) {
            stores.clear(); // the log never becomes empty again
            confirmedNonces.clear();
            levels.clear();
        }
        if (!heldVotes.isEmpty()) {
            heldVotes
                    .values()
                    .removeIf(vote -> vote.term() != server.currentTerm() || !isActive() || evidence.exists());
        }
        return !heldVotes.isEmpty();
    }

    /** The {@linkplain #retainVotes retained} votes, once no member is awaited any more; otherwise none. */
    public List<RequestVoteReply> takeVotes(long nowNanos) {
        if (mustWait(nowNanos)) {
            return List.of();
        }
        List<RequestVoteReply> votes = List.copyOf(heldVotes.values());
        heldVotes.clear();
        return votes;
    }

    /** The stores that this server's first entry must name. */
    public Map<NodeId, Long> stores() {
        return Collections.unmodifiableMap(stores);
    }

    /** The highest library level that all other members that have replied support; unlimited if none has. */
    public int commonLibrary() {
        return levels.values().stream().min(Integer::compare).orElse(Integer.MAX_VALUE);
    }
}
