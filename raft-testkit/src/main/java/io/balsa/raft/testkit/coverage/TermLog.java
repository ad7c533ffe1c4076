package io.balsa.raft.testkit.coverage;

import io.balsa.raft.storage.EntryRun;
import java.util.Arrays;
import java.util.Optional;

/**
 * The terms of a log's entries; index and term identify an entry. The terms of a prefix covered by a snapshot come from
 * the committed log.
 */
final class TermLog {

    private final Optional<TermLog> committedLog;
    private long[] terms = new long[64];
    private int base;
    private int last;

    /** Creates the committed log. */
    TermLog() {
        committedLog = Optional.empty();
    }

    /** Creates a server's log, whose prefix a snapshot may replace. */
    TermLog(TermLog committedLog) {
        this.committedLog = Optional.of(committedLog);
    }

    /** The index after which the log begins. */
    int base() {
        return base;
    }

    int last() {
        return last;
    }

    /** The term of the entry at this index; 0 if there is none. */
    long termAt(long index) {
        if (index < 1 || index > last) {
            return 0;
        }
        return index <= base && committedLog.isPresent() ? committedLog.get().termAt(index) : terms[(int) index - 1];
    }

    /** Appends entries, truncating the log at their first index. */
    void append(EntryRun run) {
        append((int) run.firstIndex(), run.count(), run.term());
    }

    void append(int first, int count, long term) {
        last = first - 1 + count;
        while (last > terms.length) {
            terms = Arrays.copyOf(terms, 2 * terms.length);
        }
        Arrays.fill(terms, first - 1, last, term);
        base = Math.min(base, last);
    }

    /**
     * Drops the entries up to this index, which a snapshot covers. If the log ends before the index, it becomes empty.
     */
    void compactThrough(long index) {
        base = (int) index;
        last = Math.max(last, base);
    }

    /** Makes this index the last one, dropping any later entries. */
    void truncateAfter(int index) {
        append(index + 1, 0, 0);
    }

    void clear() {
        base = 0;
        last = 0;
    }
}
