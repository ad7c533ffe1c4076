package io.balsa.raft.spring;

import io.balsa.raft.RaftHost;

/**
 * A bean that adjusts the auto-configured host, for example with {@link RaftHost.Builder#onDelete}.
 *
 * <p>The starter runs a host if there are {@link RaftHost.GroupSetup} beans, and calls them in bean order. An application with both a state
 * machine bean and {@code balsa.node.members} remains a node. A host refuses to start with a singleton {@code StateMachine},
 * {@code Storage}, {@code MembershipPolicy}, {@code RaftNodeCustomizer} or {@code LeadershipListener} bean, which it would ignore. Its
 * health indicator is also up while it has no groups, and only a failure of the whole host breaks the liveness state.
 *
 * <p>If you declare a {@code RaftHost} bean yourself, the starter creates no host, and does not start or monitor yours. The endpoint serves
 * that host if the application has no node.
 */
@FunctionalInterface
public interface RaftHostCustomizer {

    /** Called once, in bean order, after the properties and the {@link RaftHost.GroupSetup} beans have been applied. */
    void customize(RaftHost.Builder builder);
}
