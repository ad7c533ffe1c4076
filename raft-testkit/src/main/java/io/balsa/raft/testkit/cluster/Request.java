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
 * @param what a description for the trace
 * @param ask sends the request
 * @param target the intended membership, if this is a membership change that may succeed
 * @param exact whether the result must equal the target, because no concurrent change is possible
 * @param tag an address that only this request uses, if any
 * @param refusals the allowed refusals besides the transient ones; empty allows any
 * @param isLegal whether it may succeed
 * @param going the members that it removes
 * @param stopsRemoved whether the removed members are stopped
 * @param repeatable the change, if the operator may repeat or withdraw it
 */
record Request(
        String what,
        Function<RaftNode, CompletableFuture<?>> ask,
        Optional<Membership> target,
        boolean exact,
        Optional<String> tag,
        Set<ChangeRefusal> refusals,
        boolean isLegal,
        SortedSet<NodeId> going,
        boolean stopsRemoved,
        Optional<MembershipChange> repeatable) {

    /** A request that may succeed and does not change the membership. */
    static Request plain(String what, Function<RaftNode, CompletableFuture<?>> ask) {
        return of(what, ask, Optional.empty(), Set.of(), true);
    }

    /** A request that must be refused, for one of these reasons or a transient one. */
    static Request illegal(String what, Set<ChangeRefusal> refusals, Function<RaftNode, CompletableFuture<?>> ask) {
        return of(what, ask, Optional.empty(), refusals, false);
    }

    /** A request that is not repeated, and after which no server is stopped. */
    static Request of(
            String what,
            Function<RaftNode, CompletableFuture<?>> ask,
            Optional<Membership> target,
            Set<ChangeRefusal> refusals,
            boolean isLegal) {
        return new Request(
                what,
                ask,
                target,
                false,
                Optional.empty(),
                refusals,
                isLegal,
                new TreeSet<>(),
                false,
                Optional.empty());
    }

    /** Returns a copy with an address that must never appear in a log. */
    Request tagged(String address) {
        return new Request(
                what, ask, target, exact, Optional.of(address), refusals, isLegal, going, stopsRemoved, repeatable);
    }

    /** Whether this request removes the given server. */
    boolean removes(NodeId id) {
        return going.contains(id);
    }
}
