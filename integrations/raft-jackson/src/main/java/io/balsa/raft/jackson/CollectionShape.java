package io.balsa.raft.jackson;

import io.balsa.raft.jackson.RoundTrip.Likeness;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JavaType;

/** A list or a set. */
final class CollectionShape extends Shape {

    private final Class<?> declared;
    private final Supplier<Collection<@Nullable Object>> factory;
    private final Shape element;
    private final Shapes.Order order;

    /** @param decoded the class that Jackson chooses for the type */
    CollectionShape(JavaType type, Class<?> decoded, Shape element, Shapes.Order order) {
        declared = type.getRawClass();
        factory = decoded == EnumSet.class ? enumSets(type.getContentType().getRawClass()) : factoryOf(decoded);
        this.element = element;
        this.order = order;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // the set checks its elements
    private static Supplier<Collection<@Nullable Object>> enumSets(Class<?> constants) {
        return () -> EnumSet.noneOf((Class) constants);
    }

    /** They have Jackson's initial capacity, on which the order of a hash set depends. */
    private static Supplier<Collection<@Nullable Object>> factoryOf(Class<?> type) {
        if (type == ArrayList.class) {
            return ArrayList::new;
        }
        if (type == HashSet.class) {
            return CommandSet::forDecoding;
        }
        if (type == LinkedHashSet.class) {
            return LinkedHashSet::new;
        }
        require(type == TreeSet.class);
        return TreeSet::new;
    }

    @Override
    Object read(JsonParser in) throws ReflectiveOperationException {
        require(in.currentToken() == JsonToken.START_ARRAY);
        Collection<@Nullable Object> elements = factory.get();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            elements.add(element.readNullable(in));
        }
        return elements;
    }

    @Override
    Object copy(Object value) throws ReflectiveOperationException {
        Collection<?> elements = plain(value);
        require(declared.isInstance(value) && (order.keeps(elements.size()) || isList(value)));
        Collection<@Nullable Object> copy = factory.get();
        for (Object each : elements) {
            copy.add(element.copyNullable(each));
        }
        return copy;
    }

    @Override
    void compare(Object value, Object copy, Likeness likeness) throws ReflectiveOperationException {
        Collection<?> elements = plain(value);
        Collection<?> copied = plain(copy);
        require(elements.size() == copied.size() && isList(value) == isList(copy));
        if (isList(copy)) {
            Iterator<?> inOrder = copied.iterator();
            for (Object each : elements) {
                element.compareNullable(each, inOrder.next(), likeness);
            }
        } else {
            require(likeness == Likeness.MESSAGE
                    || ContainerSettings.lost(value, copy).isEmpty());
            compareSets(elements, copied, likeness);
        }
    }

    /** A record's own {@code equals} may look only at an id. */
    private void compareSets(Collection<?> elements, Collection<?> copied, Likeness likeness)
            throws ReflectiveOperationException {
        Map<@Nullable Object, @Nullable Object> equal = new HashMap<>();
        for (Object each : copied) {
            equal.put(each, each);
        }
        for (Object each : elements) {
            require(copied.contains(each));
            element.compareNullable(each, equal.get(each), likeness);
        }
    }

    /** Testing for a class is faster than testing for an interface. */
    private static boolean isList(Object collection) {
        return collection instanceof ArrayList || collection instanceof List;
    }

    private static Collection<?> plain(Object value) {
        if (value.getClass() == ArrayList.class) {
            return (ArrayList<?>) value;
        }
        require(PlainTypes.isPlainContainer(value));
        return (Collection<?>) value;
    }
}
