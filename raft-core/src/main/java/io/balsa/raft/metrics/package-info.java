/**
 * A node's metrics at one point in time: {@link io.balsa.raft.metrics.RaftMetrics}, with its
 * {@link io.balsa.raft.metrics.Latencies}.
 *
 * <p><b>SPI:</b> {@link io.balsa.raft.metrics.MetricVisitor} exports them to a metrics registry. For Micrometer, use
 * {@code raft-micrometer} instead.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.metrics;
