package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.io.ForwardingDisk;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes 2 and 3 are full replicas. The witness is node 1, so that a command which takes the first node takes the witness. */
@DisplayName("WitnessToolsTest: The commands, in a group with a witness")
@Timeout(180)
@Tag("long")
class WitnessToolsTest {

    private static final RaftConfig CONFIG = RaftConfig.builder()
            .electionTimeout(Timeouts.ABOVE_PAUSES)
            .heartbeatInterval(Duration.ofMillis(50))
            .snapshots(SnapshotConfig.builder().trailingEntries(0).build())
            .build();

    private final Nodes nodes = new Nodes("shop");
    private final Map<Long, RaftEndpoint> endpoints = new TreeMap<>();
    private final AtomicLong freeBytes = new AtomicLong(Long.MAX_VALUE);

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        endpoints.values().forEach(RaftEndpoint::close);
        nodes.close();
    }

    @Test
    @DisplayName("name the witness, find nothing wrong, and skip it in verify, also while it is down")
    void inspect() {
        startAll();

        assertThat(online("status").out().lines().filter(line -> line.endsWith("  witness")))
                .singleElement()
                .asString()
                .startsWith(url(1));
        assertThat(online("members").out()).containsOnlyOnce("witness").containsPattern("(?m)^ +1 .*  witness$");
        assertThat(online("members", "--json").out()).containsOnlyOnce("\"witness\":true,\"standing\"");
        assertThat(online("doctor", "--may-stop", 2).out()).startsWith("SAFE_TO_STOP");
        assertThat(online("verify").succeeded().out()).contains("EQUAL", "node 1  witness      skipped");
        stop(1);
        assertThat(online("verify").succeeded().out()).contains("node 1  witness      skipped");
    }

    @Test
    @DisplayName("export from a full replica, raise the levels and transfer, when only the witness is named")
    void administer() {
        startAll();

        for (Result export : List.of(
                online("backup", directory.resolve("a")),
                online("backup", directory.resolve("b"), "--local"),
                online("snapshot", "--export", directory.resolve("c"), "--json"),
                online("snapshot", "--export", directory.resolve("d"), "--json", "--local"))) {
            assertThat(export.succeeded().out()).containsAnyOf(url(2), url(3));
        }
        online("backup", directory.resolve("e"), "--all-groups").succeeded();
        online("backup", directory.resolve("f"), "--all-groups", "--local").succeeded();
        assertThat(online("upgrade", "--application", 2).succeeded().out()).contains("application level 2");
        assertThat(online("features").succeeded().out())
                .containsPattern("node 1 supports .* application levels 1 and above")
                .containsPattern("node 2 supports .* application levels 1 to 2");
        assertThat(online("transfer", 1).exitedWith(ExitCode.FAILED).err()).contains("witness");
        assertThat(online("transfer").succeeded().out()).containsPattern("node [23] leads");
    }

    @Test
    @DisplayName("bootstrap through a full replica")
    void bootstrap() {
        witness(1, builder -> members(builder).explicitBootstrap());
        replica(2, builder -> members(builder).explicitBootstrap());
        replica(3, builder -> members(builder).explicitBootstrap());

        await().untilAsserted(() -> assertThat(online("doctor", "--json").out()).contains(url(2), url(3)));

        assertThat(online("bootstrap").both()).startsWith("bootstrapped the cluster");
    }

    @Test
    @DisplayName("let a remote client that knows only the witness write, read and watch")
    void remoteClient() {
        startAll();

        try (RaftClient client = RaftClient.of("shop", url(1))) {
            assertThat(client.group(0).read(ReadPolicy.LOCAL, 1, new byte[0]).join())
                    .asString(UTF_8)
                    .isIn("0", "1");
            assertThat(client.group(0).propose(new byte[1]).join().result())
                    .asString(UTF_8)
                    .isEqualTo("2");
        }
        try (RaftClient client = RaftClient.of("shop", url(1))) {
            var changed = client.group(0).awaitChange(new byte[0], "x".getBytes(UTF_8), Duration.ofSeconds(20));
            assertThat(changed.join()).asString(UTF_8).isIn("1", "2");
        }
    }

    @Test
    @DisplayName("name the witness's store offline, and take no state from it")
    void offline() {
        startAll();
        online("snapshot").succeeded();
        stop(1);
        Path data = data(1);

        assertThat(run("log", "info", "--data", data).succeeded().out()).contains("node:       1, a witness");
        assertThat(run("log", "info", "--data", data, "--json").out()).contains("\"witness\":true");
        assertThat(run("log", "verify", "--data", data).succeeded().out()).startsWith("sound");
        assertThat(List.of(
                        run("log", "snapshot", "export", directory.resolve("file"), "--data", data),
                        run("log", "snapshot", "tables", "--data", data),
                        run("log", "snapshot", "rows", "--table", "stock", "--data", data),
                        run(
                                "force-membership",
                                "--data",
                                data,
                                "--id",
                                1,
                                "--address",
                                CounterCluster.peer(1),
                                "--yes")))
                .allSatisfy(
                        result -> assertThat(result.exitedWith(ExitCode.FAILED).err())
                                .contains("belongs to a witness, which has no state"));
        assertThat(directory.resolve("file")).doesNotExist();
    }

    @Test
    @DisplayName("diagnose a log that is held back, then a nearly full witness, then a single full voter")
    void absentReplica() {
        startAll();
        long absent = 5 - nodes.leader().identity().node().value();

        stop(absent);
        increment();
        awaitDoctor("SERVER_DOWN", "node 1: WITNESS: this witness must keep");
        freeBytes.set(100 << 20);
        awaitDoctor("DISK_FULL", "'demote' it, which releases the witness's log");
        online("demote", absent).succeeded();
        online("remove", absent).succeeded();
        freeBytes.set(Long.MAX_VALUE);

        awaitDoctor("WITNESS", "only one voter has the state", "docs/operating/witness.md");
        online("doctor").exitedWith(35);
        online("doctor", "--wait", "10s").succeeded();
    }

    @Test
    @DisplayName("diagnose a second witness")
    void secondWitness() throws IOException {
        startAll();
        long emptied = 5 - nodes.leader().identity().node().value();

        stop(emptied);
        Files.move(data(emptied), directory.resolve("lost"));
        witness(emptied, WitnessToolsTest::members);

        awaitDoctor("UNHEALTHY", "node " + emptied + " gets no vote", "a group has at most one witness");
    }

    @Test
    @DisplayName("diagnose a replica that the leading witness cannot bring up to date")
    void replicaFromAnOldImage() throws IOException {
        startAll();
        long leader = nodes.leader().identity().node().value();
        long other = 5 - leader;
        stop(other);
        Path image = Files.createDirectory(directory.resolve("image"));
        for (Path file : Directories.filesBelow(data(other))) {
            Files.copy(file, image.resolve(file.getFileName()));
        }
        replica(other, WitnessToolsTest::members);
        increment();
        long imaged = nodes.leader().status().commitIndex();
        URI witness = endpoints.get(1L).uri();
        AdminClient admin = AdminClient.builder().servers(List.of(witness)).build();
        await().until(() -> {
            increment();
            online("snapshot");
            return admin.health(witness).path("firstLogIndex").asLong() > imaged;
        });

        stop(other);
        stop(leader);
        Files.move(data(other), directory.resolve("lost"));
        Files.move(image, data(other));
        replica(other, WitnessToolsTest::members);

        awaitDoctor("NO_QUORUM", "node " + other + " needs a snapshot, which this witness cannot send");
    }

    @Test
    @DisplayName("know the witness from the membership when the quorum is lost")
    void lostQuorum() {
        startAll();

        stop(1);
        stop(3);

        awaitDoctor(
                "NO_QUORUM", "Node 1 is a witness", "node 2 has the longest log", "start the witness beside node 2");
    }

    private void startAll() {
        witness(1, WitnessToolsTest::members);
        replica(2, WitnessToolsTest::members);
        replica(3, WitnessToolsTest::members);
        await().until(() -> nodes.leader().identity().node().value() != 1);
        increment();
        awaitDoctor("HEALTHY", "all 3");
    }

    private void increment() {
        nodes.leader().propose(new byte[1]).join();
    }

    private void awaitDoctor(String finding, String... parts) {
        await().untilAsserted(() ->
                assertThat(online("doctor").out()).startsWith(finding + ": ").contains(parts));
    }

    private static RaftNode.Builder members(RaftNode.Builder builder) {
        List.of(1L, 2L, 3L).forEach(id -> builder.member(id, CounterCluster.peer(id)));
        return builder;
    }

    private void witness(long id, UnaryOperator<RaftNode.Builder> more) {
        FileStorage storage = FileStorage.on(new ForwardingDisk(new NioDisk(data(id))) {
            @Override
            public long usableBytes() {
                return freeBytes.get();
            }
        });
        RaftNode node = nodes.start(more.apply(builder(id).witness().storage(storage)));
        endpoints.put(id, RaftEndpoint.builder(node).admin().start());
    }

    private void replica(long id, UnaryOperator<RaftNode.Builder> more) {
        Counter counter = new Counter();
        RaftNode node = nodes.start(more.apply(builder(id)
                .stateMachine(new Verifiable(counter))
                .applicationLevels(1, 2)
                .storage(FileStorage.open(data(id)))));
        endpoints.put(
                id,
                RaftEndpoint.builder(node)
                        .queries((group, query) -> counter.count.toString().getBytes(UTF_8))
                        .admin()
                        .start());
    }

    private RaftNode.Builder builder(long id) {
        return RaftNode.builder().cluster("shop").id(id).config(CONFIG).transport(nodes.network.transport());
    }

    private void stop(long id) {
        endpoints.remove(id).close();
        nodes.stop(id);
    }

    private Path data(long id) {
        return directory.resolve("data-" + id);
    }

    private String url(long id) {
        return endpoints.get(id).uri().toString();
    }

    /** Names only the running node with the lowest id. */
    private Result online(Object... arguments) {
        List<Object> line = new ArrayList<>(List.of(arguments));
        line.addAll(List.of("--cluster", url(endpoints.keySet().iterator().next())));
        return run(line.toArray());
    }

    private static Result run(Object... arguments) {
        return InProcess.run(BalsaMain.commandLine(), List.of(arguments));
    }

    /** A counter that {@code verify} can compare. */
    private record Verifiable(Counter counter) implements StateMachine {

        @Override
        public byte[] apply(Command command) {
            return counter.apply(command);
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            return counter.snapshot();
        }

        @Override
        public void restore(InputStream in) throws IOException {
            counter.restore(in);
        }

        @Override
        public Optional<StateContents> captureContents() {
            return snapshot().map(writer -> parts -> writer.writeTo(parts.apply("count")));
        }
    }
}
