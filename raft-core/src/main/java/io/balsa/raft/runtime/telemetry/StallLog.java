package io.balsa.raft.runtime.telemetry;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.runtime.agent.NodeLog;
import java.util.concurrent.TimeUnit;

/** Logs when the disk stalls, fills up or recovers. Runs on the consensus thread. */
public final class StallLog {

    private final NodeLog log;
    private final long longestNanos;
    private long stalledSinceNanos;
    private boolean warned;
    private boolean full;

    public StallLog(NodeIdentity identity, long longestNanos) {
        this.log = NodeLog.of(identity);
        this.longestNanos = longestNanos;
    }

    public void onDiskSpace(boolean available) {
        full = !available;
        if (available) {
            log.info("disk space is available again");
        } else {
            log.warn("the disk is full: the node rejects commands, transfers leadership and still"
                    + " serves reads; free disk space and it resumes");
        }
    }

    /** Logs a change, given how long the oldest write has waited for its sync. */
    public void poll(long waitNanos, long nowNanos) {
        if (!warned && !full && waitNanos >= longestNanos) {
            warned = true;
            stalledSinceNanos = nowNanos - waitNanos;
            log.warn(
                    "the disk has been stalled for {} ms; a leader steps down",
                    TimeUnit.NANOSECONDS.toMillis(waitNanos));
        } else if (warned && waitNanos < longestNanos) {
            warned = false;
            log.info("the disk has recovered after {} ms", TimeUnit.NANOSECONDS.toMillis(nowNanos - stalledSinceNanos));
        }
    }

    /** Whether a stall was logged, and its end was not. */
    public boolean isStalled() {
        return warned;
    }
}
