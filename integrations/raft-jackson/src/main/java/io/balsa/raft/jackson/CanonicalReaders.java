package io.balsa.raft.jackson;

import java.time.Instant;
import java.util.Date;
import java.util.regex.Pattern;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.ser.jdk.JDKKeySerializers;

/** Reads what only the canonical codec writes: marked record keys, SQL times and nanoseconds. Other text is read as before. */
final class CanonicalReaders extends ValueDeserializerModifier {

    private static final long serialVersionUID = 1L;

    private static final Pattern FINER_THAN_MILLIS = Pattern.compile("[-+\\d]+T[:\\d]{8}\\.\\d{6,9}Z");

    private static final Pattern TIME_OF_DAY = Pattern.compile("[:\\d]{8}");

    private final ObjectMapper base;

    /** @param base shows which keys the application writes itself */
    CanonicalReaders(ObjectMapper base) {
        this.base = base;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> standard) {
        if (bean.getBeanClass().getName().equals(Losses.TIME) && Mappers.isJacksons(standard)) {
            return new TimeReader(standard);
        }
        return readsTimestamps(bean.getBeanClass(), standard) ? new DateReader(standard) : standard;
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(
            DeserializationConfig config, JavaType type, KeyDeserializer standard) {
        if (readsTimestamps(type.getRawClass(), standard)) {
            return dateKeys(type, standard);
        }
        boolean isMarked = KeyReaders.isStructured(type)
                && RoundTrip.withContext(
                        base, context -> context.findKeySerializer(type, null) instanceof JDKKeySerializers.Default);
        if (!isMarked) {
            return standard;
        }
        KeyDeserializer earlier = KeyReaders.unwrapping(type, standard);
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                if (!key.startsWith(KeyWriters.JSON_MARK)) {
                    return earlier.deserializeKey(key, context);
                }
                String json = JsonText.unescapeSurrogates(key.substring(KeyWriters.JSON_MARK.length()));
                return KeyReaders.readJson(json, type, context);
            }
        };
    }

    private static KeyDeserializer dateKeys(JavaType type, KeyDeserializer standard) {
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                if (FINER_THAN_MILLIS.matcher(key).matches()) {
                    return timestamp(instant(key, context));
                }
                return type.hasRawClass(Date.class)
                        ? standard.deserializeKey(key, context)
                        : timestamp(context.parseDate(key).toInstant()); // Jackson cannot read its Timestamp keys
            }
        };
    }

    private static boolean readsTimestamps(Class<?> type, Object reader) {
        return (type == Date.class || type.getName().equals(Losses.TIMESTAMP)) && Mappers.isJacksons(reader);
    }

    private static Instant instant(String text, DeserializationContext context) {
        return context.readTreeAsValue(context.getNodeFactory().stringNode(text), Instant.class);
    }

    private static Object timestamp(Instant instant) {
        try {
            return Class.forName(Losses.TIMESTAMP)
                    .getMethod("from", Instant.class)
                    .invoke(null, instant);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot create a " + Losses.TIMESTAMP, e);
        }
    }

    private static final class TimeReader extends DelegatingDeserializer {

        TimeReader(ValueDeserializer<?> standard) {
            super(standard);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> standard) {
            return new TimeReader(standard);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) {
            if (in.hasToken(JsonToken.VALUE_STRING)
                    && TIME_OF_DAY.matcher(in.getString()).matches()) {
                return super.deserialize(in, context);
            }
            long millis = _parseDate(in, context).toInstant().toEpochMilli();
            try {
                return handledType().getConstructor(long.class).newInstance(millis);
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException("cannot create a " + Losses.TIME, e);
            }
        }
    }

    private static final class DateReader extends DelegatingDeserializer {

        DateReader(ValueDeserializer<?> standard) {
            super(standard);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> standard) {
            return new DateReader(standard);
        }

        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, BeanProperty property) {
            ValueDeserializer<?> standard = _delegatee.createContextual(context, property);
            return Losses.hasPattern(context, property) ? standard : new DateReader(standard);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) {
            return in.hasToken(JsonToken.VALUE_STRING)
                            && FINER_THAN_MILLIS.matcher(in.getString()).matches()
                    ? timestamp(instant(in.getString(), context))
                    : super.deserialize(in, context);
        }
    }
}
