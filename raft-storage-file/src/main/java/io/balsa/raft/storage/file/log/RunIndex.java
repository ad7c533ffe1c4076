package io.balsa.raft.storage.file.log;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.StorageException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Maps log indexes to record offsets, with one row of three numbers per run. A partly superseded run keeps its row, and
 * ends where the next row begins.
 *
 * <p>One thread writes; any thread may read.
 */
public final class RunIndex {

    private static final int FIRST_CAPACITY = 64;

    private long[] firstIndexes = new long[FIRST_CAPACITY];
    private long[] offsets = new long[FIRST_CAPACITY];
    private int[] lengths = new int[FIRST_CAPACITY];
    private int rows;
    private long lastIndex;

    // The runs of the last rows, while they are still in the writer's buffer and cannot be read from disk.
    private final List<EntryRun> staged = new ArrayList<>();

    /**
     * A range of entries within one record.
     *
     * @param from the first index to read
     * @param to the last index to read
     * @param offset the record's log offset
     * @param length the size of the record's body in bytes
     * @param staged the run, if it is not written to the file yet
     */
    public record Range(long from, long to, long offset, int length, Optional<EntryRun> staged) {}

    /** The index of the last entry, or the base index if the log is empty. */
    synchronized long lastIndex() {
        return lastIndex;
    }

    /** The index of the first entry, or of the next one if the log is empty. */
    public synchronized long firstIndex() {
        return rows == 0 ? lastIndex + 1 : firstIndexes[0];
    }

    /** The index of the last entry whose record lies before this log offset; 0 if there is none. */
    synchronized long lastIndexBefore(long offset) {
        int row = rows;
        while (row > 0 && offsets[row - 1] >= offset) {
            row--;
        }
        if (row == 0) {
            return 0;
        }
        return row < rows ? firstIndexes[row] - 1 : lastIndex;
    }

    /** Drops all runs; the log now begins after this index. */
    synchronized void restartAfter(long index) {
        rows = 0;
        staged.clear();
        lastIndex = index;
    }

    /** Drops the runs whose records lie before this log offset. */
    synchronized void dropBefore(long offset) {
        int dropped = 0;
        while (dropped < rows && offsets[dropped] < offset) {
            dropped++;
        }
        int capacity = dropped + Math.max(FIRST_CAPACITY, rows - dropped);
        firstIndexes = Arrays.copyOfRange(firstIndexes, dropped, capacity);
        offsets = Arrays.copyOfRange(offsets, dropped, capacity);
        lengths = Arrays.copyOfRange(lengths, dropped, capacity);
        rows -= dropped;
    }

    /** Adds a run that is stored at {@code offset}. It replaces all entries from its first index on. */
    synchronized void add(EntryRun run, long offset) {
        if (run.firstIndex() > lastIndex + 1) {
            throw new IllegalArgumentException(run + " would leave a gap after " + lastIndex);
        }
        dropFrom(run.firstIndex());
        if (rows == firstIndexes.length) {
            grow();
        }
        firstIndexes[rows] = run.firstIndex();
        offsets[rows] = offset;
        lengths[rows] = run.sizeBytes();
        rows++;
        lastIndex = run.lastIndex();
    }

    /** Adds a run that will be written at {@code offset}, and serves it from memory until then. */
    synchronized void addStaged(EntryRun run, long offset) {
        add(run, offset);
        staged.add(run);
    }

    /** Records that all staged runs are now in the file. */
    synchronized void onFlushed() {
        staged.clear();
    }

    /** Locates the entries {@code from} through {@code to}, and stops once their records reach {@code maxBytes}. */
    public synchronized List<Range> find(long from, long to, int maxBytes) {
        List<Range> ranges = new ArrayList<>();
        if (from < 1 || from > lastIndex) {
            return ranges;
        }
        if (from < firstIndex()) {
            throw new StorageException("the log begins at entry " + firstIndex() + ", so entry " + from
                    + " was compacted into a snapshot");
        }
        int found = Arrays.binarySearch(firstIndexes, 0, rows, from);
        int row = found >= 0 ? found : -found - 2;
        long bytes = 0;
        long next = from;
        while (next <= Math.min(to, lastIndex) && (bytes < maxBytes || ranges.isEmpty())) {
            long last = Math.min(to, row + 1 < rows ? firstIndexes[row + 1] - 1 : lastIndex);
            ranges.add(new Range(next, last, offsets[row], lengths[row], stagedAt(row)));
            bytes += lengths[row];
            next = last + 1;
            row++;
        }
        return ranges;
    }

    private Optional<EntryRun> stagedAt(int row) {
        int i = row - (rows - staged.size());
        return i < 0 ? Optional.empty() : Optional.of(staged.get(i));
    }

    private void dropFrom(long index) {
        while (rows > 0 && firstIndexes[rows - 1] >= index) {
            rows--;
            if (!staged.isEmpty()) {
                staged.remove(staged.size() - 1);
            }
        }
    }

    private void grow() {
        firstIndexes = Arrays.copyOf(firstIndexes, 2 * rows);
        offsets = Arrays.copyOf(offsets, 2 * rows);
        lengths = Arrays.copyOf(lengths, 2 * rows);
    }
}
