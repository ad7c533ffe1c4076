package io.balsa.raft.examples.metrics;

import io.balsa.raft.RaftNode;
import io.balsa.raft.metrics.RaftMetrics;
import java.time.Duration;
import java.util.Map;

/**
 * Emits commit throughput as an application event, for deployments without a metrics scraper. Call {@link #tell}
 * periodically, from one thread.
 */
public final class PerformanceAnalysis {

    private final RaftNode node;
    private RaftMetrics before;

    /** Starts the first measuring interval. */
    public PerformanceAnalysis(RaftNode node) {
        this.node = node;
        this.before = node.metrics();
    }

    /** Emits the throughput since the previous call. */
    public void tell() {
        RaftMetrics now = node.metrics();
        Duration time = now.uptime().minus(before.uptime());
        long entries = now.commands().committedEntries() - before.commands().committedEntries();
        double perSecond = entries * 1e9 / Math.max(1, time.toNanos());
        before = now;
        node.events()
                .emitCustom(
                        "performance_analysis",
                        Map.of(
                                "operation",
                                "commit",
                                "duration_ms",
                                time.toMillis(),
                                "entries_count",
                                entries,
                                "throughput",
                                perSecond));
    }
}
