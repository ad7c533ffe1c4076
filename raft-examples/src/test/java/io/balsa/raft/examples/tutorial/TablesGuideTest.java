package io.balsa.raft.examples.tutorial;

import static io.balsa.raft.ApplicationLevel.callAt;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.examples.Page;
import io.balsa.raft.examples.tutorial.Orders.Order;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.TypedClient;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide's state machines with the features that save, restore and compare a state. */
@Tag("long")
class TablesGuideTest {

    private static final String ANY_PORT = "127.0.0.1:0";
    private static final String ADDRESS = "http://127.0.0.1:7001"; // of a sole member, so it is never dialled
    private static final Order ORDER = new Order("ada", 450);

    @TempDir
    private Path folder;

    @Test
    void guideShowsOnlyCompiledCode() {
        String compiled = Page.words(Page.source("test", "tutorial/Orders.java")
                + Page.source("test", "tutorial/Savings.java")
                + Page.source("test", "tutorial/FileSizes.java")
                + Page.source("test", "tutorial/FileSizesTest.java")
                + Page.source("test", "tutorial/MigratingStock.java"));

        assertThat(Page.read("guides/tables.md").code()).isNotEmpty().allMatch(compiled::contains);
    }

    @Test
    void commandComputesInParallelOnTheTableThatItHasWritten() {
        Savings savings = new Savings(5_000);

        savings.apply(new Command(1, 1, ByteBuffer.wrap(Codec.int64().encode(2L))));

        assertThat(Stream.of("0", "4999").map(savings::read)).containsExactly(1_002_001L, 1_002_001L);
    }

    @Test
    void tutorialOpensTheSnapshotOfAnEarlierRelease() throws IOException {
        Stock stock = new Stock();

        stock.restore(new ByteArrayInputStream("{\"apples\":5,\"\\uD800\":1}".getBytes(UTF_8)));
        stock.execute(new Stock.Change("apples", -2));
        Stock restarted = copy(stock, new Stock());

        assertThat(Stream.of("apples", "\ud800", "?").map(Stock.Count::new).map(restarted::read))
                .containsExactly(3L, 1L, 0L);
    }

    @Test
    void migrationCanBeRolledBackUntilItsLevel() throws IOException {
        MigratingStock stock = copy(new MapStock(), new MigratingStock());
        callAt(1, () -> stock.execute(new Stock.Change("apples", 5)));
        assertThat(copy(stock, new MapStock()).read(new Stock.Count("apples"))).isEqualTo(5);

        callAt(2, () -> {
            stock.levelChanged(1, 2);
            return stock.execute(new Stock.Change("apples", 1));
        });
        MigratingStock restarted = copy(stock, new MigratingStock());

        assertThat(callAt(2, () -> restarted.read(new Stock.Count("apples")))).isEqualTo(6);
        assertThatThrownBy(() -> copy(stock, new MapStock())).hasMessageContaining("cannot decode the state");
    }

    @Test
    void gradualMigrationKeepsEveryCountThroughRestarts() throws IOException {
        List<String> items = IntStream.range(0, 200).mapToObj(Integer::toString).toList();
        MapStock expected = new MapStock();
        items.forEach(item -> expected.execute(new Stock.Change(item, 5)));
        GradualStock stock = copy(expected, new GradualStock());
        Random random = new Random(1);

        for (int step = 0; step < 40; step++) {
            var change = new Stock.Change(items.get(random.nextInt(items.size())), random.nextInt(-7, 8));
            GradualStock running = stock;
            assertThat(callAt(2, () -> running.execute(change))).isEqualTo(expected.execute(change));
            stock = copy(stock, new GradualStock());
            assertThat(items.stream().map(Stock.Count::new).map(stock::read))
                    .containsExactlyElementsOf(items.stream()
                            .map(Stock.Count::new)
                            .map(expected::read)
                            .toList());
        }

        assertThat(stock.rowsToMove()).isZero();
    }

    static <M extends StateMachine> M copy(StateMachine source, M target) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        source.snapshot().orElseThrow().writeTo(out);
        target.restore(new ByteArrayInputStream(out.toByteArray()));
        return target;
    }

    @Test
    void timedTablesPassTheSimulator() {
        Simulation.of(Reservations::new)
                .commands(random -> Reservations.PROTOCOL
                        .commands()
                        .encode(new Reservations.Reserve(random.nextInt(100), random.nextInt(2_000))))
                .seeds(1, 2)
                .run()
                .assertPassed();
    }

    @Test
    void hostRestoresTheRowsOfEachGroup() {
        try (RaftHost host = startHost(Orders::new)) {
            for (int group = 1; group <= 2; group++) {
                host.create(group, List.of(Member.of(1, ADDRESS))).join();
                ready(host.group(group)).propose(new Order("ada", group)).join();
                host.group(group).snapshots().trigger().join();
            }
        }

        try (RaftHost host = startHost(Orders::new)) {
            for (int group = 1; group <= 2; group++) {
                assertThat(ready(host.group(group)).read(0L).join().orders())
                        .isEqualTo(Map.of(1L, new Order("ada", group)));
            }
        }
    }

    @Test
    void concurrentScansSeeEveryOrderThatWasAcknowledged() {
        try (RaftHost host = startHost(Revenue::new)) {
            host.create(1, List.of(Member.of(1, ADDRESS))).join();
            await().until(() -> host.group(1).health().ready());
            var client = Revenue.PROTOCOL.client(host.group(1));

            var surplus = IntStream.range(0, 200)
                    .mapToObj(i -> client.propose(ORDER)
                            .thenCompose(id -> client.read("ada").thenApply(total -> total - id * ORDER.cents())))
                    .toList();

            assertThat(surplus).allSatisfy(cents -> assertThat(cents.join()).isNotNegative());
            assertThat(client.read("ada").join()).isEqualTo(200 * ORDER.cents());
        }
    }

    @Test
    void hostRefusesToShareTablesBetweenGroups() {
        Reservations shared = new Reservations();
        try (RaftHost host = startHost(() -> shared)) {
            host.create(1, List.of(Member.of(1, ADDRESS))).join();

            assertThatThrownBy(
                            () -> host.create(2, List.of(Member.of(1, ADDRESS))).join())
                    .hasStackTraceContaining("another group already uses");
        }
    }

    private RaftHost startHost(Supplier<StateMachine> machines) {
        RaftHost host = RaftHost.builder()
                .cluster("test")
                .id(1)
                .storage(SharedFileStorage.open(folder))
                .transport(HttpTransport.builder().listen(ANY_PORT).build())
                .stateMachines(group -> machines.get())
                .build();
        host.start();
        return host;
    }

    private static TypedClient<Order, Long, Long, Orders.Found> ready(RaftNode node) {
        await().until(() -> node.health().ready());
        return Orders.PROTOCOL.client(node);
    }

    @Nested
    class WithTheTrial {

        @RegisterExtension
        final RaftCluster<MigratingStock> cluster = RaftCluster.of(3, MigratingStock::new)
                .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES))
                .customize(builder -> builder.applicationLevels(1, 2));

        @Test
        void migrationThatEmptiesItsMapInPlaceLosesNoCount() {
            Stock.PROTOCOL
                    .client(cluster)
                    .propose(new Stock.Change("apples", 5))
                    .join();

            cluster.node(cluster.leader())
                    .features()
                    .activate(new Levels(Levels.LATEST_LIBRARY, 2))
                    .join();

            assertThat(Stream.of(1, 2, 3)
                            .map(id -> cluster.inspect(id, stock -> stock.read(new Stock.Count("apples")))))
                    .containsOnly(5L);
        }
    }

    @Nested
    class WithTheOperatorsTool {

        @RegisterExtension
        final RaftCluster<Orders> cluster = RaftCluster.<Orders>byId(3, id -> new Orders() {
                    @Override
                    protected Long execute(Order order) {
                        return super.execute(id == 3 && order.cents() == 0 ? ORDER : order);
                    }
                })
                .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));

        private final List<RaftEndpoint> endpoints = new ArrayList<>();

        @BeforeEach
        void serveOneOrder() {
            cluster.nodes()
                    .forEach(node -> endpoints.add(
                            RaftEndpoint.builder(node).listen(ANY_PORT).admin().start()));
            Orders.PROTOCOL.client(cluster).propose(ORDER).join();
        }

        @AfterEach
        void closeEndpoints() {
            endpoints.forEach(RaftEndpoint::close);
        }

        @Test
        void verifyNamesTheTableThatDiffers() {
            balsa("verify", "--cluster", urls()).succeeded();

            Orders.PROTOCOL.client(cluster).propose(new Order("ada", 0)).join();
            Result result = balsa("verify", "--cluster", urls());

            assertThat(result.exitCode()).isNotZero();
            assertThat(result.both()).contains("table orders");
        }

        @Test
        void backupRestoresTheRows() {
            Path file = folder.resolve("orders.backup");
            Path data = folder.resolve("restored");

            balsa("backup", file, "--cluster", urls()).succeeded();
            balsa("restore", file, "--data", data, "--id", 1, "--address", ADDRESS)
                    .succeeded();

            try (RaftNode node = RaftNode.builder()
                    .cluster("test")
                    .id(1)
                    .member(1, ADDRESS)
                    .stateMachine(new Orders())
                    .storage(FileStorage.open(data))
                    .transport(HttpTransport.builder().listen(ANY_PORT).build())
                    .build()) {
                node.start();
                assertThat(ready(node).read(0L).join().orders()).isEqualTo(Map.of(1L, ORDER));
            }
        }

        private String urls() {
            return endpoints.stream().map(endpoint -> endpoint.uri().toString()).collect(Collectors.joining(","));
        }
    }

    private static Result balsa(Object... arguments) {
        return InProcess.run(BalsaMain.commandLine(), List.of(arguments));
    }
}
