package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Node 1 is mounted in an application's server, which also serves a page. Node 2 has its own server. */
@DisplayName("MountedTest: A transport that is mounted in another server")
@Timeout(60)
class MountedTest {

    private static final NodeIdentity SELF = new NodeIdentity("test", NodeId.of(1), 1);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Recorder recorder = new Recorder();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        threads.shutdownNow();
    }

    @Test
    @DisplayName("exchanges frames with its peers, and leaves the server's other paths alone")
    void sharesAServer() throws Exception {
        HttpServer server = HttpServer.create(loopback(), 0);
        server.setExecutor(threads);
        HttpTransport mounted = Server.builder().mounted().build();
        try (Server two = Server.start(2)) {
            serve(server, mounted);
            assertThat(status(server, HttpTransport.PATH + "hello")).isEqualTo(503);
            mounted.start(SELF, recorder);

            connect(mounted, server, two);

            awaitBothWays(mounted, two);
            assertThat(status(server, "/page")).isEqualTo(200);
            assertThat(status(server, HttpTransport.PATH + "other")).isEqualTo(404);
            assertThat(status(server, "//x" + HttpTransport.PATH + "hello")).isEqualTo(404);
            assertThatThrownBy(mounted::port).isInstanceOf(IllegalStateException.class);

            mounted.close();

            await().until(() -> two.recorder.unreachable().contains(NodeId.of(1)));
            assertThat(status(server, "/page")).isEqualTo(200);
            assertThat(status(server, HttpTransport.PATH + "hello")).isEqualTo(503);
        } finally {
            mounted.close();
            server.stop(0);
        }
    }

    @Test
    @DisplayName("carries every lane with only two threads for its peer")
    @Tag("long")
    void fitsASmallPool() throws Exception {
        HttpServer server = HttpServer.create(loopback(), 0);
        ExecutorService pool = Executors.newFixedThreadPool(2);
        server.setExecutor(pool);
        try (HttpTransport mounted = Server.builder().mounted().build();
                Server two = Server.start(2)) {
            serve(server, mounted);
            mounted.start(SELF, recorder);
            connect(mounted, server, two);

            awaitBothWays(mounted, two);
        } finally {
            server.stop(0);
            pool.shutdownNow();
        }
    }

    @Test
    @DisplayName("configures the server's TLS")
    @Tag("long")
    void sharesASecuredServer() throws Exception {
        Path secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(2));
        HttpsServer server = HttpsServer.create(loopback(), 0);
        server.setExecutor(threads);
        try (HttpTransport mounted =
                        Server.builder().mounted().tls(Tls.sharedSecret(secret)).build();
                Server two = Server.start(2, settings -> settings.tls(Tls.sharedSecret(secret)))) {
            server.setHttpsConfigurator(mounted.httpsConfigurator());
            serve(server, mounted);
            mounted.start(SELF, recorder);

            connect(mounted, server, two);

            awaitBothWays(mounted, two);
        } finally {
            server.stop(0);
        }
    }

    @Test
    @DisplayName("rejects peers if it has TLS but the server does not")
    @Tag("long")
    void rejectsPeersWithoutTls() throws Exception {
        Path secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(2));
        assertRefused(
                Server.builder().mounted().tls(Tls.sharedSecret(secret)).build(),
                threads,
                "the peer rejected this node: the client connected without TLS");
    }

    @Test
    @DisplayName("rejects peers if the server has no executor, because one stream would block it")
    void needsAnExecutor() throws Exception {
        assertRefused(
                Server.builder().mounted().build(),
                null,
                "the peer rejected this node: the host HTTP server has no executor; set one");
    }

    @Test
    @DisplayName("cannot also have a listen address")
    void hasNoAddress() {
        assertThatThrownBy(
                        () -> Server.builder().mounted().listen("127.0.0.1:0").build())
                .isInstanceOf(IllegalStateException.class);
    }

    private void assertRefused(
            HttpTransport transport, @org.jspecify.annotations.Nullable ExecutorService executor, String reason)
            throws IOException {
        HttpServer server = HttpServer.create(loopback(), 0);
        server.setExecutor(executor);
        try (CapturedLog log = CapturedLog.ofWarnings();
                HttpTransport mounted = transport;
                Server two = Server.start(2)) {
            serve(server, mounted);
            mounted.start(SELF, recorder);
            two.setPeers(Member.of(1, addressOf(server)));

            await().until(() -> !log.containing(reason).isEmpty());
        } finally {
            server.stop(0);
        }
    }

    private static InetSocketAddress loopback() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    private static void serve(HttpServer server, HttpTransport mounted) {
        server.createContext("/page", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, -1);
            }
        });
        server.createContext(HttpTransport.PATH, mounted.handler());
        server.start();
    }

    private static void connect(HttpTransport mounted, HttpServer server, Server two) {
        mounted.members(List.of(two.member()));
        two.setPeers(Member.of(1, addressOf(server)));
    }

    private void awaitBothWays(HttpTransport mounted, Server two) {
        for (Lane lane : Lane.values()) {
            int number = lane.name().length(); // any number that differs between the lanes
            await().untilAsserted(() -> {
                Frame frame = Frames.numbered(lane, number);
                mounted.send(two.id, frame);
                mounted.flush();
                two.send(NodeId.of(1), frame);
                assertThat(two.hasReceived(number)).isTrue();
                assertThat(recorder.numbers()).contains(number);
            });
        }
    }

    private static String addressOf(HttpServer server) {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private static int status(HttpServer server, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://" + addressOf(server) + path).toURL().openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }
}
