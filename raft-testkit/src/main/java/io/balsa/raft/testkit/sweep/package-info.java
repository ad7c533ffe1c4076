/**
 * Runs many seeds and judges the totals: no invariant may be violated, and the coverage floors must be met. Not
 * exported.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.sweep;
