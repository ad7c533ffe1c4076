package io.balsa.raft.testkit.shrink;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Finds a small sublist that still satisfies a predicate: Zeller's ddmin, testing complements only. */
final class DeltaDebugging {

    private DeltaDebugging() {}

    /**
     * Returns a sublist that satisfies the predicate and from which no single element can be removed. A caller can end
     * the search early by making the predicate always return false.
     */
    static <T> List<T> minimize(List<T> all, Predicate<List<T>> predicate) {
        if (all.isEmpty() || predicate.test(List.of())) {
            return List.of();
        }
        List<T> kept = all;
        int parts = 2;
        while (kept.size() >= 2) {
            List<T> fewer = withoutOnePart(kept, parts, predicate);
            if (fewer.size() < kept.size()) {
                kept = fewer;
                parts = Math.max(2, Math.min(parts - 1, kept.size()));
            } else if (parts >= kept.size()) {
                break;
            } else {
                parts = Math.min(kept.size(), 2 * parts);
            }
        }
        return kept;
    }

    private static <T> List<T> withoutOnePart(List<T> all, int parts, Predicate<List<T>> predicate) {
        for (int part = parts - 1; part >= 0; part--) {
            int from = (int) ((long) all.size() * part / parts);
            int to = (int) ((long) all.size() * (part + 1) / parts);
            List<T> others = new ArrayList<>(all.subList(0, from));
            others.addAll(all.subList(to, all.size()));
            if (predicate.test(others)) {
                return others;
            }
        }
        return all;
    }
}
