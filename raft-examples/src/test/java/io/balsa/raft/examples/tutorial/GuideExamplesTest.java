package io.balsa.raft.examples.tutorial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.examples.Page;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.typed.Codec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the opening examples of the guides that continue from the tutorial. */
@Tag("long")
class GuideExamplesTest {

    private final String address = "127.0.0.1:0";

    sealed interface Order {}

    record Place(String item, int amount, Optional<String> note) implements Order {}

    record Cancel(long id) implements Order {}

    @ParameterizedTest
    @ValueSource(strings = {"indexes", "time-and-watches", "sharding"})
    void guideShowsOnlyCompiledCode(String guide) {
        assertThat(Page.read("guides/" + guide + ".md").code()).isNotEmpty().allMatch(compiled()::contains);
    }

    @Test
    void remoteGuideStartsWithCompiledCode() {
        assertThat(compiled()).contains(Page.read("guides/remote.md").code().get(0));
    }

    /** The benchmarks, which have Protobuf, check the rest of the page. */
    @Test
    void jsonCodecIsShownWithCompiledCode() {
        assertThat(Page.read("guides/codecs.md").before("## Protobuf").code())
                .isNotEmpty()
                .allMatch(compiled()::contains);
    }

    private static String compiled() {
        return Page.words(Page.source("test", "tutorial/GuideExamplesTest.java")
                + Page.source("test", "tutorial/Reservations.java")
                + Page.source("test", "tutorial/Users.java"));
    }

    @Test
    void orderSurvivesEncoding() {
        Codec<Order> codec = JacksonCodec.of(Order.class);
        byte[] json = codec.encode(new Place("apples", 5, Optional.of("ripe")));
        Order copy = codec.decode(json);

        assertThat(copy).isEqualTo(new Place("apples", 5, Optional.of("ripe")));
        assertThat(new String(json, UTF_8))
                .isEqualTo("{\"@type\":\"Place\",\"item\":\"apples\",\"amount\":5,\"note\":\"ripe\"}");
    }

    @Test
    void hostCreatesAGroup(@TempDir Path directory) {
        List<Member> members = List.of(Member.of(1, "http://127.0.0.1:7001"));

        RaftHost host = RaftHost.builder()
                .cluster("shop")
                .id(1)
                .storage(SharedFileStorage.open(directory))
                .transport(HttpTransport.builder().listen(address).build())
                .stateMachines(group -> new Stock())
                .build();
        host.start(); // reopens the stored groups
        if (!host.groups().contains(7)) {
            host.create(7, members).join(); // on each member, with the same list
        }
        RaftNode shard = host.group(7);

        try (host) {
            var stock = Stock.PROTOCOL.client(shard);
            await().ignoreExceptions()
                    .until(() -> stock.read(new Stock.Count("apples")).join() == 0);
        }
    }

    @Nested
    class WithStock {

        @RegisterExtension
        final RaftCluster<Stock> cluster = RaftCluster.of(1, Stock::new).customize(node -> node.cluster("stock"));

        @Test
        void remoteClientAddsApples() throws InterruptedException {
            RaftNode node = cluster.node(cluster.leader());

            try (RaftEndpoint endpoint =
                            RaftEndpoint.builder(node).listen(address).admin().start();
                    RaftClient client = RaftClient.of("stock", endpoint.uri().toString())) {
                var stock = client.typed(Stock.PROTOCOL);
                stock.call(new Stock.Change("apples", 5));
                IO.println(stock.ask(new Stock.Count("apples")));
            }

            assertThat(Stock.PROTOCOL
                            .client(node)
                            .read(new Stock.Count("apples"))
                            .join())
                    .isEqualTo(5);
        }

        @Test
        void watchReportsTheCountAndItsChange() {
            var stock = Stock.PROTOCOL.client(cluster.node(cluster.leader()));
            List<Long> counts = new CopyOnWriteArrayList<>();

            CompletableFuture<Long> enough = stock.await(new Stock.Count("apples"), count -> count >= 5);
            CompletableFuture<Void> following = stock.follow(new Stock.Count("apples"), counts::add);
            await().until(() -> !counts.isEmpty());
            stock.propose(new Stock.Change("apples", 5)).join();

            await().untilAsserted(() -> assertThat(counts).containsExactly(0L, 5L));
            assertThat(enough.join()).isEqualTo(5);
            assertThat(following.cancel(false)).isTrue();
        }
    }

    @Nested
    class WithReservations {

        @RegisterExtension
        final RaftCluster<Reservations> cluster = RaftCluster.of(1, Reservations::new);

        @Test
        void onlyTheShortReservationExpires() {
            var seats = Reservations.PROTOCOL.client(cluster);

            seats.propose(new Reservations.Reserve(1, 3_600_000)).join();
            seats.propose(new Reservations.Reserve(2, 50)).join();

            await().until(() -> !seats.read(2).join());
            assertThat(seats.read(1).join()).isTrue();
        }
    }
}
