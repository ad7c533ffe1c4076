package io.balsa.raft.internal.runtime.consensus;

import java.util.concurrent.TimeUnit;

/**
 * Gives the callers of a committed batch time to propose again, on whichever threads they run. Otherwise the first
 * caller would start a batch alone, and the other callers would wait for that batch's write. Runs on the consensus
 * thread.
 */
final class BatchLinger {
    /**
     * The smallest batch whose callers are waited for. For a smaller batch, the timer costs more than the wait saves.
     */
    private static final int MIN_COMMANDS = 8;

    /** The wait for each expected command. It is long enough to wake a blocked thread. */
    private static final long NANOS_PER_COMMAND = TimeUnit.MICROSECONDS.toNanos(20);

    private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private int expected;
    private long uncommittedIndex; // the last index of the latest batch; 0 once that batch is committed
    private long deadlineNanos;

    /**
     * Expects the next batch to have an eighth fewer commands than this one, so that batches shrink again when callers
     * do not wait for results.
     */
    void onAppended(int commands, long lastIndex) {
        expected = commands < MIN_COMMANDS ? 0 : commands - commands / 8;
        uncommittedIndex = lastIndex;
    }

    /**
     * Starts the wait when the latest batch commits. A leader that has been idle since that commit therefore holds no
     * proposal back.
     */
    void onCommitIndex(long index, long nowNanos, long limitNanos) {
        if (uncommittedIndex > 0 && index >= uncommittedIndex) {
            uncommittedIndex = 0;
            deadlineNanos = nowNanos + Math.min(Math.min(limitNanos, MAX_NANOS), expected * NANOS_PER_COMMAND);
        }
    }

    /** The batch size that is worth waiting for until {@link #deadlineNanos}; 0 if none is. */
    int target(long nowNanos) {
        return uncommittedIndex == 0 && nowNanos - deadlineNanos < 0 ? expected : 0;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }
}
