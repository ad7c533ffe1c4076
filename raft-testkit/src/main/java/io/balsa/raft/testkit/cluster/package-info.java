/**
 * Simulated runs of one cluster of nodes, with their clients, operator and faults.
 * {@link io.balsa.raft.testkit.cluster.ClusterRun} is the entry point. Not exported.
 *
 * <p>The <i>plan</i> holds the settings drawn from a seed, and the <i>oracle</i> checks safety across all servers. The
 * <i>nemesis</i> injects the faults, and a <i>cut</i> is the set of links that one partition blocks. An
 * <i>incarnation</i> is one run of a server's process, from its start to its end. A <i>store id</i> identifies one data
 * directory, so a wiped server gets a new one. Codes such as L4 name the invariants listed in
 * {@code docs/internals/invariants.md}.
 *
 * <p>A plan may make the nodes self-managed, which adds {@link io.balsa.raft.testkit.cluster.SelfManagement}. The module
 * {@code verification/simulations} adds the classes named {@code ...Scenario} to this package, which drive a run step by step.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.cluster;
