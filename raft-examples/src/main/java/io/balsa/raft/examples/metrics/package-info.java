/** Summarizes a node's metrics without a registry. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.examples.metrics;
