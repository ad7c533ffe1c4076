package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The membership that an operator wants, and the change that produces it. */
final class TargetMembership {

    private final SortedMap<NodeId, Member> members = new TreeMap<>();
    private final SortedSet<NodeId> voters = new TreeSet<>();
    private final SortedSet<NodeId> learners = new TreeSet<>();
    private final Membership from;
    private MembershipChange change = MembershipChange.begin();

    /** Starts from the current membership, with no change. */
    TargetMembership(Membership from) {
        this.from = from;
        members.putAll(from.members());
        voters.addAll(from.voters());
        learners.addAll(from.learners());
        learners.removeAll(voters);
        // Drop the outgoing voters of a joint membership.
        members.keySet().removeIf(id -> !voters.contains(id) && !learners.contains(id));
    }

    TargetMembership add(Member member, boolean voter) {
        members.put(member.id(), member);
        (voter ? voters : learners).add(member.id());
        change = voter ? change.addVoter(member) : change.addLearner(member);
        return this;
    }

    TargetMembership promote(NodeId id) {
        learners.remove(id);
        voters.add(id);
        change = change.promote(id);
        return this;
    }

    TargetMembership demote(NodeId id) {
        voters.remove(id);
        learners.add(id);
        change = change.demote(id);
        return this;
    }

    TargetMembership remove(NodeId id) {
        voters.remove(id);
        learners.remove(id);
        members.remove(id);
        change = change.remove(id);
        return this;
    }

    TargetMembership alter(Member member) {
        members.put(member.id(), member);
        change = change.alter(member);
        return this;
    }

    /** Adds the parts of an earlier change that are not yet in effect. */
    TargetMembership withRemainingSteps(MembershipChange earlier) {
        for (MembershipChange.Step step : earlier.steps()) {
            switch (step) {
                case MembershipChange.Add add -> {
                    Member existing = members.getOrDefault(add.member().id(), add.member());
                    remove(existing.id()).add(existing.withAddress(add.member().address()), add.asVoter());
                }
                case MembershipChange.Remove remove -> remove(remove.id());
                case MembershipChange.Promote promote when members.containsKey(promote.id()) -> promote(promote.id());
                case MembershipChange.Demote demote when members.containsKey(demote.id()) -> demote(demote.id());
                case MembershipChange.Alter alter
                when members.containsKey(alter.member().id()) -> alter(alter.member());
                default -> {}
            }
        }
        return this;
    }

    boolean wasMember(NodeId id) {
        return from.contains(id);
    }

    Member member(NodeId id) {
        return Objects.requireNonNull(members.get(id));
    }

    SortedMap<NodeId, Member> members() {
        return members;
    }

    SortedSet<NodeId> voters() {
        return voters;
    }

    SortedSet<NodeId> learners() {
        return learners;
    }

    MembershipChange change() {
        return change;
    }

    /** The target membership; empty if it would have no voters. */
    Optional<Membership> target() {
        return voters.isEmpty()
                ? Optional.empty()
                : Optional.of(new Membership(members, voters, new TreeSet<>(), learners));
    }

    /** Whether the result matches the target, ignoring store ids that were recorded meanwhile. */
    static boolean isFulfilledBy(Membership target, Membership result) {
        boolean same = target.voters().equals(result.voters())
                && target.learners().equals(result.learners())
                && !result.isJoint();
        for (Member member : target.members().values()) {
            Optional<Member> actual = result.member(member.id());
            same &= actual.isPresent()
                    && actual.get().address().equals(member.address())
                    && actual.get().priority() == member.priority();
        }
        return same;
    }
}
