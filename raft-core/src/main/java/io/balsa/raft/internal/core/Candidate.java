package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The role that requests votes in its own term (section 3.4). */
final class Candidate extends Campaigner {

    private final RequestVote.Cause cause;
    private final long ownVoteReadyNumber; // the Ready that persists the candidate's own vote
    private final VoteWait wait;
    private final Map<NodeId, Long> voterStores = new TreeMap<>(); // only in a unanimous election
    private boolean ownVoteDurable;

    Candidate(RaftCore core, RequestVote.Cause cause) {
        super(core);
        this.cause = cause;
        ownVoteReadyNumber = core.nextReadyNumber();
        wait = new VoteWait(core);
    }

    @Override
    RaftRole kind() {
        return RaftRole.CANDIDATE;
    }

    @Override
    void begin() {
        super.begin();
        core.electionTimer().takeDeadLeader().ifPresent(this::countAsRefusal);
    }

    @Override
    void requestVote(NodeId voter) {
        core.send(new RequestVote(core.currentTerm(), core.self(), voter, log.last(), cause));
    }

    /** The candidate's own vote counts only once it is durable, like any other (section 3.8). */
    @Override
    void onPersisted(long number) {
        if (number >= ownVoteReadyNumber) {
            ownVoteDurable = true;
            count(core.self(), /* granted= */ true);
        }
    }

    /**
     * Restarts the timer if the rival's log is more up-to-date, so that the rival starts the next term first and can
     * get this server's vote (ADR 76).
     */
    @Override
    void onRequestVote(RequestVote request) {
        super.onRequestVote(request);
        wait.onRival();
        if (!log.last().isAtLeastAsUpToDateAs(request.last())) {
            resetDeadline();
        }
    }

    /** The voters of a slow unanimous election time out before it ends. Their pre-votes must not start the next term (ADR 296). */
    @Override
    void onPreVote(PreVote request) {
        wait.onPreVote(request.from());
        if (isUnanimous() && isHostedRival(request) && wait.isWorthwhile()) {
            refuse(request);
        } else {
            super.onPreVote(request);
        }
    }

    @Override
    void onRequestVoteReply(RequestVoteReply reply) {
        assert reply.term() == core.currentTerm() : "the core drops or adopts any other term";

        if (!reply.granted()) {
            wait.onRefusal(reply.from());
            if (wait.isOverdue()) {
                expireDeadline();
            }
        }
        if (core.electionTimer().provesVoterRemoval(reply.removedAt())) {
            core.electionTimer().onRemoved();
        } else if (core.seats().counts(reply)) {
            if (reply.granted() && isUnanimous()) {
                voterStores.put(reply.from(), reply.storeId());
            }
            count(reply.from(), reply.granted());
        }
    }

    @Override
    boolean extendsElection() {
        return wait.extend();
    }

    @Override
    void onWon() {
        assert core.votedFor().equals(Optional.of(core.self())) : "a candidate has voted for itself";

        core.electionTimer().onElected();
        core.become(new Leader(core, voterStores));
    }

    /**
     * Either another candidate won and will send a heartbeat soon, or the vote was split and a retry is due (ADR 33).
     */
    @Override
    void onLost() {
        core.become(new Follower(core, null, core.electionTimer().deadlineAfterDefeat()));
    }

    /**
     * Vote requests leave only after the candidate's own vote is durable. Until then the candidate does not start
     * another term, which would only add writes to a slow disk.
     */
    @Override
    void onTimePassed() {
        if (ownVoteDurable || core.nowNanos() - deadlineNanos() < 0) {
            super.onTimePassed();
        } else {
            resetDeadline();
        }
    }
}
