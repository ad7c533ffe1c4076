package io.balsa.raft.typed;

import io.balsa.raft.table.RowTree;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * Builds one index of restored rows. It sorts their keys by four bytes at a time, as numbers, because comparing objects misses the cache.
 * The sort is stable, so ties keep the order of their rows.
 */
final class IndexBuilder<K extends Comparable<? super K>> {

    /** The keys between two places of the order, whose first bytes are equal. */
    private record Run(int from, int to, int equalBytes) {}

    // The keys, in the order of their rows. Each is a part of its row.
    private final List<K> owners = new ArrayList<>();
    private final List<byte[]> rows = new ArrayList<>();
    private long[] spans = new long[16]; // where a key begins, and its length

    private final RowTree<IndexEntry<K>, Boolean> entries = new RowTree<>();

    private IndexBuilder() {}

    static <K extends Comparable<? super K>> IndexTree<K> build(RowTree<K, byte[]> table, int index) {
        IndexBuilder<K> builder = new IndexBuilder<>();
        for (Map.Entry<K, byte[]> row : table.rows(null, Map::entry)) {
            for (RowKeys keys = new RowKeys(row.getValue()); keys.index() <= index; keys.advance()) {
                if (keys.index() == index) {
                    builder.add(row, keys);
                }
            }
        }
        builder.sort();
        return new IndexTree<>(builder.entries);
    }

    private void add(Map.Entry<K, byte[]> row, RowKeys key) {
        if (rows.size() == spans.length) {
            spans = Arrays.copyOf(spans, 2 * spans.length);
        }
        spans[rows.size()] = (long) key.from() << Integer.SIZE | (key.to() - key.from());
        owners.add(row.getKey());
        rows.add(row.getValue());
    }

    private void sort() {
        long[] order = new long[rows.size()]; // four bytes of a key, and its position in the lists
        Arrays.setAll(order, position -> position);
        Deque<Run> runs = new ArrayDeque<>(order.length == 0 ? List.of() : List.of(new Run(0, order.length, 0)));
        while (!runs.isEmpty()) {
            Run run = runs.pop();
            // No part starts with a zero, so only an equal key matches the zeros behind a key's end.
            if (run.to - run.from == 1 || (int) spans[(int) order[run.from]] < run.equalBytes) {
                appendEqualKeys(order, run);
            } else {
                split(order, run, runs);
            }
        }
    }

    /** Sorts a run by its next bytes, and pushes its parts so that the first is on top. */
    private void split(long[] order, Run run, Deque<Run> runs) {
        for (int at = run.from; at < run.to; at++) {
            int position = (int) order[at];
            order[at] = (long) (fourBytes(position, run.equalBytes) ^ Integer.MIN_VALUE) << Integer.SIZE | position;
        }
        Arrays.sort(order, run.from, run.to);
        int end = run.to;
        for (int at = end - 1; at >= run.from; at--) {
            if (at == run.from || order[at - 1] >> Integer.SIZE != order[at] >> Integer.SIZE) {
                runs.push(new Run(at, end, run.equalBytes + Integer.BYTES));
                end = at;
            }
        }
    }

    private int fourBytes(int position, int offset) {
        byte[] row = rows.get(position);
        int from = (int) (spans[position] >> Integer.SIZE);
        int length = (int) spans[position];
        int number = 0;
        for (int at = offset; at < offset + Integer.BYTES; at++) {
            number = number << Byte.SIZE | (at < length ? row[from + at] & 0xff : 0);
        }
        return number;
    }

    /** The entries share one array. */
    private void appendEqualKeys(long[] order, Run run) {
        int first = (int) order[run.from];
        int from = (int) (spans[first] >> Integer.SIZE);
        byte[] bytes = Arrays.copyOfRange(rows.get(first), from, from + (int) spans[first]);
        for (int at = run.from; at < run.to; at++) {
            entries.append(new IndexEntry<>(bytes, owners.get((int) order[at])), true);
        }
    }
}
