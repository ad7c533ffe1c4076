package io.balsa.raft.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.Optional;

/** Whether and when this server may ask for an election, and when it must not vote in that of another. */
final class Candidacy {

    private static final int MOST_WAITS = 3;
    private static final int CROWDED_DOUBLINGS = 2;
    private static final int MOST_QUESTIONS = 16; // in an election timeout, by who is in a hurry
    private static final int MOST_DOUBLINGS = 4; // of the pause between them: then it is an election timeout

    private static final int FULL_DISK_WAIT = 2; // election timeouts in which a node with free space can win first
    private static final int FULL_DISK_BACKOFF = 16; // election timeouts in which the other nodes can try

    private final RaftCore core;
    private final RaftLog log;
    private long heardLeaderNanos; // of any term; at first, when it started, as it may have heard one before that
    private long backoffUntilNanos; // applies only while the disk is full
    private boolean removed;
    private boolean hasTurn; // granted by the host, to start elections
    private boolean awaitsTurn;
    private boolean hasTried; // to be elected, since it heard a leader
    private int defeats; // in elections, since it heard a leader
    private boolean hurries; // to ask if it could be elected
    private long hurriesUntilNanos;
    private Optional<NodeId> goneLeader = Optional.empty(); // which has not been heard since

    Candidacy(RaftCore core) {
        this.core = core;
        this.log = core.log();
        backoffUntilNanos = core.nowNanos();
        heardLeaderNanos = core.nowNanos();
    }

    /** A leader of the current term was heard. */
    void heardLeader() {
        heardLeaderNanos = core.nowNanos();
        removed = false;
        hasTried = false;
        defeats = 0;
        hurries = false;
        awaitsTurn = false;
        goneLeader = Optional.empty();
    }

    /** The leader's process is no more, as far as this server can tell. */
    void leaderIsGone(NodeId leader) {
        goneLeader = Optional.of(leader);
    }

    /** Who need not be waited for in the next election; in those after it, it may be back. */
    Optional<NodeId> takeGoneLeader() {
        Optional<NodeId> gone = goneLeader;
        goneLeader = Optional.empty();
        return gone;
    }

    /** It asks for votes: whoever should rather lead has had the time to. */
    void tries() {
        hasTried = true;
    }

    /**
     * Whether a committed membership that stands there, and lacks this server, is news: it is unless a later one has given this
     * server the vote that it counts on. Later ones that lack it, too, say nothing against it, and may never be committed.
     */
    boolean isRemovedBy(long membershipIndex) {
        boolean votesByLatest = log.membership().isVoter(core.self());
        long votesSince =
                votesByLatest ? log.membershipIndex() : committedMembership().index();
        return membershipIndex > 0 && membershipIndex >= votesSince;
    }

    /**
     * Whether a peer's committed membership at this index, which lacks this server, supersedes all that this server knows, in any
     * role. Only the latest membership in a log can be uncommitted. If it follows the peer's, it may add this server again; if
     * the peer's lies between it and the one before, it belongs to a log that was overwritten.
     */
    boolean isObsoleteBy(long membershipIndex) {
        long known = committedMembership().index();
        return membershipIndex > known
                || (membershipIndex == known && known > 0 && !log.membership().contains(core.self()));
    }

    /** Another server knows a membership that has removed this server: it asks no more until a leader speaks to it. */
    void removed() {
        removed = true;
        core.becomeFollower(null);
    }

    /** Whether an election needs nobody else. */
    boolean isOnlyVoter() {
        Membership membership = log.membership();
        return !membership.isJoint() && membership.voters().size() == 1 && membership.isVoter(core.self());
    }

    /** For how long this server, if it keeps to leases, votes for nobody after it has heard a leader; 0 if it does not. */
    long leaseBoundNanos() {
        return core.settings().options().leaseNanos() > 0 ? core.settings().electionTimeoutNanos() : 0;
    }

    /**
     * Where leases are given: whether a leader may still read on the strength of this server's answer (section 6.4.1). It is
     * not enough to be the only voter now: the leader that has appended that may still lead, and read.
     */
    boolean isBoundByLease() {
        return core.nowNanos() - heardLeaderNanos < leaseBoundNanos() && !log.neverHadAnotherVoter(core.self());
    }

    /** Whether an election could lead to anything. With a full disk it leads to reads, if nobody else can do better. */
    boolean isOpen() {
        return isFit() && !removed && !isBoundByLease() && (!core.disk().isFull() || mayLeadWhileFull());
    }

    /** A node with a full disk campaigns last (ADR 84). */
    private boolean mayLeadWhileFull() {
        long waitNanos = FULL_DISK_WAIT * core.settings().electionTimeoutNanos();
        return isOnlyVoter()
                || (core.nowNanos() - heardLeaderNanos >= waitNanos && core.nowNanos() - backoffUntilNanos >= 0);
    }

    /** This node led with a full disk and could not commit, so another one should try. */
    void backOff() {
        backoffUntilNanos =
                core.nowNanos() + FULL_DISK_BACKOFF * core.settings().electionTimeoutNanos();
    }

    /**
     * "A server that is not part of its own latest configuration should still start new elections, as it might still be
     * needed until the C_new entry is committed" (section 4.2.2): it may be the only one that has it. Only the latest
     * membership in a log may not be committed, as there is one change at a time; so the one before it is what counts then,
     * also for who was started again and does not know yet what is committed.
     */
    private boolean isVoter() {
        return log.membership().isVoter(core.self())
                || committedMembership().membership().isVoter(core.self());
    }

    private MembershipHistory.Row committedMembership() {
        return log.membershipAsOf(Math.max(log.commitIndex(), log.membershipIndex() - 1));
    }

    /** Whether the leader may let this server take over: it is no longer bound to the leader then. */
    boolean isOpenToTransfer() {
        return isFit() && !core.disk().isFull();
    }

    /** Whether it has a vote that is worth something, a log that speaks for it, and a disk that answers. */
    private boolean isFit() {
        return isVoter() && !isForgetful() && !log.isMending() && !core.disk().isSlow(core.nowNanos());
    }

    /** Whether the cluster knows that this server once had another store, and so has forgotten what it voted (ADR 0025). */
    private boolean isForgetful() {
        long known = log.membership().storeOf(core.self());
        return known != 0 && core.storeId() != 0 && known != core.storeId();
    }

    /**
     * "If a follower receives no communication over a period of time …, it begins an election" (section 3.4): at once, or
     * when it has asked whether it could win. Who is in a hurry always asks, as a leader may well be there.
     */
    void campaign() {
        if (core.settings().options().hosted() && !hasTurn && !isOnlyVoter()) {
            hurries = false;
            awaitsTurn = true;
            core.becomeFollower(null);
            return;
        }
        if ((core.settings().preVote() || isInHurry()) && !isOnlyVoter()) {
            core.become(new PreCandidate(core));
        } else {
            core.becomeCandidate(false);
        }
    }

    /**
     * For all that this server knows, nobody leads: it asks soon, and again after a while if not enough others agree yet. From
     * when it would have begun an election anyway, all goes on as usual.
     *
     * @param deadlineNanos when that is
     * @return when it asks
     */
    long hurry(long deadlineNanos) {
        // A replica that has just resumed may be overdue, and must not draw a whole new timeout.
        if (!isFit() || isOnlyVoter() || core.nowNanos() - deadlineNanos >= 0) {
            return deadlineNanos;
        }
        hurries = true;
        hurriesUntilNanos = deadlineNanos;
        return drawDeadline();
    }

    /** It leads, and hears no other leader that would end its row of defeats. */
    void won() {
        defeats = 0;
    }

    /**
     * A majority has refused it their votes. Perhaps they gave them to nobody who has won; whoever asks by PreVote disturbs no
     * leader, if there is one now. After each defeat the pause is twice as long, so that those who ask at the same time again
     * and again, because messages take long, do so ever less.
     *
     * @return when it asks
     */
    long deadlineAfterDefeat() {
        defeats = Math.min(defeats + 1, MOST_DOUBLINGS);
        return hurry(drawDeadline());
    }

    boolean awaitsTurn() {
        return awaitsTurn;
    }

    /** A turn begins like a start, with a short random pause: several hosts may grant theirs at the same moment. */
    void allow(boolean now) {
        hasTurn = now;
        if (hasTurn && awaitsTurn) {
            awaitsTurn = false;
            core.currentRole().onStarted();
        }
    }

    boolean isInHurry() {
        return hurries && core.nowNanos() - hurriesUntilNanos < 0;
    }

    /** When it would begin an election if it were in no hurry, but waited until {@code deadlineNanos} otherwise. */
    long unhurried(long deadlineNanos) {
        return isInHurry() ? hurriesUntilNanos : deadlineNanos;
    }

    /** Waits for what becomes of an election. */
    void calmDown() {
        awaitsTurn = false;
        hurries = false;
    }

    /**
     * "Election timeouts are chosen randomly from a fixed interval" (section 3.4): from T up to 2 T; with priorities, a T
     * later for each higher one among the voters, three at most. Once only after a leader is lost: should those others not
     * be able to win, and shout all the same, then whoever waited longer than they do each time would never have its turn.
     */
    long drawDeadline() {
        long timeout = core.settings().electionTimeoutNanos();
        int waits = hasTried ? 0 : log.membership().prioritiesAbove(core.self(), MOST_WAITS);
        if (isInHurry()) {
            // A crowded host replies late, so a repeated request waits longer, as does a lower priority.
            int pauses = hasTried ? 1 : waits;
            int doublings = core.isCrowded() && pauses > 0 ? Math.max(defeats, CROWDED_DOUBLINGS) : defeats;
            return drawPause((timeout / MOST_QUESTIONS) << doublings, pauses);
        }
        return core.nowNanos() + timeout * (1 + waits) + core.random().nextLong(timeout);
    }

    /** Short, and random, so that two who are in a hurry seldom ask at the same time. Who is bound by a lease asks after that. */
    private long drawPause(long pauseNanos, int waits) {
        long fromNanos = isBoundByLease() ? heardLeaderNanos + leaseBoundNanos() : core.nowNanos();
        long deadlineNanos = fromNanos + pauseNanos * waits + core.random().nextLong(pauseNanos);
        return deadlineNanos - hurriesUntilNanos < 0 ? deadlineNanos : hurriesUntilNanos;
    }
}
