package io.balsa.raft.jackson;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.type.TypeFactory;
import tools.jackson.databind.util.StdConverter;

/** Writes sets in the order of their elements' JSON, because the order of {@link Set#of} differs between processes. */
final class SortedSets extends NopAnnotationIntrospector {

    private static final long serialVersionUID = 1L;

    private final transient Supplier<ObjectMapper> mapper;

    /** @param mapper the mapper that uses this introspector */
    SortedSets(Supplier<ObjectMapper> mapper) {
        this.mapper = mapper;
    }

    static List<Object> byText(Collection<?> elements, Function<Object, String> textOf) {
        SortedMap<String, List<Object>> byText = new TreeMap<>();
        elements.forEach(element -> byText.computeIfAbsent(textOf.apply(element), _ -> new ArrayList<>())
                .add(element));
        return byText.values().stream().flatMap(List::stream).toList();
    }

    @Override
    public @Nullable Object findSerializationConverter(MapperConfig<?> config, Annotated annotated) {
        boolean isSet = annotated instanceof AnnotatedClass && Set.class.isAssignableFrom(annotated.getRawType());
        return isSet ? new ToSortedList(annotated.getType().getContentType()) : null;
    }

    private final class ToSortedList extends StdConverter<Set<?>, List<?>> {

        private final JavaType elementType;

        ToSortedList(JavaType elementType) {
            this.elementType = elementType;
        }

        @Override
        public List<?> convert(Set<?> set) {
            return byText(set, mapper.get().writerFor(elementType)::writeValueAsString);
        }

        @Override
        public JavaType getOutputType(TypeFactory types) {
            return types.constructCollectionType(List.class, elementType);
        }
    }
}
