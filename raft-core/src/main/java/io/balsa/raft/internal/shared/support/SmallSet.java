package io.balsa.raft.internal.shared.support;

import java.util.AbstractSet;
import java.util.Iterator;

/** A set in natural order, held in one array that each change copies. Not thread-safe. */
public final class SmallSet<E extends Comparable<E>> extends AbstractSet<E> {

    private Object[] cells = SortedRows.NONE;

    @Override
    public int size() {
        return cells.length;
    }

    @Override
    public boolean contains(Object element) {
        return SortedRows.find(cells, 1, element) >= 0;
    }

    @Override
    public boolean add(E element) {
        int at = SortedRows.find(cells, 1, element);
        if (at < 0) {
            cells = SortedRows.with(cells, ~at, element);
        }
        return at < 0;
    }

    @Override
    public boolean remove(Object element) {
        int at = SortedRows.find(cells, 1, element);
        if (at >= 0) {
            cells = SortedRows.without(cells, 1, at);
        }
        return at >= 0;
    }

    @Override
    public void clear() {
        cells = SortedRows.NONE;
    }

    @Override
    @SuppressWarnings("unchecked") // only add stores elements
    public Iterator<E> iterator() {
        Object[] now = cells;
        return SortedRows.iterator(now, 1, at -> (E) now[at], this::remove);
    }
}
