/** The cost of declared indexes, beside index tables that the commands maintain. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.benchmarks.index;
