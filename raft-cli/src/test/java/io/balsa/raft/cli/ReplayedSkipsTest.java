package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.shared.access.ApplyFailure;
import io.balsa.raft.internal.shared.access.Diagnosis;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.StoreInspection;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("ReplayedSkipsTest: A replay with a fixed build, after the cluster has skipped or failed a command")
@Isolated("sets a system property that every starting node reads")
@Timeout(90)
class ReplayedSkipsTest {

    private static final String SKIP = "balsa.skipCommand";
    private static final String REMINDER = "the log does not record skips";

    @TempDir
    private Path directory;

    private final Nodes nodes = new Nodes("shop").config(config -> config.divergenceInterval(1));
    private final List<RaftEndpoint> endpoints = new ArrayList<>();
    private final Map<Long, Database> databases = new HashMap<>();
    private final Map<Long, Sum> sums = new HashMap<>();
    private final AtomicInteger poisonsApplied = new AtomicInteger();
    private volatile boolean isFixed;
    private volatile boolean snapshotsFail;
    private boolean usesDatabase;
    private long poison;

    @AfterEach
    void close() {
        System.clearProperty(SKIP);
        endpoints.forEach(RaftEndpoint::close);
        nodes.close();
    }

    /** After the poison command come a no-op, the record and the command 4. */
    @ParameterizedTest(name = "to {0} entries after the command, database: {2}")
    @CsvSource({"-1, 3, false", "0, 3, false", "1, 3, true", "3, 7, false", "3, 7, true"})
    @Tag("long")
    void theRestoredNodeAndANewMemberSkipItWithoutTheSetting(int offset, long sum, boolean database) {
        usesDatabase = database;
        skipInOldCluster(7);

        String printed = replay("--to-index", Long.toString(poison + offset));
        assertThat(add(start(5), 0)).isEqualTo(sum);
        nodes.stop(5);
        RaftNode restored = start(5);
        RaftNode joiner =
                nodes.start(builder(6).member(5, CounterCluster.peer(5)).join());
        await().ignoreExceptions()
                .until(() -> restored.membership()
                        .addLearner(6, CounterCluster.peer(6))
                        .join()
                        .members()
                        .containsKey(NodeId.of(6)));

        assertThat(add(restored, 8)).isEqualTo(sum + 8);
        joiner.awaitApplied(restored.status().lastIndex()).join();
        balsa("verify", "--cluster", serve(restored, joiner)).succeeded();
        assertThat(poisonsApplied).hasValue(0);
        assertThat(restored.divergences()).isEmpty();
        assertThat(facts(joiner).loggedSkips()).isEqualTo(offset < 0 ? List.of() : List.of(poison));
        assertThat(printed.contains("it skips the commands at [" + poison + "]"))
                .isEqualTo(offset >= 0);
        assertThat(printed).doesNotContain(REMINDER);
    }

    @Test
    void withoutASnapshotTheNodeAdmitsNoMemberAndSkipsAgainAfterARestart() {
        skipInOldCluster(7);
        replay("--to-index", Long.toString(poison));
        snapshotsFail = true;

        for (int starts = 0; starts < 2; starts++) {
            RaftNode restored = start(5);
            assertThat(add(restored, 0)).isEqualTo(3);
            assertThatThrownBy(() -> restored.membership()
                            .addLearner(6, CounterCluster.peer(6))
                            .join())
                    .hasMessageContaining("change in progress");
            nodes.stop(5);
        }
    }

    @Test
    @Tag("long")
    void aCommandOfTheNewHistoryAtTheSkippedIndexIsApplied() {
        skipInOldCluster(7);
        replay("--to-index", Long.toString(poison - 3));

        RaftNode restored = start(5);

        assertThat(add(restored, 8)).isEqualTo(9);
        assertThat(restored.status().lastIndex()).isEqualTo(poison);
    }

    /** The first generation ends at the command, as if the archive had been away, so only the second knows of the skip. */
    @Test
    @Tag("long")
    void anArchiveFindsTheRecordInALaterGeneration() throws Exception {
        Path archive = directory.resolve("archive");
        Path first = archive.resolve("generation-000000000");
        Files.createDirectories(first.resolve("log"));
        String setting = failInOldCluster(7);
        for (Path file : Directories.list(data(1), name -> true)) {
            Files.copy(file, first.resolve("log").resolve(file.getFileName()));
        }
        skipInOldCluster(7, setting);
        System.setProperty(SKIP, setting);
        String cluster = serve(start(1));
        Path later = directory.resolve("later");
        ExecutorService archiver = Executors.newSingleThreadExecutor();
        try {
            var _ = archiver.submit(() -> balsa("archive", later.toString(), "--cluster", cluster));
            await().until(() ->
                    later.resolve("generation-000000001/times").toFile().length() > 0);
        } finally {
            archiver.shutdownNow();
            assertThat(archiver.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        }
        nodes.stop(1);
        System.clearProperty(SKIP);
        Files.move(later.resolve("generation-000000001"), archive.resolve("generation-000000001"));
        Files.move(directory.resolve("backup"), first.resolve("base.backup"));

        balsa(
                        "restore",
                        archive.toString(),
                        "--to-index=" + poison,
                        "--data=" + data(5),
                        "--id=5",
                        "--address=" + CounterCluster.peer(5))
                .succeeded();

        assertThat(add(start(5), 0)).isEqualTo(3);
        assertThat(poisonsApplied).hasValue(0);
    }

    @Test
    @Tag("long")
    void belowLevel7TheRestoreRemindsOfTheSetting() {
        String setting = skipInOldCluster(6);

        assertThat(replay()).contains(REMINDER, "BALSA_SKIP_COMMAND");

        System.setProperty(SKIP, setting);
        assertThat(add(start(5), 0)).isEqualTo(7);
        assertThat(facts(nodes.get(5)).loggedSkips()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"6, must stay while any backup precedes", "7, can go: no member's log"})
    @Tag("long")
    void doctorReleasesOnlyTheSettingOfALoggedSkip(int level, String note) {
        System.setProperty(SKIP, skipInOldCluster(level));
        RaftNode node = start(1);
        String cluster = serve(node);
        assertThat(add(node, 0)).isEqualTo(7);
        assertThat(balsa("doctor", "--cluster", cluster).out()).contains("must stay until nodes [1]");
        assertThat(balsa("skip", "" + poison, "--cluster", cluster)
                        .exitedWith(1)
                        .err())
                .contains("needs library level 8");

        node.snapshots().thresholds(0, 0, /* trailingEntries= */ 0);
        node.snapshots().trigger().join();

        await().untilAsserted(() ->
                assertThat(balsa("doctor", "--cluster", cluster).out()).contains("index " + poison + " " + note));
    }

    /** After the poison command come its verdict and the command 4. */
    @ParameterizedTest(name = "to {0} entries after the command, database: {2}")
    @CsvSource({"-1, 3, false", "0, 3, false", "0, 3, true", "1, 3, true", "2, 7, false"})
    void aVerdictHoldsOnTheRestoredNodeAndANewMember(int offset, long sum, boolean database) {
        usesDatabase = database;
        failByVerdict();

        String printed = replay("--to-index", Long.toString(poison + offset));

        assertThat(add(start(5), 0)).isEqualTo(sum);
        nodes.stop(5);
        RaftNode restored = start(5);
        RaftNode joiner =
                nodes.start(builder(6).member(5, CounterCluster.peer(5)).join());
        await().ignoreExceptions()
                .untilAsserted(() -> restored.membership()
                        .addLearner(6, CounterCluster.peer(6))
                        .join());
        assertThat(add(restored, 8)).isEqualTo(sum + 8);
        joiner.awaitApplied(restored.status().lastIndex()).join();
        assertThat(joiner.read(ReadPolicy.LINEARIZABLE, () -> sums.get(6L).sum).join())
                .isEqualTo(sum + 8);
        assertThat(printed.contains("the commands at [" + poison + "] stay failed"))
                .isEqualTo(offset >= 0);
    }

    /** The first generation ends at the command, and the survivor begins after a gap. */
    @Test
    void anArchiveFindsTheVerdictInALaterGeneration() throws IOException {
        failByVerdict();
        Path archive = directory.resolve("archive");
        Path later = directory.resolve("later");
        RaftNode node = start(1);
        node.snapshots().backup(node.propose(bytes("0")).join().index(), later).join();
        nodes.stop(1);
        generation(archive, 0, directory.resolve("backup"), poison);
        generation(archive, 1, later, poison + 2);
        balsa("log", "snapshot", "import", later.toString(), "--data=" + data(2), "--id=2")
                .succeeded();

        String printed = balsa(
                        "restore",
                        archive.toString(),
                        "--replay=" + data(2),
                        "--to-index=" + poison,
                        "--data=" + data(5),
                        "--id=5",
                        "--address=" + CounterCluster.peer(5))
                .succeeded()
                .out();

        assertThat(add(start(5), 0)).isEqualTo(3);
        assertThat(poisonsApplied).hasValue(0);
        assertThat(printed)
                .contains(
                        "generation-000000000",
                        "[" + poison + "] stay failed",
                        "the later entries " + (poison + 3) + " to ");
    }

    /** Writes a generation that has this backup, and the old log up to this index. */
    private void generation(Path archive, int number, Path backup, long last) throws IOException {
        Path generation = Files.createDirectories(archive.resolve("generation-00000000" + number));
        Files.copy(backup, generation.resolve("base.backup"));
        Files.createFile(generation.resolve("times"));
        try (StoreInspection old = StoreInspection.of(data(1));
                Storage store = FileStorage.on(new NioDisk(generation.resolve("log")))) {
            store.open(
                    new NodeIdentity("shop", NodeId.of(1), 2),
                    Membership.ofVoters(List.of(Member.of(1, CounterCluster.peer(1)))));
            store.writeHardState(new HardState(2, Optional.empty()));
            old.overview(StoreInspection.Progress.NONE);
            old.runs(1, last, store::append);
            store.sync();
        }
    }

    @Test
    void logDumpShowsTheVerdictAndTheResignation() {
        failByVerdict();

        assertThat(balsa("log", "dump", "--data=" + data(1)).succeeded().out())
                .contains(
                        "verdict: [" + poison + "] threw java.lang.NumberFormatException",
                        "resignation: the leader of the terms [2] has shown nothing after " + (poison + 2));
        assertThat(balsa("log", "dump", "--json", "--data=" + data(1))
                        .succeeded()
                        .out())
                .contains(
                        "\"verdict\":{\"" + poison + "\":\"java.lang.NumberFormatException\"}",
                        "\"resignation\":{\"shownIndex\":" + (poison + 2) + ",\"terms\":[2]}");
    }

    /** Like {@link #skipInOldCluster(int)}, at level 8. */
    private void failByVerdict() {
        RaftNode node = beginAndBackUp(8);
        poison = node.status().lastIndex() + 1;
        assertThatThrownBy(() -> node.propose(bytes("poison")).join()).hasMessageContaining("at index " + poison);
        assertThat(add(node, 4)).isEqualTo(7);
        nodes.stop(1);
        isFixed = true;
    }

    /** Adds 1, takes the backup, adds 0, 0 and 2, skips a command, adds 4 and fixes the build. Returns the setting. */
    private String skipInOldCluster(int level) {
        String setting = failInOldCluster(level);
        skipInOldCluster(level, setting);
        return setting;
    }

    private RaftNode beginAndBackUp(int level) {
        beginLogAt(level);
        RaftNode first = start(1);
        first.awaitApplied(3).join(); // the membership with the store's id, which would otherwise shift later indexes
        long backedUp = first.propose(bytes("1")).join().index();
        first.snapshots().backup(backedUp, directory.resolve("backup")).join();
        List.of(0, 0, 2).forEach(number -> add(first, number));
        return first;
    }

    private String failInOldCluster(int level) {
        RaftNode first = beginAndBackUp(level);
        var _ = first.propose(bytes("poison"));
        ApplyFailure failure = await().until(() -> facts(first).applyFailure(), Optional::isPresent)
                .orElseThrow();
        poison = failure.firstIndex();
        nodes.stop(1);
        return failure.history() + ":" + poison + ":" + failure.term();
    }

    private void skipInOldCluster(int level, String setting) {
        System.setProperty(SKIP, setting);
        RaftNode second = start(1);
        second.awaitApplied(poison + (level < 7 ? 1 : 2)).join();
        assertThat(add(second, 4)).isEqualTo(7);
        nodes.stop(1);
        System.clearProperty(SKIP);
        isFixed = true;
    }

    private void beginLogAt(int level) {
        GroupState first = new GroupState(new Levels(level, 1), History.of(7), /* confirmed= */ true, new TreeMap<>());
        try (Storage store = FileStorage.on(new NioDisk(data(1)))) {
            store.open(
                    new NodeIdentity("shop", NodeId.of(1), 2),
                    Membership.ofVoters(List.of(Member.of(1, CounterCluster.peer(1)))));
            store.writeHardState(new HardState(1, Optional.empty()));
            store.append(EntryRun.of(1, 1, EntryKind.NO_OP, List.of(first.encode())));
            store.sync();
        }
    }

    private String replay(String... options) {
        List<String> arguments =
                new ArrayList<>(List.of("restore", directory.resolve("backup").toString()));
        arguments.addAll(List.of("--replay", data(1).toString(), "--data", data(5).toString()));
        arguments.addAll(List.of("--id", "5", "--address", CounterCluster.peer(5)));
        arguments.addAll(List.of(options));
        return balsa(arguments.toArray(String[]::new)).succeeded().both();
    }

    private Path data(long id) {
        return directory.resolve("data-" + id);
    }

    private RaftNode.Builder builder(long id) {
        Sum sum = usesDatabase ? databases.computeIfAbsent(id, any -> new Database()) : new Sum();
        sums.put(id, sum);
        return nodes.builder(id).storage(FileStorage.on(new NioDisk(data(id)))).stateMachine(sum);
    }

    private RaftNode start(long id) {
        RaftNode node = nodes.start(builder(id).member(id, CounterCluster.peer(id)));
        node.awaitLeader().join();
        return node;
    }

    private String serve(RaftNode... served) {
        Stream.of(served)
                .forEach(node -> endpoints.add(
                        RaftEndpoint.builder(node).listen("127.0.0.1:0").admin().start()));
        return endpoints.stream().map(endpoint -> endpoint.uri().toString()).collect(Collectors.joining(","));
    }

    private static Result balsa(String... arguments) {
        return InProcess.run(BalsaMain.commandLine(), List.of(arguments));
    }

    private static long add(RaftNode node, int number) {
        return ByteBuffer.wrap(
                        node.propose(bytes(Integer.toString(number))).join().result())
                .getLong();
    }

    private static Diagnosis facts(RaftNode node) {
        return NodeAccess.of(node).diagnosis().orElseThrow();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    /** Adds numbers. The poison command throws, or adds 1,000 in the fixed build. */
    private class Sum implements StateMachine {
        long sum;

        @Override
        public byte[] apply(Command command) {
            String text = new String(command.data(), UTF_8);
            if (isFixed && text.equals("poison")) {
                poisonsApplied.incrementAndGet();
                text = "1000";
            }
            sum += Long.parseLong(text);
            return encoded();
        }

        private byte[] encoded() {
            return ByteBuffer.allocate(Long.BYTES).putLong(sum).array();
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            byte[] captured = encoded();
            return Optional.of(out -> {
                if (snapshotsFail) {
                    throw new IOException("no snapshot today");
                }
                out.write(captured);
            });
        }

        @Override
        public Optional<StateContents> captureContents() {
            return snapshot().map(writer -> parts -> writer.writeTo(parts.apply("sum")));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = ByteBuffer.wrap(in.readAllBytes()).getLong();
        }
    }

    /** Keeps its committed sum and the library's records while its node restarts. */
    private final class Database extends Sum implements DurableStateMachine {
        private final Map<Long, byte[]> records = new TreeMap<>();
        private long committed;

        @Override
        public void open(RecordSink stored) {
            sum = committed;
            records.forEach(stored::accept);
        }

        @Override
        public void commit(RecordChanges changes) {
            if (changes.replacesAll()) {
                records.clear();
            }
            changes.removals().forEach(records::remove);
            records.putAll(changes.puts());
            committed = sum;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            super.restore(in);
            records.clear();
            committed = sum;
        }

        @Override
        public void clear() {
            records.clear();
            sum = 0;
            committed = 0;
        }

        @Override
        public void close() {}
    }
}
