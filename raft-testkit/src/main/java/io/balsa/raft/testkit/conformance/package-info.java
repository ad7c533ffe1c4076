/**
 * Contract tests for SPI implementations: {@link io.balsa.raft.testkit.conformance.StorageConformance},
 * {@link io.balsa.raft.testkit.conformance.TransportConformance} and
 * {@link io.balsa.raft.testkit.conformance.DatabaseConformance}.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.conformance;
