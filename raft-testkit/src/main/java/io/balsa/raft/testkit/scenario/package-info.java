/** Scripted scenarios for histories, upgrades and databases, which run real nodes in a {@link io.balsa.raft.testkit.scenario.LifecycleCluster}. Not exported. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.scenario;
