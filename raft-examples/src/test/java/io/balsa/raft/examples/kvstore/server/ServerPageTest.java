package io.balsa.raft.examples.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.live.Watcher;
import io.balsa.raft.remote.live.ServerPage;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@DisplayName("ServerPageTest: A server's live page")
@Timeout(120)
@Tag("long")
class ServerPageTest {

    @TempDir
    private Path directory;

    @Test
    @DisplayName("shows the server, the leader, a write and the peers, and accepts no actions")
    void showsTheCluster() throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory).startAll()) {
            KvClient client = new KvClient(cluster.clients(), Duration.ofSeconds(60), KvClient.UnknownOutcome.FAIL);
            URI page = URI.create(cluster.clients().get(0) + ServerPage.PATH);
            try (Watcher watcher = new Watcher(page.resolve("stream"))) {
                long index = client.put("a", "b".getBytes(StandardCharsets.UTF_8));

                JsonNode self = watcher.next(
                        json -> isNode(json, 1) && json.path("applied").asLong(0) >= index);
                assertThat(self.path("source").asString()).isEqualTo("self");
                long leader = self.path("leader").asLong();
                assertThat(leader).isBetween(1L, 3L);
                assertThat(self.path("term").asLong()).isPositive();

                watcher.next(json -> isNode(json, leader == 1 ? 2 : leader)
                        && !json.path("source").asString().equals("silent")
                        && json.path("role").asString().equals(leader == 1 ? "follower" : "leader"));
                if (leader != 1) { // the leader has announced its client address, so the page can poll it
                    watcher.next(
                            json -> isNode(json, leader) && json.path("commit").asLong(0) >= index);
                }
            }
            HttpRequest order = HttpRequest.newBuilder(page.resolve("order"))
                    .header("Content-Type", "application/json")
                    .header("Origin", cluster.clients().get(0).toString())
                    .POST(BodyPublishers.ofString("{\"do\":\"kill\",\"server\":1}"))
                    .build();
            assertThat(HttpClient.newHttpClient()
                            .send(order, BodyHandlers.ofString())
                            .statusCode())
                    .isEqualTo(405);
        }
    }

    private static boolean isNode(JsonNode json, long id) {
        return json.path("type").asString("").equals("node") && json.path("id").asLong(0) == id;
    }
}
