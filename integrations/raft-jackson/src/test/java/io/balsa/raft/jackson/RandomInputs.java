package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.MonthDay;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeFactory;

/** Seeded values of a declared type, with nulls, extremes and polluted collections among them, and corruptions of their JSON. */
final class RandomInputs {

    static final TypeFactory TYPES = TypeFactory.createDefaultInstance();

    private static final Pattern TOKEN = Pattern.compile("\"[^\"]*+\"|[-+.\\w]++|\\[]|\\{}");
    private static final Pattern PROPERTY = Pattern.compile(",\"[^\"]*+\":(\"[^\"]*+\"|[-+.\\w]++|\\[[^\\[\\]]*+])");

    private static final List<String> FRAGMENTS = List.of(
            "",
            "",
            " ",
            "\n",
            "0",
            "-",
            "+",
            "9",
            ".0",
            "e9",
            ",",
            ":",
            "\"",
            "\\",
            "}",
            "]",
            "/**/",
            "\\ud800",
            "\\uD800",
            "\\uD83D\\ude00",
            "\\u+123",
            "\\u0061",
            "\300\200",
            "\355\240\200",
            "\360\237\230\200",
            "\357\273\277",
            "\357\277\275");

    private static final List<String> TOKENS = List.of(
            "null",
            "true",
            "0",
            "1",
            "-1",
            "-0",
            "+1",
            "01",
            ".5",
            "1.0",
            "200",
            "1e999",
            "2147483648",
            "9223372036854775808",
            "9".repeat(1001),
            "NaN",
            "\"NaN\"",
            "\"\"",
            "\" \"",
            "\"1\"",
            "\"null\"",
            "\"RED\"",
            "\"One\"",
            "\"@type\"",
            "[]",
            "[1]",
            "[null]",
            "[2020,1,2]",
            "{}",
            "{\"1\":null,\"1\":1}",
            "[{\"@type\":\"Empty\"}]");

    private final Random random;

    RandomInputs(long seed) {
        random = new Random(seed);
    }

    @SafeVarargs
    final <T> T any(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Draws again until the constructors accept the value. */
    @Nullable
    Object valueOf(JavaType type) {
        Exception refusal = null;
        for (int attempt = 0; attempt < 1000; attempt++) {
            try {
                return draw(type);
            } catch (ReflectiveOperationException | RuntimeException e) {
                refusal = e;
            }
        }
        throw new AssertionError("cannot create a " + type, refusal);
    }

    private @Nullable Object draw(JavaType type) throws ReflectiveOperationException {
        Class<?> raw = type.getRawClass();
        if (raw == Object.class || (!raw.isPrimitive() && random.nextInt(40) == 0)) {
            return random.nextBoolean()
                    ? null
                    : this.<Object>any(1, 2L, "polluted", new ShortcutTypes.Empty(), Set.of("a"));
        }
        if (raw.isEnum()) {
            return any((Object[]) raw.getEnumConstants());
        }
        if (raw == Optional.class) {
            return random.nextBoolean() ? Optional.empty() : Optional.ofNullable(draw(type.getContentType()));
        }
        if (type.isCollectionLikeType() || type.isMapLikeType()) {
            List<Object> containers = type.isMapLikeType() ? maps(type) : collections(type);
            return oneOf(containers.stream().filter(raw::isInstance).toList());
        }
        if (SealedTypes.isHierarchy(raw)) {
            return draw(TYPES.constructType(oneOf(classesOf(raw))));
        }
        return raw.isRecord() ? construct(type) : leaf(raw.getSimpleName());
    }

    static List<Class<?>> classesOf(Class<?> type) {
        return type.isInterface()
                ? Arrays.stream(type.getPermittedSubclasses())
                        .flatMap(permitted -> classesOf(permitted).stream())
                        .toList()
                : List.of(type);
    }

    private Object construct(JavaType type) throws ReflectiveOperationException {
        List<Class<?>> classes = new ArrayList<>();
        List<@Nullable Object> arguments = new ArrayList<>();
        for (RecordComponent component : type.getRawClass().getRecordComponents()) {
            classes.add(component.getType());
            arguments.add(draw(TYPES.resolveMemberType(component.getGenericType(), type.getBindings())));
        }
        return type.getRawClass()
                .getDeclaredConstructor(classes.toArray(new Class<?>[0]))
                .newInstance(arguments.toArray());
    }

    private List<Object> collections(JavaType type) throws ReflectiveOperationException {
        List<@Nullable Object> list = new ArrayList<>();
        for (int left = random.nextInt(3); left > 0; left--) {
            list.add(draw(type.getContentType()));
        }
        Set<@Nullable Object> sorted = new TreeSet<>(Comparator.comparing(Objects::toString));
        sorted.addAll(list);
        List<Object> all = new ArrayList<>(List.of(
                list,
                list.subList(0, list.size()),
                Arrays.asList(list.toArray()),
                Collections.unmodifiableList(list),
                new HashSet<>(list),
                new LinkedHashSet<>(list),
                sorted,
                Collections.unmodifiableSet(sorted)));
        if (!list.contains(null)) {
            all.add(List.copyOf(list));
            all.add(Set.copyOf(
                    list.subList(0, Math.min(1, list.size())))); // the order of more would not follow the seed
        }
        return all;
    }

    private List<Object> maps(JavaType type) throws ReflectiveOperationException {
        Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>(4, 1, random.nextInt(8) == 0);
        for (int left = random.nextInt(3); left > 0; left--) {
            map.put(draw(type.getKeyType()), draw(type.getContentType()));
        }
        Map<@Nullable Object, @Nullable Object> sorted = new TreeMap<>(Comparator.comparing(Objects::toString));
        sorted.putAll(map);
        return List.of(
                map, new HashMap<>(map), sorted, Collections.unmodifiableMap(map), Collections.synchronizedMap(map));
    }

    private Object leaf(String type) {
        long number = any(0L, 0L, -1L, 17L, Long.MIN_VALUE, Long.MAX_VALUE, random.nextLong());
        double real = any(
                0.0,
                -0.0,
                0.1,
                Double.NaN,
                Double.MAX_VALUE,
                random.nextDouble(),
                Double.longBitsToDouble(random.nextLong()));
        return switch (type) {
            case "long", "Long" -> number;
            case "int", "Integer" -> (int) (number >> 32);
            case "short" -> (short) number;
            case "byte" -> (byte) number;
            case "char" -> (char) number;
            case "boolean", "Boolean" -> random.nextBoolean();
            case "double", "Double" -> real;
            case "float" -> any((float) real, Float.intBitsToFloat(random.nextInt()));
            case "OptionalInt" -> any(OptionalInt.empty(), OptionalInt.of((int) number));
            case "OptionalLong" -> any(OptionalLong.empty(), OptionalLong.of(number));
            case "OptionalDouble" -> any(OptionalDouble.empty(), OptionalDouble.of(real));
            case "BigDecimal" -> BigDecimal.valueOf(number, any(0, 2, 30, 64, -3, 200_000));
            case "BigInteger" -> BigInteger.valueOf(number).pow(any(1, 1, 2, 60));
            case "UUID" -> new UUID(number, random.nextLong());
            case "byte[]" -> text().getBytes(ISO_8859_1);
            case "String" -> text();
            default -> time(type);
        };
    }

    private Object time(String type) {
        long seconds = any(0L, (long) random.nextInt(), random.nextLong() >> 25, random.nextLong() >> 12);
        int nanos = any(0, 120_000_000, random.nextInt(1_000_000_000));
        Instant instant = Instant.ofEpochSecond(seconds, nanos);
        ZonedDateTime time = instant.atZone(ZoneId.of(any("Z", "UTC", "+05:30", "Europe/Berlin")));
        return switch (type) {
            case "Instant" -> any(instant, instant, instant, Instant.MAX);
            case "Date" -> Date.from(instant);
            case "LocalDate" -> time.toLocalDate();
            case "LocalTime" -> time.toLocalTime();
            case "LocalDateTime" -> time.toLocalDateTime();
            case "OffsetDateTime" -> time.toOffsetDateTime();
            case "OffsetTime" -> OffsetTime.from(time);
            case "ZonedDateTime" -> time;
            case "Duration" -> Duration.ofSeconds(seconds, nanos);
            case "Period" -> Period.of(time.getYear(), -1, nanos);
            case "Year" -> Year.from(time);
            case "YearMonth" -> YearMonth.from(time);
            case "MonthDay" -> MonthDay.from(time);
            default -> throw new AssertionError(type);
        };
    }

    private String text() {
        StringBuilder text = new StringBuilder(random.nextInt(1000) == 0 ? "x".repeat(any(50_001, 70_000)) : "");
        for (int left = random.nextInt(4); left > 0; left--) {
            int codePoint = any(0x1F600, 0xD800, 0xDC00, 0xFFFD, 0xFEFF, random.nextInt(256), random.nextInt(1 << 16));
            text.append(
                    random.nextInt(3) == 0
                            ? Character.toString(codePoint)
                            : any("a", "b", " ", "\\", "uD800", "\"", "null"));
        }
        return text.toString();
    }

    /** Changes some bytes or one token, or drops, repeats or moves a property. */
    byte[] mutate(byte[] json) {
        StringBuilder text = new StringBuilder(new String(json, ISO_8859_1));
        int kind = random.nextInt(5);
        List<MatchResult> parts =
                (kind < 2 ? TOKEN : PROPERTY).matcher(text.toString()).results().toList();
        if (kind > 2 || parts.isEmpty()) {
            int at = random.nextInt(text.length() + 1);
            String fragment = random.nextInt(8) == 0 ? Character.toString(random.nextInt(256)) : oneOf(FRAGMENTS);
            text.replace(at, at + any(0, 0, 1, 1, random.nextInt(12), text.length()), fragment);
        } else {
            MatchResult part = oneOf(parts);
            if (kind == 2 && random.nextBoolean()) {
                text.insert(parts.get(parts.size() - 1).end(), part.group());
            }
            text.replace(
                    part.start(),
                    part.end(),
                    kind < 2 ? oneOf(TOKENS) : any("", "", part.group() + ",\"new\":1", part.group()));
        }
        return text.toString().getBytes(ISO_8859_1);
    }
}
