/**
 * Micrometer metrics: {@link io.balsa.raft.micrometer.RaftMeterBinder} for a node, and
 * {@link io.balsa.raft.micrometer.RaftHostMeterBinder} for a host.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.micrometer;
