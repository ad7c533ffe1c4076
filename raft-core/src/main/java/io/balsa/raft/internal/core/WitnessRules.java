package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.shared.support.WitnessStores;
import io.balsa.raft.storage.SnapshotInfo;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Predicate;

/**
 * A leader's rules for the memberships of a group with a witness (ADR 206). They keep one invariant: every quorum has a voter that can
 * supply each committed entry. A witness cannot supply the entries that it has dropped or skipped, so the full voters that hold those
 * entries must meet every quorum. A group without a witness passes every rule.
 */
final class WitnessRules {

    /** A change holds commits back for at most an election timeout divided by this. */
    private static final int HOLD_DIVISOR = 2;

    private final RaftCore core;
    private final RaftLog log;
    private final Leader leader;
    private long releasedIndex; // no leader has let a witness drop an entry after this index
    private boolean holding;
    private long holdEndNanos;

    WitnessRules(RaftCore core, Leader leader) {
        this.core = core;
        this.log = core.log();
        this.leader = leader;
        releasedIndex = log.lastIndex();
    }

    /** Records a floor that this leader gives to a witness. */
    void onReleased(long index) {
        releasedIndex = Math.max(releasedIndex, index);
    }

    /** The log decides. For a member whose store the log does not name, the member's replies decide. */
    boolean isWitness(NodeId id) {
        if (id.equals(core.self())) {
            return core.isWitness();
        }
        return WitnessStores.isWitness(knownStore(id));
    }

    /** A follower's store; 0 if the log names none and the follower has not replied. */
    private long knownStore(NodeId id) {
        long recorded = log.storeOf(id);
        Progress follower = leader.follower(id);
        return recorded != 0 || follower == null ? recorded : follower.storeId();
    }

    boolean hasWitness(Membership membership) {
        for (NodeId id : membership.voters()) {
            if (isWitness(id)) {
                return true;
            }
        }
        return membership.isJoint() && membership.outgoingVoters().stream().anyMatch(this::isWitness);
    }

    private List<NodeId> witnessesOf(Membership membership) {
        return membership.voters().stream().filter(this::isWitness).toList();
    }

    // --- which memberships are allowed ---

    /** Refuses a target with a second witness or without a full voter. Only a demotion may leave a single full voter beside a witness. */
    void check(Membership target) throws ChangedMembership.Refused {
        Membership before = log.membership();
        if (!hasWitness(target) || target.voters().equals(before.voters())) {
            return;
        }
        List<NodeId> witnesses = witnessesOf(target);
        String witness = "node " + witnesses.get(0).value();
        if (addsSecondWitness(target)) {
            throw new ChangedMembership.Refused(
                    ChangeRefusal.TOO_MANY_MEMBERS,
                    witness + " and node " + witnesses.get(1).value()
                            + " are both witnesses, and a group can have only one; replace the old witness in one change");
        }
        int full = target.voters().size() - witnesses.size();
        if (full == 0) {
            throw new ChangedMembership.Refused(
                    ChangeRefusal.LAST_VOTER,
                    "no full voter would remain: " + witness + " is a witness, which has no state");
        }
        if (full == 1 && !hasWitness(before)) {
            throw new ChangedMembership.Refused(
                    ChangeRefusal.LAST_VOTER,
                    witness + " is a witness, which needs two full voters beside it; add those first");
        }
        List<NodeId> fullBefore =
                before.voters().stream().filter(id -> !isWitness(id)).toList();
        if (full == 1 && fullBefore.size() > 1 && !fullBefore.stream().allMatch(target::contains)) {
            throw new ChangedMembership.Refused(
                    ChangeRefusal.LAST_VOTER,
                    "only one voter would have the state, because " + witness
                            + " is a witness; replace the full voter instead or, to accept a single copy, demote it first");
        }
    }

    private boolean addsSecondWitness(Membership target) {
        List<NodeId> witnesses = witnessesOf(target);
        return witnesses.size() > 1 && !log.membership().voters().containsAll(witnesses);
    }

    /** Whether the leader may return the vote to a member that had lost its disk. The member may have come back as a witness. */
    boolean allowsPromotion(Membership target) {
        return !addsSecondWitness(target) && keepsCopies(target);
    }

    /**
     * A witness that must lose its vote, because another voter is a witness too. No change leads there, but two initial members can both
     * start as witnesses. The witness that the log has named first keeps its vote, unless only the other one gives the leader a quorum.
     */
    Optional<NodeId> surplusWitness() {
        List<NodeId> witnesses = hasWitness(log.membership()) ? witnessesOf(log.membership()) : List.of();
        return witnesses.size() < 2
                ? Optional.empty()
                : witnesses.stream()
                        .filter(id -> !id.equals(core.self()) && hasQuorumWithout(id))
                        .max(Comparator.comparing((NodeId id) -> log.storeOf(id) == 0)
                                .thenComparing(Comparator.naturalOrder()));
    }

    /** A demotion that leaves no working majority could never commit, and would stop a group that has a quorum. */
    private boolean hasQuorumWithout(NodeId demoted) {
        SortedSet<NodeId> voters = log.membership().voters();
        long replying =
                voters.stream().filter(id -> !id.equals(demoted) && replies(id)).count();
        return 2 * replying > voters.size() - 1;
    }

    private boolean replies(NodeId id) {
        Progress follower = leader.follower(id);
        return follower == null
                ? id.equals(core.self())
                : follower.confirmedRound() > 0
                        && core.nowNanos() - follower.lastHeardNanos()
                                < core.settings().electionTimeoutNanos();
    }

    // --- when a membership may be appended ---

    /**
     * Whether the target's full voters hold what its witness cannot supply. Later entries commit under the target, so they need no check.
     * A witness that lacks a committed entry may still skip it by a snapshot, so every committed entry counts then.
     */
    boolean keepsCopies(Membership target) {
        if (!hasWitness(target) || target.voters().equals(log.membership().voters())) {
            return true;
        }
        boolean addsWitness = !log.membership().voters().containsAll(witnessesOf(target));
        if (addsWitness && target.voters().stream().anyMatch(id -> !id.equals(core.self()) && knownStore(id) == 0)) {
            return false; // a voter that has never replied may be a witness too
        }
        long committed = log.commitIndex();
        long dropped =
                Math.max(releasedIndex, log.snapshot().map(SnapshotInfo::index).orElse(0L));
        boolean witnessHasAll = witnessesOf(target).stream().allMatch(id -> storedIndex(id) >= committed);
        long index = witnessHasAll ? Math.min(dropped, committed) : committed;
        return fullVotersMeetEveryQuorum(target, id -> storedIndex(id) >= index);
    }

    long storedIndex(NodeId id) {
        Progress follower = leader.follower(id);
        if (follower == null) {
            return id.equals(core.self()) ? log.durableIndex() : 0;
        }
        return follower.hasLostStore() ? 0 : follower.matchIndex();
    }

    private boolean fullVotersMeetEveryQuorum(Membership target, Predicate<NodeId> holds) {
        return Quorum.impossible(target, id -> !isWitness(id) && holds.test(id));
    }

    /**
     * Stops the commit index briefly, if the target's full voters trail it only a little. Under steady load, voters that are further away
     * than the one that leaves would otherwise never reach it. Returns whether a hold has begun.
     */
    boolean holdCommitsFor(Membership target) {
        if (holding || !fullVotersMeetEveryQuorum(target, id -> id.equals(core.self()) || leader.hasCaughtUp(id))) {
            return false;
        }
        holding = true;
        holdEndNanos = core.nowNanos() + core.settings().electionTimeoutNanos() / HOLD_DIVISOR;
        return true;
    }

    boolean holdsCommits() {
        return holding;
    }

    /** The acknowledgements of the appended membership will advance the commit index. */
    void onMembershipAppended() {
        holding = false;
    }

    /** Ends a hold whose time is up, and returns whether it did. */
    boolean endOverdueHold() {
        boolean overdue = holding && core.nowNanos() - holdEndNanos >= 0;
        holding &= !overdue;
        return overdue;
    }
}
