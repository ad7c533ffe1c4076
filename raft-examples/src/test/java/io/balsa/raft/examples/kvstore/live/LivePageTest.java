package io.balsa.raft.examples.kvstore.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.remote.live.Controls;
import io.balsa.raft.remote.live.LivePage;
import io.balsa.raft.remote.live.LiveStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@DisplayName("LivePageTest: The live page")
@Timeout(60)
@Tag("long")
class LivePageTest {

    private final LiveStream stream = new LiveStream();
    private final List<String> orders = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private HttpServer server;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/ui/", LivePage.readOnly(stream));
        server.createContext("/demo/", LivePage.with(this::obey, stream));
        server.start();
    }

    private Map<String, ?> obey(tools.jackson.databind.JsonNode order) throws Controls.RefusedException {
        if (order.path("do").asString("").equals("kill")) {
            orders.add(order.toString());
            return Map.of("done", true);
        }
        throw new Controls.RefusedException("no");
    }

    @AfterEach
    void stop() {
        stream.close();
        server.stop(0);
        threads.shutdownNow();
    }

    @Test
    @DisplayName("sends a new browser the current state, then recent events, then live events")
    void sendsStateThenEvents() throws Exception {
        stream.show("a", Map.of("value", 1));
        stream.show("a", Map.of("value", 2));
        stream.show("b", Map.of("value", 3));
        stream.forget("b");
        stream.tell(Map.of("value", 4));

        try (Watcher watcher = watch()) {
            assertThat(watcher.next().path("value").asInt()).isEqualTo(2);
            assertThat(watcher.next().path("value").asInt()).isEqualTo(4);
            stream.tell(Map.of("value", 5));
            assertThat(watcher.next().path("value").asInt()).isEqualTo(5);
            assertThat(stream.isWatched()).isTrue();
        }
    }

    @Test
    @DisplayName("drops the events that a slow browser does not read, and reports how many")
    void dropsEventsForASlowBrowser() throws Exception {
        String long64k = "x".repeat(64 << 10);
        try (Watcher slow = watch()) {
            for (int i = 0; i < 3000; i++) { // 190 MB: more than the socket and the queue can buffer
                stream.tell(Map.of("type", "event", "text", long64k));
            }

            long dropped = slow.next(json -> json.path("type").asString("").equals("dropped"))
                    .path("count")
                    .asLong();

            assertThat(dropped).isBetween(1L, 3000L);
        }
    }

    @Test
    @DisplayName("limits the number of browsers, and notices when one disconnects")
    void limitsBrowsers() throws Exception {
        List<Watcher> all = new ArrayList<>();
        Watcher last = watch();
        while (last.status() == 200) {
            all.add(last);
            last = watch();
        }
        assertThat(last.status()).isEqualTo(503);
        assertThat(all).hasSizeBetween(10, 50);

        all.forEach(Watcher::close);
        await().until(() -> {
            stream.tell(Map.of());
            return !stream.isWatched();
        });
    }

    @Test
    @DisplayName("ends its streams when it is closed")
    void endsStreamsOnClose() throws Exception {
        try (Watcher watcher = watch()) {
            stream.close();

            assertThat(watcher.hasEnded()).isTrue();
        }
    }

    @Test
    @DisplayName("serves every file that it references, and forbids resources from other origins")
    void servesItsOwnFiles() throws Exception {
        String page = ask("GET /ui/ HTTP/1.1\r\nHost: 127.0.0.1\r\n", "");

        assertThat(page).contains("200 OK", "default-src 'none'").doesNotContain("//cdn", "src=\"http");
        Matcher named = Pattern.compile("(?:src|href)=\"([a-z.]+)\"").matcher(page);
        int count = 0;
        while (named.find()) {
            count++;
            assertThat(ask("GET /ui/" + named.group(1) + " HTTP/1.1\r\nHost: 127.0.0.1\r\n", ""))
                    .as(named.group(1))
                    .startsWith("HTTP/1.1 200");
        }
        assertThat(count).isGreaterThan(2);
        assertThat(ask("GET /ui/../LivePage.class HTTP/1.1\r\nHost: 127.0.0.1\r\n", ""))
                .startsWith("HTTP/1.1 404");
    }

    @Test
    @DisplayName("accepts actions only from its own origin at an IP address, and none if it is read-only")
    void guardsActions() throws Exception {
        String kill = "{\"do\":\"kill\"}";
        String json = "Content-Type: application/json\r\n";

        assertThat(post("/demo/", "127.0.0.1:1", json + "Origin: http://127.0.0.1:1\r\n", kill))
                .startsWith("HTTP/1.1 200");
        assertThat(orders).hasSize(1);

        assertThat(post("/demo/", "127.0.0.1:1", json + "Origin: http://evil.example\r\n", kill))
                .startsWith("HTTP/1.1 403");
        assertThat(post("/demo/", "evil.example", json + "Origin: http://evil.example\r\n", kill))
                .as("a DNS name that was rebound to this server")
                .startsWith("HTTP/1.1 403");
        assertThat(post("/demo/", "127.0.0.1:1", json, kill)).startsWith("HTTP/1.1 403");
        assertThat(post("/demo/", "127.0.0.1:1", "Content-Type: text/plain\r\nOrigin: http://127.0.0.1:1\r\n", kill))
                .as("what a form can send")
                .startsWith("HTTP/1.1 403");
        assertThat(post("/ui/", "127.0.0.1:1", json + "Origin: http://127.0.0.1:1\r\n", kill))
                .startsWith("HTTP/1.1 405");
        assertThat(orders).hasSize(1);

        assertThat(post("/demo/", "127.0.0.1:1", json + "Origin: http://127.0.0.1:1\r\n", "[]"))
                .startsWith("HTTP/1.1 409");
    }

    private String post(String page, String host, String headers, String body) throws IOException {
        String request = "POST " + page + "order HTTP/1.1\r\nHost: " + host + "\r\nContent-Length: " + body.length()
                + "\r\n" + headers;
        return ask(request, body);
    }

    private String ask(String request, String body) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.getAddress().getPort())) {
            socket.setSoTimeout((int) Duration.ofSeconds(30).toMillis());
            socket.getOutputStream()
                    .write((request + "Connection: close\r\n\r\n" + body).getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private Watcher watch() throws IOException, InterruptedException {
        return new Watcher(URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/ui/stream"));
    }
}
