package io.balsa.raft.internal.node;

import io.balsa.raft.MembershipAdmin;
import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.consensus.AdminRequest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;

/**
 * Implements {@link MembershipAdmin} by building a {@link MembershipChange} for each call.
 *
 * @param changes submits a change, and returns its future or a failed one
 * @param check throws if added or altered members are unusable
 * @param pause pauses or resumes the policy
 * @param bootstrapper starts the cluster despite evidence of the given history; 0 stands for none
 */
record NodeMembership(
        Function<AdminRequest.Change, CompletableFuture<Membership>> changes,
        Consumer<List<Member>> check,
        Optional<MembershipPolicy> policy,
        Function<Boolean, CompletableFuture<Void>> pause,
        LongFunction<CompletableFuture<String>> bootstrapper)
        implements MembershipAdmin {

    /** A placeholder for the address of a non-member. The core refuses to alter a non-member. */
    private static final String NOWHERE = "unknown";

    @Override
    public CompletableFuture<Membership> addLearner(long id, String address) {
        return change(MembershipChange.begin().addLearner(Member.of(id, address)));
    }

    @Override
    public CompletableFuture<Membership> addVoter(long id, String address) {
        return change(MembershipChange.begin().addVoter(Member.of(id, address)));
    }

    @Override
    public CompletableFuture<Membership> promote(long id) {
        return change(MembershipChange.begin().promote(NodeId.of(id)));
    }

    @Override
    public CompletableFuture<Membership> demote(long id) {
        return change(MembershipChange.begin().demote(NodeId.of(id)));
    }

    @Override
    public CompletableFuture<Membership> remove(long id) {
        return change(MembershipChange.begin().remove(NodeId.of(id)));
    }

    @Override
    public CompletableFuture<Membership> replace(long oldId, long newId, String address) {
        NodeId old = NodeId.of(oldId);
        Member successor = Member.of(newId, address);
        check.accept(List.of(successor));
        return changes.apply(AdminRequest.Change.once(membership ->
                MembershipChange.begin().remove(old).addVoter(successor.withPriority(membership.priorityOf(old)))));
    }

    @Override
    public CompletableFuture<Membership> changeAddress(long id, String address) {
        check.accept(List.of(Member.of(id, address)));
        return alter(id, member -> member.withAddress(address));
    }

    @Override
    public CompletableFuture<Membership> setPriority(long id, int priority) {
        Member.of(id, NOWHERE).withPriority(priority);
        return alter(id, member -> member.withPriority(priority));
    }

    /**
     * Applies the alteration to the member as it is when the core receives the request. This preserves concurrent
     * changes to the member's other fields.
     */
    private CompletableFuture<Membership> alter(long id, UnaryOperator<Member> alteration) {
        NodeId node = NodeId.of(id);
        return changes.apply(AdminRequest.Change.once(membership -> MembershipChange.begin()
                .alter(alteration.apply(membership.member(node).orElseGet(() -> new Member(node, NOWHERE))))));
    }

    @Override
    public CompletableFuture<Membership> change(MembershipChange change) {
        check(change);
        return changes.apply(AdminRequest.Change.once(_ -> change));
    }

    @Override
    public CompletableFuture<Membership> ensure(MembershipChange change) {
        check(change);
        return changes.apply(AdminRequest.Change.repeatable(change));
    }

    @Override
    public CompletableFuture<String> bootstrap() {
        return bootstrapper.apply(0);
    }

    @Override
    public CompletableFuture<String> bootstrapDespite(String lostHistoryId) {
        if (!lostHistoryId.matches("[0-9a-fA-F]{16}")) {
            throw new IllegalArgumentException(
                    "a history id has 16 hexadecimal digits, unlike '" + lostHistoryId + "'");
        }
        return bootstrapper.apply(HexFormat.fromHexDigitsToLong(lostHistoryId));
    }

    @Override
    public CompletableFuture<Void> pausePolicy() {
        return pause.apply(true);
    }

    @Override
    public CompletableFuture<Void> resumePolicy() {
        return pause.apply(false);
    }

    private void check(MembershipChange change) {
        Objects.requireNonNull(change, "change");
        List<Member> members = new ArrayList<>();
        for (MembershipChange.Step step : change.steps()) {
            if (step instanceof MembershipChange.Add add) {
                members.add(add.member());
            } else if (step instanceof MembershipChange.Alter alter) {
                members.add(alter.member());
            }
        }
        check.accept(members);
    }
}
