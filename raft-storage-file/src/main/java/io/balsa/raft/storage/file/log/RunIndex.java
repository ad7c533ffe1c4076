package io.balsa.raft.storage.file.log;

import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.StorageException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Maps log indexes to record offsets, in a bounded number of rows (ADR 257). Each run gets a row. When the rows run out,
 * old ones are merged into <em>stretches</em>: adjacent records of one segment, each of which continues the one before.
 * A partly superseded run or stretch keeps its row, and ends where the next row begins.
 *
 * <p>One thread writes; any thread may read.
 */
public final class RunIndex {

    /** A row takes 21 bytes. The arrays of longs stay just below 2 MiB, because G1 rounds them up to whole regions. */
    private static final int MAX_ROWS = 260_000;

    private static final int FIRST_CAPACITY = 64;
    private static final int MIN_STRETCH_BYTES = 256;
    private static final int MAX_STRETCH_BYTES = 1 << 30;

    /** The row is a stretch. */
    private static final byte MERGED = 1;

    /** The row supersedes entries, so it never joins the row before it. */
    private static final byte REPLACES = 2;

    private final int maxRows;
    private long[] firstIndexes = new long[FIRST_CAPACITY];
    private long[] offsets = new long[FIRST_CAPACITY];
    private int[] lengths = new int[FIRST_CAPACITY]; // from the end of the first header to the end of the last body
    private byte[] flags = new byte[FIRST_CAPACITY];
    private int rows;
    private long lastIndex;
    private int stretchBytes = MIN_STRETCH_BYTES; // the limit for merging
    private int settledRows; // the first rows, which cannot be merged further within that limit

    // The runs of the last rows, while they are still in the writer's buffer and cannot be read from disk.
    private final List<EntryRun> staged = new ArrayList<>();

    /** Where the entries {@code from} through {@code to} are. */
    public sealed interface Range {}

    /** Entries of a run that is not written to the file yet. */
    record Staged(long from, long to, EntryRun run) implements Range {}

    /** Entries of the record at this log offset, whose body has {@code length} bytes. */
    record InRecord(long from, long to, long offset, int length) implements Range {}

    /**
     * Entries of a stretch.
     *
     * @param firstIndex the first entry of the stretch
     * @param lastIndex its last entry that is not superseded
     * @param offset the log offset of its first record
     * @param end the log offset after its last record
     */
    record InStretch(long from, long to, long firstIndex, long lastIndex, long offset, long end) implements Range {}

    RunIndex() {
        this(MAX_ROWS);
    }

    RunIndex(int maxRows) {
        this.maxRows = maxRows;
    }

    /** The number of rows for which memory is allocated. */
    synchronized int capacity() {
        return firstIndexes.length;
    }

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
        dropFirst(rows);
        staged.clear();
        lastIndex = index;
    }

    /** Drops the runs of the segments before this log offset. */
    synchronized void dropBefore(long offset) {
        int dropped = 0;
        while (dropped < rows && offsets[dropped] < offset) {
            dropped++;
        }
        dropFirst(dropped);
    }

    /** Adds a run that is stored at {@code offset}. It replaces all entries from its first index on. */
    synchronized void add(EntryRun run, long offset) {
        if (run.firstIndex() > lastIndex + 1) {
            throw new IllegalArgumentException(run + " would leave a gap after " + lastIndex);
        }
        dropFrom(run.firstIndex());
        if (rows == firstIndexes.length) {
            freeRows();
        }
        firstIndexes[rows] = run.firstIndex();
        offsets[rows] = offset;
        lengths[rows] = run.sizeBytes();
        flags[rows] = run.firstIndex() <= lastIndex ? REPLACES : 0;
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

    /** Locates the entries {@code from} through {@code to}, and stops once their runs surely reach {@code maxBytes}. */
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
            long last = Math.min(to, lastIndexOf(row));
            ranges.add(rangeOf(row, next, last));
            bytes += minRunBytes(row, next);
            next = last + 1;
            row++;
        }
        return ranges;
    }

    private Range rangeOf(int row, long from, long to) {
        int stagedRow = row - (rows - staged.size());
        if (stagedRow >= 0) {
            return new Staged(from, to, staged.get(stagedRow));
        }
        return has(row, MERGED)
                ? new InStretch(from, to, firstIndexes[row], lastIndexOf(row), offsets[row], endOf(row))
                : new InRecord(from, to, offsets[row], lengths[row]);
    }

    /** A lower bound for the size of the row's runs from this entry on. The smallest run is over a third of its record. */
    private int minRunBytes(int row, long from) {
        if (!has(row, MERGED)) {
            return lengths[row];
        }
        boolean isWhole = from == firstIndexes[row] && !(row + 1 < rows && has(row + 1, REPLACES));
        return isWhole ? lengths[row] / 3 : 0;
    }

    private long lastIndexOf(int row) {
        return row + 1 < rows ? firstIndexes[row + 1] - 1 : lastIndex;
    }

    private long endOf(int row) {
        return offsets[row] + RecordHeader.recordBytes(lengths[row]);
    }

    private boolean has(int row, byte flag) {
        return (flags[row] & flag) != 0;
    }

    private void dropFrom(long index) {
        while (rows > 0 && firstIndexes[rows - 1] >= index) {
            rows--;
            settledRows = Math.min(settledRows, rows);
            if (!staged.isEmpty()) {
                staged.removeLast();
            }
        }
    }

    private void dropFirst(int count) {
        rows -= count;
        reallocate(count, Math.max(FIRST_CAPACITY, rows));
        stretchBytes = MIN_STRETCH_BYTES;
        settledRows = 0;
    }

    /** Grows up to the limit, and then merges. It grows beyond the limit only for rows that cannot be merged. */
    private void freeRows() {
        int capacity = rows;
        if (capacity < maxRows) {
            reallocate(0, Math.min(2 * capacity, maxRows));
            return;
        }
        int wantedRows = capacity - 1 - capacity / 32;
        int oldRows = merge();
        while (rows > wantedRows && oldRows > capacity / 2 && stretchBytes < MAX_STRETCH_BYTES) {
            stretchBytes *= 2;
            settledRows = 0;
            oldRows = merge();
        }
        if (rows > wantedRows) {
            reallocate(0, capacity + capacity / 2);
        }
    }

    /** Merges all rows but the newest, from which most reads are served. Returns how many rows precede those. */
    private int merge() {
        int newest = Math.min(rows, Math.max(maxRows / 16, staged.size()));
        int end = rows - newest;
        int kept = Math.min(end, Math.max(1, settledRows));
        for (int row = kept; row < end; row++) {
            int previous = kept - 1;
            long length = offsets[row] + lengths[row] - offsets[previous];
            if (length <= stretchBytes && offsets[row] == endOf(previous) && !has(row, REPLACES)) {
                lengths[previous] = (int) length;
                flags[previous] |= MERGED;
            } else {
                move(row, kept++);
            }
        }
        settledRows = kept;
        for (int i = 0; i < newest; i++) {
            move(end + i, kept + i);
        }
        rows = kept + newest;
        return kept;
    }

    private void move(int from, int to) {
        firstIndexes[to] = firstIndexes[from];
        offsets[to] = offsets[from];
        lengths[to] = lengths[from];
        flags[to] = flags[from];
    }

    private void reallocate(int firstRow, int capacity) {
        firstIndexes = Arrays.copyOfRange(firstIndexes, firstRow, firstRow + capacity);
        offsets = Arrays.copyOfRange(offsets, firstRow, firstRow + capacity);
        lengths = Arrays.copyOfRange(lengths, firstRow, firstRow + capacity);
        flags = Arrays.copyOfRange(flags, firstRow, firstRow + capacity);
    }
}
