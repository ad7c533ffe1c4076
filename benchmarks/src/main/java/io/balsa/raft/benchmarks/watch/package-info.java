/** The delay of a change among many remote watches. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.benchmarks.watch;
