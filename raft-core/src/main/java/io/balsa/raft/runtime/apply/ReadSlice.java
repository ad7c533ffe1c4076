package io.balsa.raft.runtime.apply;

import io.balsa.raft.runtime.agent.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Divides the apply thread's time between a backlog of reads and committed entries (ADR 109). Reads run for one slice. If they use it
 * up, the entries that were committed meanwhile get as much time as the reads took. Apply thread only.
 */
final class ReadSlice {

    /** The longest that reads delay a command, apart from one query. Thousands of cheap reads fit into it. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Clock clock;
    private long startNanos;
    private long spentNanos;
    private long owedIndex;

    ReadSlice(Clock clock) {
        this.clock = clock;
    }

    void begin() {
        startNanos = clock.nanoTime();
        spentNanos = 0;
        owedIndex = 0;
    }

    void afterRead() {
        spentNanos = clock.nanoTime() - startNanos;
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
