package io.balsa.raft;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.internal.shared.support.SettingChecks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * How the leader of a {@linkplain RaftNode.Builder#selfManaged self-managed} cluster maintains its membership. It adds nodes that ask
 * to join as learners, and promotes them until the cluster has the wanted number of voters. The remaining learners are spares, which
 * replace voters that stay silent. It never lowers the number of voters, and does nothing without a quorum.
 *
 * <p>The policy of the current leader applies, so give every node the same one. Immutable: each method returns a changed copy.
 */
public final class MembershipPolicy {

    private static final int MIN_VOTERS = 3;
    private static final int MAX_VOTERS = 9;
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private final int voters;
    private final Duration replaceAfter;
    private final Duration removeAfter;
    private final Predicate<Member> eligible;

    private MembershipPolicy(int voters, Duration replaceAfter, Duration removeAfter, Predicate<Member> eligible) {
        List<String> problems = new ArrayList<>();
        if (voters < MIN_VOTERS || voters > MAX_VOTERS || voters % 2 == 0) {
            problems.add("voters is " + voters + " but must be an odd number from " + MIN_VOTERS + " to " + MAX_VOTERS);
        }
        SettingChecks.range(problems, "replaceAfter", replaceAfter, Duration.ofMillis(1), LONGEST);
        SettingChecks.range(problems, "removeAfter", removeAfter, Duration.ofMillis(1), LONGEST);
        SettingChecks.refuse("the membership policy is invalid", problems);
        this.voters = voters;
        this.replaceAfter = replaceAfter;
        this.removeAfter = removeAfter;
        this.eligible = eligible;
    }

    /**
     * A policy that wants this many voters. A cluster with fewer grows by two at a time, or by one if it has an even number.
     *
     * @throws IllegalArgumentException unless the number is 3, 5, 7 or 9
     */
    public static MembershipPolicy voters(int count) {
        return new MembershipPolicy(count, Duration.ofMinutes(5), Duration.ofHours(24), _ -> true);
    }

    /** The wanted number of voters. */
    public int voters() {
        return voters;
    }

    /**
     * How long a voter may be silent before a spare takes its vote; 5 minutes by default, and at least two election timeouts. The
     * voter stays a member, as a learner. Each new leader measures the silence afresh.
     */
    public MembershipPolicy replaceAfter(Duration silence) {
        return new MembershipPolicy(voters, Objects.requireNonNull(silence, "silence"), removeAfter, eligible);
    }

    /** See {@link #replaceAfter(Duration)}. */
    public Duration replaceAfter() {
        return replaceAfter;
    }

    /**
     * How long a learner may be silent before it is removed; 24 hours by default, and at least {@link #replaceAfter()}. A removed node
     * joins again when it restarts.
     */
    public MembershipPolicy removeAfter(Duration silence) {
        return new MembershipPolicy(voters, replaceAfter, Objects.requireNonNull(silence, "silence"), eligible);
    }

    /** See {@link #removeAfter(Duration)}. */
    public Duration removeAfter() {
        return removeAfter;
    }

    /**
     * Which learners the policy may promote; all by default. It does not affect existing voters. The predicate runs on the leader's
     * consensus thread, so it must not block. A learner for which it throws is not promoted.
     */
    public MembershipPolicy eligible(Predicate<Member> mayVote) {
        return new MembershipPolicy(voters, replaceAfter, removeAfter, Objects.requireNonNull(mayVote, "mayVote"));
    }

    /** See {@link #eligible}. */
    public boolean isEligible(Member member) {
        return eligible.test(member);
    }

    @Override
    public String toString() {
        return "MembershipPolicy[voters=" + voters + ", replaceAfter=" + replaceAfter + ", removeAfter=" + removeAfter
                + "]";
    }
}
