package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.introspect.ObjectIdInfo;

/**
 * A writer's attribute for one encoding by which replicas are compared. These bytes are never stored or decoded, so they can be sorted
 * where those of a canonical codec cannot. Nodes of different releases compare them, so they must not change. Not thread-safe.
 */
final class ComparedForm {

    private boolean canonical = true;

    /** Whether every set and map could be sorted. */
    boolean isCanonical() {
        return canonical;
    }

    /** Object ids depend on the order of writing, so they need keys that can be sorted beforehand. */
    void writeSorted(
            ValueSerializer<Object> standard, Object container, JsonGenerator out, SerializationContext context) {
        if (container instanceof Map<?, ?> map && StableOrder.haveNaturalOrder(map.keySet())) {
            standard.serialize(new TreeMap<Object, @Nullable Object>(map), out, context);
        } else if (!StableOrder.writeSortedAsText(standard, container, out, context)) {
            canonical = false;
        }
    }

    /** Numbers the objects whose ids Jackson would draw at random. */
    static final class NumberedIds extends NopAnnotationIntrospector {

        private static final long serialVersionUID = 1L;
        private static final Set<Class<?>> RANDOM =
                Set.of(ObjectIdGenerators.UUIDGenerator.class, ObjectIdGenerators.StringIdGenerator.class);

        @Override
        public @Nullable ObjectIdInfo findObjectReferenceInfo(
                MapperConfig<?> config, Annotated annotated, @Nullable ObjectIdInfo id) {
            if (id == null || id.getGeneratorType() == null || !RANDOM.contains(id.getGeneratorType())) {
                return id;
            }
            return new ObjectIdInfo(
                    id.getPropertyName(),
                    id.getScope(),
                    ObjectIdGenerators.IntSequenceGenerator.class,
                    id.getResolverType());
        }
    }
}
