package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Currency;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;

/** The kinds of types that applications declare, and seeded random values of them. It uses nothing of Balsa. */
final class UserTypes {

    enum Colour {
        RED,
        GREEN {
            @Override
            public String toString() {
                return "green";
            }
        }
    }

    record Name(String text) {}

    record Point(int x, double y) {}

    record Code(@JsonValue String text) {
        @JsonCreator
        Code {}
    }

    sealed interface Shape {}

    record Circle(Point centre, float radius) implements Shape {}

    record Label(String text) implements Shape {}

    record Nothing() implements Shape {}

    record Group(List<Shape> shapes, Optional<Name> name) implements Shape {}

    sealed interface Sample {}

    record Scalars(boolean z, byte b, short s, char c, int i, long l, String text, Colour colour, UUID id, URI link)
            implements Sample {}

    record Numbers(float f, double d, BigDecimal decimal, BigInteger integer, Currency currency, Set<Double> set)
            implements Sample {}

    record Times(Instant i, Duration d, Period p, LocalDate day, LocalTime t, LocalDateTime local, YearMonth month)
            implements Sample {}

    record Zones(ZonedDateTime zoned, OffsetDateTime offset, ZoneId zone) implements Sample {}

    record Containers(List<String> list, Set<Shape> set, SortedSet<Long> sorted, Map<String, List<Shape>> nested)
            implements Sample {}

    @SuppressWarnings("ArrayRecordComponent") // applications declare them
    record Primitives(byte[] bytes, double[] doubles, long[][] grid, char[] chars) implements Sample {}

    record Optionals(Optional<String> text, OptionalLong number, Optional<Shape> shape, List<Optional<Point>> list)
            implements Sample {}

    record PlainKeys(
            Map<Long, String> byNumber,
            Map<Colour, Long> byEnum,
            Map<UUID, Code> byId,
            SortedMap<LocalDate, Long> byDay,
            Map<Instant, Long> byTime,
            Map<BigDecimal, Long> byDecimal,
            Map<Double, Float> byDouble,
            Map<Float, Long> byFloat)
            implements Sample {}

    record RecordKeys(
            Map<Name, Long> byName, Map<Point, Shape> byPoint, Map<Shape, Long> byShape, Map<Code, Long> byCode)
            implements Sample {}

    record Document(Object json) implements Sample {}

    private static final List<String> FRAGMENTS = List.of(
            "a",
            "Z",
            "0",
            " ",
            "\"",
            "\\",
            "\\uD800",
            "\n",
            "\0",
            "\u00e9",
            "\uD800",
            "\uDC00",
            "\uD83D\uDE00",
            "@type",
            "null",
            "NaN",
            "Name[text=a]",
            "{");

    @SuppressWarnings("FloatingPointLiteralPrecision") // JDK 17 prints these with other digits than later ones
    private static final List<Double> DOUBLES =
            List.of(0.0, -0.0, 2e23, 1e23, 2e-3, Double.MIN_VALUE, Double.MAX_VALUE, Double.NaN, -1 / 0.0);

    private static final List<String> ZONES = List.of("UTC", "Z", "+05:45", "Europe/Paris", "America/New_York");

    private final Random random;
    private final Random order;
    private boolean keepsOrder;
    private final Map<Class<?>, Supplier<?>> leaves = new LinkedHashMap<>();

    /** Equal seeds give equal values. The second seed only chooses the iteration order of their sets and maps. */
    UserTypes(long seed, long orderSeed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        order = new Random(orderSeed * 0x9E3779B97F4A7C15L);
        addScalars();
        addTimes();
    }

    private void addScalars() {
        leaves.put(boolean.class, random::nextBoolean);
        leaves.put(byte.class, () -> (byte) random.nextInt());
        leaves.put(short.class, () -> (short) random.nextInt());
        leaves.put(
                char.class,
                () -> random.nextBoolean()
                        ? (char) random.nextInt()
                        : text().concat("a").charAt(0));
        leaves.put(int.class, random::nextInt);
        leaves.put(long.class, this::number);
        leaves.put(Long.class, this::number);
        leaves.put(double.class, this::real);
        leaves.put(Double.class, this::real);
        leaves.put(float.class, () -> Float.intBitsToFloat(random.nextInt()));
        leaves.put(Float.class, () -> (float) (real() + random.nextInt()));
        leaves.put(String.class, this::text);
        leaves.put(BigDecimal.class, () -> BigDecimal.valueOf(number(), random.nextInt(60) - 30));
        leaves.put(BigInteger.class, () -> BigInteger.valueOf(number()).pow(random.nextInt(5)));
        leaves.put(OptionalLong.class, () -> random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(number()));
        leaves.put(UUID.class, () -> new UUID(number(), number()));
        leaves.put(URI.class, () -> URI.create("urn:item:" + number()));
        leaves.put(Currency.class, () -> Currency.getInstance(oneOf(List.of("EUR", "JPY"))));
        leaves.put(Object.class, () -> document(3));
    }

    private void addTimes() {
        leaves.put(Instant.class, this::instant);
        leaves.put(Duration.class, () -> Duration.ofNanos(number()));
        leaves.put(Period.class, () -> Period.of(random.nextInt(), random.nextInt(30), -random.nextInt(400)));
        leaves.put(LocalDate.class, () -> instant().atOffset(ZoneOffset.UTC).toLocalDate());
        leaves.put(LocalTime.class, () -> zoned().toLocalTime());
        leaves.put(LocalDateTime.class, () -> zoned().toLocalDateTime());
        leaves.put(YearMonth.class, () -> YearMonth.from(instant().atOffset(ZoneOffset.UTC)));
        leaves.put(ZonedDateTime.class, this::zoned);
        leaves.put(OffsetDateTime.class, () -> instant().atOffset(ZoneOffset.ofHours(random.nextInt(25) - 12)));
        leaves.put(ZoneId.class, () -> ZoneId.of(oneOf(ZONES)));
    }

    <T> T next(Class<T> type) {
        return type.cast(next(type, 4));
    }

    private Object next(Type type, int depth) {
        if (type instanceof ParameterizedType generic) {
            return container((Class<?>) generic.getRawType(), generic.getActualTypeArguments(), depth - 1);
        }
        Class<?> raw = (Class<?>) type;
        if (leaves.containsKey(raw)) {
            return leaves.get(raw).get();
        }
        if (raw.isEnum()) {
            return oneOf(Arrays.asList(raw.getEnumConstants()));
        }
        if (raw.isArray()) {
            Object array = Array.newInstance(raw.getComponentType(), random.nextInt(4));
            for (int i = 0; i < Array.getLength(array); i++) {
                Array.set(array, i, next(raw.getComponentType(), depth));
            }
            return array;
        }
        return raw.isSealed() ? next(oneOf(List.of(raw.getPermittedSubclasses())), depth) : instance(raw, depth);
    }

    private Object instance(Class<?> type, int depth) {
        List<Object> arguments = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            arguments.add(next(component.getGenericType(), depth));
        }
        try {
            Constructor<?> canonical = type.getDeclaredConstructors()[0];
            return canonical.newInstance(arguments.toArray());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    private Object container(Class<?> raw, Type[] arguments, int depth) {
        List<Object> elements = new ArrayList<>();
        for (int left = depth < 0 ? 0 : random.nextInt(4); left > 0; left--) {
            elements.add(next(arguments[0], depth));
        }
        if (arguments.length == 2) {
            Map<Object, Object> entries = new LinkedHashMap<>();
            elements.forEach(key -> entries.put(key, next(arguments[1], depth)));
            if (keepsOrder && arguments[0] == Colour.class) {
                Map<Colour, Object> byColour = new EnumMap<>(Colour.class);
                entries.forEach((key, value) -> byColour.put((Colour) key, value));
                return byColour;
            }
            return raw == SortedMap.class ? new TreeMap<>(entries) : shuffled(entries);
        }
        if (raw == Optional.class) {
            return elements.stream().skip(1).findFirst();
        }
        if (raw == SortedSet.class) {
            return new TreeSet<>(elements);
        }
        return raw == Set.class ? setOf(shuffled(elements)) : elements;
    }

    private Set<Object> setOf(List<Object> elements) {
        Set<Object> set = keepsOrder ? new HashSet<>(1 << order.nextInt(8)) : new LinkedHashSet<>();
        set.addAll(elements);
        return set;
    }

    /** Makes hash sets of any capacity, and enum maps. Linked ones would lose their order, so only a command may encode them. */
    UserTypes withoutLostOrder() {
        keepsOrder = true;
        return this;
    }

    private Object document(int depth) {
        return switch (random.nextInt(depth == 0 ? 4 : 6)) {
            case 0 -> text();
            case 1 -> random.nextInt();
            case 2 -> Math.scalb(random.nextDouble(), random.nextInt(200) - 100);
            case 3 -> random.nextBoolean();
            case 4 -> Arrays.asList(document(depth - 1), null, document(depth - 1));
            default -> shuffled(new TreeMap<>(Map.of("k" + text(), document(depth - 1), text(), document(depth - 1))));
        };
    }

    private <K, V> Map<K, V> shuffled(Map<K, V> entries) {
        Map<K, V> map = new LinkedHashMap<>();
        shuffled(entries.keySet()).forEach(key -> map.put(key, entries.get(key)));
        return map;
    }

    private <T> List<T> shuffled(Collection<T> elements) {
        List<T> list = new ArrayList<>(elements);
        Collections.shuffle(list, order);
        return list;
    }

    private String text() {
        StringBuilder text = new StringBuilder();
        for (int left = random.nextInt(4); left > 0; left--) {
            text.append(oneOf(FRAGMENTS));
        }
        return text.toString();
    }

    private long number() {
        return random.nextLong() >> random.nextInt(64);
    }

    private double real() {
        return switch (random.nextInt(3)) {
            case 0 -> oneOf(DOUBLES);
            case 1 -> (double) number();
            default -> Double.longBitsToDouble(random.nextLong());
        };
    }

    private Instant instant() {
        return Instant.ofEpochSecond(number() >> 24, random.nextBoolean() ? 0 : random.nextInt(1_000_000_000));
    }

    /** From 1980 to 2020, for which every JDK has the same zone rules. */
    @SuppressWarnings("JavaInstantGetSecondsGetNano") // only the fraction is wanted
    private ZonedDateTime zoned() {
        return Instant.ofEpochSecond(
                        315_532_800L + random.nextInt(1_262_304_000), instant().getNano())
                .atZone(ZoneId.of(oneOf(ZONES)));
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
