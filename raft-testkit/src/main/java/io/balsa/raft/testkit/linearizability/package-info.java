/**
 * Checks linearizability: each operation must appear to take effect at one instant between its invocation and its
 * return (Herlihy and Wing 1990). Not exported.
 *
 * <p>Record a {@link io.balsa.raft.testkit.linearizability.History}, choose a
 * {@link io.balsa.raft.testkit.linearizability.Model} such as
 * {@link io.balsa.raft.testkit.linearizability.RegisterModel}, and pass both to
 * {@link io.balsa.raft.testkit.linearizability.LinearizabilityChecker}.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.linearizability;
