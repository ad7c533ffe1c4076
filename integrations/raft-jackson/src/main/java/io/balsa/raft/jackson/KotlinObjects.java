package io.balsa.raft.jackson;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.util.ClassUtil;

/**
 * Decodes a Kotlin {@code object} in a message to its instance, so that a {@code when} matches it. The object is first read as usual,
 * so the same bytes are accepted. A copy that could hold other data than the instance is kept (ADR 155).
 */
final class KotlinObjects extends ValueDeserializerModifier {

    private static final long serialVersionUID = 1L;

    private static final Set<Class<?>> IMMUTABLE = Set.of(
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class);

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> standard) {
        Class<?> type = bean.getBeanClass();
        Optional<Field> instance = KotlinTypes.isKotlin(type) ? KotlinTypes.instanceField(type) : Optional.empty();
        if (instance.isEmpty()) {
            return standard;
        }
        List<Field> fields = fieldsOf(type);
        return fields.stream().allMatch(KotlinObjects::isConstant)
                ? new Resolving(standard, instance.get(), fields)
                : standard;
    }

    /** An object's own properties are static, so these are inherited, as from {@code sealed class Op(val name: String)}. */
    private static List<Field> fieldsOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> level = type; level != null; level = level.getSuperclass()) {
            Arrays.stream(level.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()))
                    .forEach(fields::add);
        }
        return fields;
    }

    private static boolean isConstant(Field field) {
        Class<?> type = field.getType();
        return Modifier.isFinal(field.getModifiers())
                && (type.isPrimitive() || type.isEnum() || IMMUTABLE.contains(type));
    }

    private static final class Resolving extends DelegatingDeserializer {

        private final Field instanceField;
        private final List<Field> fields;

        Resolving(ValueDeserializer<?> standard, Field instanceField, List<Field> fields) {
            super(standard);
            this.instanceField = instanceField;
            this.fields = fields;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> standard) {
            return new Resolving(standard, instanceField, fields);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
            return instanceFor(super.deserialize(parser, context));
        }

        @Override
        public @Nullable Object deserializeWithType(
                JsonParser parser, DeserializationContext context, TypeDeserializer types) {
            return instanceFor(super.deserializeWithType(parser, context, types));
        }

        private @Nullable Object instanceFor(@Nullable Object copy) {
            if (!instanceField.getType().isInstance(copy)) {
                return copy;
            }
            try {
                Object instance = read(instanceField, null);
                for (Field field : fields) {
                    if (!Objects.equals(read(field, instance), read(field, copy))) {
                        return copy;
                    }
                }
                return instance;
            } catch (IllegalAccessException | IllegalArgumentException _) { // a superclass's package is not open
                return copy;
            }
        }

        /** Through Jackson, to which a named module has opened the package. */
        private static @Nullable Object read(Field field, @Nullable Object owner) throws IllegalAccessException {
            ClassUtil.checkAndFixAccess(field, /* evenIfAlreadyPublic= */ true);
            return field.get(owner);
        }
    }
}
