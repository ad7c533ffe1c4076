package io.balsa.raft.internal.core;

import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.ArrayList;
import java.util.List;

/**
 * A cache of the log's contiguous tail, from which followers and the state machine are usually served. It is bounded in
 * bytes, but never evicts an entry that is not yet durable. Oversized runs do not count: the cache keeps only the newest of them.
 */
final class RecentEntries {

    /** Fills a vacant slot, so that the evicted run can be collected. */
    private static final EntryRun VACANT = EntryRun.of(1, 1, EntryKind.NO_OP, List.of(new byte[0]));

    private final long maxBytes;
    private final int oversizedBytes;
    private final List<EntryRun> runs = new ArrayList<>(2);
    private int head; // the slots before it are vacant
    private long bytes;
    private long newestOversizedIndex; // 0 if there is none
    private long earlierOversizedIndex;

    RecentEntries(long maxBytes, int oversizedBytes) {
        this.maxBytes = maxBytes;
        this.oversizedBytes = oversizedBytes;
    }

    long bytes() {
        return bytes;
    }

    long maxBytes() {
        return maxBytes;
    }

    void append(EntryRun run) {
        assert isEmpty() || runs.getLast().lastIndex() + 1 == run.firstIndex() : "a gap before " + run;
        runs.add(run);
        bytes += countedBytes(run);
        if (run.sizeBytes() > oversizedBytes) {
            earlierOversizedIndex = newestOversizedIndex;
            newestOversizedIndex = run.lastIndex();
        }
    }

    private int countedBytes(EntryRun run) {
        return run.sizeBytes() > oversizedBytes ? 0 : run.sizeBytes();
    }

    boolean hasTwoOversizedAfter(long index) {
        return earlierOversizedIndex > index;
    }

    /** Drops the entry at {@code index} and all after it. */
    void truncateFrom(long index) {
        if (newestOversizedIndex >= index) {
            newestOversizedIndex = earlierOversizedIndex < index ? earlierOversizedIndex : index - 1;
            earlierOversizedIndex = 0;
        }
        while (!isEmpty() && runs.getLast().lastIndex() >= index) {
            EntryRun last = runs.removeLast();
            bytes -= countedBytes(last);
            if (last.firstIndex() < index) {
                append(last.slice(last.firstIndex(), index - 1));
            }
        }
    }

    void clear() {
        runs.clear();
        head = 0;
        bytes = 0;
        newestOversizedIndex = 0;
        earlierOversizedIndex = 0;
    }

    /** Evicts the oldest entries while the cache is over its limit, but none above {@code durableIndex}. */
    void trim(long durableIndex) {
        trim(durableIndex, maxBytes, earlierOversizedIndex);
    }

    /** Like {@link #trim(long)}, for a lower limit that no oversized run fits. */
    void trim(long durableIndex, long maxBytes) {
        trim(durableIndex, maxBytes, newestOversizedIndex);
    }

    private void trim(long durableIndex, long maxBytes, long unwantedIndex) {
        while (head < runs.size()
                && (bytes > maxBytes || runs.get(head).lastIndex() <= unwantedIndex)
                && runs.get(head).lastIndex() <= durableIndex) {
            if (head == runs.size() - 1) {
                clear();
                return;
            }
            bytes -= countedBytes(runs.set(head++, VACANT));
        }
        // Shifting is linear in the number of runs, so wait until half of the slots are vacant.
        if (head > 0 && head >= runs.size() - head) {
            runs.subList(0, head).clear();
            head = 0;
        }
    }

    /** Whether the entry at this index, and so every later one, is cached. */
    boolean isCached(long index) {
        return !isEmpty()
                && index >= runs.get(head).firstIndex()
                && index <= runs.getLast().lastIndex();
    }

    /**
     * Returns the entries from {@code index}, which must be {@linkplain #isCached cached}, to {@code toIndex}, limited to
     * {@code maxBytes} as by {@link #fit}.
     */
    List<EntryRun> cachedRuns(long index, long toIndex, long maxBytes) {
        assert isCached(index) : index + " is not cached";
        EntryRun newest = runs.getLast();
        if (newest.firstIndex() == index && newest.lastIndex() <= toIndex) {
            return List.of(newest);
        }
        return fit(runs.subList(slotOf(index), runs.size()), index, toIndex, maxBytes);
    }

    /** Slices the runs to an index range, and returns as many as fit into {@code maxBytes}, but at least one. */
    static List<EntryRun> fit(List<EntryRun> runs, long fromIndex, long toIndex, long maxBytes) {
        List<EntryRun> found = new ArrayList<>();
        long size = 0;
        for (EntryRun run : runs) {
            if (run.firstIndex() > toIndex) {
                break;
            }
            EntryRun part = run.slice(Math.max(run.firstIndex(), fromIndex), Math.min(run.lastIndex(), toIndex));
            size += part.sizeBytes();
            if (size > maxBytes && !found.isEmpty()) {
                break;
            }
            found.add(part);
        }
        return found;
    }

    /** The whole cached runs that overlap the range. The start of the range may already have been evicted. */
    List<EntryRun> covering(long from, long to) {
        if (isEmpty() || to < runs.get(head).firstIndex()) {
            return List.of();
        }
        int first = slotOf(from);
        int last = slotOf(to);
        return first == last ? List.of(runs.get(first)) : List.copyOf(runs.subList(first, last + 1));
    }

    private boolean isEmpty() {
        return head == runs.size();
    }

    private int slotOf(long index) {
        int high = runs.size() - 1;
        int low = runs.get(high).firstIndex() <= index ? high : head; // usually the newest
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (runs.get(middle).firstIndex() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
