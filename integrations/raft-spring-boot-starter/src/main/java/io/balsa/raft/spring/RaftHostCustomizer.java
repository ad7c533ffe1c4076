package io.balsa.raft.spring;

import io.balsa.raft.RaftHost;

/** A bean that adjusts the auto-configured host, for example with {@link RaftHost.Builder#onDelete}. */
@FunctionalInterface
public interface RaftHostCustomizer {

    /** Called once, in bean order, after the properties and the {@link RaftHost.GroupSetup} beans have been applied. */
    void customize(RaftHost.Builder builder);
}
