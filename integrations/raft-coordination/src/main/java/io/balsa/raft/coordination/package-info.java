/**
 * Service discovery, configuration, locks and elections. Servers run a
 * {@link io.balsa.raft.coordination.CoordinationStateMachine}, and applications use it through a
 * {@link io.balsa.raft.coordination.Coordinator}.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.coordination;
