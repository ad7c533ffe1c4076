package io.balsa.raft.internal.runtime.telemetry;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.MalformedMessageException;
import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import java.util.concurrent.TimeUnit;

/** Warns about frames that cannot be decoded, at most once every ten seconds. Called by the transport's threads. */
public final class DroppedFrameLog {

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final NodeId self;
    private final Clock clock;
    private long nextNanos;
    private long total;

    public DroppedFrameLog(NodeId self, Clock clock) {
        this.self = self;
        this.clock = clock;
        nextNanos = clock.nanoTime();
    }

    public synchronized void onDropped(NodeId from, int sizeBytes, MalformedMessageException cause) {
        total++;
        long nowNanos = clock.nanoTime();
        if (nowNanos - nextNanos >= 0) {
            nextNanos = nowNanos + INTERVAL_NANOS;
            NodeLog.LOG.warn(
                    "node={} dropped {} bytes from node {}: {}; {} undecodable frames so far. The peer may run a newer release",
                    self.value(),
                    sizeBytes,
                    from.value(),
                    cause.getMessage(),
                    total);
        }
    }
}
