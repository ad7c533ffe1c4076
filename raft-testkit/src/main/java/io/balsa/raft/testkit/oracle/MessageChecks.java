package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.HistoryMessage;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.InstallSnapshotReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.NodeMessage;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.ReadReply;
import io.balsa.raft.internal.core.message.ReadRequest;
import io.balsa.raft.internal.core.message.RemovalInquiry;
import io.balsa.raft.internal.core.message.RemovalReply;
import io.balsa.raft.internal.core.message.RepairReply;
import io.balsa.raft.internal.core.message.RepairRequest;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.core.message.TimeoutNow;

/**
 * Checks that the state on which an outgoing message depends is on the sender's disk (D3). Adding a message type breaks
 * the compilation of this class until the type has a rule.
 */
final class MessageChecks {

    private final ServerView sender;
    private final ServerView receiver;
    private final CommittedLog committedLog;

    MessageChecks(ServerView sender, ServerView receiver, CommittedLog committedLog) {
        this.sender = sender;
        this.receiver = receiver;
        this.committedLog = committedLog;
    }

    private void requireTerm(Message message) {
        requireHardState(message, sender.store().term() >= message.term());
    }

    private void requireVote(Message message, NodeId candidate) {
        requireTerm(message);
        requireHardState(message, sender.store().votedFor(candidate, message.term()));
    }

    private void requireHardState(Message message, boolean isOnDisk) {
        if (!isOnDisk) {
            throw new Violation(
                    "D3", message + " but its disk has " + sender.store().state());
        }
    }

    /** The message must name the sender's current store, not a lost one. */
    private void requireStore(Message message, long storeId) {
        if (storeId != sender.store().id) {
            throw new Violation("D3", message + " but the store is " + sender.store().id);
        }
    }

    private void requireVoter(Message message) {
        if (!sender.mayCampaign) {
            throw new Violation("M5", sender.id + " is not a voter and sends " + message);
        }
    }

    private void requireLeadership(Message message) {
        if (message.term() > sender.ledTerm) {
            throw new Violation("S1", sender.id + " has never led term " + message.term() + " and sends " + message);
        }
    }

    void check(Message message) {
        switch (message) {
            // Needs no durable state.
            case NodeMessage _, HistoryMessage _, ReadRequest _, RepairRequest _ -> {}
            // Any replica may ask.
            case RemovalInquiry _ -> {}
            case RemovalReply reply -> requireCommittedRemoval(reply, reply.removedAt());
            // Needs no durable state.
            case PreVote request -> requireVoter(request);
            // Needs no durable state.
            case PreVoteReply reply -> requireCommittedRemoval(reply, reply.removedAt());
            case RequestVote request -> onRequestVote(request);
            case RequestVoteReply reply -> onRequestVoteReply(reply);
            // The sender must be the leader of the term. The entries need not be durable yet (section 10.2.1).
            case AppendEntries request -> requireLeadership(request);
            case AppendEntriesAccepted reply -> onAppendEntriesAccepted(reply);
            // The term must be durable.
            case AppendEntriesRejected reply -> requireTerm(reply);
            // The sender must be the leader of the term.
            case Heartbeat request -> requireLeadership(request);
            // Needs no durable state, but must name the right store.
            case HeartbeatReply reply -> requireStore(reply, reply.storeId());
            case InstallSnapshot request -> onInstallSnapshot(request);
            // Needs no durable state: AppendEntriesAccepted reports the installation.
            case InstallSnapshotReply _ -> {}
            case TimeoutNow request -> onTimeoutNow(request);
            // The sender must be the leader of the term.
            case ReadReply reply -> requireLeadership(reply);
            // The sender must be the leader of the term.
            case RepairReply reply -> requireLeadership(reply);
        }
    }

    /**
     * A reply that reports the receiver's removal must name a committed removal, because the receiver then stops
     * campaigning.
     */
    private void requireCommittedRemoval(Message reply, long index) {
        boolean isRemovalCommitted = index == 0
                || (index <= committedLog.size()
                        && committedLog.membershipAsOf(index).index() == index
                        && !committedLog.membershipAsOf(index).membership().contains(reply.to()));
        if (!isRemovalCommitted) {
            throw new Violation("L1", reply + ", but entry " + index + " is not a committed removal of the receiver");
        }
    }

    /** A server may vote only if it has no unrepaired loss of entries. */
    private void requireNotUnderRepair(Message message) {
        if (sender.store().isUnderRepair()) {
            throw new Violation("D3", message + " but its lost entries are not repaired yet");
        }
    }

    /** The term and the candidate's own vote must be durable. */
    private void onRequestVote(RequestVote request) {
        requireNotUnderRepair(request);
        if (request.term() > sender.campaignedTerm) {
            requireVoter(request);
        }
        requireVote(request, sender.id);
    }

    /** The term must be durable, and so must the vote if it is granted. */
    private void onRequestVoteReply(RequestVoteReply reply) {
        requireCommittedRemoval(reply, reply.removedAt());
        requireStore(reply, reply.storeId());
        requireTerm(reply);
        if (reply.granted()) {
            if (!sender.losses.votedBeforeRepair(reply.term())) {
                requireNotUnderRepair(reply);
            }
            requireVote(reply, reply.to());
        }
    }

    /** The term and the acknowledged entries must be durable. */
    private void onAppendEntriesAccepted(AppendEntriesAccepted reply) {
        requireStore(reply, reply.storeId());
        requireTerm(reply);
        StoreView store = sender.store();
        long index = reply.matchIndex();
        if (store.last() < index && store.log.last() < index) {
            throw new Violation("D3", reply + " but its disk has " + store.last() + " entries");
        }
        if (receiver.leads(reply.term()) && !isOnDisk(index, receiver.log)) {
            throw new Violation("D3", reply + " but the entries on disk differ from that leader's");
        }
        sender.pendingAcknowledgements.requireOnDisk(reply, store);
        store.acknowledge(index);
        sender.acknowledged.onSent(reply);
    }

    /** Whether the entry is in the durable log, or covered by a durable snapshot, installed or not. */
    private boolean isOnDisk(long index, LogMirror leader) {
        return index <= leader.last() && sender.store().isWritten(index, leader.hashAt(index));
    }

    /** The sender must be the leader of the term, and the snapshot durable and committed. */
    private void onInstallSnapshot(InstallSnapshot request) {
        requireLeadership(request);
        committedLog.requireSnapshot(request.snapshot(), "a snapshot that " + sender.id + " sends");
        if (request.snapshot().index() > sender.store().snapshotIndex()) {
            throw new Violation(
                    "D3", request + " but its disk has " + sender.store().snapshot());
        }
    }

    /** The sender must be the leader of the term, and the receiver eligible to lead. */
    private void onTimeoutNow(TimeoutNow request) {
        requireLeadership(request);
        sender.transfers.onSent(request, receiver);
    }
}
