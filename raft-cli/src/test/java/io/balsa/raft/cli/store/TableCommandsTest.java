package io.balsa.raft.cli.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.BufferedWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("TableCommandsTest: balsa log snapshot tables and rows")
class TableCommandsTest {

    private static final Membership MEMBERS = Membership.ofVoters(List.of(Member.of(1, "http://127.0.0.1:1")));

    private final Shop shop = new Shop();
    private StringWriter out = new StringWriter();
    private StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    private static final class Shop extends TypedStateMachine<Long, Long, Long, Long> {
        final StateTable<String, String> items = declareTable("items", Codec.utf8(), Codec.utf8());
        final StateTable<Long, byte[]> raw = declareTable("raw", Codec.int64(), Codec.of(same -> same, same -> same));
        final StateTable<Key, String> parts = declareTable("parts", Key.codec(), Codec.utf8());

        Shop() {
            super(new Protocol<>(Codec.int64(), Codec.int64(), Codec.int64(), Codec.int64()));
            var _ = state(7L, Codec.int64());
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

    @BeforeEach
    void addRows() {
        shop.items.put("apple", "{\"price\":1.50}");
        shop.items.put("12", "ripe");
        shop.raw.put(-1L, new byte[] {0});
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void readsStoresBackupsAndGroups(boolean deflated) throws IOException {
        store(deflated, shop.snapshot().orElseThrow());
        Files.createDirectory(directory.resolve("all"));
        run(0, "export --data DIR/store DIR/all/group-7.snap");
        run(0, "import --data DIR/host --id 1 --group 7 --cluster-name shop DIR/all/group-7.snap");

        for (String source : List.of(
                "--data DIR/store --index 1",
                "DIR/all/group-7.snap",
                "DIR/all --group 7",
                "--data DIR/host --group 7")) {
            assertThat(run(0, "tables " + source)).contains("items\t2\t7\t18", "raw\t1\t8\t1");
            assertThat(run(0, "rows --table items " + source))
                    .containsExactly(
                            "{\"key\":12,\"valueText\":\"ripe\"}",
                            "{\"keyText\":\"apple\",\"value\":{\"price\":1.50}}");
        }
        assertThat(run(0, "tables --json --data DIR/store"))
                .containsExactly("{\"index\":1,\"term\":2,\"tables\":["
                        + "{\"name\":\"items\",\"rows\":2,\"keyBytes\":7,\"valueBytes\":18},"
                        + "{\"name\":\"raw\",\"rows\":1,\"keyBytes\":8,\"valueBytes\":1}]}");
    }

    @Test
    void printsAnyBytesWithoutLoss() throws IOException {
        shop.raw.put(1L, HexFormat.of().parseHex("61eda080")); // an unpaired surrogate in WTF-8
        shop.raw.put(2L, new byte[0]);
        shop.raw.put(3L, "{\n\"a\": 1}".getBytes(UTF_8));
        shop.raw.put(4L, "1 2".getBytes(UTF_8));
        shop.raw.put(5L, "{\"\\uD800\":1e999}".getBytes(UTF_8));
        shop.raw.put(6L, "\"\u009b\"".getBytes(UTF_8));
        shop.raw.put(7L, "\"unclosed".getBytes(UTF_8));
        shop.raw.put(8L, "[\"\\x\"]".getBytes(UTF_8));
        shop.raw.put(9L, "null".getBytes(UTF_8));
        store(false, shop.snapshot().orElseThrow());

        assertThat(run(0, "rows --table raw --data DIR/store"))
                .containsExactly(
                        "{\"keyInt64\":\"-1\",\"valueBase64\":\"AA==\"}",
                        "{\"keyInt64\":\"1\",\"valueBase64\":\"Ye2ggA==\"}",
                        "{\"keyInt64\":\"2\",\"valueText\":\"\"}",
                        "{\"keyInt64\":\"3\",\"value\":{ \"a\": 1},\"valueText\":\"{\\n\\\"a\\\": 1}\"}",
                        "{\"keyInt64\":\"4\",\"valueText\":\"1 2\"}",
                        "{\"keyInt64\":\"5\",\"value\":{\"\\uD800\":1e999}}",
                        "{\"keyInt64\":\"6\",\"value\":\"\\u009b\",\"valueText\":\"\\\"\\u009b\\\"\"}",
                        "{\"keyInt64\":\"7\",\"valueText\":\"\\\"unclosed\"}",
                        "{\"keyInt64\":\"8\",\"valueText\":\"[\\\"\\\\x\\\"]\"}",
                        "{\"keyInt64\":\"9\",\"value\":null}");
    }

    @Test
    @Tag("long")
    void printsThePartsOfACompositeKeyBesideItsBytes() throws IOException {
        shop.parts.put(Key.of("a", 1), "1");
        shop.parts.put(
                Key.of("b\u009b\ud800\ud83d\ude00", true, null, new UUID(0, 1), Instant.EPOCH, new byte[] {-1}), "2");
        shop.raw.put(0x8080808080808080L, new byte[0]); // also the bytes of eight booleans
        store(false, shop.snapshot().orElseThrow());

        List<String> rows = run(0, "rows --table parts --data DIR/store");

        assertThat(rows.get(0)).isEqualTo("{\"keyBase64\":\"oGEAmAE=\",\"keyParts\":[\"a\",1],\"value\":1}");
        assertThat(rows.get(1))
                .containsIgnoringCase("\"keyParts\":[\"b\\u009b\\ud800\ud83d\ude00\",true,null,"
                        + "{\"uuid\":\"00000000-0000-0000-0000-000000000001\"},"
                        + "{\"instant\":\"1970-01-01T00:00:00Z\"},{\"base64\":\"/w==\"}]");
        assertThat(run(0, "rows --table raw --data DIR/store").get(0))
                .startsWith("{\"keyInt64\":\"-9187201950435737472\",\"keyParts\":[false,");
        assertThat(run(0, "rows --table raw --keys int64 --data DIR/store")).noneMatch(row -> row.contains("keyParts"));
    }

    @Test
    @Tag("long")
    void anOptionChoosesOneFormForAllRows() throws IOException {
        shop.raw.put(0x6162636465666768L, "1".getBytes(UTF_8));
        store(false, shop.snapshot().orElseThrow());

        assertThat(run(0, "rows --table raw --data DIR/store")).contains("{\"keyText\":\"abcdefgh\",\"value\":1}");
        assertThat(run(0, "rows --table raw --keys int64 --values base64 --data DIR/store"))
                .contains("{\"keyInt64\":\"7017280452245743464\",\"valueBase64\":\"MQ==\"}");
        assertThat(run(0, "rows --table items --keys text --values int64 --data DIR/store"))
                .contains("{\"keyText\":\"12\",\"valueBase64\":\"cmlwZQ==\"}");
    }

    @Test
    void recognizesEveryKindOfJsonValue() throws IOException {
        List<String> json = List.of("-0", "1.5E+3", "2e-1", " true\n", "\tfalse", "null ", " \"a\"", "\r[]", "{}");
        List<String> text = List.of("-", "01", "1.", "1e", "+1", "1a", "2024-01-01", "truer", "nul", "NaN", " ");
        Stream.concat(json.stream(), text.stream()).forEach(value -> shop.items.put("is " + value, value));
        store(false, shop.snapshot().orElseThrow());

        List<String> rows = run(0, "rows --table items --data DIR/store");

        assertThat(rows)
                .filteredOn(row -> row.contains("\"is ") && row.contains("\"value\":"))
                .hasSameSizeAs(json);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1000})
    @Tag("long")
    void aFailedWriteEndsTheRowsWithAnError(int largeRows) throws IOException {
        for (long key = 0; key < largeRows; key++) {
            shop.raw.put(key, new byte[1000]);
        }
        store(true, shop.snapshot().orElseThrow());
        StringWriter offered = new StringWriter();
        PrintWriter full = new PrintWriter(offered, true) {
            @Override
            public void flush() {
                setError();
            }
        };
        err = new StringWriter();

        int exited = BalsaMain.commandLine()
                .setOut(full)
                .setErr(new PrintWriter(err, true))
                .execute("log", "snapshot", "rows", "--table=raw", "--data=" + directory.resolve("store"));

        assertThat(exited).isEqualTo(1);
        assertThat(err.toString()).contains("the output is closed or full");
        assertThat(offered.toString().lines()).hasSizeLessThan(100);
    }

    @Test
    void bufferedRowsPrecedeTheErrorThatEndsThem() throws IOException {
        shop.items.put("apple", "[".repeat(100_001));
        store(true, shop.snapshot().orElseThrow());
        StringWriter terminal = new StringWriter();

        BalsaMain.commandLine()
                .setOut(new PrintWriter(new BufferedWriter(terminal), true))
                .setErr(new PrintWriter(terminal, true))
                .execute("log", "snapshot", "rows", "--table=items", "--data=" + directory.resolve("store"));

        assertThat(terminal.toString()).startsWith("{\"key\":12,").contains("cannot print row 2");
    }

    @Test
    @Tag("long")
    void refusesWhatIsNotThere() throws IOException {
        store(false, shop.snapshot().orElseThrow());

        assertThat(failure(1, "rows --table item --data DIR/store")).contains("no table 'item', only [items, raw]");
        assertThat(failure(1, "tables --data DIR/store --index 9")).contains("available: [index 1]");
        assertThat(failure(2, "tables")).contains("either FILE, or --data");
        assertThat(failure(2, "tables DIR/store")).contains("is a directory");
        assertThat(failure(2, "tables DIR/store --group 1")).contains("there is no file");
        assertThat(failure(2, "tables --data DIR/none")).contains("none");
    }

    @Test
    @Tag("long")
    void refusesADeeplyNestedRowUnlessItIsPrintedAsText() throws IOException {
        String deep = "[".repeat(5_000) + "]".repeat(5_000);
        shop.items.put("12", deep);
        shop.items.put("apple", "[".repeat(1 << 20));
        store(true, shop.snapshot().orElseThrow());

        assertThat(run(1, "rows --table items --data DIR/store"))
                .containsExactly("{\"key\":12,\"value\":" + deep + "}");
        assertThat(err.toString())
                .contains("row 2 of table 'items'", "nested more than 100000 levels", "--values text")
                .hasLineCount(1);
        assertThat(run(0, "rows --table items --values text --data DIR/store")).hasSize(2);
    }

    /** The first is refused by its length, and the second because each byte becomes an escape of six characters. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {50 << 20, 5 << 20})
    void refusesARowThatASmallHeapCannotPrint(int bytes) throws IOException {
        shop.items.put("12", "a".repeat(1 << 20));
        shop.items.put("apple", "\0".repeat(bytes));
        store(true, shop.snapshot().orElseThrow());

        Result result = Launcher.java("-Xmx48m")
                .mainClass(BalsaMain.class, "log", "snapshot", "rows", "--table", "items", "--values", "text")
                .with("--data", directory.resolve("store").toString())
                .run(directory);

        assertThat(result.exitedWith(1).err())
                .contains("row 2 of table 'items'", "too large for a heap", "-Xmx")
                .hasLineCount(1);
        assertThat(result.out()).hasLineCount(1);
    }

    @Test
    void refusesASnapshotWithoutTables() throws IOException {
        store(false, new Shop().snapshot().orElseThrow());

        assertThat(failure(1, "tables --data DIR/store")).contains("the snapshot has no tables");
    }

    @Test
    @Tag("long")
    void printsNothingOfACorruptOrTruncatedBackup() throws IOException {
        store(false, shop.snapshot().orElseThrow());
        run(0, "export --data DIR/store DIR/backup");
        byte[] whole = Files.readAllBytes(directory.resolve("backup"));

        for (int at = 0; at < whole.length; at += 23) {
            byte[] flipped = whole.clone();
            flipped[at] ^= 1;
            for (byte[] corrupt : List.of(flipped, Arrays.copyOf(whole, at))) {
                Files.write(directory.resolve("corrupt"), corrupt);

                assertThat(failure(1, "rows --table items DIR/corrupt")).contains("cannot be read");
            }
        }
    }

    @Test
    void printsNothingOfACorruptBlockInAStore() throws IOException {
        store(false, shop.snapshot().orElseThrow());
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
                Files.writeString(file, bytes.replace("ripe", "rope"), StandardCharsets.ISO_8859_1);
            }
        }

        assertThat(failure(1, "rows --table items --data DIR/store")).contains("snap");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    @Tag("long")
    void refusesTablesThatEndInTheWrongPlace(int extraBytes) throws IOException {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        shop.snapshot().orElseThrow().writeTo(state);
        store(false, stream -> stream.write(Arrays.copyOf(state.toByteArray(), state.size() + extraBytes)));

        assertThat(failure(1, "tables --data DIR/store"))
                .contains(extraBytes < 0 ? "it ends early" : "it does not end after 2 tables");
    }

    private void store(boolean deflated, SnapshotWriter state) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        SnapshotContent.write(content, deflated, List.of(), state);
        FileStorage storage = FileStorage.on(new NioDisk(directory.resolve("store")));
        storage.open(new NodeIdentity("shop", NodeId.of(1), 7), MEMBERS);
        storage.writeHardState(new HardState(2, Optional.empty()));
        storage.append(EntryRun.of(1, 2, EntryKind.COMMAND, List.of(new byte[1])));
        storage.sync();
        try (SnapshotSink sink = storage.beginSnapshot(new LogPosition(1, 2), 0, MEMBERS)) {
            sink.write(ByteBuffer.wrap(content.toByteArray()));
            sink.commit();
        }
        storage.close();
    }

    private String failure(int exitCode, String line) {
        assertThat(run(exitCode, line)).isEmpty();
        return err.toString();
    }

    private List<String> run(int exitCode, String line) {
        out = new StringWriter();
        err = new StringWriter();
        String[] arguments = Stream.of(("log snapshot " + line).split(" "))
                .map(argument -> argument.replace("DIR", directory.toString()))
                .toArray(String[]::new);
        int exited = BalsaMain.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
        assertThat(exited).as("%s: %s", line, err).isEqualTo(exitCode);
        return out.toString().lines().toList();
    }
}
