package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.ser.BeanPropertyWriter;

/** Finds a changeable object that one value holds twice, and that JSON would turn into two (ADR 237). One pass over the value uses it. */
final class SharedObjects {

    /** What it means if an instance of a class occurs twice. */
    enum Identity {
        NONE,
        /** The JSON refers to it by an id. */
        KEPT,
        OF_COLLECTION,
        OF_OBJECT
    }

    /** Which objects count in a part of the value, from the most to the fewest. */
    enum Scope {
        ALL,
        /** Within a record, which stands for a value. Its copies and successors share its collections without changing them. */
        OBJECTS,
        /** Within a property that the application maps by itself. */
        NOTHING;

        Scope within(Scope inner) {
            return compareTo(inner) >= 0 ? this : inner;
        }
    }

    private static final List<Class<?>> COLLECTIONS = List.of(
            ArrayList.class,
            LinkedList.class,
            ArrayDeque.class,
            PriorityQueue.class,
            HashSet.class,
            TreeSet.class,
            EnumSet.class,
            HashMap.class,
            TreeMap.class,
            EnumMap.class,
            ConcurrentMap.class);

    private static final Set<Class<?>> ATOMICS =
            Set.of(AtomicLong.class, AtomicInteger.class, AtomicBoolean.class, AtomicReference.class);

    private static final int FILTER_BITS_PER_OBJECT = 16;
    private static final int MAX_FILTER_BITS = 1 << 30;

    private final Set<Object> withIds = Collections.newSetFromMap(new IdentityHashMap<>());

    // Each occurrence that counts.
    private final List<Object> objects = new ArrayList<>();
    private final List<String> places = new ArrayList<>();
    private int[] hashes = new int[16];

    static Identity identityOf(Class<?> type, List<BeanPropertyWriter> properties, SerializationContext context) {
        if (!properties.isEmpty() && context.findValueSerializer(type).usesObjectId()) {
            return Identity.KEPT;
        }
        if (ATOMICS.contains(type) || (!type.isRecord() && properties.stream().anyMatch(SharedObjects::isAssignable))) {
            return Identity.OF_OBJECT;
        }
        return COLLECTIONS.stream().anyMatch(known -> known.isAssignableFrom(type))
                ? Identity.OF_COLLECTION
                : Identity.NONE;
    }

    static Scope scopeOf(BeanPropertyWriter property) {
        boolean isOwn = property.getAnnotation(JsonSerialize.class) != null
                || property.getAnnotation(JsonIdentityInfo.class) != null;
        return isOwn ? Scope.NOTHING : Scope.ALL;
    }

    private static boolean isAssignable(BeanPropertyWriter property) {
        return !Modifier.isFinal(property.getMember().getMember().getModifiers());
    }

    /**
     * Notes an occurrence, and returns whether the JSON holds the object's contents there.
     *
     * @param place names the value for a message
     */
    boolean add(Object value, Identity identity, Scope scope, String place) {
        if (identity == Identity.KEPT) {
            return withIds.add(value);
        }
        boolean counts = identity == Identity.OF_OBJECT ? scope != Scope.NOTHING : scope == Scope.ALL;
        if (counts) {
            if (objects.size() == hashes.length) {
                hashes = Arrays.copyOf(hashes, 2 * hashes.length);
            }
            hashes[objects.size()] = System.identityHashCode(value);
            objects.add(value);
            places.add(place);
        }
        return true;
    }

    /** Describes the first object that has occurred twice. */
    Optional<String> first() {
        // A set of all objects would miss the cache for each, so only those whose hashes collide enter one.
        int bits = (int) Math.min(MAX_FILTER_BITS, Long.highestOneBit(1L + objects.size()) * FILTER_BITS_PER_OBJECT);
        BitSet taken = new BitSet(bits);
        BitSet collided = new BitSet(bits);
        for (int i = 0; i < objects.size(); i++) {
            int bit = hashes[i] & (bits - 1);
            (taken.get(bit) ? collided : taken).set(bit);
        }
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int i = 0; i < objects.size(); i++) {
            if (collided.get(hashes[i] & (bits - 1)) && !seen.add(objects.get(i))) {
                return Optional.of(places.get(i) + " is a "
                        + objects.get(i).getClass().getTypeName()
                        + " that is held twice, and would come back as two objects; hold it once and refer to it by a"
                        + " key, or make it immutable");
            }
        }
        return Optional.empty();
    }
}
