package io.balsa.raft.jackson;

import static io.balsa.raft.internal.shared.call.ValueFormat.STABLE;
import static io.balsa.raft.jackson.Scopes.OUTSIDE;
import static io.balsa.raft.jackson.Scopes.within;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.jackson.UserTypes.Name;
import io.balsa.raft.typed.Codec;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.type.TypeFactory;

/** The JDK classes that the manual lists, over their whole range, as the keys and values of a map that a command stores. */
@Tag("long")
final class JdkKeysPropertyTest {

    private static final int SEEDS = Integer.getInteger("codec.seeds", 100);

    /** A float whose shortest decimal form yields another float if it is rounded to a double first. */
    private static final float ROUNDED_TWICE = Float.parseFloat("7.038531E-26");

    record Keys(Map<Float, Long> floats, Map<YearMonth, Long> months) {}

    @Test
    void seededValuesRoundTrip() {
        List<Object> values = new ArrayList<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            values.addAll(scalars(random));
            values.addAll(times(random));
        }
        values.addAll(List.of(ROUNDED_TWICE, -ROUNDED_TWICE, Float.NaN, YearMonth.of(10_000, 1), Instant.MAX));

        values.stream()
                .collect(Collectors.groupingBy(value -> value instanceof ZoneId ? ZoneId.class : value.getClass()))
                .forEach(JdkKeysPropertyTest::assertRoundTrip);
    }

    @Test
    void canonicalTimestampsRoundTrip() {
        Random random = new Random(1);
        List<Timestamp> values = new ArrayList<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            int unit = List.of(1, 1000, 1_000_000).get(seed % 3);
            long seconds = readable(number(random) >> 11, 1);
            values.add(
                    Timestamp.from(Instant.ofEpochSecond(seconds, random.nextInt(1_000_000_000 / unit) * (long) unit)));
        }

        assertCanonical(Timestamp.class, values);
    }

    @Test
    void localesRoundTrip() {
        Stream<Locale> rare = Stream.of(
                        "zh-Hant",
                        "de-1996",
                        "sl-IT-rozaj-biske-x-a",
                        "sl-rozaj-biske",
                        "und-US",
                        "ja-JP-u-ca-japanese",
                        "de-u-co-phonebk",
                        "sr-Latn-RS-1996-u-nu-latn-x-a",
                        "de-DE-1996-x-a",
                        "und-Latn-US")
                .map(Locale::forLanguageTag);

        assertRoundTrip(
                Locale.class,
                Stream.concat(rare, Stream.of(Locale.getAvailableLocales()))
                        .filter(locale -> !locale.toString().equals("no_NO_NY")) // its tag is that of nn_NO
                        .toList());
    }

    @Test
    void aCommandMisreadsAKeyOnlyWhereEarlierReleasesMayApplyItToo() {
        Codec<Keys> codec = JacksonCodec.of(Keys.class);
        byte[] stored = codec.encode(new Keys(Map.of(ROUNDED_TWICE, 1L), Map.of()));

        assertThat(within(3, STABLE, () -> codec.decode(stored)).floats()).containsOnlyKeys(Math.nextUp(ROUNDED_TWICE));
        assertThat(within(2, ValueFormat.ORIGINAL, () -> codec.decode(stored)).floats())
                .containsOnlyKeys(Math.nextUp(ROUNDED_TWICE));
        assertThat(within(1, STABLE, () -> codec.decode(stored)).floats()).containsOnlyKeys(ROUNDED_TWICE);
    }

    @Test
    void aKeyThatAnEarlierReleaseWouldMisreadStaysOutOfTheLog() {
        Codec<Keys> commands = JacksonCodec.protocol(Keys.class, Long.class, Long.class, Long.class)
                .commands();
        byte[] farFuture = commands.encode(new Keys(Map.of(), Map.of(YearMonth.of(10_000, 1), 1L)));

        assertThatIllegalArgumentException().isThrownBy(() -> commands.validate(farFuture));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> commands.encode(new Keys(Map.of(ROUNDED_TWICE, 1L), Map.of())));
    }

    @Test
    void aSnapshotRefusesWhatTheManualExcludes() {
        Timestamp precise = Timestamp.from(Instant.ofEpochSecond(1, 1));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Scopes.snapshot(JacksonCodec.of(Timestamp.class), precise));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Scopes.snapshot(mapsOf(Name.class), Map.of(new Name(null), new Name("a"))));
    }

    private static List<Object> scalars(Random random) {
        return List.of(
                random.nextBoolean(),
                (byte) random.nextInt(),
                (short) random.nextInt(),
                (char) random.nextInt(),
                random.nextInt(),
                number(random),
                Float.intBitsToFloat(random.nextInt()),
                Double.longBitsToDouble(random.nextLong()),
                BigInteger.valueOf(number(random)).pow(3),
                BigDecimal.valueOf(number(random), random.nextInt(200) - 100),
                new UUID(number(random), number(random)),
                URI.create("urn:item:" + number(random)),
                Currency.getInstance(random.nextBoolean() ? "EUR" : "JPY"));
    }

    @SuppressWarnings("JavaUtilDate") // applications declare it
    private static List<Object> times(Random random) {
        Instant instant = Instant.ofEpochSecond(number(random) >> 10, random.nextInt(1_000_000_000));
        OffsetDateTime time = instant.atOffset(ZoneOffset.ofTotalSeconds(900 * (random.nextInt(97) - 48)));
        ZoneId zone = ZoneId.of(random.nextBoolean() ? "Europe/Paris" : "UTC");
        return List.of(
                instant,
                time,
                time.toOffsetTime(),
                time.toLocalTime(),
                instant.atZone(zone),
                zone,
                time.getOffset(),
                LocalDate.from(time),
                LocalDateTime.from(time),
                Year.from(time),
                YearMonth.from(time),
                MonthDay.from(time),
                Duration.ofSeconds(number(random), random.nextInt(1_000_000_000)),
                Period.of(random.nextInt(), random.nextInt(), random.nextInt()),
                new Date(readable(number(random), 1000)));
    }

    /** Jackson 3.0 reads only years of four digits, so there the time stays within 1,900 years of the epoch. */
    private static long readable(long sinceEpoch, long unitsPerSecond) {
        return JacksonVersion.READS_DATES_OF_ANY_YEAR ? sinceEpoch : sinceEpoch % (60_000_000_000L * unitsPerSecond);
    }

    private static long number(Random random) {
        return random.nextLong() >> random.nextInt(64);
    }

    private static void assertRoundTrip(Class<?> type, List<?> values) {
        assertCanonical(type, values);
        Codec<Map<Object, Object>> codec = mapsOf(type);
        for (Object value : values) {
            Map<Object, Object> map = Map.of(value, value);
            for (ValueFormat format : Scopes.FORMATS) {
                byte[] stored = within(4, format, () -> codec.encode(map));

                assertThat(within(4, format, () -> codec.decode(stored))).isEqualTo(map);
                assertThat(within(OUTSIDE, format, () -> codec.decode(stored))).isEqualTo(map);
            }
        }
    }

    private static void assertCanonical(Class<?> type, List<?> values) {
        Codec<Map<Object, Object>> codec = JacksonCodec.canonical(mapType(type));
        Map<Object, Object> map = values.stream().distinct().collect(Collectors.toMap(key -> key, value -> value));
        byte[] stored = codec.encode(map);

        Scopes.everywhere(() -> {
            assertThat(codec.decode(stored)).isEqualTo(map);
            assertThat(codec.encode(map)).isEqualTo(stored);
        });
    }

    private static Codec<Map<Object, Object>> mapsOf(Class<?> type) {
        return JacksonCodec.of(mapType(type));
    }

    private static TypeReference<Map<Object, Object>> mapType(Class<?> type) {
        return new TypeReference<>() {
            @Override
            public Type getType() {
                return TypeFactory.createDefaultInstance().constructMapType(Map.class, type, type);
            }
        };
    }
}
