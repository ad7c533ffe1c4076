package io.balsa.raft.runtime.state;

import io.balsa.raft.cluster.NodeId;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The stores that are known to belong to a history, whatever their own logs say. The first entry lists the initial voters. The activation
 * of library level 2 lists all members instead, unless the log still needs the first list (ADRs 25 and 57).
 *
 * @param ids each member's store id; 0 for an empty seat
 * @param windowRecorded whether a leader has recorded that some member's log may have an empty seat
 */
public record KnownStores(SortedMap<NodeId, Long> ids, boolean windowRecorded) {

    boolean isWindowOpen() {
        return windowRecorded || ids.containsValue(0L);
    }

    KnownStores withOpenWindow(boolean open) {
        SortedMap<NodeId, Long> kept = new TreeMap<>(ids);
        kept.values().removeIf(store -> !open && store == 0);
        return new KnownStores(kept, open);
    }
}
