package io.balsa.raft.internal.feature.history;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.Bootstrapping;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.shared.support.SmallMap;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * Makes the entry with which this node would start a log. The entry holds a new history id, and names the initial voters' stores.
 *
 * @param state the state that the entry sets; empty if this node supports no history ids, so that the entry is blank
 */
public record FirstEntries(Optional<GroupState> state, NodeIdentity self, Set<NodeId> voters) {

    /**
     * The entry that names this node's store and the given stores. Any other voter gets a store id of 0, which happens only in
     * the payload of a later no-op.
     *
     * @param commonLibrary the highest library level that the other members support
     */
    public Bootstrapping.FirstEntry naming(Map<NodeId, Long> heard, int commonLibrary) {
        if (state.isEmpty()) {
            return Bootstrapping.PLAIN.firstEntry();
        }
        SortedMap<NodeId, Long> stores = new SmallMap<>();
        for (NodeId voter : voters) {
            stores.put(voter, voter.equals(self.node()) ? self.storeId() : heard.getOrDefault(voter, 0L));
        }
        SortedMap<NodeId, Long> named = Collections.unmodifiableSortedMap(stores);
        GroupState first = state.get().limitedTo(commonLibrary).withInitialStores(named);
        return new Bootstrapping.FirstEntry(first.encode(), named);
    }
}
