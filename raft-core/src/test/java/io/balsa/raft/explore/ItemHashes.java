package io.balsa.raft.explore;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * The hashes of numbered items (server states, messages or histories) under every {@link Renaming}. For each renaming,
 * the hashes of a cluster state's items are summed. The state's hash is derived from those sums.
 */
final class ItemHashes {

    private final List<Renaming> renamings;
    private long[] hashes = new long[1 << 8];
    private int size;

    ItemHashes(List<Renaming> renamings) {
        this.renamings = renamings;
    }

    /** Adds the next item, given as a function from a renaming to the item's text. */
    void add(Function<Renaming, String> text) {
        if (size + renamings.size() > hashes.length) {
            hashes = Arrays.copyOf(hashes, 2 * hashes.length);
        }
        for (Renaming renaming : renamings) {
            hashes[size++] = Hashing.of(text.apply(renaming));
        }
    }

    /** Adds the hashes of an item to those of a state. */
    void addTo(long[] sums, int item) {
        int from = item * sums.length;
        for (int i = 0; i < sums.length; i++) {
            sums[i] += hashes[from + i];
        }
    }
}
