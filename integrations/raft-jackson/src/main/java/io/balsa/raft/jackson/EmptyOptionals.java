package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;

/**
 * Leaves out a record's empty optional components, so that a release that does not know them can read the record. Jackson reads
 * a missing one as empty. It would leave a missing field of another class null, so those are still written.
 */
final class EmptyOptionals extends NopAnnotationIntrospector {

    private static final long serialVersionUID = 1L;

    private static final Set<Class<?>> OPTIONALS =
            Set.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class);

    @Override
    public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated annotated) {
        JsonProperty property = annotated.getAnnotation(JsonProperty.class);
        boolean mayBeMissing = annotated instanceof AnnotatedMember member
                && member.getDeclaringClass().isRecord()
                && OPTIONALS.contains(member.getRawType())
                && (property == null || !property.required());
        return JsonInclude.Value.empty().withValueInclusion(mayBeMissing ? Include.NON_ABSENT : Include.USE_DEFAULTS);
    }
}
