package io.balsa.raft.jackson;

import io.balsa.raft.jackson.RoundTrip.Likeness;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Date;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.util.ClassUtil;

/** A value of one token, such as a string, number, enum or date. Jackson's own deserializer reads it. */
final class LeafShape extends Shape {

    /** A number that is shared with a copy has fewer characters than this. */
    static final int MAX_NUMBER_LENGTH = 200;

    private static final int MAX_DIGITS = 64;
    private static final int MAX_YEAR = 9999;
    private static final long MAX_EPOCH_SECOND = 1L << 37; // in the year 6325

    /** Each of their values comes back equal. */
    private static final Set<Class<?>> EXACT = Set.of(
            String.class,
            Long.class,
            Integer.class,
            Short.class,
            Byte.class,
            Boolean.class,
            UUID.class,
            LocalTime.class,
            OptionalInt.class,
            OptionalLong.class);

    private static final Set<Class<?>> OTHER_IMMUTABLE = Set.of(
            Character.class,
            Double.class,
            Float.class,
            OptionalDouble.class,
            BigDecimal.class,
            BigInteger.class,
            Instant.class,
            LocalDate.class,
            LocalDateTime.class,
            OffsetDateTime.class,
            OffsetTime.class,
            ZonedDateTime.class,
            Duration.class,
            Period.class,
            Year.class,
            YearMonth.class,
            MonthDay.class);

    private static final Set<Class<?>> MUTABLE = Set.of(byte[].class, Date.class);

    private final ObjectMapper mapper;
    private final Class<?> boxed;
    private final boolean isPrimitive;
    private final boolean isExact;
    private final ValueDeserializer<?> reader;
    private final @Nullable Object absent;

    LeafShape(JavaType type, ObjectMapper mapper, DeserializationContext context) {
        this.mapper = mapper;
        isPrimitive = type.isPrimitive();
        boxed = isPrimitive ? ClassUtil.wrapperType(type.getRawClass()) : type.getRawClass();
        isExact = EXACT.contains(boxed) || (boxed.isEnum() && !PlainTypes.renamesFields(boxed));
        reader = context.findRootValueDeserializer(type);
        absent = isPrimitive ? null : reader.getNullValue(context);
    }

    static boolean covers(Class<?> type) {
        return type.isPrimitive()
                || EXACT.contains(type)
                || OTHER_IMMUTABLE.contains(type)
                || MUTABLE.contains(type)
                || (type.isEnum() && PlainTypes.isPlain(type));
    }

    /** An enum can have a changing field, but all decoded copies share its constants anyway. */
    @Override
    boolean isImmutable() {
        return !MUTABLE.contains(boxed);
    }

    @Override
    Object read(JsonParser in) {
        JsonToken token = in.currentToken();
        if (boxed == String.class) { // a list of strings has its own rules for other tokens
            require(token == JsonToken.VALUE_STRING);
            return in.getString();
        }
        require(token.isScalarValue());
        return present(reader.deserialize(in, contextOf(in)));
    }

    /** Whether the value's {@code toString} is its JSON, in every format. */
    boolean isLiteral(Object value) {
        return value.getClass() == boxed
                && (value instanceof Boolean || value instanceof Long || value instanceof Integer);
    }

    @Override
    @Nullable
    Object absent() {
        require(!isPrimitive);
        return absent;
    }

    @Override
    Object copy(Object value) {
        requireDeclaredClass(value);
        if (isExact || comesBackEqual(value)) {
            return value;
        }
        return value instanceof byte[] bytes
                ? bytes.clone()
                : present(mapper.readValue(JsonText.of(mapper.writeValueAsBytes(value)), boxed));
    }

    /** False if only the value's JSON can show that. */
    private static boolean comesBackEqual(Object value) {
        if (value instanceof Double || value instanceof Float) {
            require(Double.isFinite(((Number) value).doubleValue()));
            return true;
        }
        if (value instanceof BigDecimal number) {
            return number.precision() <= MAX_DIGITS && number.scale() >= 0 && number.scale() <= MAX_DIGITS;
        }
        if (value instanceof Instant time) {
            return time.getEpochSecond() >= 0 && time.getEpochSecond() < MAX_EPOCH_SECOND;
        }
        if (value instanceof LocalDateTime time) {
            return comesBackEqual(time.toLocalDate());
        }
        return value instanceof LocalDate date && date.getYear() > 0 && date.getYear() <= MAX_YEAR;
    }

    @Override
    void compare(Object value, Object copy, Likeness likeness) {
        requireDeclaredClass(value);
        require(value.getClass() == copy.getClass()
                && (value instanceof byte[] bytes ? Arrays.equals(bytes, (byte[]) copy) : value.equals(copy)));
    }

    private void requireDeclaredClass(Object value) {
        require(value.getClass() == boxed
                || (value instanceof Enum<?> constant && constant.getDeclaringClass() == boxed));
    }
}
