/**
 * Deterministic fault injection. {@link io.balsa.raft.testkit.Simulation} runs a state machine in simulated clusters;
 * {@link io.balsa.raft.testkit.SimulatedDisk} loses, tears and reorders unsynced writes, for testing a storage. The other
 * types are their results and random source.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit;
