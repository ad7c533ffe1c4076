/**
 * Scripted scenarios for histories, upgrades and databases, which run real nodes in a
 * {@link io.balsa.raft.testkit.scenario.LifecycleCluster}. Not exported.
 *
 * <p>A <i>history</i> is the log that descends from one bootstrap or forced membership. A <i>level</i> is a feature
 * version that the whole cluster activates. Codes such as H1 name the invariants listed in {@code docs/correctness.md}.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.scenario;
