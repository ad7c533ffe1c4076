package io.balsa.raft;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The result of an operation on many groups. Repeating the operation retries the failed ones.
 *
 * @param succeeded the groups that were changed
 * @param failed why each of the others was not
 */
public record GroupResults(SortedSet<Integer> succeeded, SortedMap<Integer, String> failed) {

    /** Copies the collections. */
    public GroupResults {
        succeeded = Collections.unmodifiableSortedSet(new TreeSet<>(succeeded));
        failed = Collections.unmodifiableSortedMap(new TreeMap<>(failed));
    }
}
