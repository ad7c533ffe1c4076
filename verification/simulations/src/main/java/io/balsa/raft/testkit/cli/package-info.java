/**
 * The command line of {@code scripts/simulate}. It runs or replays one seed, <i>sweeps</i> over many seeds, and
 * <i>shrinks</i> a failing run to a minimal scenario. A sweep also checks the <i>coverage floors</i>: the minimum
 * number of times that each rare event must occur.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.cli;
