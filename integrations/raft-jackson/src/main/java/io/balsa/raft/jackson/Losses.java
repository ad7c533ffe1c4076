package io.balsa.raft.jackson;

import java.time.temporal.ChronoField;
import java.util.Date;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Notices the loss of a timestamp's nanoseconds while the value is written. A command cannot find a loss by decoding a copy, because
 * the application's constructors may have side effects (ADR 95).
 */
final class Losses extends ValueSerializerModifier {

    private static final long serialVersionUID = 1L;

    /** A writer's attribute that receives a description of each loss. */
    interface Listener {
        void lost(String what);
    }

    static void report(SerializationContext context, String what) {
        if (context.getAttribute(Listener.class) instanceof Listener listener) {
            listener.lost(what);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // it gets only what Jackson would give it
    public ValueSerializer<?> modifySerializer(
            SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> standard) {
        boolean isJacksons = standard.getClass().getName().startsWith(ValueSerializer.class.getPackageName());
        return isJacksons && Date.class.isAssignableFrom(bean.getBeanClass()) && RoundTrip.isOfJdk(bean.getBeanClass())
                ? new DateWriter((ValueSerializer<Date>) standard)
                : standard;
    }

    @Override
    public ValueSerializer<?> modifyKeySerializer(
            SerializationConfig config, JavaType type, BeanDescription.Supplier bean, ValueSerializer<?> standard) {
        return modifySerializer(config, bean, standard);
    }

    private static final class DateWriter extends ValueSerializer<Date> {

        private final ValueSerializer<Date> standard;

        DateWriter(ValueSerializer<Date> standard) {
            this.standard = standard;
        }

        @Override
        @SuppressWarnings("unchecked") // the same serializer, with the property's format
        public ValueSerializer<?> createContextual(SerializationContext context, BeanProperty property) {
            return new DateWriter((ValueSerializer<Date>) standard.createContextual(context, property));
        }

        @Override
        public void serialize(Date date, JsonGenerator out, SerializationContext context) {
            check(date, context);
            standard.serialize(date, out, context);
        }

        @Override
        public void serializeWithType(
                Date date, JsonGenerator out, SerializationContext context, TypeSerializer types) {
            check(date, context);
            standard.serializeWithType(date, out, context, types);
        }

        /** Compares the class by name, because this module does not require {@code java.sql}. */
        @SuppressWarnings("JavaUtilDate") // applications declare it
        private static void check(Date date, SerializationContext context) {
            if (date.getClass().getName().equals("java.sql.Timestamp")
                    && date.toInstant().get(ChronoField.NANO_OF_SECOND) % 1_000_000 != 0) {
                report(context, "a java.sql.Timestamp keeps only its milliseconds; use an Instant");
            }
        }
    }
}
