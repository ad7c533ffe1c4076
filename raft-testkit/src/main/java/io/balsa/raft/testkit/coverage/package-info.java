/**
 * Measures what a simulation exercised: counters of events inside the nodes, and the minimum that a sweep must reach
 * for each, so that a run that tests nothing fails. Not exported.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.coverage;
