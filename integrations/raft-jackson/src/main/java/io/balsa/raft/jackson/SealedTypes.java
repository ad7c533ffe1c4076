package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;

/** Makes an application's sealed types polymorphic by simple class name, unless they have their own {@link JsonTypeInfo}. */
final class SealedTypes extends JacksonAnnotationIntrospector {

    private static final long serialVersionUID = 1L;

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    private interface BySimpleName {}

    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated annotated) {
        JsonTypeInfo.Value declared = super.findPolymorphicTypeInfo(config, annotated);
        if (declared != null || !(annotated instanceof AnnotatedClass) || !isHierarchy(annotated.getRawType())) {
            return declared;
        }
        requireDistinctNames(annotated.getRawType(), new HashMap<>());
        return JsonTypeInfo.Value.from(BySimpleName.class.getAnnotation(JsonTypeInfo.class));
    }

    /** Enums with constant bodies are sealed too, and which JDK classes are depends on the JDK's version. */
    static boolean isHierarchy(Class<?> type) {
        return type.isSealed() && !type.isEnum() && !type.getName().startsWith("java.");
    }

    /** Jackson would silently decode one of two classes with the same name as the other. */
    private static void requireDistinctNames(Class<?> type, Map<String, Class<?>> seen) {
        for (Class<?> permitted : type.getPermittedSubclasses()) {
            JsonTypeName explicit = permitted.getAnnotation(JsonTypeName.class);
            String name = explicit == null || explicit.value().isEmpty() ? permitted.getSimpleName() : explicit.value();
            Class<?> other = seen.put(name, permitted);
            if (other != null && other != permitted) {
                throw new IllegalArgumentException(other.getName() + " and " + permitted.getName() + " share the name "
                        + name + "; give one of them a @JsonTypeName");
            }
            if (isHierarchy(permitted)) {
                requireDistinctNames(permitted, seen);
            }
        }
    }
}
