package io.balsa.raft.spring;

import io.balsa.raft.RaftNode;

/** A bean that adjusts the auto-configured node. */
@FunctionalInterface
public interface RaftNodeCustomizer {

    /** Called once, in bean order, after the properties have been applied. */
    void customize(RaftNode.Builder builder);
}
