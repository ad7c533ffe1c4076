package io.balsa.raft.internal.core.identity;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.LevelProbe;
import io.balsa.raft.internal.core.message.LevelReply;
import io.balsa.raft.internal.shared.support.SmallMap;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The probes with which a voter in an empty seat asks whether another store has ever held that seat (ADR 25). Their nonce comes from
 * the asking store's id, so a reply that was meant for a lost store does not count. Otherwise node 3 could confirm the late
 * node 2, and the delayed reply could elect the next store of node 2 after a wipe. {@link VoterIdentities} judges the confirmations.
 */
public final class SeatProbes {

    private final ServerFacts server;
    private final HistoryFacts log;
    private final Evidence evidence;
    private final long nonce;
    private final boolean listsItself;
    private final Map<NodeId, LogPosition> logEnds = new SmallMap<>(); // of the members that have confirmed the seat

    SeatProbes(ServerFacts server, HistoryFacts log, Evidence evidence, Set<NodeId> initialVoters) {
        listsItself = initialVoters.contains(server.self());
        this.server = server;
        this.log = log;
        this.evidence = evidence;
        nonce = LevelProbe.nonceOf(server.storeId());
    }

    public long nonce() {
        return nonce;
    }

    /** The members to probe; none unless this node has no leader, and needs a confirmation to campaign. */
    public List<NodeId> recipients() {
        if (server.leader().isPresent() || !server.seats().isUnconfirmed()) {
            return List.of();
        }
        return server.membership().members().keySet().stream()
                .filter(id -> !id.equals(server.self()) && mayConfirm(id))
                .toList();
    }

    /** The members that hold up the election: those that have not confirmed the seat, or else those that must lead instead. */
    public List<NodeId> blockers() {
        List<NodeId> silent =
                recipients().stream().filter(id -> !logEnds.containsKey(id)).toList();
        LogPosition last = server.last();
        return silent.isEmpty()
                ? recipients().stream()
                        .filter(id -> !last.isAtLeastAsUpToDateAs(logEnds.getOrDefault(id, last)))
                        .toList()
                : silent;
    }

    private boolean mayConfirm(NodeId member) {
        return namesNoStore() ? server.membership().isVoter(member) : server.storeOf(member) != 0;
    }

    private boolean namesNoStore() {
        return server.membershipIndex() == 0 && log.initialStores().isEmpty();
    }

    /**
     * Whether the sender is a voter in this node's log, and that log names no other store for the sender. A voter that joined later
     * confirms nothing, because it can still lack the naming entry when all initial voters have it.
     */
    boolean confirms(LevelProbe probe) {
        long named = server.storeOf(probe.from());
        return isInitialVoter()
                && server.membership().isVoter(probe.from())
                && (named == 0 || LevelProbe.nonceOf(named) == probe.nonce());
    }

    /** A node that joined later may also have been started with a list that includes it, so the first entry must agree. */
    private boolean isInitialVoter() {
        return listsItself
                && (log.initialStores().isEmpty() || log.initialStores().containsKey(server.self()));
    }

    /**
     * The confirmation that a reply holds, if any. A peer with entries confirms by reporting the end of its log. An empty peer names
     * no store, so its reply always confirms. A peer in another fork cannot confirm, because a forced membership empties the seats.
     */
    public Optional<VoterIdentities.Confirmation> confirmationIn(LevelReply reply, PeerFacts peer) {
        LogPosition last = peer.report() instanceof Report.SeatConfirmation seat ? seat.last() : LogPosition.ZERO;
        boolean confirms = last.index() > 0 || peer.report() instanceof Report.EmptyMember;
        boolean isOtherFork = !peer.history().forks().isEmpty()
                && peer.history().id() != log.latestHistory().id();
        if (!server.seats().isUnconfirmed() || reply.nonce() != nonce || !confirms || isOtherFork) {
            return Optional.empty();
        }
        if (mayConfirm(reply.from())) {
            logEnds.put(reply.from(), last);
        }
        return Optional.of(
                new VoterIdentities.Confirmation(reply.from(), peer.storeId(), last, eitherIsOriginal(peer)));
    }

    /**
     * A store with entries and without evidence took part in the bootstrap, because it received the first entry before that entry was
     * known to be committed.
     */
    private boolean eitherIsOriginal(PeerFacts peer) {
        return !evidence.exists()
                || (peer.report() instanceof Report.SeatConfirmation
                        && carriesEvidence(peer.history())
                        && peer.heardOf() == 0);
    }

    /** A header with forks has no space for the evidence. */
    static boolean carriesEvidence(History history) {
        return history.forks().isEmpty();
    }
}
