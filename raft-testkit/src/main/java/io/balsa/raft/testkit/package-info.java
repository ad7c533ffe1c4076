/**
 * Deterministic fault injection. {@link io.balsa.raft.testkit.Simulation} runs a state machine in simulated clusters. The
 * other types are its clients and its results.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit;
