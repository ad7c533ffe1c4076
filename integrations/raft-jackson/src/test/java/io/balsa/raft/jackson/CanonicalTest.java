package io.balsa.raft.jackson;

import static io.balsa.raft.internal.shared.call.ValueFormat.ORIGINAL;
import static io.balsa.raft.internal.shared.call.ValueFormat.STABLE;
import static io.balsa.raft.jackson.Scopes.within;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.jackson.UserTypes.Code;
import io.balsa.raft.jackson.UserTypes.Label;
import io.balsa.raft.jackson.UserTypes.Name;
import io.balsa.raft.jackson.UserTypes.Point;
import io.balsa.raft.jackson.UserTypes.Sample;
import io.balsa.raft.jackson.UserTypes.Shape;
import io.balsa.raft.typed.Codec;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.Month;
import java.util.Collections;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** The bytes of the canonical codec. Applications store them as keys, so the expected bytes here must never change. */
final class CanonicalTest {

    private static final Timestamp PRECISE = Timestamp.from(Instant.ofEpochSecond(1, 1));

    record Golden(double price, Set<Long> ids, Map<Name, Timestamp> seen, Map<Point, Long> at, Optional<String> memo) {}

    record Months(Set<Month> set, Map<Month, Long> map) {}

    @SuppressWarnings("NonApiType") // the declared class is the subject
    record Linked(Map<String, LinkedHashMap<String, Set<String>>> maps, Optional<LinkedHashSet<String>> set) {}

    record Tag(String text) {
        @JsonCreator
        static Tag parse(String printed) {
            return new Tag(printed.substring(1));
        }

        @Override
        public String toString() {
            return "#" + text;
        }
    }

    record Shapes(Set<Shape> set, Map<Shape, Set<Shape>> map) {}

    record Group(@JsonValue Set<Shape> members) {
        @JsonCreator
        Group {}
    }

    record Views(Group group, Map.Entry<String, Set<Shape>> entry, Optional<List<Shape>> part) {}

    record Day(@JsonFormat(pattern = "d MMMM yyyy") Date at) {}

    record Times(Time time, Date date) {}

    record Labels(Map<String, Long> labels) {}

    record Keys(Map<Name, Long> names, Map<Code, Long> codes, Map<Tag, Long> tags, Map<Labels, Long> nested) {}

    record Dates(
            Date plain,
            Map<Date, Long> keys,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Timestamp number,
            @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Date typed,

            @JsonFormat(pattern = "yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'")
            Timestamp patterned) {}

    @Test
    void writesTheGoldenBytes() {
        Golden value = new Golden(
                Double.parseDouble("2e23"),
                Set.of(9L, 10L),
                Map.of(new Name(null), PRECISE, new Name("null"), new Timestamp(1001)),
                Map.of(new Point(1, 2), 3L),
                Optional.empty());

        assertThat(roundTrip(JacksonCodec.canonical(Golden.class), value)).isEqualTo("""
                {"price":2.0E23,"ids":[10,9],"seen":{"@json:{\\"text\\":\\"null\\"}":"1970-01-01T00:00:01.001Z",\
                "@json:{\\"text\\":null}":"1970-01-01T00:00:01.000000001Z"},"at":{"@json:{\\"x\\":1,\\"y\\":2.0}":3}}""");
    }

    @Test
    void seededValuesHaveTheGoldenChecksum() {
        Codec<Sample> codec = JacksonCodec.canonical(Sample.class);
        CRC32 checksum = new CRC32();

        for (int seed = 0; seed < 500; seed++) {
            checksum.update(JacksonVersion.withOlderDigits(codec.encode(new UserTypes(seed, seed).next(Sample.class))));
        }

        assertThat(checksum.getValue()).isEqualTo(788535954L);
    }

    @Test
    void theClassOfASetOrMapDoesNotReachTheBytes() {
        Codec<Months> codec = JacksonCodec.canonical(Months.class);
        Set<Month> set = EnumSet.of(Month.MARCH, Month.DECEMBER);
        Map<Month, Long> map = new EnumMap<>(Map.of(Month.MARCH, 3L, Month.DECEMBER, 4L));

        assertThat(List.of(
                        new Months(set, map),
                        new Months(map.keySet(), Collections.unmodifiableMap(map)),
                        new Months(Set.copyOf(set), Map.copyOf(map)),
                        new Months(new HashSet<>(set), new HashMap<>(map)),
                        new Months(new TreeSet<>(set), new TreeMap<>(map)),
                        new Months(new LinkedHashSet<>(set), new LinkedHashMap<>(map))))
                .map(value -> roundTrip(codec, value))
                .containsOnly("{\"set\":[12,3],\"map\":{\"DECEMBER\":4,\"MARCH\":3}}");
    }

    @Test
    void aViewOfSealedValuesHasTheBytesOfACopy() {
        Codec<Shapes> codec = JacksonCodec.canonical(Shapes.class);
        Set<Shape> view = new HashMap<Shape, Long>(Map.of(new Label("a"), 1L, new Label("b"), 2L)).keySet();

        roundTrip(codec, new Shapes(view, Map.of(new Label("c"), view)));
    }

    @Test
    void aViewKeepsItsTypeNamesWhateverHoldsIt() {
        Set<Shape> view = new HashMap<Shape, Long>(Map.of(new Label("a"), 1L)).keySet();
        List<Shape> part = new CopyOnWriteArrayList<>(view).subList(0, 1);
        Views views = new Views(new Group(view), Map.entry("a", view), Optional.of(part));
        Codec<Views> codec = JacksonCodec.canonical(Views.class);

        assertThat(codec.decode(codec.encode(views))).isEqualTo(views);
    }

    @Test
    void theEarlierFactoryWarnsOnceOfAViewThatLosesItsTypeNames() {
        Codec<Shapes> codec = JacksonCodec.of(Shapes.class);
        Set<Shape> view = new HashMap<Shape, Long>(Map.of(new Label("a"), 1L)).keySet();
        Shapes whole = new Shapes(view, Map.of(new Label("b"), Set.copyOf(view)));
        Shapes lossy = new Shapes(view, Map.of(new Label("b"), view));
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            assertThat(codec.decode(within(4, STABLE, () -> codec.encode(whole))))
                    .isEqualTo(whole);
            assertThat(log.containing("")).isEmpty();

            within(4, STABLE, () -> codec.encode(lossy));
            byte[] bytes = within(4, STABLE, () -> codec.encode(lossy));

            if (JacksonVersion.KEEPS_TYPES_OF_VIEWS) {
                assertThat(log.containing("names of their classes")).isEmpty();
                assertThat(codec.decode(bytes)).isEqualTo(lossy);
            } else {
                assertThat(log.containing("names of their classes")).hasSize(1);
                assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(bytes));
            }
        }
    }

    @Test
    void theLocaleDoesNotReachAPattern() {
        JsonMapper thai = JacksonCodec.mapperBuilder()
                .defaultLocale(Locale.forLanguageTag("th-TH"))
                .build();

        assertThat(roundTrip(
                        JacksonCodec.canonical(thai, new TypeReference<Day>() {}), new Day(Date.from(Instant.EPOCH))))
                .isEqualTo("{\"at\":\"1 January 1970\"}");
    }

    @Test
    void anSqlTimeIsWrittenAsAnInstant() {
        Codec<Times> codec = JacksonCodec.canonical(Times.class);
        Times earlier = new Times(Time.valueOf("01:02:03"), Date.from(Instant.EPOCH));

        assertThat(roundTrip(codec, new Times(new Time(5), new Time(6))))
                .isEqualTo("{\"time\":\"1970-01-01T00:00:00.005Z\",\"date\":\"1970-01-01T00:00:00.006Z\"}");
        assertThat(codec.decode(JacksonCodec.of(Times.class).encode(earlier))).isEqualTo(earlier);
    }

    @Test
    void onlyADeclaredLinkedCollectionKeepsItsOrder() {
        String json = "{'b':1,'a':2}";

        assertThat(rewrite(
                        JacksonCodec.canonical(Linked.class),
                        "{'maps':{'z':{'b':['p','a'],'a':[]},'y':{}},'set':['b','a']}"))
                .isEqualTo("{'maps':{'y':{},'z':{'b':['a','p'],'a':[]}},'set':['b','a']}");
        assertThat(rewrite(JacksonCodec.canonical(new TypeReference<LinkedHashMap<String, Long>>() {}), json))
                .isEqualTo(json);
        assertThat(rewrite(JacksonCodec.canonical(new TypeReference<Map<String, Long>>() {}), json))
                .isEqualTo(rewrite(JacksonCodec.canonical(JsonNode.class), json))
                .isEqualTo("{'a':2,'b':1}");
    }

    @Test
    void keysThatResembleAnotherFormatRoundTrip() {
        for (String text : List.of("", "null", "Name[text=a]", "@json:", "@json:{\"text\":null}", "{}", "\uD800")) {
            roundTrip(JacksonCodec.canonical(Keys.class), keysOf(text));
        }
    }

    private static Keys keysOf(String text) {
        return new Keys(
                Map.of(new Name(text), 1L, new Name(null), 2L),
                Map.of(new Code(text), 1L),
                Map.of(new Tag(text), 1L),
                Map.of(new Labels(Map.of(text, 1L, "other", 2L)), 1L));
    }

    @Test
    void readsKeysOfBothEarlierFormatsInOneValue() {
        byte[] stored = "{\"names\":{\"ann\":1,\"Name[text=bob]\":2},\"tags\":{\"#a\":3}}".getBytes(UTF_8);

        Keys read = JacksonCodec.canonical(Keys.class).decode(stored);

        assertThat(read.names()).containsOnlyKeys(new Name("ann"), new Name("bob"));
        assertThat(read.tags()).containsOnlyKeys(new Tag("a"));
    }

    @Test
    void aTimestampKeepsItsNanosecondsHoweverItIsDeclared() {
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            roundTrip(
                    JacksonCodec.canonical(Dates.class),
                    new Dates(PRECISE, Map.of(PRECISE, 1L), PRECISE, PRECISE, new Timestamp(1001)));

            assertThat(log.containing("")).isEmpty();
        }
    }

    @Test
    void aSnapshotIsCheckedWhateverItsSize() {
        Codec<List<Keys>> codec = JacksonCodec.canonical(new TypeReference<List<Keys>>() {});

        assertThat(Scopes.snapshot(codec, Collections.nCopies(3000, keysOf("a"))))
                .hasSizeGreaterThan(StateCheck.MAX_WHOLE_BYTES);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Scopes.snapshot(JacksonCodec.canonical(Object.class), 5L));
    }

    @Test
    void takesOnlyAMapperOfTheBuilder() {
        TypeReference<Name> type = new TypeReference<>() {};
        JsonMapper mapper = JacksonCodec.mapperBuilder()
                .propertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE)
                .build();

        assertThat(roundTrip(JacksonCodec.canonical(mapper, type), new Name("a")))
                .isEqualTo("{\"Text\":\"a\"}");
        assertThatIllegalArgumentException().isThrownBy(() -> JacksonCodec.canonical(new JsonMapper(), type));
    }

    @Test
    void theEarlierFactoryNamesThisOneOnceForEachFault() {
        Codec<Map<Name, Timestamp>> codec = JacksonCodec.of(new TypeReference<Map<Name, Timestamp>>() {});
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            within(4, STABLE, () -> codec.encode(Map.of(new Name("a"), new Timestamp(1))));
            assertThat(log.containing("")).isEmpty();

            within(2, ORIGINAL, () -> codec.encode(Map.of(new Name("a"), PRECISE)));
            within(4, ORIGINAL, () -> codec.encode(Map.of(new Name("a"), PRECISE)));

            assertThat(log.containing("JacksonCodec.canonical")).hasSize(2);
        }
    }

    private static <T> String roundTrip(Codec<T> codec, T value) {
        byte[] bytes = codec.encode(value);
        assertThat(codec.validate(bytes)).isEqualTo(value);
        assertThat(codec.encode(codec.decode(bytes))).isEqualTo(bytes);
        return new String(bytes, UTF_8);
    }

    private static <T> String rewrite(Codec<T> codec, String json) {
        return new String(codec.encode(codec.decode(json.replace('\'', '"').getBytes(UTF_8))), UTF_8)
                .replace('"', '\'');
    }
}
