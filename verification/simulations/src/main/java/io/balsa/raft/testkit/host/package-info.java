/**
 * Simulated runs of multi-group hosts. {@link io.balsa.raft.testkit.host.HostRun} is the entry point.
 *
 * <p>An <i>episode</i> is one scripted fault with its checks. A group is <i>quiescent</i> while it is idle and sends no
 * heartbeats; its hosts then rely on <i>beats</i>, the liveness messages that they exchange for all groups. A host
 * limits how many of its groups may campaign at once, and a group that may do so has an <i>election turn</i>. A host is
 * <i>crowded</i> while many of its groups are not quiescent. A <i>bundle</i> is one frame with the messages of several
 * groups. Codes such as L4 name the invariants listed in {@code docs/internals/invariants.md}.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.host;
