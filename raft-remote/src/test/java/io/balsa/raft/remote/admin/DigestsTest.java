package io.balsa.raft.remote.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.Command;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateContents;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.remote.routing.Router;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

@Timeout(60)
class DigestsTest {

    private static final Duration LONG_LEASE = Duration.ofMinutes(1);
    private static final String SHA_256_OF_ABC = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
    private static final StateContents ENDLESS = parts -> {
        OutputStream out = parts.apply("all");
        while (true) {
            out.write(0);
        }
    };

    @AutoClose
    private final Nodes nodes = new Nodes("shop");

    private final AtomicInteger closedViews = new AtomicInteger();
    private volatile StateContents contents = parts -> parts.apply("all").write("abc".getBytes(UTF_8));
    private RaftNode node;
    private HttpServer http;
    private URI server;
    private AdminClient client;

    @AfterEach
    void stop() {
        if (node != null) {
            http.stop(0);
        }
    }

    @Test
    void aResultIsNeverReused() throws IOException {
        start(LONG_LEASE);

        JsonNode first = finish("job");
        contents = parts -> parts.apply("all").write("abd".getBytes(UTF_8));
        JsonNode second = finish("job");

        assertThat(first.at("/parts/all").asString()).isEqualTo(SHA_256_OF_ABC);
        assertThat(second.at("/parts/all").asString()).hasSize(64).isNotEqualTo(SHA_256_OF_ABC);
        assertThat(closedViews).hasValue(2);
    }

    @Test
    @Tag("long")
    void aJobThatIsNotPolledReleasesItsViewOrItsRead() throws IOException {
        start(Timeouts.ABOVE_PAUSES);
        contents = ENDLESS;

        client.digest(server, "hashing", 0);
        client.digest(server, "waiting", 99);

        await().until(() -> closedViews.get() == 1 && node.metrics().queues().reads() == 0);
    }

    @Test
    void aJobEndsWhenItsNodeStops() throws IOException {
        start(LONG_LEASE);
        contents = ENDLESS;
        await().until(() -> state(client.digest(server, "job", 0)).equals("hashing"));

        node.close();

        assertThat(finish("job").path("error").asString()).isEqualTo("the node stopped");
        assertThat(closedViews).hasValue(1);
    }

    @Test
    void jobsAreBoundedAndCancellingFreesOne() throws IOException {
        start(LONG_LEASE);
        for (int i = 0; i < Digests.MAX_JOBS; i++) {
            assertThat(state(client.digest(server, "job-" + i, 99))).isEqualTo("waiting");
        }

        assertThatThrownBy(() -> client.digest(server, "extra", 0)).hasMessageContainingAll("503", "try again later");
        client.cancelDigest(server, "job-0");

        assertThat(state(finish("extra"))).isEqualTo("done");
    }

    @Test
    void badRequestsAreRefused() throws IOException {
        start(LONG_LEASE);

        assertThatThrownBy(() -> client.digest(server, "a&b", 0)).hasMessageContainingAll("400", "job");
        assertThatThrownBy(() -> client.digest(server, "job", -1)).hasMessageContainingAll("400", "index");
    }

    @Test
    void partsBeyondTheLimitShareADigestThatCoversTheirNames() throws IOException {
        Map<String, String> first = new ContentsHash(() -> false).digest(manyParts("last"));
        Map<String, String> second = new ContentsHash(() -> false).digest(manyParts("other"));

        assertThat(first).hasSize(ContentsHash.MAX_PARTS + 1);
        assertThat(first.keySet().stream().filter(name -> !first.get(name).equals(second.get(name))))
                .containsExactly(ContentsHash.OTHER_PARTS);
    }

    private static StateContents manyParts(String last) {
        return parts -> {
            for (int i = 0; i < ContentsHash.MAX_PARTS; i++) {
                parts.apply("part " + i).write(i);
            }
            parts.apply(last).write(0);
        };
    }

    private JsonNode finish(String job) {
        return await().until(
                        () -> client.digest(server, job, 0),
                        report -> !Set.of("waiting", "hashing").contains(state(report)));
    }

    private static String state(JsonNode report) {
        return report.path("state").asString();
    }

    /** The node has no quorum, so it stays at index 0. */
    private void start(Duration lease) throws IOException {
        node = nodes.start(nodes.builder(1, 3).stateMachine(new Machine()));
        Digests digests = new Digests(lease);
        List<Route> routes = Stream.of("POST", "DELETE")
                .map(method -> new Route(
                        method, "/admin/digest", Set.of(Right.ADMIN), 100, request -> digests.serve(node, request)))
                .toList();
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/", new Router(routes, AccessControl.builder().build(), Limits.defaults()));
        http.start();
        server = URI.create("http://127.0.0.1:" + http.getAddress().getPort());
        client = AdminClient.builder().servers(List.of(server)).build();
    }

    private final class Machine implements StateMachine {

        @Override
        public byte[] apply(Command command) {
            return new byte[0];
        }

        @Override
        public Optional<StateContents> captureContents() {
            return Optional.of(new StateContents() {
                @Override
                public void writeTo(Function<String, OutputStream> parts) throws IOException {
                    contents.writeTo(parts);
                }

                @Override
                public void close() {
                    closedViews.incrementAndGet();
                }
            });
        }
    }
}
