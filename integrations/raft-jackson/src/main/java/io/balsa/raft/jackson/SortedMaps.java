package io.balsa.raft.jackson;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.type.TypeFactory;
import tools.jackson.databind.util.StdConverter;

/**
 * Writes maps in the natural order of their keys, if they have one, and then in the order of the keys' JSON. Jackson leaves
 * incomparable keys unsorted, and drops one of two keys that compare as equal, such as the decimals 1.0 and 1.00.
 */
final class SortedMaps extends NopAnnotationIntrospector {

    private static final long serialVersionUID = 1L;

    static final Set<Class<?>> SORTED_BY_JACKSON = Set.of(String.class, Integer.class, Long.class, UUID.class);

    @Override
    public @Nullable Object findSerializationConverter(MapperConfig<?> config, Annotated annotated) {
        if (!(annotated instanceof AnnotatedClass) || !Map.class.isAssignableFrom(annotated.getRawType())) {
            return null;
        }
        JavaType type = annotated.getType();
        return isSortedByJackson(type) ? null : new ToSortedMap(type);
    }

    private static boolean isSortedByJackson(JavaType type) {
        return type.isTypeOrSubTypeOf(SortedMap.class)
                || type.getKeyType().isEnumType()
                || SORTED_BY_JACKSON.contains(type.getKeyType().getRawClass());
    }

    /** A map that Jackson writes in this class's order. */
    static Map<?, ?> sorted(Map<?, ?> map, JavaType type) {
        if (isSortedByJackson(type)) {
            return map;
        }
        ObjectWriter writer = Mappers.RESULTS.current().writerFor(type.getKeyType());
        List<Object> keys = new ArrayList<>(SortedSets.byText(map.keySet(), writer::writeValueAsString));
        if (keys.stream()
                .allMatch(key -> key instanceof Comparable
                        && key.getClass() == keys.getFirst().getClass())) {
            keys.sort(null); // stable
        }
        return inOrder(map, keys);
    }

    /** A map that Jackson writes in the order of these keys. */
    static Map<?, ?> inOrder(Map<?, ?> map, Collection<?> keys) {
        IdentityHashMap<Object, Integer> ranks = new IdentityHashMap<>();
        Map<Object, @Nullable Object> sorted = new TreeMap<>(Comparator.comparing(ranks::get));
        for (Object key : List.copyOf(keys)) { // a get would reorder a map in access order
            ranks.put(key, ranks.size());
            sorted.put(key, map.get(key));
        }
        return sorted;
    }

    private static final class ToSortedMap extends StdConverter<Map<?, ?>, Map<?, ?>> {

        private final JavaType type;

        ToSortedMap(JavaType type) {
            this.type = type;
        }

        @Override
        public Map<?, ?> convert(Map<?, ?> map) {
            return sorted(map, type);
        }

        @Override
        public JavaType getOutputType(TypeFactory types) {
            return types.constructMapType(SortedMap.class, type.getKeyType(), type.getContentType());
        }
    }
}
