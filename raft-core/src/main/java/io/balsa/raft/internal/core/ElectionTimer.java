package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.identity.VoterIdentities;
import io.balsa.raft.internal.core.message.RequestVote;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether and when this server may campaign, and when a lease forbids it to vote. {@link VoterIdentities} has the rules for lost disks.
 *
 * <p>A server with reason to believe that there is no leader <em>expedites</em> its campaign: it sends pre-votes after
 * short random pauses, until its regular election timeout is reached (ADR 33). On a multi-group host, a server
 * campaigns only while the host grants it a <em>turn</em>, which limits the number of concurrent elections.
 */
final class ElectionTimer {

    private static final int MAX_PRIORITY_DELAYS = 3; // see drawDeadline
    private static final int CROWDED_DOUBLINGS = 2; // on a crowded host, pauses are doubled at least this often
    private static final int MAX_PRE_VOTES = 16; // per election timeout, while expedited
    private static final int MAX_DOUBLINGS = 4; // the longest pause is an election timeout
    private static final int SLOW_VOTE_DIVISOR = 8; // a vote is slow after this fraction of an election timeout

    private static final int FULL_DISK_WAIT_TIMEOUTS = 2; // lets a node with free space win first
    private static final int FULL_DISK_BACKOFF_TIMEOUTS = 16; // gives the other nodes time to lead instead
    private static final int YIELD_TIMEOUTS = 6; // at least three elections without this server

    private final RaftCore core;
    private final RaftLog log;
    private long leaderContactNanos; // in any term; a start counts, as a heartbeat may have just preceded it
    private long backoffUntilNanos; // applies only while the disk is full
    private long yieldsUntilNanos;
    private boolean removed; // a peer has reported that this server is no longer a member
    private boolean hasTurn; // the host allows this server to start elections
    private boolean awaitsTurn;
    private boolean hasCampaigned; // has campaigned since it last heard from a leader
    private int defeats; // elections lost since it last heard from a leader
    private boolean expedited;
    private long regularDeadlineNanos;
    private @Nullable NodeId deadLeader; // reported dead, and not heard from since
    private List<NodeId> missingVoters = List.of();
    private final VoterIdentities seats;

    private @Nullable Membership cachedMembership; // priorityDelays was computed from it
    private int priorityDelays;

    ElectionTimer(RaftCore core) {
        this.core = core;
        this.log = core.log();
        seats = new VoterIdentities(core, core.isMarked());
        yieldsUntilNanos = core.nowNanos();
        backoffUntilNanos = core.nowNanos();
        leaderContactNanos = core.nowNanos();
    }

    VoterIdentities seats() {
        return seats;
    }

    /** Called on each message from the leader of the current term. */
    void onLeaderContact() {
        leaderContactNanos = core.nowNanos();
        yieldsUntilNanos = core.nowNanos();
        removed = false;
        hasCampaigned = false;
        defeats = 0;
        expedited = false;
        awaitsTurn = false;
        deadLeader = null;
        missingVoters = List.of();
    }

    /** Records the voters whose replies a failed election needed and did not get in time; none if it was refused. */
    void onFailed(List<NodeId> missing) {
        missingVoters = missing;
    }

    /** Stops reporting a voter as missing. */
    void onReply(NodeId voter) {
        if (missingVoters.contains(voter)) {
            missingVoters =
                    missingVoters.stream().filter(id -> !id.equals(voter)).toList();
        }
    }

    List<NodeId> missingVoters() {
        return missingVoters;
    }

    /** Records that the transport has reported the leader's process as dead. */
    void onLeaderDead(NodeId leader) {
        deadLeader = leader;
    }

    /**
     * Returns and forgets the leader that was reported dead. It may restart, so only one election assumes that it will
     * not vote.
     */
    Optional<NodeId> takeDeadLeader() {
        Optional<NodeId> dead = Optional.ofNullable(deadLeader);
        deadLeader = null;
        return dead;
    }

    /** Records that a campaign has started. Later campaigns no longer wait for voters with a higher priority. */
    void onCampaign() {
        hasCampaigned = true;
    }

    /**
     * Whether this server should stop campaigning. A peer has reported that the membership committed at this index
     * omits this server. The report is outdated if this server knows a later membership. Its latest membership counts
     * only if it is a voter there. Otherwise its last committed membership counts, because the latest may never commit.
     */
    boolean provesVoterRemoval(long membershipIndex) {
        boolean isVoterNow = log.membership().isVoter(core.self());
        long minIndex =
                isVoterNow ? log.membershipIndex() : committedMembership().index();
        return membershipIndex > 0 && membershipIndex >= minIndex;
    }

    /**
     * Whether this voter or learner was removed. A peer has reported that the membership committed at this index omits
     * this server. If the index is above that of this server's last committed membership, the server was removed: any
     * uncommitted membership in its log has been superseded or overwritten. If the two indexes are equal, the server
     * was removed unless an uncommitted membership adds it again.
     */
    boolean provesRemoval(long membershipIndex) {
        long committedIndex = committedMembership().index();
        return membershipIndex > committedIndex
                || (membershipIndex == committedIndex
                        && committedIndex > 0
                        && !log.membership().contains(core.self()));
    }

    /**
     * Steps down because a peer has reported this server's removal. It does not campaign again until a leader contacts
     * it.
     */
    void onRemoved() {
        removed = true;
        missingVoters = List.of();
        core.becomeFollower(null);
    }

    /**
     * Whether this server needs the vote of every voter, because its log is empty or ends with a forced membership (ADR 226). Such a
     * log cannot tell a voter that has never run from one that has lost its disk. Nodes 1 and 2 commit a write that node 3 lacks, and
     * node 2 is wiped. A majority of nodes 2 and 3 would lose the write, but node 1 refuses its vote.
     *
     * <p>A forced membership names only the forced store. A leader's memberships name a quorum's stores, or none before store ids.
     */
    boolean needsEveryVoter() {
        if (log.lastIndex() == 0) {
            return core.isMarked();
        }
        Membership membership = log.membership();
        return membership.members().keySet().stream().anyMatch(id -> membership.storeOf(id) != 0)
                && log.membershipIndex() > 0
                && !Quorum.reached(membership, id -> membership.storeOf(id) != 0);
    }

    /** Whether this server can win an election alone. */
    boolean isOnlyVoter() {
        Membership membership = log.membership();
        return !membership.isJoint() && membership.voters().size() == 1 && membership.isVoter(core.self());
    }

    /** How long this server withholds its vote after hearing from a leader; 0 if leases are off. */
    long leasePromiseNanos() {
        return core.settings().options().leaseNanos() > 0 ? core.settings().electionTimeoutNanos() : 0;
    }

    /**
     * Whether a leader may still hold a lease that relies on this server's reply (section 6.4.1). This applies even if
     * this server is now the only voter, because the leader that appended that membership may still be serving reads.
     */
    boolean isBoundByLease() {
        return core.nowNanos() - leaderContactNanos < leasePromiseNanos() && !log.neverHadAnotherVoter(core.self());
    }

    /**
     * Whether this server may campaign. With a full disk it campaigns only as a last resort, because as the leader it
     * could still serve reads.
     */
    boolean mayCampaign() {
        return isEligible()
                && !removed
                && !isBoundByLease()
                && !isVotingSlowly()
                && core.nowNanos() - yieldsUntilNanos >= 0
                && (!core.disk().isFull() || mayLeadWhileFull());
    }

    /**
     * Whether a slow disk is still writing this server's term or vote. The current election is then undecided, so the server neither
     * starts the next one nor grants a pre-vote for it (ADR 124).
     */
    boolean isVotingSlowly() {
        long slowNanos = core.settings().electionTimeoutNanos() / SLOW_VOTE_DIVISOR;
        return awaitsSlowVotes() && core.disk().hardStateWaitNanos(core.nowNanos()) > slowNanos;
    }

    private boolean awaitsSlowVotes() {
        return core.settings().options().voteWaitNanos() > 0;
    }

    /** Whether neither this term nor the previous one is known to have a leader. Every leader appends an entry of its term. */
    boolean isProtracted() {
        return core.leader().isEmpty() && core.currentTerm() - log.last().term() >= 2;
    }

    /** A node with a full disk waits longer, so that a node with free space usually wins first (ADR 84). */
    private boolean mayLeadWhileFull() {
        long waitNanos = FULL_DISK_WAIT_TIMEOUTS * core.settings().electionTimeoutNanos();
        return isOnlyVoter()
                || (core.nowNanos() - leaderContactNanos >= waitNanos && core.nowNanos() - backoffUntilNanos >= 0);
    }

    /** Delays the next campaign, because this node could not commit as the leader while its disk was full. */
    void backOff() {
        backoffUntilNanos =
                core.nowNanos() + FULL_DISK_BACKOFF_TIMEOUTS * core.settings().electionTimeoutNanos();
    }

    /** Lets the other voters elect a leader first. This server's entries did not reach them, so its longer log would win again. */
    void yieldToOthers() {
        yieldsUntilNanos = core.nowNanos() + YIELD_TIMEOUTS * core.settings().electionTimeoutNanos();
    }

    /**
     * "A server that is not part of its own latest configuration should still start new elections, as it might still be
     * needed until the C_new entry is committed" (section 4.2.2): it may hold the only copy of that entry. Changes are
     * made one at a time, so only the latest membership can be uncommitted. The previous one is therefore known to be
     * committed, even after a restart has reset the commit index.
     */
    boolean isVoter() {
        return log.membership().isVoter(core.self())
                || committedMembership().membership().isVoter(core.self());
    }

    private MembershipHistory.IndexedMembership committedMembership() {
        return log.membershipAsOf(Math.max(log.commitIndex(), log.membershipIndex() - 1));
    }

    /** Whether this server may accept a leadership transfer, which releases it from the leader's lease. */
    boolean mayAcceptTransfer() {
        return isEligible() && !core.disk().isFull();
    }

    /** Whether this server, whose log is empty, may start the election that an operator has asked for. */
    boolean mayBootstrapOnRequest() {
        return seats.mayCampaign(/* mayStartLog= */ true)
                && !core.isWitness()
                && isFit()
                && !core.disk().isFull();
    }

    /** Whether this server is a fit voter that may continue its log or, if that is empty, start one. */
    private boolean isEligible() {
        return seats.mayCampaign(core.bootstrapsAutomatically()) && isFit();
    }

    /** The store that the log names for a voter, in the membership that makes this server a voter; 0 if there is none. */
    long namedStore(NodeId voter) {
        if (log.membership().isVoter(core.self())) {
            return log.membership().isVoter(voter) ? log.storeOf(voter) : 0;
        }
        MembershipHistory.IndexedMembership committed = committedMembership();
        return committed.membership().isVoter(voter)
                ? log.storeIn(committed.membership(), committed.index(), voter)
                : 0;
    }

    /** Whether this server has a complete and uncontradicted log, and a responsive disk. */
    private boolean isFit() {
        return !log.isUnderRepair() && !core.isContradicted() && !core.disk().isSlow(core.nowNanos());
    }

    /**
     * "If a follower receives no communication over a period of time …, it begins an election" (section 3.4), directly
     * or after a pre-vote. An expedited campaign always uses a pre-vote, because the leader may be alive. So does one
     * after repeated failures, because a slow vote may be on its way. So does one that needs every voter, so that the terms
     * stay as they are while a voter is down.
     */
    void campaign() {
        if (needsTurn()) {
            expedited = false;
            awaitsTurn = true;
            core.becomeFollower(null);
            return;
        }
        boolean maySpoilVote = awaitsSlowVotes() && isProtracted();
        if ((maySpoilVote || core.settings().preVote() || isExpedited() || needsEveryVoter()) && !isOnlyVoter()) {
            core.become(new PreCandidate(core));
        } else {
            core.becomeCandidate(RequestVote.Cause.TIMEOUT);
        }
    }

    /**
     * Brings the next pre-vote forward because there seems to be no leader. The pre-vote is repeated after short pauses
     * until the regular deadline, when normal timing resumes.
     *
     * @param deadlineNanos the regular election deadline
     * @return the time of the next pre-vote
     */
    long expedite(long deadlineNanos) {
        // The deadline may have passed while the replica was quiescent. Do not replace it with a later one.
        if (!isEligible() || isOnlyVoter() || core.nowNanos() - deadlineNanos >= 0) {
            return deadlineNanos;
        }
        expedited = true;
        regularDeadlineNanos = deadlineNanos;
        return drawDeadline();
    }

    /** Forgets the elections that were lost or timed out. */
    void onElected() {
        defeats = 0;
        missingVoters = List.of();
    }

    /**
     * Schedules a quick retry after a lost election, which may have been a split vote. If another server did win, the
     * pre-vote does not disturb it. The pause doubles with each defeat, so that candidates on a slow network stop
     * colliding.
     *
     * @return the time of the next pre-vote
     */
    long deadlineAfterDefeat() {
        defeats = Math.min(defeats + 1, MAX_DOUBLINGS);
        return expedite(drawDeadline());
    }

    /**
     * Asks for a turn if only that is missing for a campaign, and returns whether it did. The pause comes with the turn. A new group
     * pauses before it asks too, because its other replicas may not exist yet.
     */
    boolean queueForTurn() {
        boolean queues = needsTurn() && log.lastIndex() > 0 && mayCampaign();
        awaitsTurn |= queues;
        return queues;
    }

    private boolean needsTurn() {
        return core.settings().options().hosted() && !hasTurn && !isOnlyVoter();
    }

    boolean awaitsTurn() {
        return awaitsTurn;
    }

    /**
     * Grants or withdraws the turn. A waiting campaign starts after a short random pause, because several hosts may
     * grant turns at the same moment.
     */
    void setTurn(boolean granted) {
        hasTurn = granted;
        if (hasTurn && awaitsTurn) {
            awaitsTurn = false;
            core.currentRole().onStarted();
        }
    }

    boolean isExpedited() {
        return expedited && core.nowNanos() - regularDeadlineNanos < 0;
    }

    /**
     * The regular election deadline: the one saved when the campaign was expedited, or else {@code deadlineNanos}. The
     * saved one is capped, because it may include a delay for a preferred voter that has since been removed.
     */
    long regularDeadline(long deadlineNanos) {
        if (!isExpedited()) {
            return deadlineNanos;
        }
        long maxWaitNanos = core.settings().electionTimeoutNanos() * (2 + priorityDelays());
        return core.nowNanos() + Math.min(regularDeadlineNanos - core.nowNanos(), maxWaitNanos);
    }

    /** Cancels an expedited or queued campaign, to await the outcome of an election that is under way. */
    void cancelPendingCampaign() {
        awaitsTurn = false;
        expedited = false;
    }

    /**
     * "Election timeouts are chosen randomly from a fixed interval" (section 3.4), here from T to 2T. Each higher
     * priority among the voters adds another T, up to three. That delay applies only to the first campaign after a
     * leader is lost: otherwise preferred voters that keep campaigning but cannot win would starve this one.
     */
    long drawDeadline() {
        long timeout = core.settings().electionTimeoutNanos();
        int delays = hasCampaigned ? 0 : priorityDelays();
        if (isExpedited()) {
            // The first pre-vote is delayed by one pause for each higher priority, and a repeated one by a single
            // pause. The pauses are longer on a crowded host, where replies are slow.
            int pauses = hasCampaigned ? 1 : delays;
            int doublings = core.isCrowded() && pauses > 0 ? Math.max(defeats, CROWDED_DOUBLINGS) : defeats;
            return drawPause((timeout / MAX_PRE_VOTES) << doublings, pauses);
        }
        return core.nowNanos() + timeout * (1 + delays) + core.random().nextLong(timeout);
    }

    /**
     * Draws a short random pause, so that expedited pre-votes rarely collide. The pause starts when the lease promise,
     * if any, has expired.
     */
    private long drawPause(long pauseNanos, int delays) {
        long fromNanos = isBoundByLease() ? leaderContactNanos + leasePromiseNanos() : core.nowNanos();
        long deadlineNanos = fromNanos + pauseNanos * delays + core.random().nextLong(pauseNanos);
        return deadlineNanos - regularDeadlineNanos < 0 ? deadlineNanos : regularDeadlineNanos;
    }

    /** A witness waits one turn more, so that a full replica usually wins. Cached, because every message from the leader draws a deadline. */
    @SuppressWarnings("ReferenceEquality") // an unchanged membership is the same object
    private int priorityDelays() {
        if (cachedMembership != log.membership()) {
            cachedMembership = log.membership();
            priorityDelays = cachedMembership.prioritiesAbove(core.self(), MAX_PRIORITY_DELAYS);
        }
        return priorityDelays + (core.isWitness() ? 1 : 0);
    }
}
