/**
 * The members of a cluster: {@link io.balsa.raft.cluster.NodeId}, {@link io.balsa.raft.cluster.Member} and
 * {@link io.balsa.raft.cluster.Membership}. All types here are immutable, thread-safe values.
 *
 * <p>The Raft paper's <em>configuration</em> is called a membership, to distinguish it from a node's settings. A node
 * reports its {@link io.balsa.raft.cluster.RaftRole} and {@link io.balsa.raft.cluster.NodeIdentity}.
 *
 * <p><b>Advanced:</b> {@link io.balsa.raft.cluster.MembershipChange} combines several steps into one change, and
 * {@link io.balsa.raft.cluster.ChangeRefusal} says why a change was refused.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.cluster;
