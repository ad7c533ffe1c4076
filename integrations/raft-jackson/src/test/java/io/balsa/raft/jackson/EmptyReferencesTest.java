package io.balsa.raft.jackson;

import static io.balsa.raft.internal.shared.call.ValueFormat.STABLE;
import static io.balsa.raft.jackson.Scopes.OUTSIDE;
import static io.balsa.raft.jackson.Scopes.SNAPSHOT;
import static io.balsa.raft.jackson.Scopes.within;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ContainerNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;
import tools.jackson.databind.node.ValueNode;

@DisplayName("EmptyReferencesTest: An empty reference to a document")
final class EmptyReferencesTest {

    interface Holder {
        Optional<?> body();
    }

    record Tree(Optional<JsonNode> body) implements Holder {}

    record Omitted(@JsonInclude(Include.NON_ABSENT) Optional<JsonNode> body) {}

    record Value(Optional<ValueNode> body) implements Holder {}

    record Text(Optional<StringNode> body) implements Holder {}

    record Container(Optional<ContainerNode<?>> body) implements Holder {}

    record Properties(Optional<ObjectNode> body) implements Holder {}

    record Elements(Optional<ArrayNode> body) implements Holder {}

    record Nested(Optional<Optional<String>> body) implements Holder {}

    record NestedTree(Optional<Optional<JsonNode>> body) implements Holder {}

    record NestedNumber(Optional<OptionalInt> body) implements Holder {}

    record NestedReference(Optional<AtomicReference<String>> body) implements Holder {}

    record References(AtomicReference<JsonNode> tree, AtomicReference<String> text) {}

    record Many(List<Optional<JsonNode>> list, Map<String, Optional<JsonNode>> map) {}

    static final class Fields {
        Optional<JsonNode> tree = Optional.empty();
        Optional<ObjectNode> properties = Optional.empty();
    }

    private static final Tree EMPTY = new Tree(Optional.empty());
    private static final Tree JSON_NULL = new Tree(Optional.of(NullNode.getInstance()));
    private static final byte[] ABSENT = json("{}");
    private static final byte[] NULL = json("{'body':null}");

    /** Jackson without this library's modules reads what earlier releases read. */
    private static final JsonMapper RELEASED = new JsonMapper();

    static Stream<Class<? extends Holder>> holders() {
        return Stream.of(
                Tree.class,
                Value.class,
                Text.class,
                Container.class,
                Properties.class,
                Elements.class,
                Nested.class,
                NestedTree.class,
                NestedNumber.class,
                NestedReference.class);
    }

    @ParameterizedTest
    @MethodSource("holders")
    <T extends Holder> void reachesACaller(Class<T> type) {
        T empty = protocol(type).queryResults().decode(NULL);

        assertThat(empty.body()).isEmpty();
        for (Codec<T> codec : List.of(protocol(type).results(), protocol(type).queryResults())) {
            assertThat(codec.decode(ABSENT).body()).isEmpty();
            assertThat(codec.decode(within(3, STABLE, () -> codec.encode(empty)))
                            .body())
                    .isEmpty();
        }
    }

    @Test
    void isToldApartFromAJsonNullInTheResultOfACommand() {
        Codec<Tree> results = protocol(Tree.class).results();
        Codec<Many> lists = protocol(Many.class).results();
        Many many = new Many(List.of(Optional.empty()), Map.of("a", Optional.empty()));

        assertThat(results.decode(within(3, STABLE, () -> results.encode(JSON_NULL))))
                .isEqualTo(JSON_NULL);
        assertThat(lists.decode(lists.encode(many))).isEqualTo(many);
    }

    @Test
    void isToldApartFromAJsonNullInTheResultOfAQueryOnlyIfItIsLeftOut() {
        for (Tree value : List.of(EMPTY, JSON_NULL)) {
            assertThat(answered(Omitted.class, new Omitted(value.body())).body())
                    .isEqualTo(value.body());
            assertThat(protocol(Tree.class).queryResults().encode(value)).isEqualTo(NULL);
        }
    }

    @Test
    void isNullIfItIsAbsentAndTheApplicationsMapperAsksForThat() {
        Optional<DeserializationFeature> feature = Stream.of(DeserializationFeature.values())
                .filter(each -> each.name().equals("USE_NULL_FOR_MISSING_REFERENCE_VALUES"))
                .findAny();
        assumeTrue(feature.isPresent());
        JsonMapper mapper =
                JacksonCodec.mapperBuilder().enable(feature.orElseThrow()).build();

        assertThat(JacksonCodec.of(mapper, Tree.class).decode(ABSENT).body()).isNull();
        assertThat(JacksonCodec.of(mapper, References.class).decode(ABSENT).text())
                .isNull();
    }

    @Test
    void reachesACallerInACollectionAFieldAndAnAtomicReference() {
        Many many = new Many(List.of(Optional.empty(), Optional.of(tree("[null]"))), Map.of("a", Optional.empty()));

        References references =
                answered(References.class, new References(new AtomicReference<>(), new AtomicReference<>()));

        assertThat(answered(Many.class, many)).isEqualTo(many);
        assertThat(answered(Fields.class, new Fields()).tree).isEmpty();
        assertThat(references.tree()).hasNullValue();
        assertThat(references.text()).hasNullValue();
    }

    @ParameterizedTest
    @MethodSource("holders")
    <T extends Holder> void isReadAsBeforeInAStateBelowLevel6(Class<T> type) {
        for (Codec<T> codec : stateCodecs(type)) {
            for (byte[] json : List.of(ABSENT, NULL)) {
                String released = RELEASED.readValue(json, type).toString();

                assertThat(within(5, STABLE, () -> codec.decode(json))).hasToString(released);
                assertThat(within(OUTSIDE, STABLE.withLevel(5), () -> codec.decode(json)))
                        .hasToString(released);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("holders")
    <T extends Holder> void staysEmptyFromLevel6WhileANullKeepsItsMeaning(Class<T> type) {
        for (Codec<T> codec : stateCodecs(type)) {
            assertThat(within(6, STABLE, () -> codec.decode(ABSENT)).body()).isEmpty();
            assertThat(codec.validate(ABSENT).body()).isEmpty();
            assertThat(within(6, STABLE, () -> codec.decode(NULL)))
                    .hasToString(RELEASED.readValue(NULL, type).toString());
        }
    }

    @Test
    void isToldApartFromAJsonNullInCommandsAndRows() {
        for (Codec<Tree> codec : List.of(protocol(Tree.class).commands(), JacksonCodec.canonical(Tree.class))) {
            for (Tree value : List.of(EMPTY, JSON_NULL, new Tree(Optional.of(tree("{'a':null}"))))) {
                assertThat(within(6, STABLE, () -> codec.decode(codec.encode(value))))
                        .isEqualTo(value);
            }
        }
    }

    @Test
    void inAResultThatACommandDecodesFollowsTheLevel() {
        Codec<Tree> results = protocol(Tree.class).results();

        assertThat(within(5, STABLE, () -> results.decode(ABSENT))).isEqualTo(JSON_NULL);
        assertThat(within(6, STABLE, () -> results.decode(ABSENT))).isEqualTo(EMPTY);
        assertThat(within(6, STABLE, () -> results.decode(NULL))).isEqualTo(JSON_NULL);
    }

    @Test
    void inAnAbsentAtomicReferenceIsEmptyFromLevel6OnEveryJackson() {
        Codec<References> commands = protocol(References.class).commands();

        References command = within(6, STABLE, () -> commands.validate(ABSENT));
        References earlier =
                within(5, STABLE, () -> JacksonCodec.of(References.class).decode(ABSENT));

        assertThat(command.tree()).hasNullValue();
        assertThat(command.text()).hasNullValue();
        if (JacksonVersion.READS_ABSENT_ATOMIC_REFERENCES) {
            assertThat(earlier.tree()).hasValue(NullNode.getInstance());
        } else {
            assertThat(earlier.tree()).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100_000}) // the larger state is checked from a sample
    void passesTheCheckOfASnapshotOnlyFromLevel6(int size) {
        Codec<List<Tree>> codec = JacksonCodec.of(new TypeReference<List<Tree>>() {});
        List<Tree> state = new ArrayList<>(Collections.nCopies(size, EMPTY));

        byte[] snapshot = Scopes.snapshot(codec, state);

        assertThat(codec.decode(snapshot)).isEqualTo(state);
        assertThatThrownBy(() -> within(SNAPSHOT, STABLE.withLevel(5), () -> codec.encode(state)))
                .hasMessageContaining("NullNode");
    }

    @Test
    void inAFieldIsLeftOutOfASnapshotOnlyIfItsNullWouldBeMisread() {
        Codec<Fields> codec = JacksonCodec.of(Fields.class);

        byte[] snapshot = Scopes.snapshot(codec, new Fields());

        assertThat(snapshot).isEqualTo(json("{'properties':null}"));
        assertThat(codec.decode(snapshot).tree).isEmpty();
    }

    @Test
    void inAListFailsASnapshotInsteadOfComingBackChanged() {
        Many state = new Many(new ArrayList<>(List.of(Optional.empty())), Map.of());

        assertThatThrownBy(() -> Scopes.snapshot(JacksonCodec.of(Many.class), state))
                .hasMessageContaining("NullNode");
    }

    private static <T> T answered(Class<T> type, T answer) {
        Codec<T> codec = protocol(type).queryResults();
        return codec.decode(codec.encode(answer));
    }

    private static <T> List<Codec<T>> stateCodecs(Class<T> type) {
        return List.of(protocol(type).commands(), JacksonCodec.of(type), JacksonCodec.canonical(type));
    }

    private static <T> Protocol<T, T, T, T> protocol(Class<T> type) {
        return JacksonCodec.protocol(type, type, type, type);
    }

    private static JsonNode tree(String text) {
        return RELEASED.readTree(json(text));
    }

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }
}
