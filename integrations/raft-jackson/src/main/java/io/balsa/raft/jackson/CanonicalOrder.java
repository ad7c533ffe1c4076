package io.balsa.raft.jackson;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.EnumSetSerializer;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/**
 * Sorts the sets and maps of a canonical value or of a result, unless they are declared with an order.
 * The instance's class cannot decide that, because Jackson decodes every {@code Map} as a linked one.
 */
final class CanonicalOrder extends ValueSerializerModifier {

    private static final long serialVersionUID = 1L;

    /** The key of a writer's attribute: the {@link JavaType} of the whole value, which no property declares. */
    static final Object ROOT_TYPE = new Object();

    /** The key of a writer's attribute: the sequenced interfaces declare an order too, and not only the linked classes. */
    static final Object SEQUENCED = new Object();

    /** Sorts by the JSON. */
    static final CanonicalOrder OF_VALUES = new CanonicalOrder(/* isOfResults= */ false);

    /** Sorts as {@link SortedSets} and {@link SortedMaps} do, because clients see that order. */
    static final CanonicalOrder OF_RESULTS = new CanonicalOrder(/* isOfResults= */ true);

    private static final Set<Class<?>> SEQUENCED_TYPES =
            Set.of(SequencedCollection.class, SequencedSet.class, SequencedMap.class);

    private final boolean isOfResults;

    private CanonicalOrder(boolean isOfResults) {
        this.isOfResults = isOfResults;
    }

    @Override
    public ValueSerializer<?> modifyMapSerializer(
            SerializationConfig config, MapType type, BeanDescription.Supplier bean, ValueSerializer<?> standard) {
        return sorting(type, standard);
    }

    @Override
    public ValueSerializer<?> modifyCollectionSerializer(
            SerializationConfig config,
            CollectionType type,
            BeanDescription.Supplier bean,
            ValueSerializer<?> standard) {
        return type.isTypeOrSubTypeOf(List.class) ? standard : sorting(type, standard);
    }

    private ValueSerializer<?> sorting(JavaType type, ValueSerializer<?> standard) {
        return ContainerWriter.takesStandIn(standard) || standard instanceof EnumSetSerializer
                ? new Sorting(type, standard, null)
                : standard;
    }

    private final class Sorting extends ContainerWriter {

        private final @Nullable BeanProperty property;

        Sorting(JavaType type, ValueSerializer<?> standard, @Nullable BeanProperty property) {
            super(type, standard);
            this.property = property;
        }

        @Override
        ContainerWriter around(ValueSerializer<?> other) {
            return new Sorting(type, other, property);
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, @Nullable BeanProperty property) {
            return new Sorting(type, standard.createContextual(context, property), property);
        }

        @Override
        public void serialize(Object container, JsonGenerator out, SerializationContext context) {
            boolean hasSeveral = (container instanceof Map<?, ?> map && map.size() > 1)
                    || (container instanceof Set<?> set && set.size() > 1);
            if (hasSeveral && isOfResults && takesStandIn(standard)) {
                standard.serialize(ofResult(container, context), out, context);
            } else if (!hasSeveral || isDeclaredOrdered(container, context)) {
                standard.serialize(container, out, context);
            } else if (context.getAttribute(ComparedForm.class) instanceof ComparedForm form) {
                form.writeSorted(standard, container, out, context);
            } else {
                StableOrder.writeSortedAsText(standard, container, out, context);
            }
        }

        @Override
        public void serializeWithType(
                Object container, JsonGenerator out, SerializationContext context, TypeSerializer types) {
            if (isOfResults && takesStandIn(standard)) {
                super.serializeWithType(ofResult(container, context), out, context, types);
            } else if (context.getAttribute(ComparedForm.class) == null) {
                super.serializeWithType(container, out, context, types);
            } else {
                serialize(container, out, context);
            }
        }

        /** The mapper of results sorts any map that is not a sorted one. */
        private Object ofResult(Object container, SerializationContext context) {
            boolean isOrdered = isDeclaredOrdered(container, context);
            return switch (container) {
                case Map<?, ?> map -> isOrdered ? SortedMaps.inOrder(map, map.keySet()) : SortedMaps.sorted(map, type);
                case Set<?> set
                when !isOrdered ->
                    SortedSets.byText(
                            set, Mappers.RESULTS.current().writerFor(type.getContentType())::writeValueAsString);
                default -> container;
            };
        }

        private @Nullable JavaType outermost(SerializationContext context) {
            return property != null ? property.getType() : (JavaType) context.getAttribute(ROOT_TYPE);
        }

        /** Among nested containers, the declaration of this one is that with its type arguments. */
        private boolean isDeclaredOrdered(Object container, SerializationContext context) {
            for (JavaType declared = outermost(context); declared != null; declared = declared.getContentType()) {
                if (declared.getRawClass().isInstance(container)
                        && type.getContentType().equals(declared.getContentType())
                        && Objects.equals(type.getKeyType(), declared.getKeyType())) {
                    return declared.isTypeOrSubTypeOf(LinkedHashMap.class)
                            || declared.isTypeOrSubTypeOf(LinkedHashSet.class)
                            || (context.getAttribute(SEQUENCED) != null
                                    && SEQUENCED_TYPES.contains(declared.getRawClass()));
                }
            }
            return false;
        }
    }
}
