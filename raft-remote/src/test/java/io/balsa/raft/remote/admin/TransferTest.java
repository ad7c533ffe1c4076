package io.balsa.raft.remote.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.fixtures.Timeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Long responses: pages of the log, and backups. */
@Timeout(120)
@Tag("long")
class TransferTest {

    private HttpServer server;
    private ClusterHttpClient client;

    @AfterEach
    void stop() {
        client.close();
        server.stop(0);
    }

    @Test
    void aResponseMayTakeLongerThanTheTimeoutWhileItFlows() throws IOException {
        Duration timeout = Timeouts.ABOVE_PAUSES;
        int bytes = (int) timeout.dividedBy(Duration.ofMillis(50)) + 10;
        URI uri = serve(timeout, bytes, exchange -> {
            for (int i = 0; i < bytes; i++) {
                exchange.getResponseBody().write(i);
                exchange.getResponseBody().flush();
                LockSupport.parkNanos(Duration.ofMillis(50).toNanos()); // the slow link
            }
            exchange.close();
        });

        assertThat(client.fetch(uri, "/", Map.of()).body()).hasSize(bytes);
    }

    @Test
    void aStallEndsTheRequestAndItsThread() throws IOException {
        URI uri = serve(
                Duration.ofMillis(300),
                10,
                exchange -> exchange.getResponseBody().flush());

        assertThatThrownBy(() -> client.fetch(uri, "/", Map.of())).hasMessageContaining("no data for 300 ms");

        await().until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("balsa-admin-transfer")));
    }

    @Test
    void aDownloadNeedsNoThreadOfTheCommonPool(@TempDir Path directory) throws IOException {
        URI uri = serve(Duration.ofMinutes(1), 3, exchange -> {
            exchange.getResponseBody().write(new byte[] {1, 2, 3});
            exchange.close();
        });
        Path file = Files.createFile(directory.resolve("backup"));
        Semaphore gate = new Semaphore(0);
        int threads = ForkJoinPool.getCommonPoolParallelism();
        try {
            for (int i = 0; i < threads; i++) {
                var _ = CompletableFuture.runAsync(gate::acquireUninterruptibly);
            }
            await().until(() -> gate.getQueueLength() == threads);

            client.download(uri, "/", file, (_, _) -> {}).requireSuccess();
        } finally {
            gate.release(threads);
        }

        assertThat(file).hasBinaryContent(new byte[] {1, 2, 3});
    }

    private URI serve(Duration timeout, int length, HttpHandler body) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/octet-stream");
            exchange.sendResponseHeaders(200, length);
            body.handle(exchange);
        });
        server.start();
        URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        client = AdminClient.builder()
                .servers(List.of(uri))
                .timeout(timeout)
                .build()
                .http();
        return uri;
    }
}
