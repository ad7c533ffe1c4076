package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A membership change that a leader has accepted. While its new voters catch up, other changes may be made first. */
final class PendingChange {

    final Input.ChangeRequested input;
    long deadlineNanos;

    /** The new voters. Until they have caught up, the leader does not append the change or report it as in effect. */
    final SortedSet<NodeId> awaited = new TreeSet<>();

    /** Whether the change has appended a membership, and so can no longer be reported as having had no effect. */
    boolean appended;

    /** Whether the change has {@linkplain WitnessRules#holdCommitsFor held commits back}, which it may do only once. */
    boolean hasHeldCommits;

    /** The heartbeat round that confirms that the change is already in effect; 0 until that is needed. */
    long confirmingRound;

    /** The heartbeat round of the quorum check that is under way; 0 if there is none. */
    long checkRound;

    long checkDeadlineNanos;

    /**
     * The result to report, saved when the change was first found to be in effect. It does not include other changes
     * that commit while the confirming round is under way.
     */
    CoreEvent.@Nullable ChangeDone foundInEffect;

    private final Membership original; // the membership when the change was accepted
    private final Membership requested;
    private Membership target;
    private long targetBasisIndex; // the index of the membership that the target was computed from

    /** The leader's log must already list the new voters as learners. */
    PendingChange(Input.ChangeRequested input, RaftLog log, Membership requested, long deadlineNanos) {
        this.input = input;
        this.deadlineNanos = deadlineNanos;
        this.requested = requested;
        original = log.membership();
        target = requested;
        targetBasisIndex = log.membershipIndex();
    }

    /**
     * The result of applying the change to the current membership.
     *
     * @throws ChangedMembership.Refused if a change that overtook this one rules it out
     */
    Membership target(RaftLog log) throws ChangedMembership.Refused {
        if (targetBasisIndex != log.membershipIndex()) {
            if (input.change().expectedIndex().isPresent()) {
                ChangedMembership.requireSameExceptStores(original, log.membership());
            }
            List<MembershipChange.Step> steps =
                    foundInEffect == null ? input.change().steps() : List.of();
            target = ChangedMembership.rebased(original, requested, awaited, steps, log.membership());
            targetBasisIndex = log.membershipIndex();
        }
        return target;
    }

    /** The check gets its full time, even if little of the catch-up time is left. */
    void startQuorumCheck(long round, long endNanos) {
        checkRound = round;
        checkDeadlineNanos = endNanos;
        deadlineNanos = endNanos - deadlineNanos > 0 ? endNanos : deadlineNanos;
    }

    boolean addsServer() {
        return input.change().steps().stream().anyMatch(MembershipChange.Add.class::isInstance);
    }

    boolean isCheckingQuorum() {
        return checkRound != 0;
    }

    boolean isRepeatedBy(MembershipChange later) {
        return input.change().steps().equals(later.steps());
    }

    /**
     * Whether a later change conflicts with this one over a server that both name. A corrected request must cancel the
     * original: otherwise "replace A by X" and "replace B by X" would remove two voters.
     */
    boolean isContradictedBy(MembershipChange later, Membership inEffect) {
        List<MembershipChange.Step> own = input.change().steps();
        if (isRepeatedBy(later)) {
            return false;
        }
        boolean adds = later.steps().stream().anyMatch(MembershipChange.Add.class::isInstance);
        return later.steps().stream()
                .filter(step -> adds || !own.contains(step))
                .filter(step -> !changesOnlyPriority(step, inEffect))
                .anyMatch(step -> own.stream().anyMatch(mine -> serverOf(mine).equals(serverOf(step))));
    }

    private static boolean changesOnlyPriority(MembershipChange.Step step, Membership inEffect) {
        return step instanceof MembershipChange.Alter alter
                && inEffect.member(alter.member().id())
                        .map(Member::address)
                        .filter(alter.member().address()::equals)
                        .isPresent();
    }

    /** The server that a step is about. */
    static NodeId serverOf(MembershipChange.Step step) {
        return switch (step) {
            case MembershipChange.Add add -> add.member().id();
            case MembershipChange.Alter alter -> alter.member().id();
            case MembershipChange.Promote promote -> promote.id();
            case MembershipChange.Demote demote -> demote.id();
            case MembershipChange.Remove remove -> remove.id();
        };
    }
}
