package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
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
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A server's behavior in one of the states of figure 3.3. Each role holds only the state that it needs.
 *
 * <pre>
 *                      times out                 could win                 wins
 *   Follower --------------------> PreCandidate -----------> Candidate -----------> Leader
 *      ^                              |    ^                     |                    |
 *      |   hears a leader, a later    |    |      times out      |                    |
 *      +------- term, or loses -------+    +---------------------+                    |
 *      +---------------------------------------------------------+                    |
 *      +--------------- hears a later term, or no majority any more ------------------+
 * </pre>
 *
 * <p>This class holds the voting rules that all roles share, and defaults for inputs that a role does not handle.
 */
abstract sealed class Role permits Follower, Campaigner, Leader {

    final RaftCore core;
    final RaftLog log;

    Role(RaftCore core) {
        this.core = core;
        this.log = core.log();
    }

    abstract RaftRole kind();

    abstract Optional<NodeId> leader();

    /** When {@link #onTimePassed} is due at the latest. */
    abstract long deadlineNanos();

    abstract void onTimePassed();

    /** Whether a leader was heard within the minimum election timeout (section 4.2.3). */
    abstract boolean hasLiveLeader();

    /** Called once, when the server has taken this role. */
    void begin() {}

    /** Called once, before the server takes another role. */
    void end() {}

    /** Does the work that is batched across inputs. Called before a Ready is taken. */
    void flush() {}

    /** The election deadline to use if a higher term turns this server into a follower. */
    long deadlineAfterStepDown() {
        return core.electionTimer().drawDeadline();
    }

    void onStarted() {}

    /** See {@link RaftCore#awaitsSync}. */
    boolean awaitsSync() {
        return log.commitIndex() > log.durableIndex();
    }

    /** See {@link RaftCore#awaitsAcknowledgements}. */
    boolean awaitsAcknowledgements() {
        return false;
    }

    boolean canQuiesce(Set<NodeId> followers) {
        return false;
    }

    long heartbeatRound() {
        return 0;
    }

    /**
     * Records that a peer's host was alive at this time. That restarts timers, but confirms no round and renews no
     * lease.
     */
    void onHostContact(NodeId peer, long nanos) {}

    void onProposed(Input.Proposed input) {
        core.emit(new CoreEvent.ProposalsRefused(input.batch(), 0, CoreEvent.Refusal.NOT_LEADER));
    }

    void onReadRequested(Input.ReadRequested input) {
        core.emit(new CoreEvent.ReadFailed(input.read(), CoreEvent.Refusal.NOT_LEADER));
    }

    void onCommitAwaited(Input.CommitAwaited input) {}

    void onPersisted(long number) {}

    void onLoaded(Input.Loaded input) {}

    void onUnreachable(NodeId peer) {}

    void onPeerGone(NodeId peer) {}

    void onChunkLoaded(Input.ChunkLoaded input) {}

    /** Called when a snapshot chunk is stored, so that it can be acknowledged. */
    void onChunkStored(Input.ChunkStored input) {}

    /** Called when a snapshot is complete, after the log has installed it if necessary. */
    void onSnapshotReceived(SnapshotInfo snapshot) {}

    void onChangeRequested(Input.ChangeRequested input) {
        core.emit(new CoreEvent.ChangeRefused(input.request(), ChangeRefusal.NOT_LEADER));
    }

    void onTransferRequested(Input.TransferRequested input) {
        core.emit(new CoreEvent.ChangeRefused(input.request(), ChangeRefusal.NOT_LEADER));
    }

    /** Called when the sender of this reply reports that it is not ready to lead. */
    void onNotReady(HeartbeatReply reply, Readiness readiness) {}

    /** Called when this server's disk has become full. */
    void onDiskFull() {}

    /** Called when a follower reports with an acknowledgement that it is restoring its state. */
    void onRestoring(NodeId follower) {}

    List<PeerProgress> followerProgress() {
        return List.of();
    }

    /** The index up to which no follower needs entries from this server. */
    long replicatedIndex() {
        return Long.MAX_VALUE;
    }

    /** Lowers a compaction index to keep the entries that this role still needs. */
    long compactableTo(long index) {
        return index;
    }

    /** Handles a message that has passed the term rules of {@link RaftCore}. The most frequent kinds come first. */
    final void onMessage(Message message) {
        assert message.to().equals(core.self()) && !message.from().equals(core.self()) : "misdelivered: " + message;

        switch (message) {
            case AppendEntries request -> onAppendEntries(request);
            case AppendEntriesAccepted reply -> onAppendEntriesAccepted(reply);
            case Heartbeat request -> onHeartbeat(request);
            case HeartbeatReply reply -> onHeartbeatReply(reply);
            case ReadRequest request -> onReadRequest(request);
            case ReadReply reply -> onReadReply(reply);
            case AppendEntriesRejected reply -> onAppendEntriesRejected(reply);
            case PreVote request -> onPreVote(request);
            case PreVoteReply reply -> onPreVoteReply(reply);
            case RequestVote request -> onRequestVote(request);
            case RequestVoteReply reply -> onRequestVoteReply(reply);
            case InstallSnapshot request -> onInstallSnapshot(request);
            case InstallSnapshotReply reply -> onInstallSnapshotReply(reply);
            case TimeoutNow request -> onTimeoutNow(request);
            case RepairRequest request -> onRepairRequest(request);
            case RepairReply reply -> onRepairReply(reply);
            case RemovalInquiry request -> onRemovalInquiry(request);
            case RemovalReply _, HistoryMessage _, NodeMessage _ ->
                throw new AssertionError("not a message for the core: " + message);
        }
    }

    abstract void onAppendEntries(AppendEntries request);

    abstract void onHeartbeat(Heartbeat request);

    abstract void onInstallSnapshot(InstallSnapshot request);

    /**
     * Replies whether this server would vote for the sender in the sender's next term. It refuses while it hears from a
     * leader: the sender is then partitioned, removed or slow, and an election would be disruptive (section 9.6). It
     * also refuses while its log is under repair, or its vote waits for a slow disk. If the sender is not a member, the reply
     * reports its removal. That alone is no reason to refuse, because the local membership may be outdated.
     */
    void onPreVote(PreVote request) {
        boolean granted = request.term() >= core.currentTerm()
                && wouldVoteFor(request.last())
                && !core.electionTimer().isVotingSlowly();
        core.send(new PreVoteReply(
                core.currentTerm(), core.self(), request.from(), request.term(), granted, removedAt(request.from())));
    }

    private boolean wouldVoteFor(LogPosition last) {
        return last.isAtLeastAsUpToDateAs(log.last())
                && !log.isUnderRepair()
                && !hasLiveLeader()
                && !core.electionTimer().isBoundByLease();
    }

    /** Any role replies, whatever its term. */
    final void onRemovalInquiry(RemovalInquiry request) {
        boolean wouldVote = wouldVoteFor(LogPosition.ZERO);
        core.send(new RemovalReply(
                core.currentTerm(),
                core.self(),
                request.from(),
                request.nonce(),
                wouldVote,
                removedAt(request.from())));
    }

    /**
     * "If votedFor is null or candidateId, and candidate's log is at least as up-to-date as receiver's log, grant vote"
     * (figure 3.1). Candidates and leaders have voted for themselves.
     */
    void onRequestVote(RequestVote request) {
        assert request.term() == core.currentTerm() : "the core drops or adopts any other term";

        boolean voteAvailable = core.votedFor().map(request.from()::equals).orElse(true);
        boolean protectsLeader = core.electionTimer().isBoundByLease() && !request.isRequested();
        boolean granted = voteAvailable
                && !protectsLeader
                && !log.isUnderRepair()
                && request.last().isAtLeastAsUpToDateAs(log.last());
        if (granted) {
            boolean isFirstRequest = core.votedFor().isEmpty();
            core.vote(request.from());
            if (isFirstRequest) { // copies of a dead candidate's request must not prevent the next election
                onVoteGranted();
            }
        }
        core.send(new RequestVoteReply(
                core.currentTerm(), core.self(), request.from(), granted, core.storeId(), removedAt(request.from())));
    }

    /**
     * "If a server receives a RequestVote request within the minimum election timeout of hearing from a current leader,
     * it does not update its term or grant its vote" (section 4.2.3), except in a leadership transfer. A removed server
     * still gets a reply that reports its removal, or it would campaign forever.
     */
    private boolean ignores(RequestVote request) {
        boolean protectsLeader = (core.settings().checkQuorum() && hasLiveLeader())
                || core.electionTimer().isBoundByLease();
        boolean ignored = protectsLeader && !request.isRequested();
        long removedAt = ignored ? removedAt(request.from()) : 0;
        if (removedAt > 0) {
            core.send(new RequestVoteReply(
                    core.currentTerm(), core.self(), request.from(), /* granted= */ false, core.storeId(), removedAt));
        }
        return ignored;
    }

    /**
     * Whether to drop a message with a higher term instead of adopting the term. Replies are dropped if their sender is
     * in neither the current nor the committed membership: a removed server may have raised its term alone while the
     * leader still replicates to it. Leaders and candidates need not be members (section 4.2.2).
     */
    final boolean ignores(Message message) {
        return switch (message) {
            case RequestVote request -> ignores(request);
            case HeartbeatReply _,
                    AppendEntriesAccepted _,
                    AppendEntriesRejected _,
                    InstallSnapshotReply _,
                    RequestVoteReply _,
                    PreVoteReply _,
                    ReadRequest _ ->
                !log.membership().contains(message.from())
                        && !log.membershipAsOf(log.commitIndex()).membership().contains(message.from());
            default -> false;
        };
    }

    /** The index of the committed membership if it omits {@code sender}; otherwise 0. */
    private long removedAt(NodeId sender) {
        MembershipHistory.IndexedMembership committed = log.membershipAsOf(log.commitIndex());
        return committed.membership().contains(sender) ? 0 : committed.index();
    }

    /** Granting a vote resets the election timer, as a message from the leader does (figure 3.1). */
    void onVoteGranted() {}

    void onPreVoteReply(PreVoteReply reply) {}

    void onRequestVoteReply(RequestVoteReply reply) {}

    void onAppendEntriesAccepted(AppendEntriesAccepted reply) {}

    void onAppendEntriesRejected(AppendEntriesRejected reply) {}

    void onHeartbeatReply(HeartbeatReply reply) {}

    void onReadRequest(ReadRequest request) {}

    void onReadReply(ReadReply reply) {}

    void onRepairRequest(RepairRequest request) {}

    void onRepairReply(RepairReply reply) {}

    void onInstallSnapshotReply(InstallSnapshotReply reply) {}

    void onTimeoutNow(TimeoutNow request) {}
}
