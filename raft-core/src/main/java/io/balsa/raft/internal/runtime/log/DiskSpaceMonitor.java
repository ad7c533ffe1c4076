package io.balsa.raft.internal.runtime.log;

import io.balsa.raft.internal.runtime.agent.Clock;
import io.balsa.raft.storage.Storage;
import java.util.concurrent.TimeUnit;

/** Checks for free disk space after each write, and once a second while the disk is full. Log thread only. */
final class DiskSpaceMonitor {

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_CHECKS_PER_COMPACTION = 16;

    private final Storage storage;
    private final Clock clock;
    private final Runnable compact;
    private boolean full;
    private long failedChecks;
    private long nextLookNanos;

    DiskSpaceMonitor(Storage storage, Clock clock, Runnable compact) {
        this.storage = storage;
        this.clock = clock;
        this.compact = compact;
    }

    boolean isDue() {
        return full && clock.nanoTime() - nextLookNanos >= 0;
    }

    /** The time until the next retry; {@link Long#MAX_VALUE} unless the disk is full. */
    long nanosToDeadline() {
        return full ? Math.max(0, nextLookNanos - clock.nanoTime()) : Long.MAX_VALUE;
    }

    /** Returns whether the state changed. {@code fits} is false while writes are deferred. */
    boolean poll(boolean fits) {
        boolean was = full;
        if (!fits) {
            full = true;
        } else if (!full || isDue()) {
            full = !storage.hasRoom();
        }
        if (full && (!was || isDue())) {
            nextLookNanos = clock.nanoTime() + PAUSE_NANOS;
            failedChecks = was ? failedChecks + 1 : 1;
            if (Long.bitCount(failedChecks) == 1 || failedChecks % MAX_CHECKS_PER_COMPACTION == 0) {
                compact.run();
            }
        }
        return full != was;
    }

    boolean hasRoom() {
        return !full;
    }
}
