package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/**
 * Sorts the sets and maps of a stored value whose order would differ between processes. Every other one keeps its order, because
 * earlier releases have stored it in keys (ADR 96). Enums and the keys that {@link SortedMaps} leaves to Jackson get their natural
 * order, and other elements that of their JSON.
 */
final class StableOrder extends ValueSerializerModifier {

    private static final long serialVersionUID = 1L;

    /** A writer's attribute. */
    interface Listener {
        /** A set or map is written in an order that an equal one need not have. */
        void keptHashOrder(Class<?> container);
    }

    @Override
    public ValueSerializer<?> modifyMapSerializer(
            SerializationConfig config, MapType type, BeanDescription.Supplier bean, ValueSerializer<?> standard) {
        return ContainerWriter.takesStandIn(standard) ? new Sorting(type, standard, false, false) : standard;
    }

    @Override
    public ValueSerializer<?> modifyCollectionSerializer(
            SerializationConfig config,
            CollectionType type,
            BeanDescription.Supplier bean,
            ValueSerializer<?> standard) {
        return ContainerWriter.takesStandIn(standard) && !type.isTypeOrSubTypeOf(List.class)
                ? new Sorting(type, standard, false, false)
                : standard;
    }

    private static final class Sorting extends ContainerWriter {

        private final boolean isSortedByJackson;
        private final boolean losesTypeNames;
        private final boolean mayHoldIdentityHashes;

        Sorting(JavaType type, ValueSerializer<?> standard, boolean isSortedByJackson, boolean losesTypeNames) {
            super(type, standard);
            this.isSortedByJackson = isSortedByJackson;
            this.losesTypeNames = losesTypeNames;
            JavaType hashed = type.isMapLikeType() ? type.getKeyType() : type.getContentType();
            mayHoldIdentityHashes = IdentityHashes.arePossibleIn(hashed.getRawClass());
        }

        @Override
        ContainerWriter around(ValueSerializer<?> other) {
            return new Sorting(type, other, isSortedByJackson, losesTypeNames);
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, @Nullable BeanProperty property) {
            return new Sorting(
                    type,
                    standard.createContextual(context, property),
                    sortsKeys(context, property),
                    isUntypedView(context, property));
        }

        /** Whether the property declares elements with type names, of which Jackson knows nothing here (see {@link TypedViews}). */
        private boolean isUntypedView(SerializationContext context, @Nullable BeanProperty property) {
            if (property == null
                    || !TypedViews.isErased(type)
                    || type.getContentType().getTypeHandler() != null) {
                return false;
            }
            JavaType element = property.getType();
            Set<JavaType> seen = new HashSet<>(); // a container class can hold itself
            while (element.getContentType() != null && seen.add(element)) {
                element = element.getContentType();
            }
            return context.findTypeSerializer(element) != null;
        }

        /** The settings that Jackson's {@code MapSerializer} looks at. */
        private boolean sortsKeys(SerializationContext context, @Nullable BeanProperty property) {
            Boolean sorts =
                    findFormatFeature(context, property, Map.class, JsonFormat.Feature.WRITE_SORTED_MAP_ENTRIES);
            if (sorts == null && property != null && property.getMember() != null) {
                sorts = context.getAnnotationIntrospector()
                        .findSerializationSortAlphabetically(context.getConfig(), property.getMember());
            }
            return Boolean.TRUE.equals(sorts) || context.isEnabled(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);
        }

        @Override
        public void serialize(Object given, JsonGenerator out, SerializationContext context) {
            Object container = given instanceof CommandSet set ? set.inHashOrder() : given;
            if (losesTypeNames && !keysOf(container).isEmpty()) {
                Losses.report(
                        context,
                        "the values in a " + container.getClass().getName()
                                + " lack the names of their classes, so they cannot be decoded");
            }
            IterationOrder order = orderOf(container);
            if (order == IterationOrder.RANDOM
                    || (order == IterationOrder.HASHED
                            && mayHoldIdentityHashes
                            && IdentityHashes.areInAny(keysOf(container)))) {
                writeSorted(container, out, context);
                return;
            }
            if (order == IterationOrder.HASHED && context.getAttribute(Listener.class) instanceof Listener listener) {
                listener.keptHashOrder(container.getClass());
            }
            standard.serialize(container, out, context);
        }

        private IterationOrder orderOf(Object container) {
            // The usual classes come first, because testing for interfaces would slow the encoding of a small value by
            // a tenth.
            if (container instanceof LinkedHashMap || container instanceof LinkedHashSet) {
                return IterationOrder.DEFINED;
            }
            if (container.getClass() == HashSet.class) {
                return ((HashSet<?>) container).size() > 1 ? IterationOrder.HASHED : IterationOrder.DEFINED;
            }
            if (container.getClass() == HashMap.class && !isSortedByJackson) {
                return ((HashMap<?, ?>) container).size() > 1 ? IterationOrder.HASHED : IterationOrder.DEFINED;
            }
            if (container instanceof Map<?, ?> map && map.size() > 1) {
                return isSortedByJackson && map.keySet().iterator().next() instanceof Comparable
                        ? IterationOrder.DEFINED
                        : IterationOrder.of(map);
            }
            return container instanceof Set<?> set && set.size() > 1 ? IterationOrder.of(set) : IterationOrder.DEFINED;
        }

        private void writeSorted(Object container, JsonGenerator out, SerializationContext context) {
            Collection<?> keys = keysOf(container);
            if (haveNaturalOrder(keys)) {
                Object sorted = container instanceof Map<?, ?> map
                        ? new TreeMap<Object, @Nullable Object>(map)
                        : new TreeSet<Object>(keys);
                if (keysOf(sorted).size() == keys.size()) { // an identity map can hold equal keys
                    standard.serialize(sorted, out, context);
                    return;
                }
            }
            writeSortedAsText(standard, container, out, context);
        }
    }

    /**
     * Writes the container once. Writing each element to find its rank would double the work at every level of nesting.
     *
     * @return false if it holds object ids, and so has kept its order
     */
    static boolean writeSortedAsText(
            ValueSerializer<Object> standard, Object container, JsonGenerator out, SerializationContext context) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        NotingIds nested = new NotingIds(context.createGenerator(bytes));
        try (nested) {
            standard.serialize(container, nested, context);
        }
        if (nested.hasObjectIds) {
            var _ = out.canWriteObjectId(); // reports them to the enclosing container
        }
        String json = bytes.toString(UTF_8);
        out.writeRawValue(nested.hasObjectIds ? json : withSortedMembers(json));
        return !nested.hasObjectIds;
    }

    private static Collection<?> keysOf(Object container) {
        return container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
    }

    static boolean haveNaturalOrder(Collection<?> keys) {
        Class<?> common = null;
        for (Object key : keys) {
            if (key == null) {
                return false;
            }
            Class<?> type = key instanceof Enum<?> constant ? constant.getDeclaringClass() : key.getClass();
            if (common == null ? !type.isEnum() && !SortedMaps.SORTED_BY_JACKSON.contains(type) : type != common) {
                return false;
            }
            common = type;
        }
        return true;
    }

    /** Sorts the elements of an array or the properties of an object. */
    private static String withSortedMembers(String json) {
        List<String> members = new ArrayList<>();
        int last = json.length() - 1;
        int start = 1;
        int depth = 0;
        boolean isQuoted = false;
        for (int at = 1; at < last; at += isQuoted && json.charAt(at) == '\\' ? 2 : 1) {
            char next = json.charAt(at);
            if (isQuoted || next == '"') {
                isQuoted ^= next == '"';
            } else if (next == '[' || next == '{') {
                depth++;
            } else if (next == ']' || next == '}') {
                depth--;
            } else if (next == ',' && depth == 0) {
                members.add(json.substring(start, at).strip());
                start = at + 1;
            }
        }
        members.add(json.substring(start, last).strip());
        members.sort(null);
        return json.charAt(0) + String.join(",", members) + json.charAt(last);
    }

    /** With {@code @JsonIdentityInfo}, an object must precede the references to it, so the order has to stay. */
    private static final class NotingIds extends JsonGeneratorDelegate {

        private boolean hasObjectIds;

        NotingIds(JsonGenerator out) {
            super(out, false);
        }

        /** Jackson asks before it writes an id or a reference. */
        @Override
        public boolean canWriteObjectId() {
            hasObjectIds = true;
            return super.canWriteObjectId();
        }
    }
}
