package io.balsa.raft.runtime.feature.history;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.compact.SmallMap;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.identity.Report;
import io.balsa.raft.identity.Seats;
import io.balsa.raft.message.LevelProbe;
import io.balsa.raft.message.LevelReply;
import io.balsa.raft.runtime.consensus.Stamp;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The probes with which a voter in an empty seat asks whether another store has ever held that seat (ADR 25). Their nonce comes from
 * the asking store's id, so a reply that was meant for a lost store does not count. Runs on the consensus thread.
 */
final class SeatProbes {

    private final RaftCore core;
    private final GroupLog log;
    private final Evidence evidence;
    private final long nonce;
    private final boolean listsItself;
    private final Map<NodeId, LogPosition> logEnds = new SmallMap<>(); // of the members that have confirmed the seat

    SeatProbes(RaftCore core, GroupLog log, Evidence evidence, long storeId, Set<NodeId> initialVoters) {
        listsItself = initialVoters.contains(core.self());
        this.core = core;
        this.log = log;
        this.evidence = evidence;
        nonce = LevelProbe.nonceOf(storeId);
    }

    long nonce() {
        return nonce;
    }

    /** The members to probe; none unless this node has no leader, and needs a confirmation to campaign. */
    List<NodeId> recipients() {
        if (core.leader().isPresent() || !core.seats().isUnconfirmed()) {
            return List.of();
        }
        return core.membership().members().keySet().stream()
                .filter(id -> !id.equals(core.self()) && mayConfirm(id))
                .toList();
    }

    /** The members that hold up the election: those that have not confirmed the seat, or else those that must lead instead. */
    List<NodeId> blockers() {
        List<NodeId> silent =
                recipients().stream().filter(id -> !logEnds.containsKey(id)).toList();
        LogPosition last = new LogPosition(core.lastIndex(), core.termAt(core.lastIndex()));
        return silent.isEmpty()
                ? recipients().stream()
                        .filter(id -> !last.isAtLeastAsUpToDateAs(logEnds.getOrDefault(id, last)))
                        .toList()
                : silent;
    }

    private boolean mayConfirm(NodeId member) {
        return namesNoStore() ? core.membership().isVoter(member) : core.storeOf(member) != 0;
    }

    private boolean namesNoStore() {
        return core.membershipIndex() == 0 && log.initialStores().isEmpty();
    }

    /**
     * Whether the sender is a voter in this node's log, and that log names no other store for the sender. A voter that joined later
     * confirms nothing, because it can still lack the naming entry when all initial voters have it.
     */
    boolean confirms(LevelProbe probe) {
        long named = core.storeOf(probe.from());
        return isInitialVoter()
                && core.membership().isVoter(probe.from())
                && (named == 0 || LevelProbe.nonceOf(named) == probe.nonce());
    }

    /** The stamp with which this node confirms a seat. Its evidence shows that this node's log is a copy. */
    Stamp confirmation(Stamp own, LogPosition last) {
        return (carriesEvidence(own) ? own.withHeardOf(evidence.historyId()) : own)
                .with(new Report.SeatConfirmation(last));
    }

    /** A node that joined later may also have been started with a list that includes it, so the first entry must agree. */
    private boolean isInitialVoter() {
        return listsItself
                && (log.initialStores().isEmpty() || log.initialStores().containsKey(core.self()));
    }

    /**
     * The confirmation that a reply holds, if any. A peer with entries confirms by reporting the end of its log. An empty peer names
     * no store, so its reply always confirms. A peer in another fork cannot confirm, because a forced membership empties the seats.
     */
    Optional<Input> confirmationIn(LevelReply reply, Stamp peer) {
        LogPosition last = peer.report() instanceof Report.SeatConfirmation seat ? seat.last() : LogPosition.ZERO;
        boolean confirms = last.index() > 0 || peer.report() instanceof Report.EmptyMember;
        boolean isOtherFork = !peer.history().forks().isEmpty()
                && peer.history().id() != log.latest().history().id();
        if (reply.nonce() != nonce || !confirms || isOtherFork) {
            return Optional.empty();
        }
        if (mayConfirm(reply.from())) {
            logEnds.put(reply.from(), last);
        }
        return Optional.of(new Input.SeatConfirmed(
                new Seats.Confirmation(reply.from(), peer.storeId(), last, eitherIsOriginal(peer))));
    }

    /**
     * A store with entries and without evidence took part in the bootstrap, because it received the first entry before that entry was
     * known to be committed.
     */
    private boolean eitherIsOriginal(Stamp peer) {
        return !evidence.exists()
                || (peer.report() instanceof Report.SeatConfirmation && carriesEvidence(peer) && peer.heardOf() == 0);
    }

    /** A stamp with forks has no space for the evidence. */
    private static boolean carriesEvidence(Stamp stamp) {
        return stamp.history().forks().isEmpty();
    }
}
