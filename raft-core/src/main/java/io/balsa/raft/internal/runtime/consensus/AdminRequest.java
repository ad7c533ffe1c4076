package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.shared.support.OwnedFuture;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** A membership change or leadership transfer, with the caller's future. */
public sealed interface AdminRequest {

    Input toInput(long request, Membership inEffect);

    CompletableFuture<?> future();

    /** A membership change, computed from the membership in effect when the core receives it. */
    record Change(
            Function<Membership, MembershipChange> change, boolean repeatable, CompletableFuture<Membership> future)
            implements AdminRequest {

        public static Change once(Function<Membership, MembershipChange> change) {
            return new Change(change, false, new OwnedFuture<>());
        }

        public static Change repeatable(MembershipChange change) {
            return new Change(_ -> change, true, new OwnedFuture<>());
        }

        /** The same request, with a last adjustment to the membership in effect. */
        public Change adjusted(BiFunction<MembershipChange, Membership, MembershipChange> adjustment) {
            return new Change(inEffect -> adjustment.apply(change.apply(inEffect), inEffect), repeatable, future);
        }

        /** Whether the change removes or demotes this voter. */
        static boolean endsVoteOf(NodeId voter, MembershipChange change) {
            return change.steps().stream()
                    .anyMatch(step -> step.equals(new MembershipChange.Remove(voter))
                            || step.equals(new MembershipChange.Demote(voter)));
        }

        @Override
        public Input toInput(long request, Membership inEffect) {
            return new Input.ChangeRequested(request, change.apply(inEffect), repeatable);
        }
    }

    /** A leadership transfer. A {@code closing} node would fail its waiting commands anyway. */
    record Transfer(Optional<NodeId> target, boolean closing, CompletableFuture<NodeId> future)
            implements AdminRequest {
        @Override
        public Input toInput(long request, Membership inEffect) {
            return new Input.TransferRequested(request, target);
        }
    }
}
