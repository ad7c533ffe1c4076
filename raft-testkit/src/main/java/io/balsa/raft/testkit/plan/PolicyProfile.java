package io.balsa.raft.testkit.plan;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.draws.Draws;
import java.time.Duration;
import java.util.Locale;

/**
 * The settings that all self-managed nodes of a run share.
 *
 * @param voters the policy's target, which may be below the number of initial members
 * @param ineligible the server that the policy must not promote; 0 if there is none
 * @param timeoutNanos the election timeout
 */
public record PolicyProfile(
        int voters,
        long replaceAfterNanos,
        long removeAfterNanos,
        int ineligible,
        Addressing addressing,
        long timeoutNanos) {

    /** Draws the settings from the plan's seed. In a scripted run, the policy keeps the initial number of voters. */
    public static PolicyProfile of(Plan plan) {
        Draws draws = Draws.stream(plan.seed(), "policy");
        long timeout = plan.config().electionTimeout().toNanos();
        long replaceAfter = draws.between(2 * timeout, 6 * timeout);
        boolean scripted = plan.has(Trait.SCRIPTED);
        return new PolicyProfile(
                scripted || draws.nextBoolean()
                        ? plan.initialMembership().voters().size()
                        : 3 + 2 * draws.nextInt(3),
                replaceAfter,
                replaceAfter + draws.between(0, 8 * timeout),
                !scripted && draws.chance(0.4) ? 1 + draws.nextInt(plan.size()) : 0,
                Addressing.of(plan.seed()),
                timeout);
    }

    public boolean isEligible(NodeId id) {
        return id.value() != ineligible;
    }

    public MembershipPolicy policy() {
        return MembershipPolicy.voters(voters)
                .replaceAfter(Duration.ofNanos(replaceAfterNanos))
                .removeAfter(Duration.ofNanos(removeAfterNanos))
                .eligible(member -> isEligible(member.id()));
    }

    /** An empty node listens for nodes with data before it bootstraps. This is the part of that time beyond five election timeouts. */
    public long extraListeningNanos() {
        return addressing.reconnectTime.toNanos() - 4 * timeoutNanos;
    }

    /** Draws the length of an outage: short, close to one of the policy's two limits, or possibly beyond both. */
    public long outageNanos(Draws draws) {
        return switch (draws.nextInt(4)) {
            case 0 -> draws.logUniform(timeoutNanos / 20, 2 * timeoutNanos);
            case 1 -> replaceAfterNanos + draws.between(-timeoutNanos, timeoutNanos);
            case 2 -> removeAfterNanos + draws.between(-timeoutNanos, timeoutNanos);
            default -> draws.between(timeoutNanos, removeAfterNanos + 6 * timeoutNanos);
        };
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%d voters wanted, replace after %.3f s, remove after %.3f s, ineligible %d, %s addresses",
                voters,
                replaceAfterNanos / 1e9,
                removeAfterNanos / 1e9,
                ineligible,
                addressing);
    }
}
