package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import java.util.List;
import java.util.Optional;

/** The base of both campaigning roles. It counts votes, and steps down when it hears from a leader of its term. */
abstract sealed class Campaigner extends Role permits PreCandidate, Candidate {

    private final Ballot ballot;
    private long deadlineNanos;

    Campaigner(RaftCore core) {
        super(core);
        ballot = new Ballot(core.needsEveryVoter());
        core.electionTimer().onCampaign();
        deadlineNanos = core.electionTimer().drawDeadline();
    }

    /** Sends this role's vote request to another voter. */
    abstract void requestVote(NodeId voter);

    /** Called when a quorum has granted the request. */
    abstract void onWon();

    /** Called when so many voters have refused that no quorum is possible. */
    abstract void onLost();

    @Override
    Optional<NodeId> leader() {
        return Optional.empty();
    }

    @Override
    boolean hasLiveLeader() {
        return false;
    }

    @Override
    long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    void begin() {
        requestVotes();
    }

    private void requestVotes() {
        for (NodeId member : log.membership().members().keySet()) {
            if (log.membership().isVoter(member) && !member.equals(core.self()) && !ballot.hasGranted(member)) {
                requestVote(member);
            }
        }
    }

    /** Counts a dead voter as having refused, to detect a split vote early. If its vote arrives later, it counts. */
    void countAsRefusal(NodeId voter) {
        ballot.count(voter, /* granted= */ false);
    }

    /** Whether this election {@linkplain ElectionTimer#needsEveryVoter needs every voter}. */
    boolean isUnanimous() {
        return ballot.isUnanimous();
    }

    void count(NodeId voter, boolean granted) {
        ballot.count(voter, granted);
        if (isUnanimous()) {
            core.electionTimer().onReply(voter);
        }
        if (ballot.isWon(log.membership())) {
            onWon();
        } else if (ballot.isLost(log.membership())) {
            core.electionTimer().onFailed(List.of());
            onLost();
        }
    }

    /** Whether this server runs on a host, and the sender is a voter with the same term and log. */
    boolean isHostedRival(PreVote request) {
        return core.settings().options().hosted()
                && request.term() == core.currentTerm()
                && request.last().equals(log.last())
                && log.membership().isVoter(request.from());
    }

    void refuse(PreVote request) {
        core.send(new PreVoteReply(
                core.currentTerm(), core.self(), request.from(), request.term(), /* granted= */ false));
    }

    /** "Each candidate will time out and start a new election" if votes are split (section 3.4). */
    @Override
    void onTimePassed() {
        if (core.nowNanos() - deadlineNanos >= 0) {
            core.electionTimer().onFailed(ballot.missing(log.membership(), core.self()));
            if (extendsElection()) {
                resetDeadline();
                requestVotes();
            } else if (core.electionTimer().mayCampaign()) {
                core.electionTimer().campaign();
            } else {
                core.becomeFollower(null);
            }
        }
    }

    /** Called when the timer expires. Returns whether to keep the votes so far, and ask the other voters again. */
    boolean extendsElection() {
        return false;
    }

    void expireDeadline() {
        deadlineNanos = core.nowNanos();
    }

    void resetDeadline() {
        deadlineNanos = core.electionTimer().drawDeadline();
    }

    /** "If AppendEntries RPC received from new leader: convert to follower" (figure 3.1). */
    @Override
    void onAppendEntries(AppendEntries request) {
        core.becomeFollower(request.from());
        core.currentRole().onAppendEntries(request);
    }

    @Override
    void onInstallSnapshot(InstallSnapshot request) {
        core.becomeFollower(request.from());
        core.currentRole().onInstallSnapshot(request);
    }

    @Override
    void onHeartbeat(Heartbeat request) {
        core.becomeFollower(request.from());
        core.currentRole().onHeartbeat(request);
    }
}
