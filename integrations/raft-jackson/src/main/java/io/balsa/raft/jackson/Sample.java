package io.balsa.raft.jackson;

import io.balsa.raft.jackson.SharedObjects.Identity;
import io.balsa.raft.jackson.SharedObjects.Scope;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ser.BeanPropertyWriter;

/**
 * The part of a large value that the codec decodes and compares in its place (ADR 95). One pass over the value reduces each large
 * container to a few elements, and to those that hold a class or a comparator that is new at its position. The pass also finds the
 * {@link SharedObjects}, which a sample could not show.
 */
final class Sample {

    /** Leaves nothing out. */
    static final Sample WHOLE = new Sample(Optional.empty());

    /** A container of at most this weight stays whole. An object weighs 1, as do 16 characters or 4 primitives. */
    private static final int LIGHT = 256;

    /** A list of at most this length, at most this deep, keeps all its elements. */
    private static final int SHORT = 4;

    /** Containers that are nested more deeply without an object between them share one position. */
    private static final int MAX_NESTING = 4;

    /** An object can weigh more than its bytes, because empty components are left out. */
    private static final int MAX_WEIGHT_PER_BYTE = 64;

    private final Optional<String> shared;
    private final IdentityHashMap<Object, Object> standIns = new IdentityHashMap<>();
    private final Set<Object> reduced = Collections.newSetFromMap(new IdentityHashMap<>());

    private Sample(Optional<String> shared) {
        this.shared = shared;
    }

    /** @param encodedBytes the size of the whole value, which bounds the pass where objects refer to each other by ids */
    static Sample of(Object value, SerializationContext context, int encodedBytes) {
        Pass pass = new Pass(context, (long) MAX_WEIGHT_PER_BYTE * encodedBytes);
        pass.visit(value, new Position("a value", Scope.ALL, 0), 0);
        Sample sample = new Sample(pass.sharing.first());
        pass.reductions.forEach(reduction -> sample.standIns.put(reduction.whole, reduction.standIn));
        return sample;
    }

    /** What to write for a container. {@link #partOf} returns the same from now on. */
    Object reduce(Object container) {
        if (standIns.containsKey(container)) {
            reduced.add(container);
        }
        return partOf(container);
    }

    /** What was written for a container: a map for a map, an array for an array, and otherwise a collection. */
    Object partOf(Object container) {
        return reduced.contains(container) ? standIns.getOrDefault(container, container) : container;
    }

    /** Whether this container, or one within this object, has lost elements. */
    boolean isPartial(Object value) {
        return standIns.containsKey(value);
    }

    boolean hasPartial(Class<?> type) {
        return standIns.keySet().stream().anyMatch(type::isInstance);
    }

    /** Describes the first changeable object that the whole value holds twice. */
    Optional<String> shared() {
        return shared;
    }

    /** An object that holds a reduced container stands in for itself. */
    private record Reduction(Object whole, Object standIn) {}

    /** A property of a class, or the keys or elements of the containers there. */
    private static final class Position {
        private final String name; // for messages
        private final Scope scope;
        private final int nesting;
        private final Set<Object> seen = new HashSet<>(); // nulls, comparators, and classes with an order to lose
        private final Map<Class<?>, Shape> shapes = new HashMap<>();
        private @Nullable Shape latest;
        private @Nullable Position keys;
        private @Nullable Position elements;

        Position(String name, Scope scope, int nesting) {
            this.name = name;
            this.scope = scope;
            this.nesting = nesting;
        }

        Position keys() {
            if (keys == null) {
                keys = new Position(name, scope, MAX_NESTING);
            }
            return keys;
        }

        Position elements() {
            if (elements == null) {
                elements = nesting == MAX_NESTING ? this : new Position(name, scope, nesting + 1);
            }
            return elements;
        }
    }

    private enum Kind {
        TEXT,
        PRIMITIVES,
        MAP,
        COLLECTION,
        ARRAY_LIST,
        ARRAY,
        REFERENCE,
        OBJECT
    }

    /** How to visit the instances of a class, each of whose properties has a position. */
    private record Shape(
            Class<?> type,
            Kind kind,
            boolean sorted,
            boolean ordered,
            Identity identity,
            List<BeanPropertyWriter> properties,
            List<Position> positions) {}

    private static final class Pass {
        private final SerializationContext context;
        private final long maxWeight;
        private final Map<Class<?>, Shape> shapes = new HashMap<>();
        private final List<Reduction> reductions = new ArrayList<>();
        private final SharedObjects sharing = new SharedObjects();
        private Scope scope = Scope.ALL;
        private long weight;
        private int discoveries;
        private boolean foundTooDeep;

        Pass(SerializationContext context, long maxWeight) {
            this.context = context;
            this.maxWeight = maxWeight;
        }

        void visit(@Nullable Object value, Position position, int depth) {
            if (++weight > maxWeight) {
                return;
            }
            if (value == null) {
                discover(position, Void.class);
                return;
            }
            Shape shape = shapeAt(position, value.getClass());
            if (shape.identity != Identity.NONE && !sharing.add(value, shape.identity, scope, position.name)) {
                return;
            }
            if (shape.ordered && (value instanceof Map<?, ?> map ? map.size() : ((Collection<?>) value).size()) > 1) {
                discover(position, shape.type);
            }
            if (shape.sorted) {
                discover(position, ContainerSettings.comparatorOf(value));
            }
            switch (shape.kind) {
                case TEXT -> weight += ((String) value).length() / 16;
                case PRIMITIVES -> weight += Array.getLength(value) / 4;
                case MAP -> visitMap((Map<?, ?>) value, position, depth + 1);
                case COLLECTION -> visitElements(value, (Collection<?>) value, position, depth + 1);
                case ARRAY_LIST -> visitList((ArrayList<?>) value, position, depth + 1);
                case ARRAY -> visitElements(value, Arrays.asList((Object[]) value), position, depth + 1);
                case REFERENCE -> visit(contentOf(value), position.elements(), depth);
                case OBJECT -> visitProperties(value, shape, depth + 1);
            }
        }

        private void discover(Position position, Object feature) {
            if (position.seen.add(feature)) {
                discoveries++;
            }
        }

        private Shape shapeAt(Position position, Class<?> type) {
            Shape shape = position.latest;
            if (shape == null || shape.type != type) {
                shape = position.shapes.get(type);
                if (shape == null) {
                    shape = shapes.computeIfAbsent(type, this::newShape);
                    position.shapes.put(type, shape);
                    discoveries++;
                }
                position.latest = shape;
            }
            return shape;
        }

        private Shape newShape(Class<?> type) {
            Kind kind = kindOf(type);
            List<BeanPropertyWriter> properties =
                    kind == Kind.OBJECT && !RoundTrip.isOfJdk(type) ? RoundTrip.propertiesOf(context, type) : List.of();
            return new Shape(
                    type,
                    kind,
                    Stream.of(SortedMap.class, SortedSet.class, PriorityQueue.class)
                            .anyMatch(sorted -> sorted.isAssignableFrom(type)),
                    Stream.of(SortedMap.class, SortedSet.class, LinkedHashMap.class, LinkedHashSet.class)
                            .anyMatch(ordered -> ordered.isAssignableFrom(type)),
                    SharedObjects.identityOf(type, properties, context),
                    properties,
                    properties.stream()
                            .map(property -> new Position(
                                    "a value in " + type.getSimpleName() + "." + property.getName(),
                                    SharedObjects.scopeOf(property),
                                    0))
                            .toList());
        }

        private static Kind kindOf(Class<?> type) {
            if (type == String.class) {
                return Kind.TEXT;
            } else if (type.isArray()) {
                return type.getComponentType().isPrimitive() ? Kind.PRIMITIVES : Kind.ARRAY;
            } else if (type == ArrayList.class) {
                return Kind.ARRAY_LIST;
            } else if (Map.class.isAssignableFrom(type)) {
                return Kind.MAP;
            } else if (Collection.class.isAssignableFrom(type)) {
                return Kind.COLLECTION;
            }
            return type == Optional.class || type == AtomicReference.class ? Kind.REFERENCE : Kind.OBJECT;
        }

        private static @Nullable Object contentOf(Object reference) {
            return reference instanceof Optional<?> optional
                    ? optional.orElse(null)
                    : ((AtomicReference<?>) reference).get();
        }

        private void visitProperties(Object value, Shape shape, int depth) {
            if (shape.properties.isEmpty()) {
                return;
            }
            if (depth > RoundTrip.MAX_STATE_DEPTH) {
                discoveries += foundTooDeep ? 0 : 1;
                foundTooDeep = true;
                return;
            }
            int before = reductions.size();
            Scope outer = scope;
            Scope own = value instanceof Record && depth > 1 ? outer.within(Scope.OBJECTS) : outer;
            for (int i = 0; i < shape.properties.size(); i++) {
                Position position = shape.positions.get(i);
                scope = own.within(position.scope);
                visit(RoundTrip.valueOf(shape.properties.get(i), value), position, depth);
            }
            scope = outer;
            if (reductions.size() > before) {
                reductions.add(new Reduction(value, value));
            }
        }

        private void visitMap(Map<?, ?> map, Position position, int depth) {
            Choice choice = new Choice();
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                visit(entry.getKey(), position.keys(), depth);
                visit(entry.getValue(), position.elements(), depth);
                if (choice.keepsVisited()) {
                    choice.kept.add(entry.getKey());
                    choice.kept.add(entry.getValue());
                }
            }
            if (choice.isHeavy()) {
                Map<@Nullable Object, @Nullable Object> part = new LinkedHashMap<>();
                for (int i = 0; i < choice.kept.size(); i += 2) {
                    part.put(choice.kept.get(i), choice.kept.get(i + 1));
                }
                reductions.add(new Reduction(map, part));
            }
        }

        /** The many short lists of a state take most of the time, and stay whole without an allocation. */
        private void visitList(List<?> list, Position position, int depth) {
            if (list.size() > SHORT || depth > SHORT) {
                visitElements(list, list, position, depth);
                return;
            }
            for (int i = 0; i < list.size(); i++) {
                visit(list.get(i), position.elements(), depth);
            }
        }

        private void visitElements(Object container, Collection<?> elements, Position position, int depth) {
            Choice choice = new Choice();
            for (Object element : elements) {
                visit(element, position.elements(), depth);
                if (choice.keepsVisited()) {
                    choice.kept.add(element);
                }
            }
            if (choice.isHeavy()) {
                Object part = container instanceof Object[] array
                        ? choice.kept.toArray(Arrays.copyOf(array, 0))
                        : choice.kept;
                reductions.add(new Reduction(container, part));
            }
        }

        /** The elements to keep of one container. */
        private final class Choice {
            private final List<@Nullable Object> kept = new ArrayList<>();
            private final long startWeight = weight;
            private long priorWeight = weight;
            private int priorReductions = reductions.size();
            private int priorDiscoveries = discoveries;
            private int index;

            /** Called after each element's visit. Keeps the first, any with a discovery, and light ones at powers of two. */
            boolean keepsVisited() {
                boolean keeps = index == 0
                        || discoveries > priorDiscoveries
                        || (Integer.bitCount(index) == 1 && weight - priorWeight <= LIGHT);
                while (!keeps && reductions.size() > priorReductions) {
                    reductions.removeLast();
                }
                index++;
                priorWeight = weight;
                priorDiscoveries = discoveries;
                priorReductions = reductions.size();
                return keeps;
            }

            boolean isHeavy() {
                return weight - startWeight > LIGHT;
            }
        }
    }
}
