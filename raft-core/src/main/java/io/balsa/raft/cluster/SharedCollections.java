package io.balsa.raft.cluster;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Lets equal memberships share their collections. The thousands of groups on a host have only a few distinct
 * memberships, so sharing saves memory and CPU cache misses. Thread-safe: at worst, a race leaves a collection
 * unshared.
 */
final class SharedCollections {

    private static final int SLOTS = 251;
    private static final AtomicReferenceArray<@Nullable Object> RECENT = new AtomicReferenceArray<>(SLOTS);

    private SharedCollections() {}

    /**
     * Returns an equal collection that was seen recently, or else the argument, which must be immutable and in natural
     * order.
     */
    @SuppressWarnings("unchecked") // of the same class, with equal elements
    static <T> T share(T collection) {
        int slot = Math.floorMod(collection.hashCode(), SLOTS);
        Object known = RECENT.get(slot);
        if (known != null && known.getClass() == collection.getClass() && known.equals(collection)) {
            return (T) known;
        }
        RECENT.set(slot, collection);
        return collection;
    }
}
