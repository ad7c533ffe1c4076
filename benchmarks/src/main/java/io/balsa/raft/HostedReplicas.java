package io.balsa.raft;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.node.NodeRuntime;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;

/** Gives the benchmarks the package-private step by which a host builds its replicas. */
public final class HostedReplicas {

    private HostedReplicas() {}

    /** Builds a replica that runs on a host's shared parts. */
    public static NodeRuntime build(RaftNode.Builder replica, Membership initial, NodeEnvironment environment) {
        return replica.spec().buildHosted(initial, environment);
    }
}
