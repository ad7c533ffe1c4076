package io.balsa.raft.runtime.telemetry;

import io.balsa.raft.cluster.NodeIdentity;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs when the disk stalls, fills up or recovers. Runs on the consensus thread. */
public final class StallLog {

    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.raft");

    private final NodeIdentity identity;
    private final long longestNanos;
    private long stalledSinceNanos;
    private boolean warned;
    private boolean full;

    public StallLog(NodeIdentity identity, long longestNanos) {
        this.identity = identity;
        this.longestNanos = longestNanos;
    }

    public void onDiskSpace(boolean available) {
        full = !available;
        if (available) {
            LOG.info(
                    "node={} cluster={} disk space is available again",
                    identity.node().value(),
                    identity.cluster());
        } else {
            LOG.warn(
                    "node={} cluster={} the disk is full: the node rejects commands, transfers leadership and still"
                            + " serves reads; free disk space and it resumes",
                    identity.node().value(),
                    identity.cluster());
        }
    }

    /** Logs a change, given how long the oldest write has waited for its sync. */
    public void poll(long waitNanos, long nowNanos) {
        if (!warned && !full && waitNanos >= longestNanos) {
            warned = true;
            stalledSinceNanos = nowNanos - waitNanos;
            LOG.warn(
                    "node={} cluster={} the disk has been stalled for {} ms; a leader steps down",
                    identity.node().value(),
                    identity.cluster(),
                    TimeUnit.NANOSECONDS.toMillis(waitNanos));
        } else if (warned && waitNanos < longestNanos) {
            warned = false;
            LOG.info(
                    "node={} cluster={} the disk has recovered after {} ms",
                    identity.node().value(),
                    identity.cluster(),
                    TimeUnit.NANOSECONDS.toMillis(nowNanos - stalledSinceNanos));
        }
    }

    /** Whether a stall was logged, and its end was not. */
    public boolean isStalled() {
        return warned;
    }
}
