package io.balsa.raft.internal.runtime.apply;

import java.util.ArrayList;
import java.util.List;

/**
 * A few readings of what a replica has applied, from which to tell how many of the latest entries fit into a size and a time. The older
 * the readings, the further apart they are. Immutable.
 *
 * @param marks oldest first, beginning with the start of the process
 */
record AppliedMarks(List<Mark> marks) {

    /** The totals of {@link AppliedPosition} at one moment. */
    record Mark(long entries, long bytes, long nanos) {}

    static final AppliedMarks START = new AppliedMarks(List.of(new Mark(0, 0, 0)));

    private static final int MAX_MARKS = 32;

    /** Adds a reading. Beyond the limit, it drops the reading whose neighbours are closest for their age. */
    AppliedMarks with(Mark latest) {
        List<Mark> all = new ArrayList<>(marks);
        all.add(latest);
        if (all.size() > MAX_MARKS) {
            int closest = 1;
            for (int i = 2; i < all.size() - 1; i++) {
                closest = gapAround(i, all, latest) < gapAround(closest, all, latest) ? i : closest;
            }
            all.remove(closest);
        }
        return new AppliedMarks(List.copyOf(all));
    }

    private static double gapAround(int i, List<Mark> all, Mark latest) {
        long olderBytes = all.get(i - 1).bytes;
        return (double) (all.get(i + 1).bytes - olderBytes) / (latest.bytes - olderBytes);
    }

    /** How many entries before the last reading fit both limits. Those from before the process started count at the mean size. */
    long entriesWithin(long maxBytes, long maxNanos) {
        Mark last = marks.getLast();
        for (int i = marks.size() - 1; i > 0; i--) {
            Mark newer = marks.get(i);
            Mark older = marks.get(i - 1);
            double share = Math.min(
                    shareOf(newer.bytes - older.bytes, maxBytes - (last.bytes - newer.bytes)),
                    shareOf(newer.nanos - older.nanos, maxNanos - (last.nanos - newer.nanos)));
            if (share < 1) {
                return last.entries - newer.entries + (long) (share * (newer.entries - older.entries));
            }
        }
        return (long) ((double) last.entries * maxBytes / Math.max(1, last.bytes));
    }

    private static double shareOf(long amount, long allowed) {
        return amount <= allowed ? 1 : (double) allowed / amount;
    }
}
