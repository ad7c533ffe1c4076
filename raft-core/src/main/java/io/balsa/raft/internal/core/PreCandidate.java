package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import java.util.Comparator;

/**
 * The role that tests whether an election could be won, without changing any state: "a candidate only increments its
 * term if it first learns from a majority of the cluster that they would be willing to grant the candidate their votes"
 * (section 9.6).
 *
 * <p>On a host, a pre-candidate that needs every voter is <em>patient</em> (ADR 296). It keeps its grants when its timer expires, because
 * late replies would rarely all fall into one ballot. It also refuses lower-ranked rivals, because any second candidate fails the election.
 */
final class PreCandidate extends Campaigner {

    private final long patientUntilNanos;

    /** A server that already reports a missing voter is not patient, so that it campaigns only in its turns and lets its rivals try. */
    PreCandidate(RaftCore core) {
        super(core);
        CoreOptions options = core.settings().options();
        boolean patient =
                options.hosted() && isUnanimous() && core.missingVoters().isEmpty();
        patientUntilNanos = core.nowNanos() + (patient ? options.voteWaitNanos() : 0);
    }

    @Override
    RaftRole kind() {
        return RaftRole.PRE_CANDIDATE;
    }

    /** A pre-vote needs no persistence, so this server counts its own at once. That alone may be a majority. */
    @Override
    void begin() {
        super.begin();
        count(core.self(), /* granted= */ true);
    }

    @Override
    void requestVote(NodeId voter) {
        core.send(new PreVote(core.currentTerm(), core.self(), voter, log.last()));
    }

    /**
     * A reply to an earlier pre-vote of the same term looks like a current reply, so it counts too. That is safe,
     * because a pre-vote promises nothing. A late grant starts an election that voters with a live leader ignore, and
     * late refusals cost an election timeout.
     */
    @Override
    void onPreVoteReply(PreVoteReply reply) {
        if (core.electionTimer().provesVoterRemoval(reply.removedAt())) {
            core.electionTimer().onRemoved();
        } else if (reply.requestTerm() == core.currentTerm()) { // ignore replies from earlier terms
            count(reply.from(), reply.granted());
        }
    }

    /**
     * Two pre-candidates whose requests cross would grant each other's pre-vote, and then split the vote. With
     * thousands of groups on a host, that happens in some of them at every failover. So on a host, the lower-ranked
     * pre-candidate withdraws (ADR 76).
     */
    @Override
    void onPreVote(PreVote request) {
        if (isHostedRival(request) && ranksBelow(request.from())) {
            super.onPreVote(request);
            core.becomeFollower(null);
        } else if (isHostedRival(request) && isPatient()) {
            refuse(request);
            requestVote(request.from()); // its replica may have been created after the last request
        } else {
            super.onPreVote(request);
        }
    }

    /** Ranks by priority, and then by store id. Store ids are random, so the winners are spread across the hosts. */
    private boolean ranksBelow(NodeId rival) {
        Membership membership = log.membership();
        return Comparator.comparingInt(membership::priorityOf)
                        .thenComparingLong(membership::storeOf)
                        .thenComparingLong(NodeId::value)
                        .compare(core.self(), rival)
                < 0;
    }

    @Override
    boolean extendsElection() {
        return isPatient() && core.electionTimer().mayCampaign();
    }

    private boolean isPatient() {
        return core.nowNanos() - patientUntilNanos < 0;
    }

    @Override
    void onWon() {
        core.becomeCandidate(RequestVote.Cause.TIMEOUT);
    }

    @Override
    void onLost() {
        core.becomeFollower(null);
    }

    @Override
    void onVoteGranted() {
        core.becomeFollower(null);
    }
}
