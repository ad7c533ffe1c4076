package io.balsa.raft.internal.shared.session;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A session's results, sorted by sequence number. They are nearly always added last and removed first, which takes constant
 * time in these arrays. Not thread-safe.
 */
final class KeptResults extends AbstractList<Map.Entry<Long, KeptResult>> {

    private static final int SPARE = 2;

    private long[] sequences = {};
    private KeptResult[] results = {};
    private int from;
    private int to;

    KeptResults copy() {
        KeptResults copy = new KeptResults();
        copy.refillFrom(this);
        return copy;
    }

    @Override
    public int size() {
        return to - from;
    }

    @Override
    public Map.Entry<Long, KeptResult> get(int position) {
        int at = from + Objects.checkIndex(position, size());
        return Map.entry(sequences[at], results[at]);
    }

    /** How many results have a sequence number up to this one. */
    int countUpTo(long sequence) {
        int at = search(sequence);
        return (at >= 0 ? at + 1 : -at - 1) - from;
    }

    @Nullable
    KeptResult find(long sequence) {
        int at = search(sequence);
        return at >= 0 ? results[at] : null;
    }

    void put(long sequence, KeptResult result) {
        if (to == sequences.length) {
            refillFrom(this);
        }
        int at = search(sequence);
        if (at < 0) {
            at = -at - 1;
            for (int slot = to; slot > at; slot--) {
                sequences[slot] = sequences[slot - 1];
                results[slot] = results[slot - 1];
            }
            to++;
        }
        sequences[at] = sequence;
        results[at] = result;
    }

    /** Removes the results up to this sequence number, and returns their size in bytes. */
    long removeUpTo(long sequence) {
        long bytes = 0;
        for (; from < to && sequences[from] <= sequence; from++) {
            bytes += results[from].result().length;
            results[from] = null;
        }
        if (sequences.length > 4 * (size() + SPARE)) { // an idle session must not keep its peak size
            refillFrom(this);
        }
        return bytes;
    }

    private int search(long sequence) {
        return from == to || sequence > sequences[to - 1]
                ? -to - 1
                : Arrays.binarySearch(sequences, from, to, sequence);
    }

    private void refillFrom(KeptResults source) {
        int end = source.to + source.size() + SPARE;
        sequences = Arrays.copyOfRange(source.sequences, source.from, end);
        results = Arrays.copyOfRange(source.results, source.from, end);
        to = source.size();
        from = 0;
    }
}
