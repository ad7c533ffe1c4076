package io.balsa.raft.benchmarks.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Field;
import com.google.protobuf.Message;
import com.google.protobuf.NullValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Type;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.Value;
import io.balsa.raft.Command;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.benchmarks.protobuf.ShopMessages.Change;
import io.balsa.raft.benchmarks.protobuf.ShopMessages.Find;
import io.balsa.raft.benchmarks.protobuf.ShopMessages.Order;
import io.balsa.raft.benchmarks.protobuf.ShopMessages.Receipt;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.Codec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("ProtobufGuideTest: The guide to Protobuf")
final class ProtobufGuideTest {

    private static final Order ORDER = Order.newBuilder()
            .setCustomer("ada")
            .putItems("pears", 2)
            .putItems("figs", 5)
            .build();
    private static final Order REORDERED = Order.newBuilder()
            .setCustomer("ada")
            .putItems("figs", 5)
            .putItems("pears", 2)
            .build();

    /** How this build sees a field or a case of a oneof that a later schema has added. */
    private static final UnknownFieldSet NEW_FIELD = UnknownFieldSet.newBuilder()
            .addField(9, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();

    private static final Order NEWER_ORDER =
            ORDER.toBuilder().setUnknownFields(NEW_FIELD).build();

    @Test
    @DisplayName("shows only code that is built")
    void guideShowsBuiltCode() throws IOException {
        String sources = "src/test/java/io/balsa/raft/benchmarks/protobuf/%s.java";
        StringBuilder built = new StringBuilder();
        for (String file : List.of(sources.formatted("Shop"), sources.formatted("ProtobufGuideTest"))) {
            built.append(withoutSpace(Files.readString(Path.of(file))));
        }

        String page = Files.readString(Path.of("../docs/guides/codecs.md"));
        Stream<String> blocks = Pattern.compile("(?s)```\\w+\n(.*?)```")
                .matcher(page.substring(page.indexOf("\n## Protobuf\n")))
                .results()
                .map(block -> withoutSpace(block.group(1)));

        assertThat(blocks).isNotEmpty().allMatch(built.toString()::contains);
    }

    private static String withoutSpace(String code) {
        return code.replaceAll("\\s+", "");
    }

    @Test
    @DisplayName("pins the bytes of a result")
    void resultsKeepTheirBytes() {
        Receipt receipt = Receipt.newBuilder().setId(7).setOrder(ORDER).build();

        assertThat(HexFormat.of().formatHex(Shop.PROTOCOL.results().encode(receipt)))
                .isEqualTo("0807121a0a0361646112080a0466696773100512090a0570656172731002");
    }

    @Test
    @DisplayName("gives equal results and rows equal bytes, however their maps were filled")
    void mapsAreSorted() {
        Receipt one = Receipt.newBuilder().setOrder(ORDER).build();
        Receipt other = Receipt.newBuilder().setOrder(REORDERED).build();
        Codec<Order> rows = ProtobufCodec.of(Order.parser());

        assertThat(one).isEqualTo(other);
        assertThat(one.toByteArray()).as("what the codec prevents").isNotEqualTo(other.toByteArray());
        assertThat(Shop.PROTOCOL.results().encode(one))
                .isEqualTo(Shop.PROTOCOL.results().encode(other));
        assertThat(rows.encode(ORDER)).isEqualTo(rows.encode(REORDERED));
        assertThat(rows.canonicalForm(ORDER).orElseThrow())
                .isEqualTo(rows.canonicalForm(REORDERED).orElseThrow());
    }

    @Test
    @DisplayName("lets verify compare a restored replica with one whose command had another order of fields")
    void replicasAgree() throws IOException {
        Shop running = new Shop();
        running.apply(command(place(ORDER).toByteArray()));
        Shop other = new Shop();
        other.apply(command(place(REORDERED).toByteArray()));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        other.snapshot().orElseThrow().writeTo(snapshot);

        Shop restored = new Shop();
        restored.restore(new ByteArrayInputStream(snapshot.toByteArray()));

        assertThat(contents(restored)).isEqualTo(contents(running)).isNotEqualTo(contents(new Shop()));
    }

    private static byte[] contents(Shop shop) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (var contents = shop.captureContents().orElseThrow()) {
            contents.writeTo(part -> bytes);
        }
        return bytes.toByteArray();
    }

    static Stream<Arguments> newerCommands() {
        return Stream.of(
                Arguments.of(Change.newBuilder().setUnknownFields(NEW_FIELD).build(), "shop.Change"),
                Arguments.of(
                        place(ORDER).toBuilder().setUnknownFields(NEW_FIELD).build(), "shop.Change"),
                Arguments.of(place(NEWER_ORDER), "shop.Order"));
    }

    @ParameterizedTest
    @MethodSource("newerCommands")
    @DisplayName("stops an old node at a committed command with a new case or field, before any change")
    void oldNodeStops(Change newer, String type) throws IOException {
        Shop shop = new Shop();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> shop.apply(command(newer.toByteArray())))
                .withMessage(type + " has unknown fields [9]");
        assertThat(contents(shop)).isEqualTo(contents(new Shop()));
    }

    /** Protobuf's own generated types have the lists, enums and maps of messages that the shop lacks. */
    static Stream<Arguments> nestedValues() {
        Field known = Field.newBuilder().setKind(Field.Kind.TYPE_BOOL).build();
        Value empty = Value.newBuilder().setNullValue(NullValue.NULL_VALUE).build();
        return Stream.of(
                Arguments.of(
                        listOf(known),
                        listOf(known.toBuilder().setUnknownFields(NEW_FIELD).build()),
                        "[9]"),
                Arguments.of(
                        listOf(known), listOf(known.toBuilder().setKindValue(99).build()), "no value 99"),
                Arguments.of(
                        mapOf(empty),
                        mapOf(empty.toBuilder().setUnknownFields(NEW_FIELD).build()),
                        "[9]"),
                Arguments.of(
                        mapOf(empty),
                        mapOf(empty.toBuilder().setNullValueValue(99).build()),
                        "no value 99"));
    }

    private static Type listOf(Field field) {
        return Type.newBuilder().addFields(field).build();
    }

    private static Struct mapOf(Value value) {
        return Struct.newBuilder().putFields("key", value).build();
    }

    @ParameterizedTest
    @MethodSource("nestedValues")
    @DisplayName("finds a new field or enum value inside a list or a map")
    void nestedValuesAreChecked(Message known, Message newer, String reason) {
        Codec<? extends Message> codec = ProtobufCodec.of(known.getParserForType());

        assertThat(codec.decode(known.toByteArray())).isEqualTo(known);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.decode(newer.toByteArray()))
                .withMessageEndingWith(reason);
    }

    private static Value nested(int documents) {
        return documents == 0
                ? Value.newBuilder().setBoolValue(true).build()
                : Value.newBuilder()
                        .setStructValue(mapOf(nested(documents - 1)))
                        .build();
    }

    /** Each document adds three messages: a struct, its map's entry and a value. */
    @Test
    @DisplayName("decodes a row that nests deeper than the deepest command")
    void rowsHaveRoomAroundACommand() {
        Codec<Value> codec = ProtobufCodec.of(Value.parser());

        assertThat(codec.validate(nested(33).toByteArray())).isEqualTo(nested(33));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.validate(nested(34).toByteArray()));
        assertThat(codec.decode(nested(50).toByteArray())).isEqualTo(nested(50));
    }

    @Test
    @DisplayName("refuses bytes behind a stray end of a group")
    void aStrayEndOfAGroupIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Shop.PROTOCOL.commands().validate(new byte[] {0x10, 1, 0x4c, 0x10, 2}));
    }

    @Test
    @DisplayName("refuses a query with a new field, whose result would be wrong")
    void newerQueryFails() {
        byte[] query = Find.newBuilder().setUnknownFields(NEW_FIELD).build().toByteArray();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Shop().query(query))
                .withMessage("shop.Find has unknown fields [9]");
    }

    @Test
    @DisplayName("lets an old client read a result with a new field")
    void newerResultIsRead() {
        byte[] result = Receipt.newBuilder().setOrder(NEWER_ORDER).build().toByteArray();

        assertThat(Stream.of(Shop.PROTOCOL.results(), Shop.PROTOCOL.queryResults()))
                .map(codec -> codec.decode(result).getOrder().getCustomer())
                .containsExactly("ada", "ada");
    }

    @Nested
    final class OnThreeNodes {

        @RegisterExtension
        final RaftCluster<Shop> cluster =
                RaftCluster.of(3, Shop::new).config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));

        @Test
        @DisplayName("keeps invalid, empty and newer commands out of the log, and serves the others through a failover")
        void serves() {
            byte[] whole = place(ORDER).toByteArray();
            List<byte[]> invalid = List.of(
                    "{\"place\":{}}".getBytes(StandardCharsets.UTF_8),
                    Arrays.copyOf(whole, whole.length - 1),
                    new byte[0],
                    Change.newBuilder().setUnknownFields(NEW_FIELD).build().toByteArray(),
                    place(NEWER_ORDER).toByteArray());
            for (byte[] command : invalid) {
                assertThatThrownBy(() -> cluster.propose(command).join())
                        .cause()
                        .isInstanceOfSatisfying(
                                ProposalRefusedException.class,
                                refusal -> assertThat(refusal.reason())
                                        .isEqualTo(ProposalRefusedException.Reason.INVALID));
            }

            var shop = Shop.PROTOCOL.client(cluster);
            Receipt placed = shop.propose(place(ORDER)).join();
            cluster.kill(cluster.leader());
            Find find = Find.newBuilder().setId(1).build();

            assertThat(placed.getOrder()).isEqualTo(ORDER);
            assertThat(shop.read(find).join()).isEqualTo(placed);
            assertThat(shop.propose(Change.newBuilder().setCancel(1).build()).join())
                    .isEqualTo(placed);
            assertThat(shop.read(find).join().hasOrder()).isFalse();
        }
    }

    private static Change place(Order order) {
        return Change.newBuilder().setPlace(order).build();
    }

    private static Command command(byte[] bytes) {
        return new Command(1, 1, ByteBuffer.wrap(bytes));
    }
}
