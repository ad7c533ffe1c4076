package io.balsa.raft.runtime.telemetry;

import io.balsa.raft.RaftNode;
import io.balsa.raft.metrics.RaftMetrics;

/** A node that reports its queues without reading its histograms, for the summaries of a host's thousands of groups. */
public interface QueueGauges {
    /** The same as {@code metrics().queues()}. Called by any thread. */
    RaftMetrics.Queues queues();

    /** The same as {@code metrics().firstDifferingIndex()}. Called by any thread. */
    long firstDifferingIndex();

    static long firstDifferingIndexOf(RaftNode node) {
        return node instanceof QueueGauges gauges
                ? gauges.firstDifferingIndex()
                : node.metrics().firstDifferingIndex();
    }

    static RaftMetrics.Queues of(RaftNode node) {
        return node instanceof QueueGauges gauges
                ? gauges.queues()
                : node.metrics().queues();
    }
}
