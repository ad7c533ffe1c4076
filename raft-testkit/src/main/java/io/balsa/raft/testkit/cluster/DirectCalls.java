package io.balsa.raft.testkit.cluster;

import io.balsa.raft.MembershipAdmin;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import java.util.concurrent.CompletableFuture;

/** Requests a single-step membership change through the dedicated {@link MembershipAdmin} method. */
final class DirectCalls {

    private DirectCalls() {}

    /**
     * Sends the request.
     *
     * @param before the membership for which the step was planned
     */
    static CompletableFuture<Membership> send(MembershipAdmin admin, MembershipChange.Step step, Membership before) {
        return switch (step) {
            case MembershipChange.Add add -> {
                long id = add.member().id().value();
                yield add.asVoter()
                        ? admin.addVoter(id, add.member().address())
                        : admin.addLearner(id, add.member().address());
            }
            case MembershipChange.Promote promote -> admin.promote(promote.id().value());
            case MembershipChange.Demote demote -> admin.demote(demote.id().value());
            case MembershipChange.Remove remove -> admin.remove(remove.id().value());
            case MembershipChange.Alter alter -> {
                Member member = alter.member();
                boolean sameAddress = before.member(member.id())
                        .map(Member::address)
                        .filter(member.address()::equals)
                        .isPresent();
                yield sameAddress
                        ? admin.setPriority(member.id().value(), member.priority())
                        : admin.changeAddress(member.id().value(), member.address());
            }
        };
    }
}
