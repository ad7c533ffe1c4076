package io.balsa.raft.internal.runtime.telemetry;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.runtime.agent.NodeLog;
import java.util.concurrent.TimeUnit;

/** Logs when the disk stalls, fills up or recovers. Runs on the consensus thread. */
public final class StallLog {

    private final NodeLog log;
    private long stalledSinceNanos;
    private boolean warned;
    private boolean full;

    public StallLog(NodeIdentity identity) {
        this.log = NodeLog.of(identity);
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

    /** Logs a change, given how long the disk has been stalled, or 0. */
    public void poll(long waitNanos, long nowNanos) {
        if (!warned && !full && waitNanos > 0) {
            warned = true;
            stalledSinceNanos = nowNanos - waitNanos;
            log.warn("the disk has been stalled for {} ms; check the disk", TimeUnit.NANOSECONDS.toMillis(waitNanos));
        } else if (warned && waitNanos == 0) {
            warned = false;
            log.info("the disk has recovered after {} ms", TimeUnit.NANOSECONDS.toMillis(nowNanos - stalledSinceNanos));
        }
    }

    /** Whether a stall was logged, and its end was not. */
    public boolean isStalled() {
        return warned;
    }
}
