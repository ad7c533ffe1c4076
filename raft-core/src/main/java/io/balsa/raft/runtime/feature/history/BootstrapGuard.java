package io.balsa.raft.runtime.feature.history;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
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
import io.balsa.raft.runtime.state.History;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides whether an initial voter with an empty log takes part in a first election, and collects the stores that its first entry
 * will name (ADR 25). It drops the messages of a bootstrap if the node has {@link Evidence} of an existing cluster, or waits for an
 * operator. As a candidate, it holds the votes back until the other members have been heard. Runs on the consensus thread.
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
    private final Map<NodeId, Long> stores = new TreeMap<>(); // of the other members, as last heard
    private final Set<NodeId> unreachable = new TreeSet<>();
    private final Map<NodeId, RequestVoteReply> heldVotes = new TreeMap<>();
    private OptionalLong firstHeldNanos = OptionalLong.empty();
    private long requestedTerm; // of this node's election for an operator's bootstrap; 0 if there was none
    private boolean requested; // this node has campaigned or voted in an operator's bootstrap
    private long sharedHistory; // the evidence that this process has sent to the other members
    private volatile long lostHistory; // that bootstrap's operator has given it up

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

    /** The id of the existing history that this node has heard of, as long as it is empty; otherwise 0. */
    public long heardOf() {
        return isActive() ? evidence.historyId() : 0;
    }

    /** The members to send new evidence to. With the automatic bootstrap they get it in reply to their pre-votes instead. */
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

    /** Whether an operator has asked for the bootstrap that is under way, so that no other check applies. */
    public boolean isRequested(Message message) {
        return requested || isRequestedElection(message);
    }

    /** A transfer needs a leader, so with an empty log the flag means an operator's bootstrap. */
    static boolean isRequestedElection(Message message) {
        return message instanceof RequestVote request
                && request.transfer()
                && request.last().index() == 0;
    }

    /** Called by any thread. */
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

    /** Learns that a peer holds this committed history; 0 stands for none. */
    public void onCommittedHistory(NodeId from, long historyId) {
        if (isActive()) {
            evidence.onCommitted(from, History.of(historyId));
        }
    }

    void observe(Stamp peer, Message message) {
        if (!isActive()) {
            return;
        }
        if (isRequestedElection(message)) {
            evidence.dismiss(peer.heardOf());
            requested |= !evidence.exists();
        }
        observe(message.from(), peer);
        if (message instanceof RequestVoteReply vote) {
            onStore(vote.from(), vote.storeId());
        } else if (peer.isAbsent() && message instanceof LevelReply) {
            onUnreachable(message.from()); // a release without stamps shows its store only with a vote
        }
    }

    /** An operator's bootstrap keeps the stores of its survey, which no late message can have supplied. */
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
            // The peer may be replying to a rival first leader. Its reply shows that it is alive, but confirms no
            // round.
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

    /** With a committed entry on a majority, an empty log can win only by the votes of nodes that lost theirs. */
    static boolean supportsEmptyLog(Message message) {
        return (message instanceof RequestVoteReply vote && vote.granted())
                || (message instanceof PreVoteReply preVote && preVote.granted())
                || (message instanceof RequestVote request && request.last().index() == 0)
                || (message instanceof PreVote question && question.last().index() == 0);
    }

    /** Returns the input that starts an operator's bootstrap with these stores, all of which have just reported to be empty. */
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

    /** The members for whose reply a vote is held. A learner may hold the only copy of the data, so it is asked too. */
    List<NodeId> awaited() {
        return heldVotes.isEmpty() ? List.of() : unheard();
    }

    private List<NodeId> unheard() {
        return core.membership().members().keySet().stream()
                .filter(id -> !id.equals(core.self()) && !isAccountedFor(id))
                .toList();
    }

    /** An operator's bootstrap needs the vote of every surveyed store, which also shows that each has dismissed its evidence. */
    private boolean isAccountedFor(NodeId member) {
        if (!isInRequestedElection() || !core.membership().isVoter(member)) {
            return stores.containsKey(member) || unreachable.contains(member);
        }
        RequestVoteReply vote = heldVotes.get(member);
        if (vote != null && stores.getOrDefault(member, 0L) == 0) {
            stores.put(member, vote.storeId()); // a release without stamps
        }
        return vote != null && vote.storeId() == stores.getOrDefault(member, 0L);
    }

    /** The patience needs no timer: a candidate whose votes are held starts another election. */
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
