package io.balsa.raft.remote.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.remote.client.Environment.Ending;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class HttpEnvironmentTest {

    private static final long TIMEOUT_NANOS = SECONDS.toNanos(30);

    @Test
    void repeatedRequestsNameTheirOwnHostAndPath() throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            seen.add(String.join(",", exchange.getRequestHeaders().get("Host")) + exchange.getRequestURI());
            exchange.sendResponseHeaders(404, -1);
            exchange.close();
        });
        String host = "127.0.0.1:" + server.getAddress().getPort();
        URI plain = URI.create("http://" + host);
        URI mounted = URI.create("http://" + host + "/a%20b");
        ClientSettings settings = new ClientSettings("c", List.of(plain), TIMEOUT_NANOS, TIMEOUT_NANOS, 1, 1, 1);

        server.start();
        try (HttpEnvironment http = new HttpEnvironment(settings, Optional.empty(), Optional.empty(), uri -> true)) {
            for (URI endpoint : List.of(plain, mounted, plain)) {
                CompletableFuture<Ending> ending = new CompletableFuture<>();
                http.send(endpoint, new byte[1], TIMEOUT_NANOS, replies -> {}, ending::complete);
                assertThat(ending.get(30, SECONDS).kind()).isEqualTo(Ending.Kind.STAND_IN);
            }
        } finally {
            server.stop(0);
        }

        assertThat(seen).containsExactly(host + "/v1/batch", host + "/a%20b/v1/batch", host + "/v1/batch");
    }
}
