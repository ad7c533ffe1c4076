package io.balsa.raft.explore;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * The hashes of numbered items (server states, messages or histories) under every {@link Renaming}. The hash of a
 * cluster state is derived from the sums of the hashes of its items.
 */
final class Marks {

    private final List<Renaming> renamings;
    private long[] marks = new long[1 << 8];
    private int size;

    Marks(List<Renaming> renamings) {
        this.renamings = renamings;
    }

    /** Adds the next item, given as a function from a renaming to the item's text. */
    void add(Function<Renaming, String> words) {
        if (size + renamings.size() > marks.length) {
            marks = Arrays.copyOf(marks, 2 * marks.length);
        }
        for (Renaming renaming : renamings) {
            marks[size++] = Mixing.of(words.apply(renaming));
        }
    }

    /** Adds the hashes of an item to those of a state. */
    void addTo(long[] sums, int item) {
        int from = item * sums.length;
        for (int i = 0; i < sums.length; i++) {
            sums[i] += marks[from + i];
        }
    }
}
