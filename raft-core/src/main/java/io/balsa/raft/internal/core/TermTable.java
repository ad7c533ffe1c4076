package io.balsa.raft.internal.core;

import io.balsa.raft.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;

/**
 * Maps each log index to its term, with one row per term, so that log matching (section 3.5) needs no disk access. Rows
 * ascend in index and term.
 */
final class TermTable {

    private LogPosition base;
    private final List<LogPosition> starts;
    private long lastIndex;

    // Copied from the base and the last row, so that most queries need not dereference those objects.
    private long baseIndex;
    private long lastTerm;
    private long lastTermFirstIndex;

    TermTable(LogPosition base, LogPosition last, List<LogPosition> starts) {
        this.base = base;
        this.lastIndex = last.index();
        this.starts = new ArrayList<>(starts);
        copyEnds();
        assert last.equals(starts.isEmpty() ? base : lastPosition()) : "rows " + starts + " do not lead to " + last;
    }

    /** The index just before the first entry. */
    long baseIndex() {
        return baseIndex;
    }

    private void copyEnds() {
        LogPosition lastStart = starts.isEmpty() ? base : starts.getLast();
        baseIndex = base.index();
        lastTerm = lastStart.term();
        lastTermFirstIndex = lastStart.index();
    }

    LogPosition lastPosition() {
        return new LogPosition(lastIndex, lastTerm);
    }

    long lastIndex() {
        return lastIndex;
    }

    /** Whether the table knows the term at this index. */
    boolean covers(long index) {
        return index >= baseIndex && index <= lastIndex;
    }

    /** The term of the entry at an index that is {@linkplain #covers covered}. */
    long termAt(long index) {
        assert covers(index) : index + " is not within " + base + " to " + lastIndex;
        if (index >= lastTermFirstIndex) {
            return lastTerm;
        }
        return index == base.index() ? base.term() : starts.get(rowOf(index)).term();
    }

    boolean contains(LogPosition position) {
        return covers(position.index()) && termAt(position.index()) == position.term();
    }

    /** The last position whose index is at most {@code index} and whose term is at most {@code term}. */
    LogPosition lastPositionWithin(long index, long term) {
        long highest = Math.min(index, lastIndex);
        for (int row = starts.size() - 1; row >= 0; row--) {
            LogPosition start = starts.get(row);
            if (start.index() <= highest) {
                if (start.term() <= term) {
                    return new LogPosition(highest, start.term());
                }
                highest = start.index() - 1;
            }
        }
        return base;
    }

    /** Adds entries of one term, up to {@code last}. */
    void append(long first, LogPosition last) {
        assert first == lastIndex + 1 : "a gap between " + lastIndex + " and " + first;

        if (last.term() < lastTerm) {
            throw new SafetyViolation("an entry of term " + last.term() + " after one of term " + lastTerm);
        }
        if (lastIndex == baseIndex || last.term() > lastTerm) {
            starts.add(new LogPosition(first, last.term()));
            copyEnds();
        }
        lastIndex = last.index();
    }

    /** Drops the entry at {@code index} and all after it. */
    void truncateFrom(long index) {
        assert index > base.index() && index <= lastIndex : index + " is not within " + base + " to " + lastIndex;
        while (!starts.isEmpty() && starts.getLast().index() >= index) {
            starts.removeLast();
        }
        lastIndex = index - 1;
        copyEnds();
    }

    /** Drops the rows up to this index, which becomes the base. */
    void compactTo(long index) {
        assert covers(index) : index + " is not within " + base + " to " + lastIndex;
        base = new LogPosition(index, termAt(index));
        if (index == lastIndex) {
            starts.clear();
        } else {
            int row = rowOf(index + 1);
            starts.subList(0, row).clear();
            LogPosition first = starts.getFirst();
            starts.set(0, new LogPosition(Math.max(first.index(), index + 1), first.term()));
        }
        copyEnds();
    }

    /** Empties the table, and makes the snapshot's last position its base. */
    void resetTo(LogPosition snapshot) {
        base = snapshot;
        starts.clear();
        lastIndex = snapshot.index();
        copyEnds();
    }

    private int rowOf(long index) {
        int low = 0;
        int high = starts.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (starts.get(middle).index() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
