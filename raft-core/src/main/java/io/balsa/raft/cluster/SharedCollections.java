package io.balsa.raft.cluster;

import io.balsa.raft.internal.shared.support.SmallMap;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Lets equal memberships share their collections. The thousands of groups on a host have only a few distinct
 * memberships, so sharing saves memory and CPU cache misses. Thread-safe: at worst, a race leaves a collection
 * unshared.
 */
final class SharedCollections {

    private static final int SLOTS = 251;
    private static final SortedSet<NodeId> NO_IDS = Collections.unmodifiableSortedSet(new TreeSet<>());
    private static final AtomicReferenceArray<@Nullable SortedSet<NodeId>> SETS = new AtomicReferenceArray<>(SLOTS);
    private static final AtomicReferenceArray<@Nullable SortedMap<NodeId, Member>> MAPS =
            new AtomicReferenceArray<>(SLOTS);

    private SharedCollections() {}

    /** An equal, immutable set in id order: a set that was seen recently, or else a copy. */
    static SortedSet<NodeId> sortedById(SortedSet<NodeId> ids) {
        if (ids.isEmpty()) {
            return NO_IDS;
        }
        int slot = Math.floorMod(ids.hashCode(), SLOTS);
        SortedSet<NodeId> known = SETS.get(slot);
        if (known == null || !known.equals(ids)) {
            SortedSet<NodeId> copy = new TreeSet<>(); // the copy constructor would keep the caller's comparator
            copy.addAll(ids);
            known = Collections.unmodifiableSortedSet(copy);
            SETS.set(slot, known);
        }
        return known;
    }

    /** An equal, immutable map in id order: a map that was seen recently, or else a copy. */
    static SortedMap<NodeId, Member> sortedById(SortedMap<NodeId, Member> members) {
        int slot = Math.floorMod(members.hashCode(), SLOTS);
        SortedMap<NodeId, Member> known = MAPS.get(slot);
        if (known == null || !known.equals(members)) {
            SortedMap<NodeId, Member> copy = new TreeMap<>();
            copy.putAll(members);
            known = Collections.unmodifiableSortedMap(SmallMap.copyOf(copy));
            MAPS.set(slot, known);
        }
        return known;
    }
}
