package io.balsa.raft.cli.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.cli.common.ByteProgress;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.OtherUsers;
import io.balsa.raft.internal.runtime.state.TimeEntry;
import io.balsa.raft.remote.admin.json.StrictJson;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

@DisplayName("LogCommandTest: balsa log")
class LogCommandTest {

    private static final Membership FOUNDING = Membership.ofVoters(List.of(Member.of(1, "http://127.0.0.1:1")));

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    @BeforeEach
    void makeStore() {
        FileStorage storage = FileStorage.on(new NioDisk(directory.resolve("store")));
        storage.open(new NodeIdentity("orders", NodeId.of(1), 7), FOUNDING);
        storage.writeHardState(new HardState(2, Optional.of(NodeId.of(1))));
        storage.append(EntryRun.of(1, 2, EntryKind.COMMAND, List.of(utf8("one"), utf8("two"), new byte[] {0, 9})));
        storage.sync();
        try (SnapshotSink sink = storage.beginSnapshot(new LogPosition(2, 2), 0, FOUNDING)) {
            sink.write(ByteBuffer.wrap(utf8("the state")));
            sink.commit();
        }
        storage.close();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private int log(String line) {
        String[] arguments = ("log " + line).split(" ");
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = arguments[i].replace("DIR", directory.toString());
        }
        return BalsaMain.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
    }

    private JsonNode json() {
        return StrictJson.readObject(utf8(out.toString()));
    }

    @Test
    @DisplayName("a single group's export becomes a group of a host, which every offline command reads")
    @Tag("long")
    void groups() {
        assertThat(log("snapshot export --data DIR/store DIR/backup")).isZero();
        String importing = "snapshot import --data DIR/host --id 1 DIR/backup --group 7";
        assertThat(log(importing)).isEqualTo(2);
        assertThat(log(importing + " --cluster-name shop")).isZero();
        assertThat(log(importing + " --cluster-name shop")).isEqualTo(1);
        assertThat(BalsaMain.commandLine()
                        .setOut(new PrintWriter(out))
                        .execute(
                                "restore",
                                "--data=" + directory.resolve("host"),
                                "--id=1",
                                "--group=9",
                                "--cluster-name=shop",
                                "--address=http://127.0.0.1:2",
                                directory.resolve("backup").toString()))
                .isZero();

        assertThat(log("groups --data DIR/host --json")).isZero();
        assertThat(log("info --data DIR/host --group 7")).isZero();
        assertThat(log("verify --data DIR/host --group 9")).isZero();
        assertThat(log("dump --data DIR/host --group 9")).isZero();
        assertThat(log("snapshot export --data DIR/host --group 9 DIR/again")).isZero();
        assertThat(log("info --data DIR/host")).isEqualTo(2);
        assertThat(log("info --data DIR/host --group 8")).isEqualTo(2);
        assertThat(log("info --data DIR/store --group 7")).isEqualTo(2);

        assertThat(out.toString())
                .contains("[7,9]", "cluster:    shop.7", "sound")
                .containsPattern("3  term \\d{8,10}  membership");
        assertThat(directory.resolve("again"))
                .content(StandardCharsets.ISO_8859_1)
                .endsWith("the state");
        assertThat(err.toString())
                .contains(
                        "needs --cluster-name", "unused group id", "command --group", "has no group 8", "single group");
    }

    @Test
    @DisplayName("an export and the store that it seeds are private")
    void privateFiles() throws IOException {
        assertThat(log("snapshot export --data DIR/store DIR/backup")).isZero();
        assertThat(log("snapshot import --data DIR/seeded --id 1 DIR/backup")).isZero();

        assertThat(OtherUsers.readableIn(directory)).isEmpty();
    }

    @Test
    @DisplayName("snapshot import refuses a directory with an unresolved variable")
    @Tag("long")
    void unresolvedDirectory() {
        assertThat(log("snapshot export --data DIR/store DIR/backup")).isZero();

        assertThat(log("snapshot import --data DIR/${DATA} --id 1 DIR/backup")).isEqualTo(2);

        assertThat(err.toString()).contains("--data", "unresolved variable");
        assertThat(directory.resolve("${DATA}")).doesNotExist();
    }

    @Test
    @DisplayName("info shows the commit record and a contradiction")
    void contradiction() {
        try (FileStorage storage = FileStorage.open(directory.resolve("store"))) {
            storage.open(new NodeIdentity("orders", NodeId.of(1), 7), FOUNDING);
            storage.writeCommitRecord(new CommitRecord(new LogPosition(3, 2), new LogPosition(3, 2)));
        }

        assertThat(log("info --data DIR/store")).isZero();
        assertThat(log("info --data DIR/store --json")).isZero();

        assertThat(out.toString())
                .contains("committed:  at least up to index 3 of term 2, contradicted by a leader")
                .contains("\"committedIndex\":3,\"committedTerm\":2,\"contradicted\":true");
    }

    @Test
    @DisplayName("info prints the store's identity and contents, as text and as JSON")
    void info() {
        assertThat(log("info --data DIR/store")).isZero();
        assertThat(out.toString())
                .contains("cluster:    orders", "term:       2, voted for 1", "entries 1 to 3", "closed cleanly")
                .contains("snapshot:   up to index 2 of term 2, 9 bytes");
        out.getBuffer().setLength(0);

        assertThat(log("info --data DIR/store --json")).isZero();

        assertThat(json().path("log").path("lastIndex").asLong()).isEqualTo(3);
        assertThat(json().path("snapshots").get(0).path("bytes").asLong()).isEqualTo(9);
        assertThat(json().path("sound").asBoolean()).isTrue();
        assertThat(err.toString()).isEmpty();
    }

    @Test
    @DisplayName("dump prints the requested entries, one per line")
    @Tag("long")
    void dump() {
        assertThat(log("dump --data DIR/store --from 2")).isZero();
        assertThat(out.toString().lines())
                .containsExactly("2  term 2  command  3 bytes  two", "3  term 2  command  2 bytes  \\x00\\x09");
        out.getBuffer().setLength(0);
        assertThat(log("dump --data DIR/store --to 1 --json")).isZero();
        assertThat(json().path("dataBase64").asString()).isEqualTo("b25l");
        assertThat(log("dump --data DIR/store --from 9")).isZero();
        assertThat(err.toString()).contains("none of these entries, only 1 to 3");
    }

    @Test
    @DisplayName("dump leaves no entry in a buffer")
    void dumpFlushes() {
        BalsaMain.commandLine()
                .setOut(new PrintWriter(new BufferedWriter(out), true))
                .execute("log", "dump", "--data=" + directory.resolve("store"));

        assertThat(out.toString().lines()).hasSize(3);
    }

    @Test
    @DisplayName("dump shows what a time entry adds, but not for a command with the same bytes")
    @Tag("long")
    void dumpsTimeEntries() {
        FileStorage storage = FileStorage.on(new NioDisk(directory.resolve("timed")));
        storage.open(new NodeIdentity("orders", NodeId.of(1), 7), FOUNDING);
        storage.writeHardState(new HardState(2, Optional.of(NodeId.of(1))));
        storage.append(EntryRun.of(1, 2, EntryKind.SESSION, List.of(TimeEntry.encode(250))));
        storage.append(EntryRun.of(2, 2, EntryKind.COMMAND, List.of(TimeEntry.encode(250))));
        storage.sync();
        storage.close();

        assertThat(log("dump --data DIR/timed")).isZero();
        assertThat(out.toString())
                .startsWith("1  term 2  session  9 bytes  log time +250 ms")
                .containsOnlyOnce("log time");
        out.getBuffer().setLength(0);
        assertThat(log("dump --data DIR/timed --to 1 --json")).isZero();
        assertThat(json().path("elapsedMillis").asLong()).isEqualTo(250);
    }

    @Test
    @DisplayName("verify exits with 0 for an intact store, and with 1 and the location for a corrupt one")
    @Tag("long")
    void verify() throws Exception {
        assertThat(log("verify --data DIR/store")).isZero();
        assertThat(out.toString()).startsWith("sound: entries 1 to 3");
        out.getBuffer().setLength(0);
        Path segment = directory.resolve("store").resolve("log-0000000000000000.seg");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[512] ^= 1;
        Files.write(segment, bytes);

        assertThat(log("verify --data DIR/store --json")).isEqualTo(1);

        JsonNode damage = json().path("damage").get(0);
        assertThat(json().path("sound").asBoolean()).isFalse();
        assertThat(damage.path("file").asString()).isEqualTo("log-0000000000000000.seg");
        assertThat(damage.path("offset").asLong()).isEqualTo(512);
        assertThat(damage.path("index").asLong()).isEqualTo(1);
        assertThat(err.toString()).contains("is corrupt: log-", "byte 512, log index 1", "add it again under a new id");
    }

    @Test
    @DisplayName("snapshot export and import create a new store that starts from the snapshot")
    @Tag("long")
    void snapshots() {
        assertThat(log("snapshot export --data DIR/store DIR/file")).isZero();
        assertThat(log("snapshot import --data DIR/new --id 5 DIR/file")).isZero();
        assertThat(out.toString()).contains("node 5 of cluster 'orders' starts from the snapshot up to");
        out.getBuffer().setLength(0);
        assertThat(log("info --data DIR/new --json")).isZero();
        assertThat(json().path("node").asLong()).isEqualTo(5);
        assertThat(json().path("log").path("baseIndex").asLong()).isEqualTo(2);
        assertThat(log("snapshot import --data DIR/new --id 6 DIR/file")).isEqualTo(1);
        assertThat(log("snapshot import --data DIR/x --id 6 --cluster-name other DIR/file"))
                .isEqualTo(1);
        assertThat(log("snapshot export --data DIR/store --index 1 DIR/other")).isEqualTo(1);
        assertThat(err.toString()).contains("a store already exists in", "not from 'other'", "available: [index 2]");
    }

    @Test
    @DisplayName("snapshot export names the log entries that the file lacks")
    void missingEntries() {
        assertThat(log("snapshot export --data DIR/store DIR/file --json")).isZero();

        assertThat(err.toString()).contains("lacks the log entry 3,", "'backup'", "force-membership");
        assertThat(json().path("lastIndex").asLong()).isEqualTo(3);
    }

    @Test
    @DisplayName("snapshot export warns of nothing if the snapshot covers the log")
    @Tag("long")
    void completeExport() {
        log("snapshot export --data DIR/store DIR/file");
        log("snapshot import --data DIR/new --id 1 DIR/file");
        err.getBuffer().setLength(0);

        assertThat(log("snapshot export --data DIR/new DIR/again")).isZero();

        assertThat(err.toString()).isEmpty();
    }

    @Test
    @DisplayName("snapshot export points out a store that is not a member's")
    @Tag("long")
    void exportOfNonMember() {
        log("snapshot export --data DIR/store DIR/file");
        log("snapshot import --data DIR/new --id 5 DIR/file");

        assertThat(log("snapshot export --data DIR/new DIR/again")).isZero();

        assertThat(err.toString()).contains("node 5 is not a member");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "info                                          | Missing required option: '--data",
                "info --data DIR/none                          | is missing",
                "verify --data DIR/store/identity              | is not a directory",
                "verify --data DIR                             | there is no store in",
                "dump --data DIR/store --from 3 --to 2         | got 3 and 2",
                "dump --data DIR/store --from 0                | expected 1 <= --from",
                "snapshot                                      | export, import, tables or rows",
                "snapshot export --data DIR/store DIR/store    | already",
                "snapshot import --data DIR/x --id 1 DIR/none  | there is no file",
                "snapshot import --data DIR/store/lock --id 1 DIR/store/lock | is not a directory",
            })
    @DisplayName("reports a usage error in one sentence, with exit code 2")
    @Tag("long")
    void wrongUsage(String line, String sentence) {
        assertThat(log(line)).isEqualTo(2);
        assertThat(err.toString()).startsWith("balsa: ").contains(sentence).hasLineCount(1);
        assertThat(out.toString()).isEmpty();
    }

    @Test
    @DisplayName("prints progress to standard error only during a long inspection")
    void progress() {
        long[] now = {0};
        ByteProgress progress = new ByteProgress("balsa", new PrintWriter(err, true), () -> now[0]);
        progress.read(1, 5 << 20);
        assertThat(err.toString()).isEmpty();
        now[0] = TimeUnit.SECONDS.toNanos(2);

        progress.read(3 << 20, 5 << 20);

        assertThat(err.toString()).contains("3 of 5 MiB");
    }
}
