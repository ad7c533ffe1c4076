package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;

/** The rollback of a build that has added optional fields, which it writes as null while they are empty. */
final class AddedFieldTest {

    static final class Old {
        String name = "";
    }

    static final class New {
        Optional<String> memo = Optional.empty();
        String name = "ann";
        OptionalLong limit = OptionalLong.empty();
    }

    sealed interface Job {}

    record Mail(int to, int size) implements Job {}

    record Idle() implements Job {}

    /** A plain type, which takes the shortcut. */
    record Queue(List<Job> jobs, Map<String, Optional<Job>> byName) {}

    private static final String QUEUE = """
            {#"jobs":[{#"@type":"Mail",#"to":1,#"size":2%},{"@type":"Idle"%}],#"byName":{"a":{"@type":"Idle"%},"b":null}%}""";

    @Test
    void theOldBuildRestoresItsStateAndRowsAsIfItHadWrittenThem() throws IOException {
        Codec<Old> json = JacksonCodec.canonical(Old.class);
        for (Codec<Old> codec : List.of(json, JacksonCodec.of(Old.class), Codec.<Old>of(json::encode, json::decode))) {
            Old ann = new Old();
            ann.name = "ann";
            var rolledBack = new Machine<>(new Old(), codec);

            rolledBack.restore(snapshotOf(new New(), JacksonCodec.canonical(New.class)));

            assertThat(inCommand(() -> rolledBack.rows.get(1L)).orElseThrow().name)
                    .isEqualTo("ann");
            assertThat(rolledBack.saved()).hasSameContentAs(snapshotOf(ann, codec));
        }
    }

    @Test
    void theNewBuildReadsAMissingFieldAsItsInitialValue() throws IOException {
        var upgraded = new Machine<>(new New(), JacksonCodec.canonical(New.class));

        upgraded.restore(snapshotOf(new Old(), JacksonCodec.canonical(Old.class)));

        assertThat(upgraded.rows.get(1L).orElseThrow().memo).isEmpty();
    }

    @Test
    void aFieldThatIsSetFailsTheRestore() {
        New set = new New();
        set.memo = Optional.of("");
        var rolledBack = new Machine<>(new Old(), JacksonCodec.of(Old.class));

        assertThatThrownBy(() -> rolledBack.restore(snapshotOf(set, JacksonCodec.of(New.class))))
                .hasMessageContaining("memo");

        assertThat(Call.current().isRestore()).isFalse();
    }

    @Test
    void aRowThatWouldKeepTheFieldFailsTheRestore() {
        Codec<String> checkedText = Codec.of(text -> text.getBytes(UTF_8), bytes -> {
            JacksonCodec.of(Old.class).decode(bytes);
            return new String(bytes, UTF_8);
        });
        var rolledBack = new Machine<>("{}", checkedText);

        assertThatThrownBy(() -> rolledBack.restore(snapshotOf(new New(), JacksonCodec.of(New.class))))
                .hasMessageContaining("row 1 of table rows has an unknown field");
    }

    @Test
    void anUnknownNullIsIgnoredAnywhereInNestedAndSealedTypes() {
        Queue expected = new Queue(
                List.of(new Mail(1, 2), new Idle()), Map.of("a", Optional.of(new Idle()), "b", Optional.empty()));
        byte[] json = withAddedFields(QUEUE, "null").getBytes(UTF_8);

        assertThat(List.of(
                        JacksonCodec.of(Queue.class),
                        JacksonCodec.canonical(Queue.class),
                        JacksonCodec.of(JacksonCodec.mapperBuilder().build(), Queue.class)))
                .allSatisfy(
                        codec -> assertThat(inRestore(() -> codec.decode(json))).isEqualTo(expected));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "false", "\"\"", "\"null\"", "[]", "[null]", "{}", "{\"a\":null}"})
    void anyOtherUnknownValueIsRefusedAnywhere(String value) {
        Codec<Queue> codec = JacksonCodec.of(Queue.class);
        for (int at = 0; at < QUEUE.length(); at++) {
            String place = QUEUE.substring(at, at + 1);
            if ("#%".contains(place)) {
                String oneIsSet = QUEUE.substring(0, at) + withAddedFields(place, value) + QUEUE.substring(at + 1);
                byte[] json = withAddedFields(oneIsSet, "null").getBytes(UTF_8);

                assertThatThrownBy(() -> inRestore(() -> codec.decode(json)), "%s", oneIsSet)
                        .hasMessageContaining("added");
            }
        }
    }

    @Test
    void anUnknownNullIsRefusedOutsideARestore() {
        byte[] json = JacksonCodec.of(New.class).encode(new New());
        Codec<Old> commands = JacksonCodec.protocol(Old.class, Old.class, Old.class, Old.class)
                .commands();

        for (Codec<Old> codec : List.of(commands, JacksonCodec.of(Old.class), JacksonCodec.canonical(Old.class))) {
            Scopes.everywhere(() -> assertThatThrownBy(() -> codec.decode(json)).hasMessageContaining("Unrecognized"));
            assertThatThrownBy(() -> codec.validate(json)).hasMessageContaining("Unrecognized");
            assertThatThrownBy(() -> inCommand(() -> inRestore(() -> codec.decode(json))))
                    .hasMessageContaining("Unrecognized");
        }
    }

    @Test
    void aHandlerOfTheApplicationStillSeesTheProperty() {
        var handler = new DeserializationProblemHandler() {
            @Override
            public boolean handleUnknownProperty(
                    DeserializationContext context,
                    JsonParser in,
                    ValueDeserializer<?> reader,
                    Object owner,
                    String name) {
                ((Old) owner).name += name;
                return true;
            }
        };
        Codec<Old> codec =
                JacksonCodec.of(JacksonCodec.mapperBuilder().addHandler(handler).build(), Old.class);

        Old restored = inRestore(() -> codec.decode("{\"legacy\":null}".getBytes(UTF_8)));

        assertThat(restored.name).isEqualTo("legacy");
    }

    record Stock(String item) {}

    record CountedStock(String item, int count) {}

    @Test
    void aRestoreWarnsOnceOfAnAddedPrimitiveThatJacksonFillsIn() throws IOException {
        assumeTrue(JacksonVersion.FILLS_IN_PRIMITIVES);
        var upgraded = new Machine<>(new CountedStock("", 0), JacksonCodec.of(CountedStock.class));

        try (CapturedLog log = CapturedLog.ofWarnings()) {
            upgraded.restore(snapshotOf(new Stock("nut"), JacksonCodec.of(Stock.class)));

            assertThat(upgraded.rows.get(1L)).contains(new CountedStock("nut", 0));
            assertThat(log.containing("CountedStock.count"))
                    .singleElement()
                    .asString()
                    .contains("declare it as Optional");
        }
    }

    @Test
    void aRestoreAdvisesOptionalForAnAddedPrimitive() {
        assumeFalse(JacksonVersion.FILLS_IN_PRIMITIVES);
        var upgraded = new Machine<>(new CountedStock("", 0), JacksonCodec.of(CountedStock.class));

        assertThatThrownBy(() -> upgraded.restore(snapshotOf(new Stock("nut"), JacksonCodec.of(Stock.class))))
                .hasMessageContainingAll("[\"count\"]", "declare it as Optional")
                .hasMessageNotContaining("FAIL_ON_NULL_FOR_PRIMITIVES");
    }

    @Test
    void aCommandKeepsItsErrorForAnAddedPrimitiveAndTheLogHasTheAdvice() {
        assumeFalse(JacksonVersion.FILLS_IN_PRIMITIVES);
        byte[] stored = JacksonCodec.canonical(Stock.class).encode(new Stock("nut"));
        Codec<CountedStock> codec = JacksonCodec.canonical(CountedStock.class);

        try (CapturedLog log = CapturedLog.ofWarnings()) {
            assertThatThrownBy(() -> inCommand(() -> codec.decode(stored)))
                    .hasMessageContaining("FAIL_ON_NULL_FOR_PRIMITIVES")
                    .hasMessageNotContaining("Optional");
            assertThatThrownBy(() -> inCommand(() -> inRestore(() -> codec.decode(stored))))
                    .hasMessageContaining("FAIL_ON_NULL_FOR_PRIMITIVES")
                    .hasMessageNotContaining("Optional");

            assertThat(log.containing("declare it as Optional")).hasSize(1);
        }
    }

    /** In the template, {@code #} marks a place before a property, and {@code %} one after the last. */
    private static String withAddedFields(String template, String value) {
        return template.replace("#", "\"added\":" + value + ",").replace("%", ",\"added\":" + value);
    }

    private static <T> T inRestore(Supplier<T> call) {
        return Call.current().restoring().run(call);
    }

    private static <T> T inCommand(Supplier<T> call) {
        return Scopes.within(5, ValueFormat.STABLE, call);
    }

    /** A snapshot that has the value as its state and as row 1. */
    private static <V> ByteArrayInputStream snapshotOf(V value, Codec<V> codec) throws IOException {
        var machine = new Machine<>(value, codec);
        machine.rows.put(1L, value);
        return machine.saved();
    }

    private static final class Machine<V> extends TypedStateMachine<Long, Long, Long, Long> {
        final StateTable<Long, V> rows;

        Machine(V initial, Codec<V> codec) {
            super(new Protocol<>(Codec.int64(), Codec.int64(), Codec.int64(), Codec.int64()));
            state(initial, codec);
            rows = declareTable("rows", Codec.int64(), codec);
        }

        ByteArrayInputStream saved() throws IOException {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            snapshot().orElseThrow().writeTo(out);
            return new ByteArrayInputStream(out.toByteArray());
        }

        @Override
        protected Long execute(Long command) {
            return command;
        }

        @Override
        protected Long read(Long query) {
            return query;
        }
    }
}
