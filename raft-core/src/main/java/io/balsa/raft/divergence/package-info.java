/**
 * Detects nondeterministic state machines, whose results differ between servers for the same entries. Internal.
 *
 * <p>Every server computes a {@link io.balsa.raft.divergence.RollingHash} of its applied entries and their results, and
 * keeps the recent values in a {@link io.balsa.raft.divergence.HashWindow}. It reports the value at each checkpoint, an
 * index that is a multiple of the interval. {@link io.balsa.raft.divergence.DivergenceCheck} compares the reports,
 * identifies the servers that differ from the majority, and uses their windows to find where that began.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.divergence;
