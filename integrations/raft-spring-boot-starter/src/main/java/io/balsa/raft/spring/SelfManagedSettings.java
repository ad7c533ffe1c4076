package io.balsa.raft.spring;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftNode;
import io.balsa.raft.text.Durations;
import java.time.Duration;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Makes the starter's node self-managed, if {@code balsa.node.self-managed} or a {@link MembershipPolicy} bean asks for that. */
final class SelfManagedSettings {

    private static final String PREFIX = "balsa.node.self-managed";

    private SelfManagedSettings() {}

    static void apply(RaftProperties.Node node, @Nullable MembershipPolicy bean, RaftNode.Builder builder) {
        RaftProperties.SelfManaged settings = node.selfManaged();
        if (bean == null && !settings.isSet()) {
            return;
        }
        if (node.join()) {
            throw new IllegalArgumentException("balsa.node.join cannot be combined with "
                    + (bean == null ? PREFIX : "a MembershipPolicy bean")
                    + ": a self-managed node finds out by itself whether to join, so remove balsa.node.join");
        }
        if (bean != null && settings.describesPolicy()) {
            throw new IllegalArgumentException("a MembershipPolicy bean would override " + PREFIX
                    + ".voters, replace-after and remove-after; use either the bean or those properties");
        }
        builder.selfManaged(address(node), bean == null ? policy(settings) : bean);
    }

    /** An address override does not count: it changes where this node is dialled, not what the membership says. */
    private static String address(RaftProperties.Node node) {
        Long id = RaftProperties.required("node.id", node.id());
        String address = node.selfManaged().address();
        if (address == null) {
            address = node.members().getOrDefault(id, node.learners().get(id));
        }
        if (address == null || address.isBlank()) {
            throw new IllegalArgumentException(PREFIX + ".address is not set; it may be left out only on a node that"
                    + " is in balsa.node.members");
        }
        return address;
    }

    private static MembershipPolicy policy(RaftProperties.SelfManaged settings) {
        int voters = RaftProperties.required("node.self-managed.voters", settings.voters());
        MembershipPolicy policy;
        try {
            policy = MembershipPolicy.voters(voters);
        } catch (IllegalArgumentException e) {
            throw RaftProperties.invalid(PREFIX + ".voters", e);
        }
        policy = with(policy, "replace-after", settings.replaceAfter(), MembershipPolicy::replaceAfter);
        return with(policy, "remove-after", settings.removeAfter(), MembershipPolicy::removeAfter);
    }

    private static MembershipPolicy with(
            MembershipPolicy policy,
            String name,
            @Nullable String duration,
            BiFunction<MembershipPolicy, Duration, MembershipPolicy> setter) {
        try {
            return duration == null ? policy : setter.apply(policy, Durations.parse(duration.strip()));
        } catch (IllegalArgumentException e) {
            throw RaftProperties.invalid(PREFIX + "." + name, e);
        }
    }
}
