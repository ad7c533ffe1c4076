package io.balsa.raft.testkit.oracle;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Ready;
import io.balsa.raft.message.AppendEntries;
import io.balsa.raft.message.Heartbeat;
import io.balsa.raft.message.InstallSnapshot;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.PreVote;
import io.balsa.raft.message.PreVoteReply;
import io.balsa.raft.message.RequestVote;
import io.balsa.raft.message.RequestVoteReply;
import io.balsa.raft.message.TimeoutNow;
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
    private record Grantable(NodeId asker, long term) {}

    private static final int REMEMBERED = 64;
    private static final int MOST_WAITS = 3; // extra election timeouts, one for each voter with a higher priority

    private final ServerView view;
    private final NodeId self;
    private final Limits limits;
    private final ElectionEligibility eligibility;
    private final List<Grantable> grantable = new ArrayList<>();
    private @Nullable Membership ranked; // for which prioritiesAbove was computed
    private int prioritiesAbove;
    private boolean timeIsKnown;
    private long nowNanos;
    private long heardNanos; // the last contact with a leader
    private boolean leaderGone; // the leader was reported gone since that contact
    private long latestDeadlineNanos; // the latest time at which a follower's election timer may expire
    private long longestWait; // before the last step
    private @Nullable Message stepped; // the last message stepped, not yet checked
    private boolean timePassed; // whether the last input was TimePassed
    private RaftRole roleBefore = RaftRole.FOLLOWER;
    private long termBefore;
    private boolean mustKeepTerm;
    private boolean mustRefuse;
    private boolean mustBegin;

    ElectionRules(ServerView view, Limits limits) {
        this.view = view;
        self = view.id;
        this.limits = limits;
        eligibility = new ElectionEligibility(view, limits);
    }

    /** Called before each step, when the previous step is complete. */
    void onStep(RaftCore core, Input input) {
        checkLastStep(core);
        longestWait = longestWait(core);
        if (input instanceof Input.TimePassed time) {
            if (!timeIsKnown) {
                latestDeadlineNanos = core.nextDeadlineNanos();
                eligibility.begin(time.nowNanos(), Math.min(time.nowNanos(), latestDeadlineNanos - longestWait));
            }
            timeIsKnown = true;
            nowNanos = time.nowNanos();
        } else if (input instanceof Input.Received received && timeIsKnown) {
            receive(core, received.message());
        } else if (input instanceof Input.PeerGone gone && core.leader().equals(Optional.of(gone.peer()))) {
            leaderGone = true;
        } else if (input instanceof Input.Resumed resumed) {
            core.leader().map(leader -> resumed.silentNanos().get(leader)).ifPresent(this::onHostContact);
        } else if (input instanceof Input.HostContact contact && core.leader().equals(Optional.of(contact.peer()))) {
            onHostContact(nowNanos - contact.nanos());
        }
        eligibility.onStep(core, input);
        timePassed = input instanceof Input.TimePassed;
        roleBefore = core.role();
        termBefore = core.currentTerm();
    }

    /** After quiescence and under a backlog, a follower's timer runs from the last contact with its leader's host. */
    private void onHostContact(long silentNanos) {
        long postponed = Math.max(0, nowNanos - silentNanos - heardNanos);
        heardNanos += postponed;
        latestDeadlineNanos += postponed;
    }

    /** Checks a Ready. */
    void onReady(Ready ready) {
        eligibility.onReady(ready);
    }

    /** A follower's timer runs for at most twice the election timeout, plus one timeout for each higher priority. */
    @SuppressWarnings("ReferenceEquality") // an equal membership is only evaluated again
    private long longestWait(RaftCore core) {
        if (ranked != core.membership()) {
            ranked = core.membership();
            prioritiesAbove = ranked.prioritiesAbove(self, MOST_WAITS);
        }
        return limits.timeout() * (2 + prioritiesAbove);
    }

    private void receive(RaftCore core, Message message) {
        stepped = message;
        boolean ofLeader =
                message instanceof AppendEntries || message instanceof Heartbeat || message instanceof InstallSnapshot;
        if (ofLeader && message.term() >= core.currentTerm()) {
            heardNanos = nowNanos;
            leaderGone = false;
            latestDeadlineNanos = nowNanos + longestWait;
            eligibility.heardLeader();
        } else if (message instanceof PreVote question) {
            if (hasAll(core, question.last())
                    && !eligibility.isUnderRepair(core)
                    && !hearsLeader(core)
                    && !eligibility.isBound(core)) {
                grantable.add(new Grantable(question.from(), question.term()));
                if (grantable.size() > REMEMBERED) {
                    grantable.remove(0);
                }
            }
        } else if (message instanceof RequestVote request && !request.transfer()) {
            boolean bound = eligibility.isBound(core);
            mustKeepTerm =
                    request.term() > core.currentTerm() && (bound || (limits.checkQuorum() && hearsLeader(core)));
            mustRefuse = bound && !core.votedFor().equals(Optional.of(request.from()));
        } else if (message instanceof TimeoutNow) {
            mustBegin = core.role() == RaftRole.FOLLOWER
                    && message.term() == core.currentTerm()
                    && core.leader().equals(Optional.of(message.from()))
                    && eligibility.mayTakeOver(core);
        }
    }

    private static boolean hasAll(RaftCore core, LogPosition asker) {
        return asker.isAtLeastAsUpToDateAs(new LogPosition(core.lastIndex(), core.termAt(core.lastIndex())));
    }

    private boolean hearsLeader(RaftCore core) {
        Optional<NodeId> leader = core.leader();
        return leader.isPresent()
                && (leader.get().equals(self) || (!leaderGone && nowNanos - heardNanos < limits.timeout()));
    }

    /** Checks the outcome of the last step. */
    void checkLastStep(RaftCore core) {
        Message message = stepped;
        stepped = null;
        checkTerm(core, message);
        checkTransfer(core, message);
        checkLeadership(core);
        boolean followed = roleBefore == RaftRole.FOLLOWER;
        boolean granted = message instanceof RequestVote
                && core.currentTerm() == message.term()
                && core.votedFor().equals(Optional.of(message.from()));
        if (granted && mustRefuse) {
            throw new Violation("R3", self + " is bound by its leader's lease and votes for " + message);
        }
        mustRefuse = false;
        long latest = nowNanos + Math.max(longestWait, longestWait(core));
        if (!followed) {
            latestDeadlineNanos = latest;
        } else if (granted && latest - latestDeadlineNanos > 0) {
            // A repeated request is refused if the log has grown since. The timer then keeps its
            // deadline, which may date from when more voters had a higher priority.
            latestDeadlineNanos = latest;
        } else if (timePassed
                && (!eligibility.mustCampaign(core) || core.awaitsElectionTurn())
                && latest - latestDeadlineNanos > 0) {
            latestDeadlineNanos = latest; // its wait may have expired, and it keeps waiting
        }
        if (core.role() == RaftRole.FOLLOWER
                && timeIsKnown
                && view.commitIndexAtRequest.isEmpty()
                && !core.isQuiescent()) {
            checkTimer(core, message, granted);
        }
    }

    private void checkTerm(RaftCore core, @Nullable Message message) {
        if (mustKeepTerm && core.currentTerm() != termBefore) {
            throw new Violation("L4", self + " has a live leader but lets " + message + " move it to another term");
        }
        mustKeepTerm = false;
        boolean isOld = message != null && message.term() < termBefore;
        boolean ofAnyTerm = message instanceof PreVote || message instanceof PreVoteReply;
        boolean givesUp = message instanceof RequestVoteReply reply // it has been removed, whatever the term
                && reply.removedAt() > 0
                && roleBefore == RaftRole.CANDIDATE;
        if (isOld && !ofAnyTerm && !givesUp && core.role() != roleBefore) {
            throw new Violation(
                    "S1", self + " in term " + termBefore + " is " + core.role() + " because of " + message);
        }
    }

    /** The target of a transfer must campaign at once, without a pre-vote. */
    private void checkTransfer(RaftCore core, @Nullable Message message) {
        boolean hasBegun = core.role() == RaftRole.CANDIDATE && core.currentTerm() == termBefore + 1;
        if (mustBegin && !hasBegun) {
            throw new Violation("L2", self + " is asked to lead, " + message + ", and is " + core.role());
        }
        mustBegin = false;
    }

    /**
     * A leader steps down only on seeing a later term, on committing its own removal or demotion, or when a timer finds
     * its quorum lost or its disk stalled (L5). With a stalled disk it must step down (L6).
     */
    private void checkLeadership(RaftCore core) {
        if (roleBefore != RaftRole.LEADER || core.currentTerm() != termBefore) {
            return;
        }
        boolean isOut = !core.membership().isVoter(self) && core.membershipIndex() <= core.commitIndex();
        if (core.role() != RaftRole.LEADER && !timePassed && !isOut) {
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
        boolean isTimer = !eligibility.hasDeadlineAt(deadline);
        if (granted && core.currentTerm() > termBefore && isTimer && deadline - nowNanos < limits.timeout()) {
            throw new Violation("L1", self + " does not reset its election timer after granting a vote, " + message);
        }
    }

    /** Checks a message that is about to be sent. */
    void onSent(Message message) {
        if (message instanceof PreVoteReply reply
                && reply.granted()
                && !grantable.contains(new Grantable(reply.to(), reply.requestTerm()))) {
            throw new Violation("L4", reply + ", though it has a leader or a more up-to-date log and must refuse");
        }
    }
}
