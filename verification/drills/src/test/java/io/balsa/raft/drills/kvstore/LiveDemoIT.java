package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.examples.kvstore.live.Watcher;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("long")
@DisplayName("LiveDemoIT: kvstore demo --serve")
@Timeout(180)
class LiveDemoIT {

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    @DisplayName(
            "applies the page's actions to its servers, reports the resulting events, and leaves no process behind")
    void performsActions(@TempDir Path directory) throws Exception {
        List<ProcessHandle> processes = new ArrayList<>();
        try (DemoProcess demo = DemoProcess.start(directory);
                Watcher watcher = new Watcher(demo.address().resolve("stream"))) {
            processes.addAll(demo.process().handle().children().toList());
            assertThat(processes).hasSize(3);
            long first = leader(watcher, 0);

            assertThat(order(demo, "{'do': 'cut', 'server': " + first + "}").statusCode())
                    .isEqualTo(200);
            long second = leader(watcher, first);
            // The demo's election timeout is one second, so an extra election can fail a write or change the leader.
            await().until(() ->
                    order(demo, "{'do': 'write', 'key': 'a', 'value': 'b'}").statusCode() == 200);
            assertThat(order(demo, "{'do': 'heal', 'server': " + first + "}").statusCode())
                    .isEqualTo(200);
            watcher.next(json -> isNode(json, first)
                    && json.path("role").asString("").equals("follower")
                    && json.path("leader").asLong(0) > 0);

            assertThat(order(demo, "{'do': 'pause', 'server': " + second + "}").statusCode())
                    .isEqualTo(200);
            assertThat(order(demo, "{'do': 'pause', 'server': " + second + "}").statusCode())
                    .as("the server is already paused")
                    .isEqualTo(409);
            long third = leader(watcher, second);
            assertThat(order(demo, "{'do': 'continue', 'server': " + second + "}")
                            .statusCode())
                    .isEqualTo(200);

            assertThat(order(demo, "{'do': 'kill', 'server': " + third + "}").statusCode())
                    .isEqualTo(200);
            leader(watcher, third);
            assertThat(order(demo, "{'do': 'restart', 'server': " + third + "}").statusCode())
                    .isEqualTo(200);
            long index = watcher.next(json -> json.path("commit").asLong(0) > 0)
                    .path("commit")
                    .asLong();
            watcher.next(json -> isNode(json, third) && json.path("applied").asLong(0) >= index);
            processes.addAll(demo.process().handle().children().toList());
        }
        await().until(() -> processes.stream().noneMatch(ProcessHandle::isAlive));
    }

    /** Waits for a leader other than {@code except}, and returns its id. */
    private static long leader(Watcher watcher, long except) {
        return watcher.next(json -> json.path("role").asString("").equals("leader")
                        && json.path("id").asLong(0) != except)
                .path("id")
                .asLong();
    }

    private static boolean isNode(JsonNode json, long id) {
        return json.path("type").asString("").equals("node") && json.path("id").asLong(0) == id;
    }

    private HttpResponse<String> order(DemoProcess demo, String order) throws IOException, InterruptedException {
        URI page = demo.address();
        HttpRequest request = HttpRequest.newBuilder(page.resolve("order"))
                .header("Content-Type", "application/json")
                .header("Origin", "http://" + page.getAuthority())
                .POST(BodyPublishers.ofString(order.replace('\'', '"')))
                .build();
        return http.send(request, BodyHandlers.ofString());
    }
}
