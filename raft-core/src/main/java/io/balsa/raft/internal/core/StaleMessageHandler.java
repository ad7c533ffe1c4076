package io.balsa.raft.internal.core;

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

/**
 * Handles messages from earlier terms. "If a server receives a request with a stale term number, it rejects the
 * request" (section 3.3), so that the sender learns the term. Stale replies are dropped. The roles handle pre-votes.
 *
 * <p>A rejection carries the current term, and its receiver may be that term's leader or candidate by now. So it must
 * not look like a reply to a current request: it names no heartbeat round, log index or snapshot. For the same reason a
 * stale RequestVote gets a PreVoteReply for the old term, which counts in no election.
 */
final class StaleMessageHandler {

    private final RaftCore core;

    StaleMessageHandler(RaftCore core) {
        this.core = core;
    }

    void handle(Message message) {
        switch (message) {
            case RequestVote request -> onRequestVote(request);
            case AppendEntries request -> onAppendEntries(request);
            case Heartbeat request -> onHeartbeat(request);
            case InstallSnapshot request -> onInstallSnapshot(request);
            case InstallSnapshotReply _,
                    AppendEntriesAccepted _,
                    AppendEntriesRejected _,
                    HeartbeatReply _,
                    RepairRequest _,
                    RepairReply _ -> {}
            // The leader that requested the transfer has been deposed.
            case TimeoutNow _ -> {}
            case RemovalInquiry _ -> throw new AssertionError("a removal inquiry is never stale");
            case RemovalReply _, HistoryMessage _, NodeMessage _ ->
                throw new AssertionError("not a message for the core: " + message);
            case PreVote _ -> throw new AssertionError("a pre-vote is never stale");
            case PreVoteReply _ -> throw new AssertionError("a pre-vote's reply is never stale");
            case RequestVoteReply reply -> onRequestVoteReply(reply);
            // The sender's read fails when it learns the new term.
            case ReadRequest _ -> {}
            // The index is still valid, but the read failed when the term changed.
            case ReadReply _ -> {}
        }
    }

    private void onRequestVote(RequestVote request) {
        core.send(new PreVoteReply(
                core.currentTerm(), core.self(), request.from(), request.term(), /* granted= */ false));
    }

    private void onAppendEntries(AppendEntries request) {
        core.send(new AppendEntriesRejected(
                core.currentTerm(), core.self(), request.from(), AppendEntriesRejected.STALE_TERM, LogPosition.ZERO));
    }

    private void onHeartbeat(Heartbeat request) {
        core.send(new HeartbeatReply(
                core.currentTerm(), core.self(), request.from(), HeartbeatReply.STALE_TERM, core.storeId(), 0));
    }

    private void onInstallSnapshot(InstallSnapshot request) {
        core.send(new InstallSnapshotReply(
                core.currentTerm(), core.self(), request.from(), InstallSnapshotReply.STALE_TERM, 0));
    }

    /** The vote is stale, but the reply may still report that this candidate was removed. */
    private void onRequestVoteReply(RequestVoteReply reply) {
        if (core.role() == RaftRole.CANDIDATE && core.electionTimer().provesVoterRemoval(reply.removedAt())) {
            core.electionTimer().onRemoved();
        }
    }
}
