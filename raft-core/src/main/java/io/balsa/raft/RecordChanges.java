package io.balsa.raft;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What one {@link DurableStateMachine#commit} changes in the library's records. Apply the components in order. Keys are not
 * negative. Most commits put one small record and remove none.
 *
 * @param replacesAll whether to delete every stored record first; true only after a restore or a clear
 * @param removals the keys to delete; none of them is in {@code puts}
 * @param puts the records to insert or overwrite, by ascending key. A value has 1 byte to 16 MiB; it may be kept but not changed
 */
public record RecordChanges(boolean replacesAll, List<Long> removals, Map<Long, byte[]> puts) {

    public RecordChanges {
        removals = List.copyOf(removals);
        puts = Collections.unmodifiableMap(new TreeMap<>(puts));
    }
}
