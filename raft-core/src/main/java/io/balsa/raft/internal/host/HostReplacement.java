package io.balsa.raft.internal.host;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.text.Endpoint;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** One attempt to replace a host, group by group. It resumes what earlier attempts have left. Thread-safe. */
final class HostReplacement {

    private final NodeId old;
    private final Member successor;
    private volatile boolean superseded;

    HostReplacement(NodeId old, Member successor) {
        this.old = old;
        this.successor = successor;
    }

    /** Once it is withdrawn in one group, the attempt starts on no other, to which it would only spread its mistake. */
    CompletableFuture<Membership> in(RaftNode leader) {
        if (superseded) {
            return CompletableFuture.failedFuture(new ChangeRefusedException(ChangeRefusal.SUPERSEDED));
        }
        Membership members = leader.status().membership();
        MembershipChange change = change(members);
        CompletableFuture<Membership> corrected = members.member(successor.id())
                .filter(learner -> !Endpoint.isSame(learner.address(), successor.address()))
                .filter(learner -> !hasVote(members, learner.id()))
                .map(learner -> leader.membership()
                        .ensure(MembershipChange.begin().alter(learner.withAddress(successor.address()))))
                .orElseGet(() -> CompletableFuture.completedFuture(members));
        CompletableFuture<Membership> result = new CompletableFuture<>();
        var _ = corrected.thenCompose(_ -> leader.membership().ensure(change)).whenComplete((after, failure) -> {
            if (failure == null) {
                result.complete(after);
            } else {
                fail(result, failure);
            }
        });
        return result;
    }

    private MembershipChange change(Membership members) {
        if (hasVote(members, successor.id()) && members.contains(old) && !members.isJoint()) {
            throw new IllegalArgumentException("host " + successor.id().value() + " is already a voter");
        }
        MembershipChange change = MembershipChange.begin().remove(old);
        Member added = successor.withPriority(members.priorityOf(old));
        return hasVote(members, old) || hasVote(members, successor.id())
                ? change.addVoter(added)
                : change.addLearner(added);
    }

    /** A learner with a store is a voter that lost its disk, and has not caught up yet. */
    private static boolean hasVote(Membership members, NodeId id) {
        return members.isVoter(id) || members.storeOf(id) != 0;
    }

    private void fail(CompletableFuture<Membership> result, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof ChangeRefusedException refused && refused.reason() == ChangeRefusal.SUPERSEDED) {
            superseded = true;
        }
        result.completeExceptionally(cause);
    }
}
