package io.balsa.raft.spring;

import io.balsa.raft.remote.RaftEndpoint;

/** A bean that adjusts the auto-configured endpoint. */
@FunctionalInterface
public interface RaftEndpointCustomizer {

    /** Called once, in bean order, after the properties have been applied. */
    void customize(RaftEndpoint.Builder builder);
}
