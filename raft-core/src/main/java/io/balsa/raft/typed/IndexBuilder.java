package io.balsa.raft.typed;

import io.balsa.raft.internal.shared.adapter.RowTree;
import io.balsa.raft.internal.shared.call.Call;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * Builds one index of restored rows. Comparing objects would miss the cache several times for each comparison, so it copies the keys into one
 * array, and sorts them by four bytes at a time, as numbers. The sort is stable, so ties keep the order of their rows.
 */
final class IndexBuilder<K extends Comparable<? super K>> {

    private static final int STEPS_PER_REPORT = 1 << 14;
    private static final int MAX_COMPARED_WORDS = 32;

    // A key's place in the array begins with these, and its bytes follow.
    private static final int OWNER = 0;
    private static final int RANK = 1;
    private static final int LENGTH = 2;
    private static final int HEADER = 3;

    /** The keys between two positions of the order, whose first words are equal. */
    private record Run(int from, int to, int equalWords) {}

    private final K[] owners; // not a list, whose cast would read each key from memory
    private final RowTree<IndexEntry<K>, Boolean> entries = new RowTree<>();
    private int[] words = new int[0];
    private int usedWords;
    private int keyCount;
    private int steps;

    @SuppressWarnings("unchecked") // the array never leaves this class
    private IndexBuilder(long rows) {
        owners = (K[]) new Comparable<?>[Math.toIntExact(rows)];
    }

    static <K extends Comparable<? super K>> IndexTree<K> build(RowTree<K, byte[]> table, int index) {
        IndexBuilder<K> builder = new IndexBuilder<>(table.size());
        int owner = 0;
        for (Map.Entry<K, byte[]> row : table.rows(null, Map::entry)) {
            builder.owners[owner] = row.getKey();
            for (RowKeys keys = new RowKeys(row.getValue()); keys.index() <= index; keys.advance()) {
                if (keys.index() == index) {
                    builder.add(owner, row.getValue(), keys.from(), keys.to() - keys.from());
                }
            }
            owner++;
        }
        builder.sort();
        return new IndexTree<>(builder.entries);
    }

    private void add(int owner, byte[] row, int from, int length) {
        int place = usedWords;
        usedWords = Math.addExact(place, wordsFor(length));
        if (usedWords > words.length) {
            words = Arrays.copyOf(words, Math.max(usedWords, usedWords + usedWords / 2));
        }
        words[place + OWNER] = owner;
        words[place + RANK] = Float.floatToRawIntBits(IndexEntry.rankOf(owners[owner]));
        words[place + LENGTH] = length;
        for (int at = 0; at < length; at++) {
            words[place + HEADER + (at >> 2)] |= (row[from + at] & 0xff) << shiftOf(at);
        }
        keyCount++;
        step();
    }

    private static int wordsFor(int length) {
        return HEADER + (length + Integer.BYTES - 1) / Integer.BYTES;
    }

    private static int shiftOf(int byteOfKey) {
        return Byte.SIZE * (~byteOfKey & 3);
    }

    private void sort() {
        long[] order = new long[keyCount]; // a word of a key, and the key's place
        for (int at = 0, place = 0; at < order.length; at++, place += wordsFor(words[place + LENGTH])) {
            order[at] = place;
        }
        Deque<Run> runs = new ArrayDeque<>(order.length == 0 ? List.of() : List.of(new Run(0, order.length, 0)));
        while (!runs.isEmpty()) {
            Run run = runs.pop();
            if (hasEqualKeys(order, run)) {
                append(order, run);
            } else {
                split(order, run, runs);
            }
        }
    }

    /** False for long keys with many words left, because comparing them after each split would take quadratic time. */
    private boolean hasEqualKeys(long[] order, Run run) {
        int first = (int) order[run.from];
        int skipped = HEADER + run.equalWords;
        if (run.to - run.from > 1 && endOf(first) - first - skipped > MAX_COMPARED_WORDS) {
            return false;
        }
        for (int at = run.from + 1; at < run.to; at++) {
            int other = (int) order[at];
            if (words[first + LENGTH] != words[other + LENGTH]
                    || (first + skipped < endOf(first)
                            && !Arrays.equals(
                                    words, first + skipped, endOf(first), words, other + skipped, endOf(other)))) {
                return false;
            }
        }
        return true;
    }

    private int endOf(int place) {
        return place + wordsFor(words[place + LENGTH]);
    }

    /**
     * Sorts a run by its next word, and pushes its parts so that the first is on top. Zeros stand behind a key's end. No part starts with a
     * zero, so different keys differ in some word.
     */
    private void split(long[] order, Run run, Deque<Run> runs) {
        for (int at = run.from; at < run.to; at++) {
            int place = (int) order[at];
            int next = place + HEADER + run.equalWords;
            int word = next < endOf(place) ? words[next] : 0;
            order[at] = (long) (word ^ Integer.MIN_VALUE) << Integer.SIZE | place;
            step();
        }
        Arrays.sort(order, run.from, run.to);
        int end = run.to;
        for (int at = end - 1; at >= run.from; at--) {
            if (at == run.from || order[at - 1] >> Integer.SIZE != order[at] >> Integer.SIZE) {
                runs.push(new Run(at, end, run.equalWords + 1));
                end = at;
            }
        }
    }

    /** The entries share one array. */
    private void append(long[] order, Run run) {
        int first = (int) order[run.from];
        byte[] bytes = new byte[words[first + LENGTH]];
        for (int at = 0; at < bytes.length; at++) {
            bytes[at] = (byte) (words[first + HEADER + (at >> 2)] >> shiftOf(at));
        }
        for (int at = run.from; at < run.to; at++) {
            int place = (int) order[at];
            K owner = owners[words[place + OWNER]];
            entries.append(new IndexEntry<>(bytes, owner, Float.intBitsToFloat(words[place + RANK])), true);
            step();
        }
    }

    /** The snapshot has been read, so nothing else shows the node that its restore goes on. */
    private void step() {
        if (++steps % STEPS_PER_REPORT == 0) {
            Call.reportProgress();
        }
    }
}
