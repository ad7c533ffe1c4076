package io.balsa.raft.runtime.feature.history;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.compact.SmallMap;
import io.balsa.raft.compact.SmallSet;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.identity.History;
import io.balsa.raft.identity.Report;
import io.balsa.raft.message.HeartbeatReply;
import io.balsa.raft.message.LevelReply;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.PreVote;
import io.balsa.raft.message.PreVoteReply;
import io.balsa.raft.message.RequestVote;
import io.balsa.raft.message.RequestVoteReply;
import io.balsa.raft.runtime.agent.Clock;
import io.balsa.raft.runtime.consensus.Cycle;
import io.balsa.raft.runtime.consensus.MessageFilter;
import io.balsa.raft.runtime.consensus.Stamp;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides whether an initial voter with an empty log takes part in a first election (ADR 25). Also collects the store
 * ids that the node's first entry will name.
 *
 * <p>The guard drops the messages of a bootstrap if the node has {@link Evidence} of an existing cluster, or waits for
 * an operator. While the node is a candidate, the guard withholds the received votes from the core until the other
 * members have been heard from. Runs on the consensus thread.
 */
public final class BootstrapGuard implements MessageFilter {

    /** How many election timeouts an automatic bootstrap waits for a member that neither replies nor is reported unreachable. */
    private static final int PATIENCE_TIMEOUTS = 2;

    /** The settings and stored state of a node's bootstrap. */
    public record Setup(FirstEntries firstEntries, Evidence evidence, boolean explicit) {}

    private final RaftCore core;
    private final HistoryRules rules;
    private final Clock clock;
    private final FirstEntries firstEntries;
    private final Evidence evidence;
    private final boolean explicit;
    private final long patienceNanos;
    private final Map<NodeId, Long> stores = new SmallMap<>(); // the other members' store ids, as last reported
    private final Set<NodeId> unreachable = new SmallSet<>();
    private final Map<NodeId, RequestVoteReply> heldVotes = new TreeMap<>();
    private OptionalLong firstHeldNanos = OptionalLong.empty();
    private long requestedTerm; // the term of this node's election for an operator's bootstrap; 0 if there was none
    private boolean requested; // this node has campaigned or voted in an operator's bootstrap
    private long sharedHistory; // the history id that this process has sent to the other members as evidence
    /** The id of the history that the operator of the requested bootstrap has given up; 0 if none. */
    private volatile long lostHistory;

    BootstrapGuard(RaftCore core, Setup setup, HistoryRules rules, Clock clock, long timeoutNanos) {
        this.core = core;
        this.rules = rules;
        this.clock = clock;
        firstEntries = setup.firstEntries;
        evidence = setup.evidence;
        explicit = setup.explicit;
        patienceNanos = PATIENCE_TIMEOUTS * timeoutNanos;
    }

    boolean isActive() {
        return core.lastIndex() == 0 && core.membership().isVoter(core.self());
    }

    Evidence evidence() {
        return evidence;
    }

    /**
     * The id of the existing history that this node has heard of, as long as the node is an empty voter; otherwise 0.
     */
    public long heardOf() {
        return isActive() ? evidence.historyId() : 0;
    }

    /**
     * The members to which this node must send its new evidence. Empty with the automatic bootstrap, where the members
     * get the evidence in reply to their pre-votes instead.
     */
    List<NodeId> takeUninformed() {
        if (!explicit || !evidence.exists() || evidence.historyId() == sharedHistory) {
            return List.of();
        }
        sharedHistory = evidence.historyId();
        return core.membership().members().keySet().stream()
                .filter(id -> !id.equals(core.self()))
                .toList();
    }

    /** Whether this node is empty, and will not bootstrap without an operator. */
    boolean holdsBack() {
        return isActive() && (explicit || evidence.exists());
    }

    /** Whether an operator has asked for the bootstrap that is under way. If so, no other check applies. */
    public boolean isRequested(Message message) {
        return requested || isRequestedElection(message);
    }

    /** Whether the message is the vote request of an operator's bootstrap. */
    static boolean isRequestedElection(Message message) {
        return message instanceof RequestVote request && request.cause() == RequestVote.Cause.BOOTSTRAP;
    }

    /** The id of the history that the operator has given up; 0 if none. Called by any thread. */
    long lostHistory() {
        return lostHistory;
    }

    /** Learns from a peer's stamp, whatever message carried it. */
    public void observe(NodeId from, Stamp peer) {
        if (!isActive()) {
            return;
        }
        evidence.observe(from, peer);
        if (!peer.isAbsent()) {
            onStore(from, peer.storeId());
        }
    }

    /** Learns that a peer holds the committed history with this id. An id of 0 means that the peer holds none. */
    public void onCommittedHistory(NodeId from, long historyId) {
        if (isActive()) {
            evidence.onCommitted(from, History.of(historyId));
        }
    }

    /** Saves the evidence before the leader's entries are appended, because only an empty store can save evidence. */
    void beforeFirstEntries(Stamp leader) {
        if (!isActive() && leader.established()) {
            evidence.onCopying(leader.history());
        }
        evidence.save();
    }

    void observe(Stamp peer, Message message) {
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
        if (message instanceof RequestVoteReply vote) {
            onStore(vote.from(), vote.storeId());
        } else if (peer.isAbsent() && message instanceof LevelReply) {
            // A release without stamps reveals its store id only in a vote, so do not wait for the id.
            onUnreachable(message.from());
        }
    }

    /**
     * Records a member's store id, except during the election of an operator's bootstrap. That election keeps the store
     * ids from its survey, because those cannot have come from a late message.
     */
    private void onStore(NodeId peer, long storeId) {
        if (core.membership().contains(peer) && !isInRequestedElection()) {
            stores.put(peer, storeId);
        }
    }

    void onUnreachable(NodeId peer) {
        if (isActive() && core.membership().contains(peer)) {
            unreachable.add(peer);
        }
    }

    /** A vote that is held back here is stepped by {@link #afterMessages} later. */
    @Override
    public boolean admits(Message message, Stamp peer, Cycle cycle) {
        if (message instanceof HeartbeatReply reply && rules.hasRivalFirstEntry(peer)) {
            // The peer may be replying to a rival first leader. The reply shows that the peer is alive, but must not
            // confirm a heartbeat round.
            Message alive = new HeartbeatReply(reply.term(), reply.from(), reply.to(), 0, reply.storeId(), 0);
            cycle.step(new Input.Received(alive, peer.readiness()));
            return false;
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
                && vote.term() == core.currentTerm()
                && core.membership().isVoter(vote.from())) {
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
     * Returns the input that starts an operator's bootstrap.
     *
     * @param surveyed the members' store ids; every member has just reported that it is empty
     * @param despite the id of a history that the operator has given up; 0 if there is none
     */
    Input request(Map<NodeId, Long> surveyed, long despite) {
        evidence.dismiss(despite);
        lostHistory = despite;
        requested = true;
        requestedTerm = core.currentTerm() + 1;
        stores.clear();
        stores.putAll(surveyed);
        return new Input.FirstEntryChosen(firstEntries.naming(stores), /* campaign= */ true);
    }

    boolean isInRequestedElection() {
        return core.currentTerm() == requestedTerm && core.role() == RaftRole.CANDIDATE;
    }

    /**
     * The members that must reply before the held votes are released. Learners are included, because a learner may hold
     * the only copy of the data.
     */
    List<NodeId> awaited() {
        return heldVotes.isEmpty() ? List.of() : unheard();
    }

    private List<NodeId> unheard() {
        return core.membership().members().keySet().stream()
                .filter(id -> !id.equals(core.self()) && !isAccountedFor(id))
                .toList();
    }

    /**
     * Whether the candidate need not wait for this member any longer. An operator's bootstrap needs a vote from the
     * surveyed store of every voter. That vote also shows that the voter has dismissed its evidence.
     */
    private boolean isAccountedFor(NodeId member) {
        if (!isInRequestedElection() || !core.membership().isVoter(member)) {
            return stores.containsKey(member) || unreachable.contains(member);
        }
        RequestVoteReply vote = heldVotes.get(member);
        if (vote != null && stores.getOrDefault(member, 0L) == 0) {
            stores.put(member, vote.storeId()); // the survey has no store id for a release without stamps
        }
        return vote != null && vote.storeId() == stores.getOrDefault(member, 0L);
    }

    /**
     * Whether the held votes must wait for more members. The time limit needs no timer: a candidate whose votes are
     * held starts another election.
     */
    private boolean mustWait() {
        if (unheard().isEmpty()) {
            return false;
        }
        if (firstHeldNanos.isEmpty()) {
            firstHeldNanos = OptionalLong.of(clock.nanoTime());
        }
        return isInRequestedElection() || clock.nanoTime() - firstHeldNanos.getAsLong() < patienceNanos;
    }

    /** Steps the first entry and the held votes, once no member is awaited any more. */
    @Override
    public void afterMessages(Cycle cycle) {
        if (core.commitIndex() > 0 && !stores.isEmpty()) {
            stores.clear(); // the log never becomes empty again
        }
        if (heldVotes.isEmpty()) {
            return;
        }
        heldVotes.values().removeIf(vote -> vote.term() != core.currentTerm() || !isActive() || evidence.exists());
        if (heldVotes.isEmpty() || mustWait()) {
            return;
        }
        cycle.step(new Input.FirstEntryChosen(firstEntries.naming(stores), /* campaign= */ false));
        heldVotes.values().forEach(vote -> cycle.step(new Input.Received(vote)));
        heldVotes.clear();
    }
}
