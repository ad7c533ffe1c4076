package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.Catalog.Build;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@DisplayName("IndexDrillTest: Indexes on three processes")
@Tag("soak")
@Timeout(600)
class IndexDrillTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final Map<Integer, ChildProcess> processes = new HashMap<>();
    private final AtomicBoolean isLoaded = new AtomicBoolean(true);
    private List<String> addresses; // three for clients, then three for peers
    private RaftClient connection;
    private TypedClient<String, String, String, String> client;

    /** A node's process, which ends with its input. The arguments are its id, its build, its directory and the six addresses. */
    static final class Server {
        private Server() {}

        public static void main(String[] args) throws IOException {
            int id = Integer.parseInt(args[0]);
            RaftNode.Builder builder = RaftNode.builder()
                    .cluster("shop")
                    .id(id)
                    .stateMachine(new Catalog(Build.valueOf(args[1])))
                    .storage(FileStorage.open(Path.of(args[2])))
                    .transport(HttpTransport.builder().listen(args[5 + id]).build());
            for (int member = 1; member <= 3; member++) {
                builder.member(member, "http://" + args[5 + member]);
            }
            try (RaftNode node = builder.build()) {
                node.start();
                try (RaftEndpoint endpoint =
                        RaftEndpoint.builder(node).listen(args[2 + id]).admin().start()) {
                    System.out.println("serving " + endpoint.uri());
                    var _ = System.in.readAllBytes();
                }
            }
        }
    }

    @BeforeEach
    void connect() throws IOException {
        addresses = Ports.free(6).stream().map(port -> "127.0.0.1:" + port).toList();
        connection = RaftClient.builder()
                .cluster("shop")
                .seeds(servers())
                .timeout(PATIENCE)
                .build();
        client = connection.typed(Catalog.PROTOCOL);
    }

    @AfterEach
    void close() {
        isLoaded.set(false);
        connection.close();
        processes.values().forEach(ChildProcess::close);
    }

    @Test
    @DisplayName("an index is added and rolled back under load, and doctor stops a faulty one at its first node")
    void deployments() throws IOException {
        startAll(Build.NO_INDEX);
        client.propose("fill 0 2000").join();
        balsa("snapshot").succeeded();
        client.propose("put -1 free").join();
        AtomicLong rows = new AtomicLong(2000);
        CompletableFuture<Void> load = CompletableFuture.runAsync(
                () -> {
                    while (isLoaded.get()) {
                        long id = rows.get();
                        client.propose("fill " + id + " " + (id + 1)).join();
                        rows.incrementAndGet();
                    }
                },
                task -> new Thread(task, "load").start());

        replace(1, Build.THROWING);
        await().atMost(PATIENCE).until(() -> {
            Result doctor = balsa("doctor --wait 1s");
            assertThat(doctor.exitCode()).as(doctor.out()).isNotZero();
            return doctor.out()
                    .startsWith("UNREADABLE_INDEX: node 1: index by-price of table prices has no key for row -1");
        });
        deploy(1, Build.NO_INDEX);

        for (Build build : List.of(Build.INDEXED, Build.NO_INDEX)) {
            long before = rows.get();
            for (int id = 1; id <= 3; id++) {
                deploy(id, build);
                balsa("verify").succeeded();
            }
            assertThat(rows.get()).isGreaterThan(before);
            if (build == Build.INDEXED) {
                long stored = rows.get();
                assertInOrderOfPrice(readAll(page -> {}), stored);
            }
        }
        isLoaded.set(false);
        load.join();
    }

    @Test
    @DisplayName("paging through a million rows returns each unchanged row once, although the leader is killed")
    void paging() throws IOException {
        long rows = 1_000_000;
        startAll(Build.INDEXED);
        for (long id = 0; id < rows; id += 10_000) {
            client.propose("fill " + id + " " + (id + 10_000)).join();
        }
        balsa("doctor --wait 2m").succeeded();

        List<Long> ids = readAll(page -> {
            // Other rows come, move and go on both sides of the cursor.
            client.propose("put " + (rows + page % 7) + " " + Catalog.priceOf(page))
                    .join();
            client.propose("remove " + (rows + page % 11)).join();
            if (page == rows / Catalog.PAGE_ROWS / 2) {
                process(leader()).kill();
            }
        });

        assertInOrderOfPrice(ids, rows);
        assertThat(processes.values()).filteredOn(ChildProcess::isAlive).hasSize(2);
    }

    private List<Long> readAll(IntConsumer afterPage) {
        List<Long> ids = new ArrayList<>();
        List<String> words = List.of("", "true");
        for (int page = 0; words.get(1).equals("true"); page++) {
            words = List.of(client.read(words.get(0)).join().split(" ", -1));
            words.stream().skip(2).map(Long::valueOf).forEach(ids::add);
            afterPage.accept(page);
        }
        return ids;
    }

    /** Checks the rows below this id, which have not changed. */
    private static void assertInOrderOfPrice(List<Long> ids, long end) {
        long[] expected = LongStream.range(0, end)
                .boxed()
                .sorted(Comparator.comparingLong(Catalog::priceOf))
                .mapToLong(id -> id)
                .toArray();
        assertThat(ids.stream().mapToLong(id -> id).filter(id -> id < end).toArray())
                .isEqualTo(expected);
    }

    private int leader() {
        for (JsonNode health : new JsonMapper()
                .readTree(balsa("doctor --json --wait 2m").succeeded().out())
                .path("servers")) {
            if (health.path("role").asString().equals("leader")) {
                return health.path("id").asInt();
            }
        }
        throw new AssertionError("no server leads");
    }

    private void startAll(Build build) throws IOException {
        for (int id = 1; id <= 3; id++) {
            start(id, build);
        }
        balsa("doctor --wait 2m").succeeded();
    }

    private void deploy(int id, Build build) throws IOException {
        replace(id, build);
        balsa("doctor --wait 2m").succeeded();
    }

    private void replace(int id, Build build) throws IOException {
        balsa("doctor --may-stop " + id + " --wait 2m").succeeded();
        try (ChildProcess old = process(id)) {
            old.closeInput();
            old.result(PATIENCE).succeeded();
        }
        start(id, build);
    }

    private void start(int id, Build build) throws IOException {
        String data = directory.resolve("data-" + id).toString();
        processes.put(
                id,
                Launcher.java("-Xmx768m")
                        .mainClass(Server.class, Integer.toString(id), build.name(), data)
                        .with(addresses)
                        .start(directory, "node-" + id));
    }

    private ChildProcess process(int id) {
        return Objects.requireNonNull(processes.get(id));
    }

    private List<String> servers() {
        return addresses.stream().limit(3).map(address -> "http://" + address).toList();
    }

    private Result balsa(String command) {
        String line = command + " --cluster " + String.join(",", servers());
        return InProcess.run(BalsaMain.commandLine(), List.of(line.split(" ", -1)));
    }
}
