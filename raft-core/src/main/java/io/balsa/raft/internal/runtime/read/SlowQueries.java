package io.balsa.raft.internal.runtime.read;

import io.balsa.raft.internal.runtime.agent.NodeLog;
import java.util.concurrent.TimeUnit;

/** Warns once if reads keep holding the apply thread. Apply thread only. */
public final class SlowQueries {

    private static final long LIMIT_MILLIS = 100;

    /** Class loading or a garbage collection can slow any single query. */
    private static final int REPEATS = 5;

    private static final long WINDOW_MINUTES = 10;

    private final NodeLog log;
    private int count; // in the window; stays at REPEATS after the warning
    private long windowStartNanos;

    public SlowQueries(NodeLog log) {
        this.log = log;
    }

    /** Records how long one read, with its callbacks, has held the thread. */
    public void record(long heldNanos, long nowNanos) {
        if (heldNanos <= TimeUnit.MILLISECONDS.toNanos(LIMIT_MILLIS) || count == REPEATS) {
            return;
        }
        if (count == 0 || nowNanos - windowStartNanos > TimeUnit.MINUTES.toNanos(WINDOW_MINUTES)) {
            count = 0;
            windowStartNanos = nowNanos;
        }
        if (++count == REPEATS) {
            log.warn(
                    "delays commands for its queries: {} queries or their callbacks have each held the apply thread for over {} ms,"
                            + " the last for {} ms. To run queries beside the commands, override readsConcurrently() to return true,"
                            + " or implement QueryHandler.captureView(). RaftNode.read always uses the apply thread"
                            + " (docs/guides/tables.md)",
                    REPEATS,
                    LIMIT_MILLIS,
                    TimeUnit.NANOSECONDS.toMillis(heldNanos));
        }
    }
}
