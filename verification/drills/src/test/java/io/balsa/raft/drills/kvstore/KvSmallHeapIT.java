package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.fixtures.Timeouts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@DisplayName("KvSmallHeapIT: A server with a heap of 128 MB")
class KvSmallHeapIT {

    private static final int CLIENTS = 100;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    @DisplayName("serves or refuses concurrent requests with large bodies or replies, and keeps running")
    void survivesLargeRequests(@TempDir Path directory) throws IOException {
        LocalCluster.Options options =
                LocalCluster.Options.of(1, Timeouts.ABOVE_PAUSES).withHeap("128m");
        try (LocalCluster cluster = new LocalCluster(directory, Jar.path().toString(), options)) {
            cluster.startAll();
            KvClient client = new KvClient(cluster.clients(), Duration.ofSeconds(30), KvClient.UnknownOutcome.RETRY);
            client.put("big", new byte[1_000_000]); // six times as long in JSON
            URI server = cluster.client(1);

            assertServedOrRefused(400, "POST", server + "/batch", "{\"commands\":[" + "{},".repeat(333_000) + "{}]}");
            assertServedOrRefused(
                    200, "PUT", server + "/kv/a?format=json", "{\"value\":\"" + "v".repeat(1_000_000) + "\"}");
            assertServedOrRefused(200, "GET", server + "/kv/big", "");
            assertServedOrRefused(200, "GET", server + "/kv/big?format=json", "");
            assertServedOrRefused(200, "GET", server + "/scan", "");
            assertServedOrRefused(409, "POST", server + "/kv/big/cas", "{\"expect\":null,\"value\":null}");
            assertServedOrRefused(200, "POST", server + "/batch", "{\"commands\":[{\"op\":\"get\",\"key\":\"big\"}]}");

            assertThat(client.put("after", new byte[1])).isPositive();
            assertThat(cluster.logOf(1)).content().doesNotContain("OutOfMemory");
        }
    }

    @Test
    @DisplayName("also starts with 48 MB, which the JVM takes in a container of 192 MB")
    void startsInASmallContainer(@TempDir Path directory) throws IOException {
        LocalCluster.Options options =
                LocalCluster.Options.of(1, Timeouts.ABOVE_PAUSES).withHeap("48m");
        try (LocalCluster cluster = new LocalCluster(directory, Jar.path().toString(), options)) {
            cluster.startAll();
            KvClient client = new KvClient(cluster.clients(), Duration.ofSeconds(30), KvClient.UnknownOutcome.RETRY);

            assertThat(client.put("key", new byte[1000])).isPositive();
        }
    }

    private void assertServedOrRefused(int served, String method, String url, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .timeout(Duration.ofMinutes(1))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        List<CompletableFuture<HttpResponse<Void>>> replies = Stream.generate(
                        () -> http.sendAsync(request, HttpResponse.BodyHandlers.discarding()))
                .limit(CLIENTS)
                .toList();

        assertThat(replies.stream().map(reply -> reply.join().statusCode()))
                .as("%s %s", method, url)
                .contains(served)
                .isSubsetOf(served, 503);
    }
}
