package io.balsa.raft.jackson;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;

/** What a map or collection holds besides its elements. JSON has only the elements, so a copy gets its constructor's settings. */
final class ContainerSettings {

    private static final int MAX_CLONED = 4096;

    private ContainerSettings() {}

    /** Describes the first setting that the copy lacks, with the remedy. */
    static Optional<String> lost(Object container, Object copy) {
        if (!comparatorOf(container).equals(comparatorOf(copy))) {
            return Optional.of("its comparator; make the elements Comparable instead");
        }
        if (isAccessOrdered(container) != isAccessOrdered(copy)) {
            return Optional.of("its access order; declare a subclass whose constructor without arguments sets it");
        }
        return lostField(container, copy)
                .map(name -> "its field " + name + "; make it a constant, or transient if no command depends on it");
    }

    /** Whether the copy would order its elements by another rule. A list keeps whatever order it was given. */
    static boolean losesOrder(Object container, Object copy) {
        if (container instanceof SortedMap || container instanceof SortedSet) {
            return !(copy instanceof SortedMap
                    || copy instanceof SortedSet
                    || copy instanceof EnumMap
                    || copy instanceof EnumSet
                    || copy instanceof List);
        }
        return container instanceof LinkedHashSet && !(copy instanceof LinkedHashSet || copy instanceof List);
    }

    /** Whether the copy is a plain collection, while the original may limit or order its elements in a way that cannot be read. */
    static boolean losesBehaviour(Object container, Object copy) {
        return hidesOrder(container)
                || (RoundTrip.isOfJdk(copy.getClass())
                        && subclassesOfJdkCollection(container).stream()
                                .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
                                .anyMatch(method -> !method.isSynthetic()));
    }

    /** A wrapper does not show what it wraps, but its spliterator does show whether that has an order. */
    private static boolean hidesOrder(Object container) {
        String name = container.getClass().getName();
        if (container instanceof List
                || !(name.startsWith("java.util.Collections$Synchronized")
                        || name.equals("java.util.Collections$SetFromMap"))) {
            return false;
        }
        Collection<?> members = container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
        return members.spliterator().hasCharacteristics(Spliterator.ORDERED);
    }

    static Optional<Class<?>> comparatorOf(Object container) {
        Comparator<?> comparator = null;
        if (container instanceof SortedMap<?, ?> map) {
            comparator = map.comparator();
        } else if (container instanceof SortedSet<?> set) {
            comparator = set.comparator();
        } else if (container instanceof PriorityQueue<?> queue) {
            comparator = queue.comparator();
        }
        return Optional.<Object>ofNullable(comparator)
                .filter(given -> !given.equals(Comparator.<String>naturalOrder()))
                .map(Object::getClass);
    }

    /**
     * The JDK has no getter for the mode, but a clone keeps it. Nothing is added to the clone of a subclass, because that could call
     * its eviction listeners, so its mode shows only once it has two entries. An overridden {@code replace} is never called.
     */
    @SuppressWarnings("unchecked") // only its own entries are put back
    private static boolean isAccessOrdered(Object container) {
        if (!(container instanceof LinkedHashMap<?, ?> map) || overridesReplace(map)) {
            return false;
        }
        if (map.size() > MAX_CLONED) {
            return isAccessOrderedInPlace((Map<Object, Object>) map);
        }
        Map<Object, Object> probe = (Map<Object, Object>) map.clone();
        while (probe.size() < 2) {
            if (map.getClass() != LinkedHashMap.class) {
                return false;
            }
            probe.put(new Object(), "");
        }
        return movesEldest(probe);
    }

    /** A clone would take as much memory as the map. Touching each entry once brings the original order back. */
    private static boolean isAccessOrderedInPlace(Map<Object, Object> map) {
        boolean moves = movesEldest(map);
        for (int touched = 1; moves && touched < map.size(); touched++) {
            var _ = movesEldest(map);
        }
        return moves;
    }

    private static boolean movesEldest(Map<Object, Object> map) {
        Map.Entry<Object, Object> eldest = map.entrySet().iterator().next();
        map.replace(eldest.getKey(), eldest.getValue());
        return !Objects.equals(eldest.getKey(), map.keySet().iterator().next());
    }

    /** Compares the fields, such as a capacity, that an application's subclass adds. */
    private static Optional<String> lostField(Object container, Object copy) {
        if (RoundTrip.isOfJdk(container.getClass())) {
            return Optional.empty();
        }
        return subclassesOfJdkCollection(container).stream()
                .filter(type -> type.isInstance(copy))
                .flatMap(type -> Arrays.stream(type.getDeclaredFields()))
                .filter(field -> !Modifier.isTransient(field.getModifiers()) && differs(field, container, copy))
                .map(Field::getName)
                .findFirst();
    }

    /** Empty for an implementation of its own, whose fields hold the elements. */
    private static List<Class<?>> subclassesOfJdkCollection(Object container) {
        List<Class<?>> subclasses = new ArrayList<>();
        Class<?> type = container instanceof CommandSet ? HashSet.class : container.getClass();
        for (; !RoundTrip.isOfJdk(type); type = type.getSuperclass()) {
            subclasses.add(type);
        }
        return type == Object.class || Modifier.isAbstract(type.getModifiers()) ? List.of() : subclasses;
    }

    /** Locks and listeners have no {@code equals}, and count as the same. */
    private static boolean differs(Field field, Object container, Object copy) {
        try {
            field.trySetAccessible();
            Object value = field.get(container);
            Object copied = field.get(copy);
            if (value == null || copied == null) {
                return value != null || copied != null;
            }
            return value.getClass().getMethod("equals", Object.class).getDeclaringClass() != Object.class
                    && !value.equals(copied);
        } catch (ReflectiveOperationException _) { // a named module that is open only to Jackson
            return false;
        }
    }

    private static boolean overridesReplace(Map<?, ?> map) {
        try {
            return map.getClass() != LinkedHashMap.class
                    && !RoundTrip.isOfJdk(map.getClass()
                            .getMethod("replace", Object.class, Object.class)
                            .getDeclaringClass());
        } catch (NoSuchMethodException e) {
            throw new AssertionError("Map declares it", e);
        }
    }
}
