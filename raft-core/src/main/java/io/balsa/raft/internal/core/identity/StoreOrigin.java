package io.balsa.raft.internal.core.identity;

import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StoredState;

/**
 * What a store records about its own start. It is <em>unmarked</em> if an earlier release created it as an initial member. Otherwise it
 * was <em>created empty</em>, and may since have been <em>told of a history</em>.
 *
 * @param marked whether the store is known to have been created empty. Such a store may replace a lost store, so {@link VoterIdentities} makes it
 *     prove that its seat is its own
 * @param heardOf the store's {@link Evidence}: the id of a history that it heard of while it was empty; 0 if there is none
 */
public record StoreOrigin(boolean marked, long heardOf) {

    public static final StoreOrigin CREATED_EMPTY = new StoreOrigin(true, 0);

    /**
     * The origin that applies when a store with this record starts. A store that is still empty is as new as a marked store. A store that
     * lost all its entries to corruption may since have followed a later history than its evidence names, so that evidence is dropped.
     *
     * @param namesStores whether the node supports a library level at which the first entry names stores
     */
    public StoreOrigin atStart(StoredState stored, boolean namesStores) {
        boolean hasEntries = stored.last().index() > 0;
        boolean isEmpty = !hasEntries && stored.promised().equals(LogPosition.ZERO);
        return new StoreOrigin(namesStores && (isEmpty || marked), isEmpty || hasEntries ? heardOf : 0);
    }
}
