package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Computes the result of a membership change, and the intermediate memberships that lead to it. */
final class ChangedMembership {

    /** Thrown when a change must be refused. */
    static final class Refused extends Exception {

        private static final long serialVersionUID = 1L;

        private final ChangeRefusal reason;
        private final @Nullable String explanation;

        Refused(ChangeRefusal reason) {
            this(reason, null);
        }

        Refused(ChangeRefusal reason, @Nullable String explanation) {
            super(reason.name(), null, false, false);
            this.reason = reason;
            this.explanation = explanation;
        }

        Optional<String> explanation() {
            return Optional.ofNullable(explanation);
        }

        ChangeRefusal reason() {
            return reason;
        }
    }

    private final Membership before;
    private final SortedMap<NodeId, Member> members = new TreeMap<>();
    private final SortedSet<NodeId> voters = new TreeSet<>();
    private final SortedSet<NodeId> learners = new TreeSet<>();

    private ChangedMembership(Membership before) {
        assert !before.isJoint() : "a change begins from " + before;
        this.before = before;
        members.putAll(before.members());
        voters.addAll(before.voters());
        learners.addAll(before.learners());
    }

    /** Applies a change to a membership that is not joint. */
    static Membership of(Membership before, MembershipChange change) throws Refused {
        ChangedMembership changed = new ChangedMembership(before);
        for (MembershipChange.Step step : change.steps()) {
            changed.apply(step);
        }
        Membership after = changed.result();
        require(!after.equals(before), ChangeRefusal.NOTHING_TO_CHANGE);
        return after;
    }

    /**
     * Applies a repeated change, which an earlier attempt may have made in part or in full. Completed steps are
     * skipped, but only if an earlier attempt could have produced the current membership. Otherwise a mistyped id would
     * turn a replacement into a plain removal or addition.
     */
    static Membership ofRepeated(Membership before, MembershipChange change, RaftLog log) throws Refused {
        List<NodeId> added = change.steps().stream()
                .filter(MembershipChange.Add.class::isInstance)
                .map(PendingChange::serverOf)
                .toList();
        boolean anyAddedIsVoter = added.stream().anyMatch(id -> isVoterOrWiped(before, id));
        boolean skipsRemoval = false;
        boolean allAddedAreMembers = added.stream().allMatch(before::contains);
        ChangedMembership changed = new ChangedMembership(before);
        for (MembershipChange.Step step : change.steps()) {
            NodeId id = PendingChange.serverOf(step);
            if (!(step instanceof MembershipChange.Remove)) {
                changed.applyUnlessDone(step, id);
            } else if (changed.members.containsKey(id)) {
                require(!anyAddedIsVoter, ChangeRefusal.ALREADY_A_MEMBER);
                changed.apply(step);
            } else {
                skipsRemoval = true;
                require(anyAddedIsVoter || (allAddedAreMembers && log.wasMember(id)), ChangeRefusal.NOT_A_MEMBER);
            }
        }
        Membership after = changed.result();
        if (skipsRemoval && !anyAddedIsVoter && added.stream().anyMatch(after::isVoter)) {
            require(!hasSurplusVoter(after, change, log), ChangeRefusal.NOT_A_MEMBER);
        }
        return after;
    }

    /**
     * Whether a repeated replacement would end with more voters than its first attempt, because another server has taken the seat.
     * If the log no longer shows that attempt, the intended number is unknown, and the request stands.
     */
    private static boolean hasSurplusVoter(Membership after, MembershipChange change, RaftLog log) {
        List<NodeId> named =
                change.steps().stream().map(PendingChange::serverOf).toList();
        return log.retainedMemberships().stream()
                .filter(first -> !first.isJoint() && named.stream().allMatch(first::contains))
                .findFirst()
                .map(first -> votersExcept(after, named) > votersExcept(first, named))
                .orElse(false);
    }

    private static long votersExcept(Membership membership, List<NodeId> excluded) {
        return membership.members().keySet().stream()
                .filter(id -> isVoterOrWiped(membership, id) && !excluded.contains(id))
                .count();
    }

    /** A learner with a recorded store id is a voter that lost its disk. The leader restores its vote automatically. */
    private static boolean isVoterOrWiped(Membership membership, NodeId id) {
        return membership.isVoter(id) || membership.storeOf(id) != 0;
    }

    private void applyUnlessDone(MembershipChange.Step step, NodeId id) throws Refused {
        Member existing = members.get(id);
        if (existing != null && step instanceof MembershipChange.Add add) {
            boolean matches =
                    existing.address().equals(add.member().address()) && (add.asVoter() || !isVoterOrWiped(before, id));
            require(matches, ChangeRefusal.ALREADY_A_MEMBER);
            int priority = add.member().priority();
            members.put(id, priority == 0 ? existing : existing.withPriority(priority));
            if (add.asVoter() && learners.remove(id)) {
                voters.add(id);
            }
        } else if (existing != null && step instanceof MembershipChange.Demote && learners.contains(id)) {
            members.put(id, existing.withStore(0));
        } else if (!(step instanceof MembershipChange.Promote && voters.contains(id))) {
            apply(step);
        }
    }

    /**
     * Rebases a waiting change: applies the differences between {@code original} and {@code requested} to
     * {@code inEffect}, the membership after the changes that overtook it.
     *
     * @param voting the members that must be voters in the result
     * @param steps the steps that must hold in the result, even if they made no difference to {@code original}
     */
    static Membership rebased(
            Membership original,
            Membership requested,
            Set<NodeId> voting,
            List<MembershipChange.Step> steps,
            Membership inEffect)
            throws Refused {
        ChangedMembership changed = new ChangedMembership(inEffect);
        for (NodeId id : original.members().keySet()) {
            if (!requested.contains(id) && inEffect.contains(id)) {
                changed.apply(new MembershipChange.Remove(id));
            }
        }
        for (Member member : requested.members().values()) {
            NodeId id = member.id();
            Member old = original.members().get(id);
            if (old == null) {
                changed.apply(new MembershipChange.Add(member, /* asVoter= */ false));
            } else if (!old.equals(member) || original.isVoter(id) != requested.isVoter(id) || voting.contains(id)) {
                changed.applyAttributeChanges(old, member);
                if (voting.contains(id) || original.isVoter(id) != requested.isVoter(id)) {
                    changed.setRole(id, requested);
                }
            }
        }
        for (MembershipChange.Step step : steps) {
            changed.reapply(step, original, requested);
        }
        for (Member member : changed.members.values()) {
            if (!member.address()
                    .equals(inEffect.member(member.id()).orElse(member).address())) {
                changed.requireUniqueAddress(member);
            }
        }
        return changed.result();
    }

    /**
     * Restores what a step asked for. A priority can change without superseding a waiting change, and the leader can
     * promote a learner by itself. An address is never moved back, because that could cut the server off.
     */
    private void reapply(MembershipChange.Step step, Membership original, Membership requested) throws Refused {
        NodeId id = PendingChange.serverOf(step);
        Member wanted = requested.members().get(id);
        if (wanted == null) {
            return;
        }
        Member member = requireMember(id);
        require(member.address().equals(wanted.address()), ChangeRefusal.SUPERSEDED);
        // A new voter has had its priority since it became a learner, so a later priority follows the addition.
        boolean repeatsPriority =
                step instanceof MembershipChange.Add add && add.member().priority() != 0 && original.isVoter(id);
        if (step instanceof MembershipChange.Alter || repeatsPriority) {
            members.put(id, member.withPriority(wanted.priority()));
        } else if (step instanceof MembershipChange.Demote) {
            setRole(id, requested);
        }
    }

    private void applyAttributeChanges(Member old, Member altered) throws Refused {
        Member member = requireMember(old.id());
        member = old.address().equals(altered.address()) ? member : member.withAddress(altered.address());
        member = old.priority() == altered.priority() ? member : member.withPriority(altered.priority());
        members.put(old.id(), old.storeId() == altered.storeId() ? member : member.withStore(0));
    }

    private void setRole(NodeId id, Membership source) {
        (source.isVoter(id) ? learners : voters).remove(id);
        (source.isVoter(id) ? voters : learners).add(id);
    }

    /** Checks that the membership is still the one that a conditional change expects, ignoring store ids. */
    static void requireSameExceptStores(Membership one, Membership other) throws Refused {
        boolean same = one.voters().equals(other.voters()) && one.learners().equals(other.learners());
        for (Member member : one.members().values()) {
            same &= member.withStore(other.storeOf(member.id()))
                    .equals(other.members().get(member.id()));
        }
        require(same, ChangeRefusal.MEMBERSHIP_HAS_CHANGED);
    }

    private void apply(MembershipChange.Step step) throws Refused {
        switch (step) {
            case MembershipChange.Add add -> {
                NodeId id = add.member().id();
                // A change that removed and re-added a server would discard its store id, yet let it vote at once.
                require(!members.containsKey(id) && !before.contains(id), ChangeRefusal.ALREADY_A_MEMBER);
                put(add.member());
                (add.asVoter() ? voters : learners).add(id);
            }
            case MembershipChange.Promote promote -> {
                requireMember(promote.id());
                require(learners.remove(promote.id()), ChangeRefusal.ALREADY_A_VOTER);
                voters.add(promote.id());
            }
            case MembershipChange.Demote demote -> {
                requireMember(demote.id());
                require(voters.remove(demote.id()), ChangeRefusal.NOT_A_VOTER);
                learners.add(demote.id());
            }
            case MembershipChange.Remove remove -> {
                requireMember(remove.id());
                members.remove(remove.id());
                voters.remove(remove.id());
                learners.remove(remove.id());
            }
            case MembershipChange.Alter alter -> {
                Member existing = requireMember(alter.member().id());
                Member altered = alter.member().withStore(existing.storeId());
                if (altered.address().equals(existing.address())) {
                    members.put(
                            altered.id(), altered); // the address is unchanged, and may be shared with a replacement
                } else {
                    put(altered);
                }
            }
            default -> {}
        }
    }

    private void put(Member member) throws Refused {
        requireUniqueAddress(member);
        members.put(member.id(), member);
    }

    private void requireUniqueAddress(Member member) throws Refused {
        for (Member other : members.values()) {
            boolean same = other.id().equals(member.id());
            require(same || !other.address().equals(member.address()), ChangeRefusal.ADDRESS_IN_USE);
        }
    }

    private Member requireMember(NodeId id) throws Refused {
        Member member = members.get(id);
        if (member == null) {
            throw new Refused(ChangeRefusal.NOT_A_MEMBER);
        }
        return member;
    }

    private static void require(boolean condition, ChangeRefusal reason) throws Refused {
        if (!condition) {
            throw new Refused(reason);
        }
    }

    private Membership result() throws Refused {
        require(!voters.isEmpty(), ChangeRefusal.LAST_VOTER);
        // A store id marks a learner for automatic promotion, so clear it on new learners.
        members.replaceAll(
                (id, member) -> learners.contains(id) && !before.isLearner(id) ? member.withStore(0) : member);
        SortedSet<NodeId> jointMembers = new TreeSet<>(before.members().keySet());
        jointMembers.addAll(members.keySet());
        require(jointMembers.size() <= Membership.MAX_MEMBERS, ChangeRefusal.TOO_MANY_MEMBERS);
        return new Membership(members, voters, new TreeSet<>(), learners);
    }

    /** The current membership, with the target's new voters added as learners. */
    static Membership withNewVotersAsLearners(Membership before, Membership target) {
        ChangedMembership staged = new ChangedMembership(before);
        for (NodeId id : target.voters()) {
            if (!before.contains(id)) {
                staged.members.put(id, target.member(id).orElseThrow().withStore(0));
                staged.learners.add(id);
            }
        }
        return new Membership(staged.members, staged.voters, new TreeSet<>(), staged.learners);
    }

    /**
     * The next membership to append. That is the target itself if at most one voter is added or removed, because the
     * majorities then overlap (section 4.1). Otherwise it is the joint membership (section 4.3).
     */
    static Membership stepTowards(Membership target, Membership before) {
        SortedSet<NodeId> differing = new TreeSet<>(before.voters());
        differing.removeAll(target.voters());
        for (NodeId id : target.voters()) {
            if (!before.voters().contains(id)) {
                differing.add(id);
            }
        }
        if (differing.size() <= 1) {
            return target;
        }
        SortedMap<NodeId, Member> members = new TreeMap<>();
        for (NodeId id : before.voters()) {
            members.put(id, before.members().get(id));
        }
        members.putAll(target.members());
        // A demoted voter still votes in the joint phase, so it keeps its store id.
        members.replaceAll(
                (id, member) -> before.voters().contains(id) ? member.withStore(before.storeOf(id)) : member);
        return new Membership(members, target.voters(), before.voters(), target.learners());
    }

    /** The membership that follows a joint one (C_new). */
    static Membership afterJoint(Membership joint) {
        SortedMap<NodeId, Member> members = new TreeMap<>();
        joint.members().forEach((id, member) -> {
            if (joint.voters().contains(id) || joint.learners().contains(id)) {
                boolean demoted =
                        joint.learners().contains(id) && joint.outgoingVoters().contains(id);
                members.put(id, demoted ? member.withStore(0) : member);
            }
        });
        return new Membership(members, joint.voters(), new TreeSet<>(), joint.learners());
    }

    /** A copy of the membership with one member's attributes replaced. */
    static Membership with(Membership membership, Member member) {
        SortedMap<NodeId, Member> members = new TreeMap<>();
        members.putAll(membership.members());
        members.put(member.id(), member);
        return new Membership(members, membership.voters(), membership.outgoingVoters(), membership.learners());
    }
}
