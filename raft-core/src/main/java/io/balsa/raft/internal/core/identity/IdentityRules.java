package io.balsa.raft.internal.core.identity;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.HistoryRefusal;
import io.balsa.raft.internal.core.message.LevelProbe;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.RemovalInquiry;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import java.util.Optional;
import java.util.Set;

/** One replica's rules, and the order in which they judge a message. Not thread-safe. */
public final class IdentityRules {

    /** What becomes of a message. Only an admitted message goes on, to {@link FirstElection#admits} and then to the core. */
    public enum Verdict {
        ADMITTED,
        DROPPED,
        /** The sender lacks the entry with this history's id, so it must not lead. Show it this node's header. */
        SENDER_BEHIND,
        /** The sender holds another history. Report that, and send it a {@link HistoryRefusal}. */
        SENDER_FOREIGN,
        /** The sender has refused this node's history. Report that. */
        REFUSED_BY_SENDER,
        /** This empty node has {@link Evidence} of another history than the sender's. */
        AGAINST_EVIDENCE
    }

    /** What the header of the reply to a probe must say; see {@link PeerFacts}. */
    public record Answer(long heardOf, Report report) {}

    private final ServerFacts server;
    private final HistoryFacts log;
    private final Evidence evidence;
    private final HistoryRules histories;
    private final FirstElection election;
    private final SeatProbes seatProbes;

    /**
     * @param explicit whether only an operator may start a bootstrap
     * @param timeoutNanos the election timeout
     */
    public IdentityRules(
            ServerFacts server,
            HistoryFacts log,
            Evidence evidence,
            Set<NodeId> initialVoters,
            boolean explicit,
            long timeoutNanos) {
        this.server = server;
        this.log = log;
        this.evidence = evidence;
        histories = new HistoryRules(server, log);
        election = new FirstElection(server, evidence, explicit, timeoutNanos);
        seatProbes = new SeatProbes(server, log, evidence, initialVoters);
    }

    public Evidence evidence() {
        return evidence;
    }

    public HistoryRules histories() {
        return histories;
    }

    public FirstElection election() {
        return election;
    }

    public SeatProbes seatProbes() {
        return seatProbes;
    }

    /** Learns from any message but a probe, and judges it. */
    public Verdict judge(PeerFacts peer, Message message) {
        election.observe(peer, message);
        if (election.heardOf() != 0 && !evidence.permits(peer.history())) {
            return Verdict.AGAINST_EVIDENCE;
        }
        HistoryRules.Verdict trust = histories.judge(peer, message);
        if (message instanceof HistoryRefusal) {
            return Verdict.REFUSED_BY_SENDER;
        } else if (trust == HistoryRules.Verdict.FOREIGN) {
            return Verdict.SENDER_FOREIGN;
        } else if (trust == HistoryRules.Verdict.BEHIND && HistoryRules.claimsAuthority(message)) {
            return histories.isFromDeposedLeader(peer, message) ? Verdict.ADMITTED : Verdict.SENDER_BEHIND;
        }
        if (peer.isAbsent() && log.requiresHistoryIds()) {
            boolean changesNoState = message instanceof PreVote || message instanceof RemovalInquiry;
            return changesNoState ? Verdict.ADMITTED : Verdict.DROPPED;
        }
        if (histories.isFromSecondFirstLeader(message)) {
            return Verdict.DROPPED;
        }
        if (message instanceof AppendEntries && server.lastIndex() == 0) {
            election.beforeFirstEntries(peer);
        }
        boolean answersRival = message instanceof AppendEntriesAccepted && histories.hasRivalFirstEntry(peer);
        boolean isLateVote = message instanceof RequestVoteReply vote
                && vote.granted()
                && server.seats().isVoteForLostStore(peer);
        return answersRival || isLateVote ? Verdict.DROPPED : Verdict.ADMITTED;
    }

    /**
     * The message that the core must see in place of an admitted message, if any. A heartbeat reply that may be meant for a rival first leader
     * shows that its sender is alive, but must not confirm a heartbeat round.
     */
    public Optional<Message> replacementOf(PeerFacts peer, Message message) {
        return message instanceof HeartbeatReply reply && histories.hasRivalFirstEntry(peer)
                ? Optional.of(new HeartbeatReply(reply.term(), reply.from(), reply.to(), 0, reply.storeId(), 0))
                : Optional.empty();
    }

    /** Whether the sender of a judged message has no leader, and must be shown this node's evidence. */
    public boolean owesEvidence(Message message, Verdict verdict) {
        boolean lacksLeader = FirstElection.supportsEmptyLog(message) || message instanceof RemovalInquiry;
        return lacksLeader && verdict != Verdict.AGAINST_EVIDENCE && evidenceToShare() != 0;
    }

    /**
     * The id of the history that this node heard of while it was empty, until its own log names a committed history; otherwise 0. In an
     * upgraded cluster the first entries have no history id, so a node can hold entries and still have only this evidence.
     */
    public long evidenceToShare() {
        // Where a joining store keeps its evidence, a host of an earlier release may have stored a contact's store id.
        // The log of such a host names a history in its first entry.
        boolean isDoubtful = (server.lastIndex() == 0 || log.isBootstrapping())
                && !server.membership().contains(server.self());
        return isDoubtful || log.committedHistory().exists() ? 0 : evidence.historyId();
    }

    /**
     * Answers a probe. If the probe belongs to a survey, an empty initial member says so, because the survey may be that of an operator's
     * bootstrap. A node with entries confirms the sender's seat if it can, and its evidence then shows that its own log is a copy. A node under
     * repair reports neither, because it has forgotten entries.
     */
    public Answer answer(LevelProbe probe) {
        if (probe.nonce() != LevelProbe.NO_SURVEY && !server.isUnderRepair()) {
            if (server.lastIndex() == 0 && server.membership().contains(server.self())) {
                return new Answer(evidenceToShare(), Report.EmptyMember.of(server.membership()));
            } else if (seatProbes.confirms(probe)) {
                long heardOf =
                        SeatProbes.carriesEvidence(log.latestHistory()) ? evidence.historyId() : evidenceToShare();
                return new Answer(heardOf, new Report.SeatConfirmation(server.last()));
            }
        }
        return new Answer(evidenceToShare(), Report.NONE);
    }
}
