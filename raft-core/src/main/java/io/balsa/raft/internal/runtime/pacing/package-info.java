/**
 * Estimates the <em>window</em>: how many unapplied commands a leader's log should hold. The apply agent reports to
 * {@link io.balsa.raft.internal.runtime.pacing.ApplyPace}, and the consensus agent holds back what does not fit.
 * {@code docs/internals/pacing.md} has the formula.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.runtime.pacing;
