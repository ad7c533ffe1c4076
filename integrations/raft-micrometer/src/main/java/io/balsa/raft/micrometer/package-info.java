/** Publishes a node's metrics to Micrometer. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.micrometer;
