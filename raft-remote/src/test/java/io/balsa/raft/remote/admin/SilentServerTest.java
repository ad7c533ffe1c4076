package io.balsa.raft.remote.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.fixtures.Timeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The admin client against a server that stops in the middle of its response. */
@Timeout(60)
@Tag("long")
class SilentServerTest {

    private HttpServer stalled;
    private HttpServer working;
    private volatile boolean requested;

    @BeforeEach
    void start() throws IOException {
        stalled = serve(500);
        working = serve(2);
    }

    @AfterEach
    void stop() {
        stalled.stop(0);
        working.stop(0);
    }

    @Test
    void theTimeoutCoversTheBody() {
        Throwable failure;
        do { // on a busy machine, the time can run out before the client has connected
            failure = catchThrowable(() -> client(Duration.ofMillis(300)).sendTo(address(stalled), "GET", "/stats"));
        } while (!requested);

        assertThat(failure).isInstanceOf(HttpCallException.class).hasMessageContaining("timed out");
    }

    @Test
    void theWriteAfterAnUnknownOutcomeGoesToAnotherServer() {
        ClusterHttpClient client = client(Timeouts.ABOVE_PAUSES);
        assertThatThrownBy(() -> client.send("POST", "/", new byte[0])).hasMessageContaining("unknown");

        assertThat(client.send("POST", "/", new byte[0]).status()).isEqualTo(200);
    }

    @Test
    void theFirstReadLeavesTimeForAnotherServer() {
        assertThat(client(Timeouts.ABOVE_PAUSES.multipliedBy(2))
                        .send("GET", "/", new byte[0])
                        .status())
                .isEqualTo(200);
    }

    private ClusterHttpClient client(Duration timeout) {
        return AdminClient.builder()
                .servers(List.of(address(stalled), address(working)))
                .timeout(timeout)
                .build()
                .http();
    }

    private static URI address(HttpServer server) {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Sends two bytes of a body of this length. */
    private HttpServer serve(int length) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requested = true;
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, length);
            exchange.getResponseBody().write("{}".getBytes(UTF_8));
            exchange.getResponseBody().flush();
        });
        server.start();
        return server;
    }
}
