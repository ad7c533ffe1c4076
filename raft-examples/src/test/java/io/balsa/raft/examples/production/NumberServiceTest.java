package io.balsa.raft.examples.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.kvstore.Certificates;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Timeouts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("long")
@DisplayName("NumberServiceTest: The production example")
class NumberServiceTest {

    /** The sample configuration. The tests substitute the ports and certificates. */
    private static final Path CONFIG = Path.of("src", "main", "config", "server.jsonc");

    private static final List<Integer> ALL = List.of(1, 2, 3);

    @TempDir
    private Path folder;

    private final HttpClient client = HttpClient.newHttpClient();
    private final List<ChildProcess> servers = new ArrayList<>();
    private List<String> ports = List.of();

    @BeforeEach
    void findPorts() throws IOException {
        ports = Examples.freePorts(2 * ALL.size());
    }

    @AfterEach
    void killAll() {
        servers.forEach(ChildProcess::close);
    }

    @Test
    @DisplayName("issues each number once over mutual TLS, and its leader shuts down gracefully on SIGTERM")
    void shutsDownGracefully() throws Exception {
        Certificates certificates = new Certificates(folder);
        for (int id : ALL) {
            certificates.make("invoices", id);
        }
        for (int id : ALL) {
            start(
                    id,
                    configOf(id)
                            .replace("authority.pem", certificates.authorities().toString()),
                    "--explicit-bootstrap");
        }
        await().ignoreExceptions().until(() -> get(1, "/health").body().contains("AWAITS_BOOTSTRAP"));
        await().until(() -> post(HttpRequest.newBuilder(uri(1, "/bootstrap"))) == 200);
        long first = number(1);
        assertThat(number(2)).isGreaterThan(first);
        await().ignoreExceptions().until(() -> get(3, "/health").statusCode() == 200);
        assertThat(get(3, "/metrics").body()).contains("raft_committed_entries_total");

        int leader = await().ignoreExceptions().until(this::leader, id -> id > 0);
        long last = number(leader);
        servers.get(leader - 1).terminate();
        assertThat(servers.get(leader - 1).exitCode()).isNotEqualTo(1);

        assertThat(eventsOf(leader))
                .extracting(event -> event.path("event_type").asString(""))
                .containsSubsequence(
                        "leadership_leaving", "leader_elected", "requests_stopping", "node_stopping", "node_stopped");
        assertThat(number(leader % ALL.size() + 1)).isGreaterThan(last);
    }

    @Test
    @DisplayName("runs with a shared secret instead of certificates, and bootstraps by itself without the option")
    void runsWithASharedSecret() throws Exception {
        Files.writeString(folder.resolve("raft.secret"), "one secret for all the servers of this test");
        for (int id : ALL) {
            String config = configOf(id)
                    .replaceFirst("(?s)\"security\": \\{.*?}", "\"security\": {\"secret\": \"raft.secret\"}");
            start(id, config);
        }

        assertThat(number(1)).isEqualTo(1);
        assertThat(post(HttpRequest.newBuilder(uri(1, "/numbers?count=5")))).isEqualTo(400);
        assertThat(post(HttpRequest.newBuilder(uri(1, "/numbers")).header("Origin", "null")))
                .isEqualTo(403);
    }

    private int post(HttpRequest.Builder request) throws Exception {
        return client.send(request.POST(BodyPublishers.noBody()).build(), BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    @DisplayName("exits and logs the reason if it cannot start")
    void reportsAFailedStart() throws Exception {
        start(1, configOf(1)); // there are no certificates

        assertThat(servers.get(0).exitCode()).isEqualTo(1);
        assertThat(servers.get(0).log()).contains("n1.key: the file cannot be read");
    }

    /** Returns the sample configuration with this server's id and the test's ports. */
    private String configOf(int id) throws IOException {
        String config = Files.readString(CONFIG)
                .replace("\"id\": 1,", "\"id\": " + id + ",")
                .replace("\"listen\": \"127.0.0.1:7001\"", "\"listen\": \"127.0.0.1:" + ports.get(id - 1) + "\"")
                .replace("127.0.0.1:8001", "127.0.0.1:" + httpPort(id))
                .replace("\"electionTimeout\": \"1s\"", "\"electionTimeout\": \"" + Timeouts.ABOVE_PAUSES + "\"")
                .replace("data/1", "data/" + id)
                .replace("n1.", "n" + id + ".")
                .replace("events.json", "events-" + id + ".json");
        for (int member : ALL) {
            config = config.replace("https://127.0.0.1:700" + member, "https://127.0.0.1:" + ports.get(member - 1));
        }
        return config;
    }

    private void start(int id, String config, String... options) throws IOException {
        Files.writeString(folder.resolve("server-" + id + ".jsonc"), config);
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add(0, "server-" + id + ".jsonc");
        servers.add(Examples.start(folder, NumberService.class.getName(), arguments.toArray(String[]::new)));
    }

    private String httpPort(int id) {
        return ports.get(ALL.size() + id - 1);
    }

    /** Requests a number, and retries until there is a leader. A retry may skip a number, which is harmless. */
    private long number(int id) {
        HttpRequest request = HttpRequest.newBuilder(uri(id, "/numbers"))
                .POST(BodyPublishers.noBody())
                .build();
        return await().ignoreExceptions()
                .until(
                        () -> Long.parseLong(
                                client.send(request, BodyHandlers.ofString()).body()),
                        number -> number > 0);
    }

    private HttpResponse<String> get(int id, String path) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(uri(id, path)).build(), BodyHandlers.ofString());
    }

    private URI uri(int id, String path) {
        return URI.create("http://127.0.0.1:" + httpPort(id) + path);
    }

    /** Returns the last leader that server 1 has seen. */
    private int leader() throws IOException {
        return eventsOf(1).stream()
                .filter(event -> event.path("event_type").asString("").equals("leader_elected"))
                .reduce((before, event) -> event)
                .orElseThrow()
                .path("leader")
                .asInt();
    }

    private List<JsonNode> eventsOf(int id) throws IOException {
        JsonMapper json = new JsonMapper();
        return Files.readAllLines(folder.resolve("events-" + id + ".json")).stream()
                .map(json::readTree)
                .toList();
    }
}
