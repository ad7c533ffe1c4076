package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks one incarnation of a server against the rules that keep elections from being disruptive or endless. A cluster
 * that breaks them elects slowly or deposes healthy leaders, but does elect eventually, so a time limit alone would
 * rarely catch it.
 *
 * <p>The rules are those of figure 3.1 (the election timer), sections 4.2.3 and 9.6 (ignoring disruptive candidates),
 * section 3.10 (campaigning at once on a transfer) and section 6.4.1 (leases).
 */
final class ElectionRules {

    /** A pre-vote that may be granted. */
    private record GrantablePreVote(NodeId candidate, long term) {}

    private static final int MAX_GRANTABLE = 64;
    private static final int MAX_EXTRA_TIMEOUTS =
            3; // extra election timeouts, one for each voter with a higher priority

    private final ServerView view;
    private final NodeId self;
    private final TimeLimits limits;
    private final ElectionEligibility eligibility;
    private final LeaderMessages leaderMessages = new LeaderMessages();
    private final List<GrantablePreVote> grantable = new ArrayList<>();
    private @Nullable Membership rankedMembership; // the membership for which prioritiesAbove was computed
    private int prioritiesAbove;
    private boolean timeIsKnown;
    private long nowNanos;
    private long leaderContactNanos; // the last contact with a leader
    private boolean leaderGone; // the leader was reported gone since that contact
    private long latestDeadlineNanos; // the latest time at which a follower's election timer may expire
    private long maxWaitNanos; // the longest election timer allowed when the last step began
    private @Nullable Message uncheckedMessage; // the last message stepped, not yet checked
    private boolean timePassed; // whether the last input was TimePassed
    private RaftRole roleBefore = RaftRole.FOLLOWER;
    private long termBefore;
    private Optional<NodeId> voteBefore = Optional.empty();
    private boolean mustKeepTerm;
    private boolean mustRefuseVote;
    private boolean mustCampaign;

    ElectionRules(ServerView view, TimeLimits limits) {
        this.view = view;
        self = view.id;
        this.limits = limits;
        eligibility = new ElectionEligibility(view, limits);
    }

    /** Called before each step, when the previous step is complete. */
    void onStep(RaftCore core, Input input) {
        checkLastStep(core);
        maxWaitNanos = maxWaitNanos(core);
        switch (input) {
            case Input.TimePassed time -> {
                if (!timeIsKnown) {
                    latestDeadlineNanos = core.nextDeadlineNanos();
                    // The core may have started before this first input, but at most one full timer before its
                    // deadline.
                    long earliestStartNanos = Math.min(time.nowNanos(), latestDeadlineNanos - maxWaitNanos);
                    eligibility.onStart(time.nowNanos(), earliestStartNanos);
                }
                timeIsKnown = true;
                nowNanos = time.nowNanos();
            }
            case Input.Received received when timeIsKnown -> receive(core, received.message());
            case Input.PeerGone gone when core.leader().equals(Optional.of(gone.peer())) -> leaderGone = true;
            case Input.Resumed resumed ->
                core.leader().map(leader -> resumed.silentNanos().get(leader)).ifPresent(this::onHostContact);
            case Input.HostContact contact
            when core.leader().equals(Optional.of(contact.peer())) -> onHostContact(nowNanos - contact.nanos());
            default -> {}
        }
        eligibility.onStep(core, input);
        timePassed = input instanceof Input.TimePassed;
        roleBefore = core.role();
        termBefore = core.currentTerm();
        voteBefore = core.votedFor();
    }

    /**
     * Postpones the latest deadline. A follower's timer runs from the last contact with its leader's host in two cases:
     * after the group was idle, and while the follower's host is overloaded.
     */
    private void onHostContact(long silentNanos) {
        leaderMessages.onHostContact(nowNanos - silentNanos);
        long postponed = Math.max(0, nowNanos - silentNanos - leaderContactNanos);
        leaderContactNanos += postponed;
        latestDeadlineNanos += postponed;
    }

    void onReady(Ready ready) {
        eligibility.onReady(ready);
    }

    /**
     * A follower's timer runs for at most twice the election timeout, plus one timeout for each higher election
     * priority among the voters, and one on a witness.
     */
    @SuppressWarnings("ReferenceEquality") // a cache miss only costs a recomputation
    private long maxWaitNanos(RaftCore core) {
        if (rankedMembership != core.membership()) {
            rankedMembership = core.membership();
            prioritiesAbove = rankedMembership.prioritiesAbove(self, MAX_EXTRA_TIMEOUTS);
        }
        return limits.timeoutNanos() * (2 + prioritiesAbove + (view.store().isWitness ? 1 : 0));
    }

    private void receive(RaftCore core, Message message) {
        uncheckedMessage = message;
        boolean isFromLeader =
                message instanceof AppendEntries || message instanceof Heartbeat || message instanceof InstallSnapshot;
        if (isFromLeader && message.term() >= core.currentTerm()) {
            if (leaderMessages.arrivesOutdated(message, nowNanos, limits.timeoutNanos())) {
                return;
            }
            leaderContactNanos = nowNanos;
            leaderGone = false;
            latestDeadlineNanos = nowNanos + maxWaitNanos;
            eligibility.onLeaderContact();
        } else if (message instanceof PreVote preVote) {
            if (isUpToDate(core, preVote.last())
                    && !eligibility.isUnderRepair(core)
                    && !hasLiveLeader(core)
                    && !eligibility.isVotingSlowly()
                    && !eligibility.isBoundByLease(core)) {
                grantable.add(new GrantablePreVote(preVote.from(), preVote.term()));
                if (grantable.size() > MAX_GRANTABLE) {
                    grantable.removeFirst();
                }
            }
        } else if (message instanceof RequestVote request && !request.isRequested()) {
            boolean bound = eligibility.isBoundByLease(core);
            mustKeepTerm =
                    request.term() > core.currentTerm() && (bound || (limits.checkQuorum() && hasLiveLeader(core)));
            mustRefuseVote = bound && !core.votedFor().equals(Optional.of(request.from()));
        } else if (message instanceof TimeoutNow) {
            mustCampaign = core.role() == RaftRole.FOLLOWER
                    && message.term() == core.currentTerm()
                    && core.leader().equals(Optional.of(message.from()))
                    && eligibility.mayAcceptTransfer(core);
        }
    }

    private static boolean isUpToDate(RaftCore core, LogPosition candidateLast) {
        return candidateLast.isAtLeastAsUpToDateAs(new LogPosition(core.lastIndex(), core.termAt(core.lastIndex())));
    }

    private boolean hasLiveLeader(RaftCore core) {
        Optional<NodeId> leader = core.leader();
        return leader.isPresent()
                && (leader.get().equals(self)
                        || (!leaderGone && nowNanos - leaderContactNanos < limits.timeoutNanos()));
    }

    /** Checks the outcome of the last step. */
    void checkLastStep(RaftCore core) {
        Message message = uncheckedMessage;
        uncheckedMessage = null;
        checkTerm(core, message);
        checkTransfer(core, message);
        checkLeadership(core);
        boolean wasFollower = roleBefore == RaftRole.FOLLOWER;
        boolean granted = message instanceof RequestVote
                && core.currentTerm() == message.term()
                && core.votedFor().equals(Optional.of(message.from()));
        if (granted && message instanceof RequestVote request) {
            checkVote(core, request);
        }
        mustRefuseVote = false;
        long latest = nowNanos + Math.max(maxWaitNanos, maxWaitNanos(core));
        if (!wasFollower) {
            latestDeadlineNanos = latest;
        } else if (granted && latest - latestDeadlineNanos > 0) {
            // Only ever postpone the limit. The core refuses a repeated request if its log has grown since the vote,
            // and then keeps a deadline that may date from a time when more voters had a higher priority.
            latestDeadlineNanos = latest;
        } else if (timePassed
                && (!eligibility.mustCampaign(core) || core.awaitsElectionTurn())
                && latest - latestDeadlineNanos > 0) {
            latestDeadlineNanos = latest; // it must not campaign yet, so an expired timer is restarted
        }
        boolean hasPendingReads = !view.commitIndexAtRequest.isEmpty(); // their deadlines would hide the election timer
        if (core.role() == RaftRole.FOLLOWER && timeIsKnown && !hasPendingReads && !core.isQuiescent()) {
            checkTimer(core, message, granted);
        }
    }

    private void checkVote(RaftCore core, RequestVote request) {
        if (mustRefuseVote) {
            throw new Violation("R3", self + " is bound by its leader's lease and votes for " + request);
        }
        boolean isNewVote = core.currentTerm() > termBefore || !core.votedFor().equals(voteBefore);
        if (isNewVote && !isUpToDate(core, request.last())) {
            throw new Violation("S4", self + " has a more up-to-date log but votes for " + request);
        }
    }

    private void checkTerm(RaftCore core, @Nullable Message message) {
        if (mustKeepTerm && core.currentTerm() != termBefore) {
            throw new Violation("L4", self + " has a live leader but lets " + message + " move it to another term");
        }
        mustKeepTerm = false;
        boolean isStale = message != null && message.term() < termBefore;
        boolean isPreVoteMessage = message instanceof PreVote || message instanceof PreVoteReply;
        boolean isRemovalNotice = message instanceof RequestVoteReply reply // a removal notice counts in any term
                && reply.removedAt() > 0
                && roleBefore == RaftRole.CANDIDATE;
        if (isStale && !isPreVoteMessage && !isRemovalNotice && core.role() != roleBefore) {
            throw new Violation(
                    "S1", self + " in term " + termBefore + " is " + core.role() + " because of " + message);
        }
    }

    /** The target of a transfer must campaign at once, without a pre-vote. */
    private void checkTransfer(RaftCore core, @Nullable Message message) {
        boolean isCampaigning = core.role() == RaftRole.CANDIDATE && core.currentTerm() == termBefore + 1;
        if (mustCampaign && !isCampaigning) {
            throw new Violation("L2", self + " received " + message + " and must campaign, but is " + core.role());
        }
        mustCampaign = false;
    }

    /**
     * A leader may step down only for a reason (L5): it sees a later term, commits its own removal or demotion, loses
     * contact with its quorum, or has a stalled disk. With a stalled disk it must step down (L6).
     */
    private void checkLeadership(RaftCore core) {
        if (roleBefore != RaftRole.LEADER || core.currentTerm() != termBefore) {
            return;
        }
        boolean isNoLongerVoter = !core.membership().isVoter(self) && core.membershipIndex() <= core.commitIndex();
        if (core.role() != RaftRole.LEADER && !timePassed && !isNoLongerVoter) {
            throw new Violation("L5", self + " steps down in term " + termBefore + " without a reason");
        }
        if (core.role() == RaftRole.LEADER
                && timePassed
                && eligibility.hasSlowDisk()
                && !ElectionEligibility.isOnlyVoter(core)) {
            throw new Violation("L6", self + " remains leader although its disk has stalled");
        }
    }

    private void checkTimer(RaftCore core, @Nullable Message message, boolean granted) {
        long deadline = core.nextDeadlineNanos();
        if (deadline - latestDeadlineNanos > 0) {
            throw new Violation(
                    "L1", self + " resets its election timer without hearing a leader, because of " + message);
        }
        boolean isElectionTimer = !eligibility.hasOtherDeadlineAt(deadline);
        if (granted
                && core.currentTerm() > termBefore
                && isElectionTimer
                && deadline - nowNanos < limits.timeoutNanos()) {
            throw new Violation("L1", self + " does not reset its election timer after granting a vote, " + message);
        }
    }

    /** Checks a message that is about to be sent. */
    void onSent(Message message) {
        if (message instanceof PreVoteReply reply
                && reply.granted()
                && !grantable.contains(new GrantablePreVote(reply.to(), reply.requestTerm()))) {
            throw new Violation(
                    "L4", reply + ", though it has a leader, a slow vote or a more up-to-date log and must refuse");
        }
    }
}
