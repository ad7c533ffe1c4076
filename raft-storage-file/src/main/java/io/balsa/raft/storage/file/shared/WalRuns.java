package io.balsa.raft.storage.file.shared;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.RandomAccess;

/** A list of runs, packed into one array. A busy host has millions of them, which the garbage collector need not trace or copy one by one. */
final class WalRuns extends AbstractList<WalRun> implements RandomAccess {

    private static final int CELLS = 4;
    private static final long MEMBERSHIP = 1L << 63;

    private long[] cells = {};
    private int size;

    @Override
    public int size() {
        return size;
    }

    @Override
    public WalRun get(int slot) {
        int at = Objects.checkIndex(slot, size) * CELLS;
        long sizes = cells[at + 3];
        int count = (int) ((sizes & ~MEMBERSHIP) >>> Integer.SIZE);
        return new WalRun(cells[at], count, cells[at + 1], (sizes & MEMBERSHIP) != 0, cells[at + 2], (int) sizes);
    }

    @Override
    public WalRun set(int slot, WalRun run) {
        WalRun before = get(slot);
        store(slot * CELLS, run);
        return before;
    }

    @Override
    public boolean add(WalRun run) {
        if (size * CELLS == cells.length) {
            cells = Arrays.copyOf(cells, (size + size / 2 + 2) * CELLS);
        }
        store(size++ * CELLS, run);
        return true;
    }

    private void store(int at, WalRun run) {
        cells[at] = run.first();
        cells[at + 1] = run.term();
        cells[at + 2] = run.offset();
        cells[at + 3] = (run.membership() ? MEMBERSHIP : 0) | (long) run.count() << Integer.SIZE | run.length();
    }

    @Override
    protected void removeRange(int from, int to) {
        System.arraycopy(cells, to * CELLS, cells, from * CELLS, (size - to) * CELLS);
        size -= to - from;
    }

    void trimToSize() {
        cells = Arrays.copyOf(cells, size * CELLS);
    }
}
