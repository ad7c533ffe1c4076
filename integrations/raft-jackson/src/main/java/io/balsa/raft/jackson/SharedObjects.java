package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
import org.jspecify.annotations.Nullable;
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

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private @Nullable String first;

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
            return seen.add(value);
        }
        boolean counts = identity == Identity.OF_OBJECT ? scope != Scope.NOTHING : scope == Scope.ALL;
        if (counts && first == null && !seen.add(value)) {
            first = place + " is a " + value.getClass().getTypeName() + " that is held twice, and would come back as"
                    + " two objects; hold it once and refer to it by a key, or make it immutable";
        }
        return true;
    }

    /** Describes the first object that has occurred twice. */
    Optional<String> first() {
        return Optional.ofNullable(first);
    }
}
