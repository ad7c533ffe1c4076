package io.balsa.raft.internal.host;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.node.NodeRuntime;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.transport.Transport;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/**
 * A host's components and settings, validated by the builder.
 *
 * @param deleteData deletes a group's application data; repeated after a crash
 */
public record HostParts(
        String cluster,
        NodeId self,
        HostStorage storage,
        Transport transport,
        RaftConfig config,
        Replicas replicas,
        IntConsumer deleteData,
        Limits limits) {

    NodeLog log() {
        return new NodeLog(self, cluster);
    }

    /** Builds a group's replica on the host's shared parts, without starting it. */
    @FunctionalInterface
    public interface Replicas {
        NodeRuntime build(
                int group, Membership initial, Storage storage, Transport transport, NodeEnvironment environment);
    }

    /**
     * Threads and concurrency, as {@code RaftHost.Builder} explains them.
     *
     * @param crowdedThreshold a number of replicas. The host is <em>crowded</em> if more replicas than this are awake, that is, not
     *     quiescent. It is <em>overloaded</em> if more replicas than this wait long for a consensus thread
     * @param transfersPerPeer how many snapshot chunks may be in flight to one peer
     */
    public record Limits(
            int consensusThreads,
            int applyThreads,
            int snapshots,
            int elections,
            int crowdedThreshold,
            IntPredicate dedicatedApplyThread,
            int transfersPerPeer) {}
}
