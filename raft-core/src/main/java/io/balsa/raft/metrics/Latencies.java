package io.balsa.raft.metrics;

import java.time.Duration;

/**
 * A latency distribution since the node started, accurate to 7 %. All values are zero without samples.
 *
 * <p>While a host has many groups awake, its replicas time only one batch in 16, unless a metrics registry records the durations. The
 * count may then trail by some batches, and is exact once the replica is idle.
 *
 * @param count the number of operations
 * @param mean the mean
 * @param p50 the median
 * @param p95 the 95th percentile
 * @param p99 the 99th percentile
 * @param p999 the 99.9th percentile
 * @param max the maximum
 */
public record Latencies(
        long count, Duration mean, Duration p50, Duration p95, Duration p99, Duration p999, Duration max) {

    /** No samples. */
    public static final Latencies NONE =
            new Latencies(0, Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO);
}
