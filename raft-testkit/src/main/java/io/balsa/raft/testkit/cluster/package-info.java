/** Simulated runs of one cluster of nodes, with their clients, operator and faults. {@link io.balsa.raft.testkit.cluster.ClusterRun} is the entry point. Not exported. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.cluster;
