package io.balsa.raft.jackson;

import java.time.temporal.ChronoField;
import java.util.Date;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Notices the loss of a timestamp's nanoseconds while the value is written, so that neither a sample nor a missing copy can hide it
 * (ADR 234). A canonical mapper writes the nanoseconds instead.
 */
final class Losses extends ValueSerializerModifier {

    private static final long serialVersionUID = 1L;

    /** A name, because this module does not require {@code java.sql}. */
    static final String TIMESTAMP = "java.sql.Timestamp";

    /** Jackson writes it in the JVM's time zone and without milliseconds, so a canonical mapper writes it as any other date. */
    static final String TIME = "java.sql.Time";

    /** A writer's attribute that receives a description of each loss. */
    interface Listener {
        void lost(String what);
    }

    static void report(SerializationContext context, String what) {
        if (context.getAttribute(Listener.class) instanceof Listener listener) {
            listener.lost(what);
        }
    }

    /** Whether the application chose the text of this date. */
    static boolean hasPattern(DatabindContext context, @Nullable BeanProperty property) {
        return property != null
                && property.findPropertyFormat(context.getConfig(), Date.class).hasPattern();
    }

    @Override
    public ValueSerializer<?> modifySerializer(
            SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> standard) {
        return writesDates(bean, standard) ? new DateWriter(standard, Position.VALUE, null) : standard;
    }

    @Override
    public ValueSerializer<?> modifyKeySerializer(
            SerializationConfig config, JavaType type, BeanDescription.Supplier bean, ValueSerializer<?> standard) {
        return writesDates(bean, standard) ? new DateWriter(standard, Position.KEY, null) : standard;
    }

    private static boolean writesDates(BeanDescription.Supplier bean, ValueSerializer<?> standard) {
        return Mappers.isJacksons(standard)
                && Date.class.isAssignableFrom(bean.getBeanClass())
                && RoundTrip.isOfJdk(bean.getBeanClass());
    }

    private enum Position {
        KEY,
        VALUE,
        VALUE_WITH_PATTERN
    }

    private static final class DateWriter extends ValueSerializer<Date> {

        private final ValueSerializer<Date> standard;
        private final Position position;
        private final String loss;

        @SuppressWarnings("unchecked") // it gets only what Jackson would give it
        DateWriter(ValueSerializer<?> standard, Position position, @Nullable BeanProperty property) {
            this.standard = (ValueSerializer<Date>) standard;
            this.position = position;
            loss = (property == null ? "a value" : "a value in " + property.getName())
                    + " is a java.sql.Timestamp, which keeps only its milliseconds; use an Instant";
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, BeanProperty property) {
            return new DateWriter(
                    standard.createContextual(context, property),
                    position == Position.VALUE && hasPattern(context, property)
                            ? Position.VALUE_WITH_PATTERN
                            : position,
                    property);
        }

        @Override
        public void serialize(Date date, JsonGenerator out, SerializationContext context) {
            if (writesTimeAsDate(date, context)) {
                context.defaultSerializeDateValue(date, out);
            } else if (!writesNanos(date, context)) {
                check(date, context);
                standard.serialize(date, out, context);
            } else if (position == Position.KEY) {
                out.writeName(date.toInstant().toString());
            } else {
                out.writeString(date.toInstant().toString());
            }
        }

        @Override
        public void serializeWithType(
                Date date, JsonGenerator out, SerializationContext context, TypeSerializer types) {
            if (writesNanos(date, context) || writesTimeAsDate(date, context)) {
                var typeId = types.writeTypePrefix(out, context, types.typeId(date, JsonToken.VALUE_STRING));
                serialize(date, out, context);
                types.writeTypeSuffix(out, context, typeId);
            } else {
                check(date, context);
                standard.serializeWithType(date, out, context, types);
            }
        }

        @SuppressWarnings("JavaUtilDate") // applications declare it
        private boolean writesTimeAsDate(Date date, SerializationContext context) {
            return position != Position.KEY && date.getClass().getName().equals(TIME) && Mappers.isCanonical(context);
        }

        private boolean writesNanos(Date date, SerializationContext context) {
            return hasNanos(date) && position != Position.VALUE_WITH_PATTERN && Mappers.isCanonical(context);
        }

        private void check(Date date, SerializationContext context) {
            if (hasNanos(date)) {
                report(context, loss);
            }
        }

        @SuppressWarnings("JavaUtilDate") // applications declare it
        private static boolean hasNanos(Date date) {
            return date.getClass().getName().equals(TIMESTAMP)
                    && date.toInstant().get(ChronoField.NANO_OF_SECOND) % 1_000_000 != 0;
        }
    }
}
