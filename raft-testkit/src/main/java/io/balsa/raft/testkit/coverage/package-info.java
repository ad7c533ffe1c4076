/**
 * Measures what a simulation exercised. A <i>sweep</i>, which runs many seeds, fails if it exercised too little. A
 * {@code Counter} or {@code HostCounter} counts a situation and has a <i>floor</i>, the minimum that a sweep must
 * reach. A {@code Mark} is a kind of input, message or notice that must occur at least once. Not exported.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.coverage;
