package io.balsa.raft.testkit.cluster;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * An admin request to a node.
 *
 * @param description the text for the trace and for violations
 * @param call sends the request
 * @param target the intended membership, if this is a membership change that may succeed
 * @param mustMatchTarget whether the result must equal the target, because no concurrent change is possible
 * @param uniqueAddress an address that only this request uses, if any
 * @param refusals the reasons for which it may be refused, besides the transient ones; an empty set allows any reason
 * @param isLegal whether it may succeed
 * @param removed the members that it removes
 * @param stopsRemoved whether the removed members are stopped
 * @param repeatable the change, if the operator may retry or withdraw it
 */
record AdminRequest(
        String description,
        Function<RaftNode, CompletableFuture<?>> call,
        Optional<Membership> target,
        boolean mustMatchTarget,
        Optional<String> uniqueAddress,
        Set<ChangeRefusal> refusals,
        boolean isLegal,
        SortedSet<NodeId> removed,
        boolean stopsRemoved,
        Optional<MembershipChange> repeatable) {

    /** A call that sends this change. A self-managed run must recognize the change, to tell it from those of the policy. */
    record ChangeCall(MembershipChange change) implements Function<RaftNode, CompletableFuture<?>> {

        @Override
        public CompletableFuture<?> apply(RaftNode node) {
            return node.membership().change(change);
        }
    }

    /** A request that may succeed and does not change the membership. */
    static AdminRequest plain(String description, Function<RaftNode, CompletableFuture<?>> call) {
        return of(description, call, Optional.empty(), Set.of(), /* isLegal= */ true);
    }

    /** A request that must be refused, for one of these reasons or a transient one. */
    static AdminRequest illegal(
            String description, Set<ChangeRefusal> refusals, Function<RaftNode, CompletableFuture<?>> call) {
        return of(description, call, Optional.empty(), refusals, /* isLegal= */ false);
    }

    /** A request with no follow-up: the operator does not retry it, and stops no server afterwards. */
    static AdminRequest of(
            String description,
            Function<RaftNode, CompletableFuture<?>> call,
            Optional<Membership> target,
            Set<ChangeRefusal> refusals,
            boolean isLegal) {
        return new AdminRequest(
                description,
                call,
                target,
                /* mustMatchTarget= */ false,
                Optional.empty(),
                refusals,
                isLegal,
                new TreeSet<>(),
                /* stopsRemoved= */ false,
                Optional.empty());
    }

    /**
     * Returns a copy that is identified by this address. If the request is refused, the address must not appear in any
     * log.
     */
    AdminRequest withUniqueAddress(String address) {
        return new AdminRequest(
                description,
                call,
                target,
                mustMatchTarget,
                Optional.of(address),
                refusals,
                isLegal,
                removed,
                stopsRemoved,
                repeatable);
    }

    /** Whether this request removes the given server. */
    boolean removes(NodeId id) {
        return removed.contains(id);
    }
}
