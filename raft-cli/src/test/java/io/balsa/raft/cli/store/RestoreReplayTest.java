package io.balsa.raft.cli.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.OtherUsers;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.storage.file.StoreInspection;
import io.balsa.raft.storage.file.StoreReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@DisplayName("RestoreReplayTest: balsa restore --replay")
class RestoreReplayTest {

    private static final String SELF = " --id 1 --address http://127.0.0.1:1";

    @TempDir
    Path directory;

    @Test
    @DisplayName("restores every write, or those up to an index, into private files, and changes nothing in the source")
    @Tag("long")
    void restores() throws IOException {
        write("old", 3, "backup");
        List<Long> indexes = new ArrayList<>(); // the node's own entries can lie between them
        run("old", node -> {
            for (int i = 0; i < 4; i++) {
                indexes.add(node.propose(new byte[1]).join().index());
            }
        });
        Map<Path, String> source = Directories.fingerprints(directory.resolve("old"));

        balsa("restore @backup --replay @old --data @all" + SELF).succeeded();
        balsa("restore @backup --replay @old --to-index " + indexes.get(1) + " --data @part" + SELF)
                .succeeded();

        assertThat(OtherUsers.readableIn(directory.resolve("all"))).isEmpty();
        assertThat(Directories.fingerprints(directory.resolve("old"))).isEqualTo(source);
        assertThat(count("all")).isEqualTo(7);
        assertThat(count("part")).isEqualTo(5);
    }

    @Test
    @DisplayName("keeps the uncertain tail, and names the index that omits it")
    @Tag("long")
    void keepsTheTail() {
        long last = write("old", 3, "backup");
        append("old", last + 1, last("old").term());

        String text = balsa("restore @backup --replay @old --data @new" + SELF)
                .succeeded()
                .out();
        JsonNode json = new JsonMapper()
                .readTree(balsa("restore @backup --replay @old --json --data @json" + SELF)
                        .succeeded()
                        .out());

        assertThat(text).contains("not known to be committed", "--to-index " + last + " leaves them out");
        assertThat(json.path("replay").path("committedIndex").asLong()).isEqualTo(last);
        assertThat(json.path("replay").path("lastIndex").asLong()).isEqualTo(last + 1);
        assertThat(count("new")).isEqualTo(4);
    }

    @Test
    @DisplayName("replays through a forced membership, and outranks its term even if it stops before it")
    @Tag("long")
    void followsAFork() {
        write("old", 3, "backup");
        long beforeFork = write("old", 1);
        balsa("force-membership --yes --data @old" + SELF).succeeded();
        write("old", 2, "later"); // so that the directory's snapshot has the new history
        long clockTerm = Instant.now().getEpochSecond() - 1_700_000_000;

        balsa("restore @backup --replay @old --data @all" + SELF).succeeded();
        balsa("restore @backup --replay @old --to-index " + beforeFork + " --data @part" + SELF)
                .succeeded();

        assertThat(last("part").term()).isGreaterThan(last("old").term()).isGreaterThanOrEqualTo(clockTerm);
        assertThat(count("all")).isEqualTo(6);
    }

    @Test
    @DisplayName("refuses a log that does not meet the backup, and a target outside them")
    @Tag("long")
    void refusesRanges() throws IOException {
        long shortEnd = write("old", 3, "backup");
        long backup = report("old").snapshots().get(0).last().index();
        copy("old", "short");
        long last = write("old", 3, "later");
        balsa("log snapshot import @later --data @compacted --id 1").succeeded();

        refuses(
                "@backup --replay @compacted",
                "entries " + (backup + 1) + " to " + last("compacted").index() + " are missing");
        refuses("@later --replay @short", "ends at " + shortEnd);
        refuses("@backup --replay @old --to-index " + (backup - 1), "use an older one");
        refuses("@backup --replay @old --to-index " + (last + 1), "entries end at " + last);
        refuses("@backup --to-index " + last, "--to-index needs");
        refuses("@backup --replay @missing", "missing");
    }

    @Test
    @DisplayName("refuses another cluster, and another restore of one backup, although the positions are equal")
    @Tag("long")
    void refusesOtherHistories() {
        write("old", 3, "backup");
        write("other", 9);
        balsa("restore @backup --data @first" + SELF).succeeded();
        balsa("restore @backup --data @second" + SELF).succeeded();
        write("first", 2, "later");
        write("second", 9);

        refuses("@backup --replay @other", "belongs to the history");
        refuses("@later --replay @second", "belongs to the history");
    }

    @Test
    @DisplayName("refuses a backup without a history id")
    void refusesNoHistory() {
        try (Storage storage = FileStorage.open(directory.resolve("old"))) { // as release 1 began a log
            storage.open(
                    new NodeIdentity("bank", NodeId.of(1), 2),
                    Membership.ofVoters(List.of(Member.of(1, "http://127.0.0.1:1"))));
            storage.writeHardState(new HardState(1, Optional.of(NodeId.of(1))));
            storage.append(EntryRun.of(new LogEntry(new LogPosition(1, 1), EntryKind.NO_OP, new byte[0])));
            storage.sync();
        }
        write("old", 3, "backup");

        refuses("@backup --replay @old", "no history id");
    }

    @Test
    @DisplayName("refuses the log of a deposed leader")
    @Tag("long")
    void refusesAnotherTerm() throws IOException {
        long last = write("old", 3);
        copy("old", "deposed");
        for (long index = last + 1; index < last + 9; index++) {
            append("deposed", index, last("old").term());
        }
        write("old", 1, "backup");

        refuses("@backup --replay @deposed", "a later leader replaced that log");
    }

    @Test
    @DisplayName("refuses a corrupt backup, and a corrupt log unless the target precedes the corruption")
    @Tag("long")
    void refusesCorruption() throws IOException {
        write("old", 3, "backup");
        long intact = write("old", 2);
        run("old", node -> node.propose("precious".getBytes(UTF_8)).join());
        write("old", 2);
        Path segment = Directories.list(directory.resolve("old"), name -> name.endsWith(".seg"))
                .get(0);
        Files.writeString(segment, Files.readString(segment, ISO_8859_1).replace("precious", "spurious"), ISO_8859_1);
        byte[] backup = Files.readAllBytes(directory.resolve("backup"));
        backup[backup.length - 1]++;
        Files.write(directory.resolve("rotten"), backup);

        refuses("@backup --replay @old", "to accept the loss");
        refuses("@backup --replay @old --to-index " + (intact + 3), "to accept the loss");
        refuses("@rotten --replay @old --to-index " + intact, "checksum");
        balsa("restore @backup --replay @old --to-index " + intact + " --data @new" + SELF)
                .succeeded();
        assertThat(count("new")).isEqualTo(5);
    }

    @Test
    @DisplayName("does without the directory's corrupt snapshot, if the log shows the history")
    @Tag("long")
    void passesOverACorruptSnapshot() throws IOException {
        write("old", 3, "backup");
        write("old", 2);
        Path snapshot = Directories.list(directory.resolve("old"), name -> name.endsWith(".snap"))
                .get(0);
        byte[] bytes = Files.readAllBytes(snapshot);
        bytes[bytes.length - 10]++;
        Files.write(snapshot, bytes);

        balsa("restore @backup --replay @old --data @new" + SELF).succeeded();

        assertThat(count("new")).isEqualTo(5);
    }

    @Test
    @DisplayName("refuses hosts, and a target that holds a store")
    @Tag("long")
    void refusesHostsAndStores() throws IOException {
        write("old", 3, "backup");
        try (SharedFileStorage host = SharedFileStorage.open(directory.resolve("host"))) {
            host.open(new NodeIdentity("bank", NodeId.of(1), 1));
        }
        Map<Path, String> source = Directories.fingerprints(directory.resolve("old"));

        for (String options : List.of("@host", "@old --group 1", "@old --all-groups")) {
            refuses("@backup --replay " + options, "the log of a host cannot be replayed");
        }
        assertThat(balsa("restore @backup --replay @old --data @old" + SELF).err())
                .contains("another directory");
        assertThat(Directories.fingerprints(directory.resolve("old"))).isEqualTo(source);
    }

    @Test
    @DisplayName("without --replay too, keeps nodes out of a failed restore, and replaces what that left")
    @Tag("long")
    void plainRestoreIsAllOrNothing() throws IOException {
        write("old", 3, "backup");
        byte[] backup = Files.readAllBytes(directory.resolve("backup"));
        Files.write(directory.resolve("short"), Arrays.copyOf(backup, backup.length - 1));

        balsa("restore @short --data @new" + SELF).exitedWith(1);
        assertThatThrownBy(() -> count("new")).hasStackTraceContaining("partly restored");
        balsa("restore @backup --data @new" + SELF).succeeded();

        assertThat(directory.resolve("new/identity.restoring")).doesNotExist();
        assertThat(count("new")).isEqualTo(3);
    }

    private void refuses(String source, String words) {
        Result result = balsa("restore " + source + " --data @refused" + SELF);
        assertThat(result.exitCode()).as(result.both()).isNotZero();
        assertThat(result.err()).contains(words);
        assertThat(directory.resolve("refused")).doesNotExist();
    }

    /** Starts the node, proposes commands, exports the backups and stops it. Returns its last index. */
    private long write(String data, int commands, String... backups) {
        run(data, node -> {
            for (int i = 0; i < commands; i++) {
                node.propose(new byte[1]).join();
            }
            Stream.of(backups).forEach(name -> backUp(node, name));
        });
        return last(data).index();
    }

    private void backUp(RaftNode node, String name) {
        node.snapshots().trigger().join();
        node.snapshots().export(directory.resolve(name)).join();
    }

    private long count(String data) {
        long[] count = new long[1];
        run(
                data,
                node -> count[0] = Long.parseLong(
                                new String(node.propose(new byte[1]).join().result(), UTF_8))
                        - 1);
        return count[0];
    }

    private void run(String data, Consumer<RaftNode> work) {
        try (Nodes nodes = new Nodes("bank")) {
            nodes.start(stored(nodes.builder(1).member(1, "http://127.0.0.1:1"), data));
            RaftNode node = nodes.leader();
            // A new leader soon logs its membership, which could otherwise be the uncommitted end of the log.
            await().until(
                            node::status,
                            status -> status.membershipIndex() > 0 && status.commitIndex() == status.lastIndex());
            work.accept(node);
        }
    }

    private RaftNode.Builder stored(RaftNode.Builder builder, String data) {
        return builder.stateMachine(new Counter()).storage(FileStorage.open(directory.resolve(data)));
    }

    private StoreReport report(String data) {
        try (StoreInspection store = StoreInspection.of(directory.resolve(data))) {
            return store.overview(StoreInspection.Progress.NONE);
        }
    }

    private LogPosition last(String data) {
        return report(data).log().last();
    }

    /** Stores a command without learning of its commit. */
    private void append(String data, long index, long term) {
        StoreReport report = report(data);
        try (Storage storage = FileStorage.open(directory.resolve(data))) {
            storage.open(report.identity(), report.initialMembership());
            storage.writeHardState(new HardState(term, Optional.of(NodeId.of(1))));
            storage.append(EntryRun.of(new LogEntry(new LogPosition(index, term), EntryKind.COMMAND, new byte[1])));
            storage.sync();
        }
    }

    private void copy(String from, String to) throws IOException {
        Path target = Files.createDirectory(directory.resolve(to));
        for (Path file : Directories.filesBelow(directory.resolve(from))) {
            Files.copy(file, target.resolve(file.getFileName()));
        }
    }

    /** A word that begins with {@code @} names a file in the test's directory. */
    private Result balsa(String line) {
        return InProcess.run(
                BalsaMain.commandLine(),
                Stream.of(line.split(" ", -1))
                        .map(word -> word.startsWith("@")
                                ? directory.resolve(word.substring(1)).toString()
                                : word)
                        .toList());
    }
}
