/**
 * Detects a nondeterministic state machine, whose results differ between servers for the same entries. {@code DivergenceMonitor} is
 * the entry point.
 *
 * <p>Every server keeps a rolling hash of its applied entries and their results, as part of its replicated state. It reports the hash
 * to the leader at each checkpoint, an index that is a multiple of the interval. {@code DivergenceCheck} compares the reports, finds
 * the servers that differ from the majority, and locates the first difference. The leader then orders those servers into quarantine.
 * A quiet group is also compared at its last index. {@code HashEpoch} explains how the log restarts the hashes.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.feature.divergence;
