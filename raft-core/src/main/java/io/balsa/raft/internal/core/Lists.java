package io.balsa.raft.internal.core;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Builds the lists of the next {@link Ready} with little allocation. Most of these lists have at most two elements. All
 * empty lists are the same object, so an idle core holds no memory for them.
 */
final class Lists {

    private Lists() {}

    /**
     * Appends an element. The list must be empty or come from this class, and the caller must use only the returned
     * list afterwards.
     */
    static <T> List<T> with(List<T> list, T element) {
        if (list.size() < 2) {
            return list.isEmpty() ? List.of(element) : List.of(list.getFirst(), element);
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
