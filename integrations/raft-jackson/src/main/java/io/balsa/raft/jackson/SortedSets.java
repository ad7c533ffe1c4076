package io.balsa.raft.jackson;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.type.TypeFactory;
import tools.jackson.databind.util.StdConverter;

/** Writes sets in the order of their elements' JSON, because the order of {@link Set#of} differs between processes. */
final class SortedSets extends NopAnnotationIntrospector {

    private static final long serialVersionUID = 1L;

    @Override
    public @Nullable Object findSerializationConverter(MapperConfig<?> config, Annotated annotated) {
        boolean isSet = annotated instanceof AnnotatedClass && Set.class.isAssignableFrom(annotated.getRawType());
        return isSet ? new ToSortedList(annotated.getType().getContentType()) : null;
    }

    private static final class ToSortedList extends StdConverter<Set<?>, List<?>> {

        private final JavaType elementType;

        ToSortedList(JavaType elementType) {
            this.elementType = elementType;
        }

        @Override
        public List<?> convert(Set<?> set) {
            ObjectWriter writer = JacksonCodec.RESULTS.writerFor(elementType);
            SortedMap<String, List<Object>> byJson = new TreeMap<>();
            set.forEach(element -> byJson.computeIfAbsent(writer.writeValueAsString(element), json -> new ArrayList<>())
                    .add(element));
            return byJson.values().stream().flatMap(List::stream).toList();
        }

        @Override
        public JavaType getOutputType(TypeFactory types) {
            return types.constructCollectionType(List.class, elementType);
        }
    }
}
