package io.balsa.raft.internal.runtime.read;

import io.balsa.raft.internal.runtime.agent.Clock;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Divides the apply thread's time between a backlog of reads and committed entries (ADR 109). Reads run for one slice. If they use it
 * up, the entries that were committed meanwhile get as much time as the reads took. Apply thread only.
 */
final class ReadSlice {

    /** The longest that reads delay a command, apart from one query. Thousands of cheap reads fit into it. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** After a read that was this quick, the next read shares one clock reading between its lease and the slice. */
    private static final long QUICK_NANOS = TimeUnit.MICROSECONDS.toNanos(10);

    private final Clock clock;
    private final @Nullable SlowQueries slow;
    private long startNanos;
    private long spentNanos;
    private long owedIndex;
    private boolean isMeasured; // the current read needs no further clock reading

    ReadSlice(Clock clock, @Nullable SlowQueries slow) {
        this.clock = clock;
        this.slow = slow;
    }

    void begin() {
        startNanos = clock.nanoTime();
        spentNanos = 0;
        owedIndex = 0;
    }

    /** Reads the clock between a query and its callbacks. Among quick reads, the callbacks then count towards the next read. */
    long afterQuery() {
        long beforeNanos = spentNanos;
        measure();
        isMeasured = beforeNanos > 0 && spentNanos - beforeNanos < QUICK_NANOS;
        return startNanos + spentNanos;
    }

    void afterRead() {
        if (!isMeasured) {
            measure();
        }
        isMeasured = false;
    }

    private void measure() {
        long nowNanos = clock.nanoTime();
        if (slow != null) {
            slow.record(nowNanos - startNanos - spentNanos, nowNanos);
        }
        spentNanos = nowNanos - startNanos;
    }

    /** False until a read has run, so every slice makes progress. */
    boolean isOver() {
        return spentNanos >= SLICE_NANOS;
    }

    /** Whether applying goes ahead of the next slice. The first call after a slice fixes the index up to which it does. */
    boolean yieldsTo(long appliedIndex, long commitIndex) {
        if (!isOver()) {
            return false;
        }
        if (owedIndex == 0) {
            owedIndex = commitIndex;
        }
        return appliedIndex < owedIndex && clock.nanoTime() - startNanos < 2 * spentNanos;
    }
}
