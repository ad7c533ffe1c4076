package io.balsa.raft.internal.runtime.apply;

import io.balsa.raft.internal.runtime.agent.NodeLog;
import java.util.concurrent.TimeUnit;

/** Warns once if capturing the state for snapshots keeps pausing the apply thread. Apply thread only. */
final class SlowCaptures {

    private static final long LIMIT_MILLIS = 250;

    /** Class loading or a garbage collection can slow a single capture of any state. */
    private static final int REPEATS = 3;

    private int slowInARow; // stays at REPEATS after the warning

    void record(long captureNanos, NodeLog log) {
        if (slowInARow == REPEATS) {
            return;
        }
        slowInARow = captureNanos > TimeUnit.MILLISECONDS.toNanos(LIMIT_MILLIS) ? slowInARow + 1 : 0;
        if (slowInARow == REPEATS) {
            log.warn(
                    "pauses commands and reads to capture each snapshot: {} captures in a row took over {} ms, the last {} ms."
                            + " Move a large state(...) into a table (docs/guides/tables.md); a snapshot() of your own"
                            + " should only capture a view, and leave the encoding to its writer",
                    REPEATS,
                    LIMIT_MILLIS,
                    TimeUnit.NANOSECONDS.toMillis(captureNanos));
        }
    }
}
