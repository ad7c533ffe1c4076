package io.balsa.raft.storage.file.shared;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * A list of runs, packed into one array. A busy host has millions of runs, and packing saves the JVM's garbage
 * collector from tracing and copying each one.
 */
final class WalRuns extends AbstractList<WalRun> implements RandomAccess {

    private static final int CELLS_PER_RUN = 4;
    private static final long MEMBERSHIP_BIT = 1L << 63;

    private long[] cells = {};
    private int size;

    @Override
    public int size() {
        return size;
    }

    @Override
    public WalRun get(int slot) {
        int at = Objects.checkIndex(slot, size) * CELLS_PER_RUN;
        long packed = cells[at + 3];
        int count = (int) ((packed & ~MEMBERSHIP_BIT) >>> Integer.SIZE);
        return new WalRun(cells[at], count, cells[at + 1], (packed & MEMBERSHIP_BIT) != 0, cells[at + 2], (int) packed);
    }

    @Override
    public WalRun set(int slot, WalRun run) {
        WalRun before = get(slot);
        store(slot * CELLS_PER_RUN, run);
        return before;
    }

    @Override
    public boolean add(WalRun run) {
        if (size * CELLS_PER_RUN == cells.length) {
            cells = Arrays.copyOf(cells, (size + size / 2 + 2) * CELLS_PER_RUN);
        }
        store(size++ * CELLS_PER_RUN, run);
        return true;
    }

    private void store(int at, WalRun run) {
        cells[at] = run.first();
        cells[at + 1] = run.term();
        cells[at + 2] = run.offset();
        cells[at + 3] = (run.membership() ? MEMBERSHIP_BIT : 0) | (long) run.count() << Integer.SIZE | run.length();
    }

    @Override
    protected void removeRange(int from, int to) {
        System.arraycopy(cells, to * CELLS_PER_RUN, cells, from * CELLS_PER_RUN, (size - to) * CELLS_PER_RUN);
        size -= to - from;
    }

    void trimToSize() {
        cells = Arrays.copyOf(cells, size * CELLS_PER_RUN);
    }
}
