package io.balsa.raft.internal.feature.selfmanaged;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.MembershipChange;
import java.util.List;
import java.util.Locale;

/** One step of a change that the policy wants, and why. */
public record Decision(Action action, Member member, String reason) {

    /** What happens to the member. */
    public enum Action {
        ADD,
        PROMOTE,
        DEMOTE,
        REMOVE;

        /** The name in events and logs. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The decisions as one membership change. The change applies only to the membership for which the decisions were
     * made.
     */
    public static MembershipChange changeOf(List<Decision> decisions, long membershipIndex) {
        MembershipChange change = MembershipChange.begin().onlyIfAt(membershipIndex);
        for (Decision decision : decisions) {
            change = switch (decision.action) {
                case ADD -> change.addLearner(decision.member);
                case PROMOTE -> change.promote(decision.member.id());
                case DEMOTE -> change.demote(decision.member.id());
                case REMOVE -> change.remove(decision.member.id());
            };
        }
        return change;
    }
}
