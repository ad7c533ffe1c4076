package io.balsa.raft.core;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Collects lists for the next {@link Ready}, which takes them over. Most have at most two elements, and an empty one is shared, so
 * an idle core holds none.
 */
final class Lists {

    private Lists() {}

    /** The list with one more element. The argument must be empty or a result of this class, and is not used again. */
    static <T> List<T> with(List<T> list, T element) {
        if (list.size() < 2) {
            return list.isEmpty() ? List.of(element) : List.of(list.get(0), element);
        }
        List<T> growing = list instanceof ArrayList ? list : new ArrayList<>(list);
        growing.add(element);
        return growing;
    }

    /** The list without the elements that match. */
    static <T> List<T> without(List<T> list, Predicate<T> unwanted) {
        for (int i = 0; i < list.size(); i++) {
            if (unwanted.test(list.get(i))) {
                return list.stream().filter(unwanted.negate()).toList();
            }
        }
        return list;
    }
}
