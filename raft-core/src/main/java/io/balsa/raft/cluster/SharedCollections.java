package io.balsa.raft.cluster;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Lets equal memberships share their collections. The thousands of groups on a host have few distinct ones, which then take little
 * memory and stay in the processor's cache. Thread-safe: a race only loses the sharing.
 */
final class SharedCollections {

    private static final int SLOTS = 251;
    private static final AtomicReferenceArray<@Nullable Object> RECENT = new AtomicReferenceArray<>(SLOTS);

    private SharedCollections() {}

    /** An equal collection that was seen recently, or else this one. Both must be immutable and in natural order. */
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
