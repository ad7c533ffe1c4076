package io.balsa.raft.examples.tutorial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide's migration on three processes, while clients write. */
@Tag("soak")
@Timeout(600)
class TableMigrationDrillTest {

    private static final int WRITERS = 8;
    private static final int ITEMS = 2_000;
    private static final int SNAPSHOT_ENTRIES = 200;

    private enum Build {
        MAP,
        MIGRATING
    }

    /** One node. Its arguments are its build, its id, its client port and the three peer ports. */
    static final class Server {
        public static void main(String[] args) {
            boolean migrates = Build.valueOf(args[0]) == Build.MIGRATING;
            int id = Integer.parseInt(args[1]);
            RaftNode.Builder builder = RaftNode.builder()
                    .cluster("stock")
                    .id(id)
                    .stateMachine(migrates ? new MigratingStock() : new MapStock())
                    .applicationLevels(1, migrates ? 2 : 1)
                    .storage(FileStorage.open(Path.of("data-" + id)))
                    .transport(HttpTransport.builder()
                            .listen("127.0.0.1:" + args[2 + id])
                            .build());
            for (int member = 1; member <= 3; member++) {
                builder.member(member, "http://127.0.0.1:" + args[2 + member]);
            }
            try (RaftNode node = builder.build()) {
                node.start();
                node.snapshots().thresholds(SNAPSHOT_ENTRIES, 1 << 20, SNAPSHOT_ENTRIES / 4);
                try (RaftEndpoint endpoint = RaftEndpoint.builder(node)
                        .listen("127.0.0.1:" + args[2])
                        .admin()
                        .start()) {
                    await().forever().until(() -> node.health().ready());
                    System.out.println("Ready at " + endpoint.uri());
                    node.terminated().join();
                }
            }
        }
    }

    @TempDir
    private Path folder;

    private final List<String> ports;
    private final List<String> urls;
    private final Map<Integer, ChildProcess> servers = new TreeMap<>();
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final AtomicLong writes = new AtomicLong();
    private final ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    private final List<CompletableFuture<Void>> writers = new ArrayList<>();
    private volatile boolean stopped;

    TableMigrationDrillTest() throws IOException {
        ports = Examples.freePorts(6);
        urls = ports.subList(3, 6).stream()
                .map(port -> "http://127.0.0.1:" + port)
                .toList();
    }

    @AfterEach
    void stopAll() {
        stopped = true;
        threads.shutdownNow();
        servers.values().forEach(ChildProcess::close);
    }

    @Test
    void migrationLosesNoWriteThroughARollbackAndKills() throws IOException {
        start(Build.MAP, 1, 2, 3);
        try (RaftClient client = RaftClient.builder()
                .cluster("stock")
                .seeds(urls.toArray(String[]::new))
                .timeout(Duration.ofMinutes(2))
                .build()) {
            var stock = client.typed(Stock.PROTOCOL);
            IntStream.range(0, WRITERS)
                    .forEach(seed ->
                            writers.add(CompletableFuture.runAsync(() -> write(stock, new Random(seed)), threads)));

            deploy(Build.MIGRATING, 1, 2, 3);
            deploy(Build.MAP, 1);
            assertThat(balsa("verify", "--json")).doesNotContain("table counts");
            deploy(Build.MIGRATING, 1);
            balsa("upgrade", "--application", "2");
            servers.values().forEach(ChildProcess::kill);
            start(Build.MIGRATING, 1, 2, 3);
            deploy(Build.MIGRATING, 2);

            assertThat(balsa("verify", "--json")).contains("table counts");
            stopped = true;
            writers.forEach(CompletableFuture::join);
            acknowledged.forEach((item, count) -> assertThat(
                            stock.read(new Stock.Count(item)).join())
                    .as(item)
                    .isEqualTo(count));
            System.out.println(writes + " writes to " + acknowledged.size() + " items, each applied once");
        }
    }

    private void write(TypedClient<Stock.Change, Boolean, Stock.Count, Long> stock, Random random) {
        while (!stopped) {
            String item = "item-" + random.nextInt(ITEMS);
            stock.propose(new Stock.Change(item, 1)).join();
            acknowledged.merge(item, 1L, Long::sum);
            writes.incrementAndGet();
        }
    }

    /** Each node has a snapshot of its old build, and stays down until the others have taken newer ones. */
    private void deploy(Build build, int... ids) throws IOException {
        for (int id : ids) {
            awaitSnapshots();
            Objects.requireNonNull(servers.get(id)).kill();
            awaitSnapshots();
            start(build, id);
        }
    }

    private void awaitSnapshots() {
        long enough = writes.get() + 3 * SNAPSHOT_ENTRIES;
        await().atMost(Duration.ofMinutes(2)).until(() -> {
            writers.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            return writes.get() >= enough;
        });
    }

    private void start(Build build, int... ids) throws IOException {
        for (int id : ids) {
            List<String> arguments = new ArrayList<>(List.of(build.name(), Integer.toString(id), ports.get(2 + id)));
            arguments.addAll(ports.subList(0, 3));
            servers.put(id, Examples.start(folder, Server.class.getName(), arguments.toArray(String[]::new)));
        }
        servers.values().forEach(server -> server.awaitLines(1, "Ready"));
    }

    private String balsa(String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of("--cluster", String.join(",", urls)));
        return InProcess.run(BalsaMain.commandLine(), arguments).succeeded().out();
    }
}
