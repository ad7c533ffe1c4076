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
 * Leaves out a record's empty optional components, so that a release that does not know them can read the record. A missing
 * component is read as empty. A missing field of another class may stay null, so those are still written.
 */
final class EmptyOptionals extends NopAnnotationIntrospector {

    private static final long serialVersionUID = 1L;

    private static final Set<Class<?>> OPTIONALS =
            Set.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class);

    static final EmptyOptionals COMPONENTS = new EmptyOptionals(/* omitsUnreadable= */ false);

    /** Also leaves out any empty reference whose null would not be read as empty, and which a snapshot could otherwise not hold. */
    static final EmptyOptionals IN_SNAPSHOTS = new EmptyOptionals(/* omitsUnreadable= */ true);

    private final boolean omitsUnreadable;

    private EmptyOptionals(boolean omitsUnreadable) {
        this.omitsUnreadable = omitsUnreadable;
    }

    static boolean isOptional(Class<?> type) {
        return OPTIONALS.contains(type);
    }

    @Override
    public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated annotated) {
        JsonProperty property = annotated.getAnnotation(JsonProperty.class);
        boolean mayBeMissing = annotated instanceof AnnotatedMember member
                && ((member.getDeclaringClass().isRecord() && isOptional(member.getRawType()))
                        || (omitsUnreadable && EmptyReferences.isFilledByNull(member.getType())))
                && (property == null || !property.required());
        return JsonInclude.Value.empty().withValueInclusion(mayBeMissing ? Include.NON_ABSENT : Include.USE_DEFAULTS);
    }
}
