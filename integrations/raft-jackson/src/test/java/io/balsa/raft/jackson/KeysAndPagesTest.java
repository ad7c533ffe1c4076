package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import io.balsa.raft.typed.Page;
import io.balsa.raft.typed.Protocol;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.type.TypeReference;

class KeysAndPagesTest {

    private static final Key ALL_KINDS = Key.of("1", 1, true, null, new UUID(0, 1), Instant.EPOCH, new byte[] {-1});
    private static final Key EXTREMES =
            Key.of("\0\ud800\"", Long.MIN_VALUE, Instant.MIN, Instant.MAX, new byte[0], "", new UUID(-1, -1));

    sealed interface Order {}

    record Paid(long cents, Optional<String> note) implements Order {}

    /** As the name of a property, it would come back with its brackets. */
    record Name(String text) {
        @Override
        public String toString() {
            return "<" + text + ">";
        }
    }

    record Keys(
            Key one, Key again, Optional<Key> maybe, Set<Key> set, Map<Key, Long> map, SortedMap<Key, Key> sorted) {}

    record Paged(Page<Long, Order> orders, Page<Key, List<Order>> blobs, List<Page<Name, Long>> names) {}

    record Untyped(Object value) {}

    private static <T> void assertSurvives(Class<T> type, T value) {
        Protocol<T, T, T, T> protocol = JacksonCodec.protocol(type, type, type, type);
        for (Codec<T> codec : List.of(
                JacksonCodec.of(type),
                JacksonCodec.canonical(type),
                protocol.commands(),
                protocol.results(),
                protocol.queries(),
                protocol.queryResults())) {
            assertThat(codec.validate(codec.encode(value))).isEqualTo(value);
            for (int level : new int[] {1, 7}) {
                assertThat(Call.ofCommand(level).run(() -> codec.decode(codec.encode(value))))
                        .isEqualTo(value);
            }
        }
    }

    @Test
    void keysSurviveEveryCodec() {
        assertSurvives(Key.class, EXTREMES);
        assertSurvives(
                Keys.class,
                new Keys(
                        ALL_KINDS,
                        ALL_KINDS,
                        Optional.of(Key.of(null)),
                        Set.of(Key.of(1), Key.of("1"), EXTREMES),
                        Map.of(Key.of(1), 1L, Key.of("1"), 2L, EXTREMES, 3L),
                        new TreeMap<>(Map.of(ALL_KINDS, EXTREMES, Key.of(2), ALL_KINDS))));
    }

    @Test
    void pagesSurviveEveryCodec() {
        Order order = new Paid(5, Optional.empty());

        assertSurvives(
                Paged.class,
                new Paged(
                        new Page<>(
                                List.of(Map.entry(9L, order), Map.entry(1L, order), Map.entry(9L, order)), "c", true),
                        new Page<>(List.of(Map.entry(EXTREMES, List.of(order))), "", false),
                        List.of(
                                new Page<>(List.of(Map.entry(new Name("a"), 1L)), "d", false),
                                new Page<>(List.of(), "", false))));
    }

    @Test
    void theJsonOfKeysAndPagesNeverChanges() {
        Codec<Page<Key, Map<Key, Long>>> codec = JacksonCodec.canonical(new TypeReference<>() {});
        Page<Key, Map<Key, Long>> page =
                new Page<>(List.of(Map.entry(ALL_KINDS, Map.of(Key.of("a", 2), 3L))), "c", true);
        String json = """
                {"rows":[{"key":["1",1,true,null,{"uuid":"00000000-0000-0000-0000-000000000001"},\
                {"instant":"1970-01-01T00:00:00Z"},{"base64":"/w=="}],"value":{"[\\"a\\",2]":3}}],"cursor":"c","hasMore":true}""";

        assertThat(codec.encode(page)).asString(UTF_8).isEqualTo(json);
        assertThat(codec.decode(json.getBytes(UTF_8))).isEqualTo(page);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[]",
                "\"a\"",
                "[1.5]",
                "[9223372036854775808]",
                "[[1]]",
                "[1",
                "[{}]",
                "[{\"date\":\"x\"}]",
                "[{\"uuid\":\"\"}]",
                "[{\"uuid\":\"x\"}]",
                "[{\"instant\":1}]",
                "[{\"base64\":\"AA==\",\"uuid\":\"x\"}]"
            })
    void malformedKeyIsRefused(String json) {
        Codec<Map<Key, Long>> maps = JacksonCodec.of(new TypeReference<>() {});
        String map = "{\"" + json.replace("\"", "\\\"") + "\":1}";

        assertThatIllegalArgumentException()
                .isThrownBy(() -> JacksonCodec.of(Key.class).decode(json.getBytes(UTF_8)));
        assertThatIllegalArgumentException().isThrownBy(() -> maps.decode(map.getBytes(UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "[null]", "[{\"key\":1}]", "[{\"value\":1}]"})
    void malformedPageIsRefused(String rows) {
        Codec<Page<Long, Long>> codec = JacksonCodec.of(new TypeReference<>() {});
        String json = "{\"rows\":" + rows + ",\"cursor\":\"\",\"hasMore\":false}";

        assertThatIllegalArgumentException().isThrownBy(() -> codec.decode(json.getBytes(UTF_8)));
    }

    @Test
    void pageWithoutItsTypesIsRefusedAtOnce() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JacksonCodec.protocol(Long.class, Long.class, Long.class, Page.class))
                .withMessageContaining("declare it in a record");
    }

    @Test
    void valueThatAPageWouldLoseIsRefused() {
        Codec<Page<Long, Untyped>> codec = JacksonCodec.of(new TypeReference<>() {});
        Page<Long, Untyped> page = new Page<>(List.of(Map.entry(1L, new Untyped(new Name("a")))), "", false);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Call.of(Call.Kind.CAPTURE, Call.ofCommand(7).format(), 1)
                        .run(() -> codec.encode(page)))
                .withMessageContaining("would come back");
    }
}
