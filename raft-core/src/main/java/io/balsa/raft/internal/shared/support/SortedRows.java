package io.balsa.raft.internal.shared.support;

import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** Operations on an immutable array of rows. Each row has {@code width} cells, and the first is the key by which rows are sorted. */
final class SortedRows {

    static final Object[] NONE = {};

    private SortedRows() {}

    /** The position of the key, or the bitwise complement of the position at which it belongs. */
    @SuppressWarnings("unchecked") // as in TreeMap, a key of another type throws ClassCastException
    static int find(Object[] cells, int width, Object key) {
        int low = 0;
        int high = cells.length / width;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = ((Comparable<Object>) key).compareTo(cells[middle * width]);
            if (order == 0) {
                return middle * width;
            } else if (order < 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return ~(low * width);
    }

    static Object[] with(Object[] cells, int at, Object... row) {
        Object[] grown = Arrays.copyOf(cells, cells.length + row.length);
        System.arraycopy(row, 0, grown, at, row.length);
        System.arraycopy(cells, at, grown, at + row.length, cells.length - at);
        return grown;
    }

    static Object[] without(Object[] cells, int width, int at) {
        if (cells.length == width) {
            return NONE;
        }
        Object[] shrunk = Arrays.copyOf(cells, cells.length - width);
        System.arraycopy(cells, at + width, shrunk, at, shrunk.length - at);
        return shrunk;
    }

    /** Yields the element for the position of each row. */
    static <T> Iterator<T> iterator(Object[] cells, int width, IntFunction<T> element, Consumer<Object> removeKey) {
        return new Iterator<>() {
            private int at = -width;

            @Override
            public boolean hasNext() {
                return at + width < cells.length;
            }

            @Override
            public T next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                at += width;
                return element.apply(at);
            }

            @Override
            public void remove() {
                removeKey.accept(cells[at]);
            }
        };
    }
}
