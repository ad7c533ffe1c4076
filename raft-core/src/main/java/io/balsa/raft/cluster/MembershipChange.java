package io.balsa.raft.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * An atomic membership change of any number of steps. Immutable: each method returns an extended copy.
 *
 * @param steps the steps, in order
 * @param expectedIndex if present, the change is refused unless the current membership has this log index
 */
public record MembershipChange(List<Step> steps, OptionalLong expectedIndex) {

    /** A step of a change. */
    public sealed interface Step permits Add, Promote, Demote, Remove, Alter {}

    /** Adds a member. A voter starts as a learner until it has caught up. */
    public record Add(Member member, boolean asVoter) implements Step {
        public Add {
            Objects.requireNonNull(member, "member");
        }
    }

    /** Promotes a learner to voter. It must have caught up. */
    public record Promote(NodeId id) implements Step {
        public Promote {
            Objects.requireNonNull(id, "id");
        }
    }

    /** Demotes a voter to learner. */
    public record Demote(NodeId id) implements Step {
        public Demote {
            Objects.requireNonNull(id, "id");
        }
    }

    /** Removes a member. */
    public record Remove(NodeId id) implements Step {
        public Remove {
            Objects.requireNonNull(id, "id");
        }
    }

    /** Changes a member's address or priority, but not its store id. */
    public record Alter(Member member) implements Step {
        public Alter {
            Objects.requireNonNull(member, "member");
        }
    }

    public MembershipChange {
        steps = List.copyOf(steps);
        Objects.requireNonNull(expectedIndex, "expectedIndex");
    }

    /** An empty change. */
    public static MembershipChange begin() {
        return new MembershipChange(List.of(), OptionalLong.empty());
    }

    /** Adds a learner. */
    public MembershipChange addLearner(Member member) {
        return and(new Add(member, /* asVoter= */ false));
    }

    /** Adds a voter, which starts as a learner until it has caught up. */
    public MembershipChange addVoter(Member member) {
        return and(new Add(member, /* asVoter= */ true));
    }

    /** Promotes a learner to voter. It must have caught up. */
    public MembershipChange promote(NodeId id) {
        return and(new Promote(id));
    }

    /** Demotes a voter to learner. */
    public MembershipChange demote(NodeId id) {
        return and(new Demote(id));
    }

    /** Removes a member. */
    public MembershipChange remove(NodeId id) {
        return and(new Remove(id));
    }

    /** Changes a member's address or priority, but not its store id. */
    public MembershipChange alter(Member member) {
        return and(new Alter(member));
    }

    /** Requires the current membership to have this log index. */
    public MembershipChange onlyIfAt(long membershipIndex) {
        return new MembershipChange(steps, OptionalLong.of(membershipIndex));
    }

    private MembershipChange and(Step step) {
        List<Step> more = new ArrayList<>(steps);
        more.add(step);
        return new MembershipChange(more, expectedIndex);
    }
}
