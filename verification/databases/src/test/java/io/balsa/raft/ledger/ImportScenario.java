package io.balsa.raft.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.imports.DatabaseImport;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Runs the procedure of {@code docs/guides/databases.md} on the database in {@code source}, with all three nodes in this process.
 */
final class ImportScenario implements AutoCloseable {

    static final int CRASHED = 9;

    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private record Server(RaftNode node, StateMachine machine, RaftEndpoint endpoint) {}

    private final ImportedLedger ledger;
    private final Path directory;
    private final Nodes nodes = new Nodes("ledger");
    private final Map<Integer, String> addresses = new TreeMap<>();
    private final Map<Integer, Server> servers = new TreeMap<>();

    ImportScenario(ImportedLedger ledger, Path directory) throws IOException {
        this.ledger = ledger;
        this.directory = directory;
        for (int id = 1; id <= 3; id++) {
            addresses.put(id, "127.0.0.1:" + Ports.free(1).get(0));
        }
    }

    /** Arguments: the ledger, the directory, and its number of entries or {@code crash}. */
    public static void main(String[] args) throws Exception {
        try (ImportScenario scenario = new ImportScenario(ImportedLedger.valueOf(args[0]), Path.of(args[1]))) {
            if (args[2].equals("crash")) {
                scenario.crashWhileWriting();
            } else {
                scenario.run(Integer.parseInt(args[2]));
            }
        }
    }

    private void crashWhileWriting() throws IOException {
        ledger.importOf(directory.resolve("source"))
                .progress((stage, percent) -> {
                    if (stage == DatabaseImport.Stage.WRITING && percent > 55) {
                        Runtime.getRuntime().halt(CRASHED);
                    }
                })
                .writeBackup("ledger", directory.resolve("backup"));
    }

    void run(int entries) throws Exception {
        Path backup = directory.resolve("backup");
        ledger.importOf(directory.resolve("source")).writeBackup("ledger", backup);
        balsa(
                0,
                "restore",
                backup.toString(),
                "--data",
                directory.resolve("raft-1").toString(),
                "--id",
                "1",
                "--address",
                url(1));

        RaftNode first = start(1);
        first.awaitLeader().join();
        assertThat(first.propose("ann bob 30".getBytes(UTF_8)).join().result())
                .asString(UTF_8)
                .isEqualTo("ok");
        for (int id = 2; id <= 3; id++) {
            start(id);
            first.membership().addVoter(id, url(id)).join();
        }
        for (Server server : servers.values()) {
            assertThat(server.node()
                            .read(ReadPolicy.LINEARIZABLE, () -> ledger.balances(server.machine()))
                            .join())
                    .isEqualTo(Map.of("ann", 70L, "bob", 30L));
            assertThat(ledger.entries(server.machine())).isEqualTo(entries + 1L);
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(server.node().health().problems()).isEmpty());
        }
        assertThat(verify(0)).startsWith("EQUAL");

        stop(3);
        ledger.forgeOneEntry(directory.resolve("database-3"));
        start(3).awaitLeader().join();
        assertThat(verify(17)).contains("node 1  agrees", "node 2  agrees", "node 3  differs");
    }

    private RaftNode start(int id) {
        StateMachine machine = ledger.stateMachine(directory.resolve("database-" + id));
        RaftNode.Builder builder = nodes.builder(id)
                .member(1, url(1))
                .storage(FileStorage.open(directory.resolve("raft-" + id)))
                .transport(HttpTransport.builder().listen(addresses.get(id)).build())
                .stateMachine(machine);
        RaftNode node = nodes.start(id == 1 ? builder : builder.join());
        servers.put(
                id, new Server(node, machine, RaftEndpoint.builder(node).admin().start()));
        return node;
    }

    private String url(int id) {
        return "http://" + addresses.get(id);
    }

    private String verify(int exitCode) {
        String cluster = servers.values().stream()
                .map(server -> server.endpoint().uri().toString())
                .collect(Collectors.joining(","));
        return balsa(exitCode, "verify", "--cluster", cluster);
    }

    private static String balsa(int exitCode, String... arguments) {
        return InProcess.run(BalsaMain.commandLine(), List.of(arguments))
                .exitedWith(exitCode)
                .both();
    }

    private void stop(int id) {
        servers.remove(id).endpoint().close();
        nodes.stop(id);
    }

    @Override
    public void close() {
        servers.values().forEach(server -> server.endpoint().close());
        nodes.close();
    }
}
