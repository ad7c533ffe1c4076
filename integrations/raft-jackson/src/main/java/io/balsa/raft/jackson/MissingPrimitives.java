package io.balsa.raft.jackson;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/**
 * Lets a reader refuse or report a constructor's missing primitive, which Jackson reads as 0 from version 3.2 on (ADR 199). Earlier
 * versions always refuse one, so their deserializers stay as they are.
 */
final class MissingPrimitives extends ValueDeserializerModifier {

    private static final long serialVersionUID = 1L;

    /** A reader's attribute. Without one, the reader does what its Jackson does. */
    interface Policy {
        /** Whether to read the primitive as 0. Otherwise the reader fails as Jackson 3.1 does. */
        boolean fillsIn(String property);
    }

    static final Policy REFUSE = _ -> false;

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> standard) {
        return bean.getBeanClass().isPrimitive() && Mappers.isJacksons(standard) && hasOwnAbsentValue(standard)
                ? new Reader(standard, bean.getBeanClass().getName())
                : standard;
    }

    /** Jackson marks the ignored parameters in the same way, but only after it has chosen their deserializers. */
    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription.Supplier bean, BeanDeserializerBuilder builder) {
        ValueInstantiator creators = builder.getValueInstantiator();
        if (creators != null && creators.canCreateFromObjectWith()) {
            for (SettableBeanProperty parameter : creators.getFromObjectArguments(config)) {
                if (parameter.getType().isPrimitive() && builder.hasIgnorable(parameter.getName())) {
                    parameter.markAsIgnorable();
                }
            }
        }
        return builder;
    }

    /** The inherited method treats an absent value as null. */
    private static boolean hasOwnAbsentValue(ValueDeserializer<?> reader) {
        try {
            Class<?> owner = reader.getClass()
                    .getMethod("getAbsentValue", DeserializationContext.class)
                    .getDeclaringClass();
            return owner != ValueDeserializer.class;
        } catch (NoSuchMethodException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    private static final class Reader extends DelegatingDeserializer {

        private final String name;

        Reader(ValueDeserializer<?> standard, String name) {
            super(standard);
            this.name = name;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> standard) {
            return new Reader(standard, name);
        }

        /** Only a constructor's parameter can be absent. An ignored one is never read, so no JSON could supply it. */
        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
            ValueDeserializer<?> standard = _delegatee.createContextual(context, property);
            if (!(property instanceof SettableBeanProperty parameter) || parameter.isIgnorable()) {
                return standard;
            }
            String owner = property.getMember() == null
                    ? ""
                    : property.getMember().getDeclaringClass().getSimpleName() + ".";
            return new Reader(standard, owner + property.getName());
        }

        @Override
        public @Nullable Object getAbsentValue(DeserializationContext context) {
            boolean isRefused = context.isEnabled(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    && context.getAttribute(Policy.class) instanceof Policy policy
                    && !policy.fillsIn(name);
            return isRefused ? _delegatee.getNullValue(context) : _delegatee.getAbsentValue(context);
        }
    }
}
