package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.examples.kvstore.state.KvStateMachine;
import io.balsa.raft.remote.admin.json.StrictJson;
import io.balsa.raft.text.Endpoint;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The base of the tests that run kvstore's HTTP API in front of a {@link FakeNode}, on a free port. */
public abstract class FakeServerFixture {

    static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    protected final KvStateMachine machine = new KvStateMachine();
    protected final FakeNode node = new FakeNode(machine);
    protected KvHttpServer server;

    @TempDir
    protected Path directory;

    private Duration requestDeadline = Duration.ofMinutes(1);

    @BeforeEach
    protected final void serve() throws IOException {
        server = bind();
        serveOn(server);
    }

    @AfterEach
    protected final void stop() {
        server.close();
    }

    /** Restarts the server on a node that completes nothing. Every request then ends at its deadline, so that can be short. */
    final void serveAHangingNode() throws IOException {
        stop();
        node.hang();
        requestDeadline = Duration.ofMillis(20);
        serve();
    }

    KvHttpServer bind() throws IOException {
        return KvHttpServer.bind(Endpoint.parse("127.0.0.1:0"), new ClientSecurity());
    }

    final void serveOn(KvHttpServer bound) {
        bound.start(new KvApi(
                node,
                machine,
                requestDeadline,
                id -> machine.clientAddress(id.value()),
                directory.resolve("data"),
                List::of));
    }

    /** Sends one request, and follows no redirect. */
    final <T> HttpResponse<T> exchange(String method, String path, byte[] body, HttpResponse.BodyHandler<T> handler)
            throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                .timeout(Duration.ofSeconds(20))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
                .build();
        return CLIENT.send(request, handler);
    }

    static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    static JsonNode json(HttpResponse<byte[]> response) {
        return StrictJson.readObject(response.body());
    }
}
