package io.balsa.raft.explore;

import java.util.ArrayList;
import java.util.List;

/**
 * A permutation of the server ids: server {@code i} (counted from 1) becomes {@code names[i - 1]}. Cluster states that
 * differ only by such a permutation are explored once.
 */
final class Renaming {

    private final int[] names;

    private Renaming(int[] names) {
        this.names = names;
    }

    long of(long server) {
        return names[(int) server - 1];
    }

    /** The identity permutation. */
    static Renaming identity(int servers) {
        int[] names = new int[servers];
        for (int i = 0; i < servers; i++) {
            names[i] = i + 1;
        }
        return new Renaming(names);
    }

    /** All permutations, starting with the identity. */
    static List<Renaming> all(int servers) {
        List<Renaming> found = new ArrayList<>();
        permute(identity(servers).names, 0, found);
        return found;
    }

    private static void permute(int[] names, int from, List<Renaming> found) {
        if (from == names.length) {
            found.add(new Renaming(names.clone()));
            return;
        }
        for (int i = from; i < names.length; i++) {
            swap(names, from, i);
            permute(names, from + 1, found);
            swap(names, from, i);
        }
    }

    private static void swap(int[] names, int i, int j) {
        int name = names[i];
        names[i] = names[j];
        names[j] = name;
    }
}
