package io.balsa.raft.examples.kvstore.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.Outcome;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.kvstore.client.KvClient.UnknownOutcome;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.examples.kvstore.protocol.HttpContract;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.remote.admin.HttpCallException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("KvClientTest: The client")
@Tag("long")
class KvClientTest {

    private static final Duration LONG = Duration.ofSeconds(20);
    private static final byte[] VALUE = {1};

    private final List<Scripted> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(Scripted::close);
    }

    @Test
    @DisplayName("follows a redirect, and sends later requests directly to the leader")
    void followsRedirects() throws Exception {
        Scripted leader = serve("200", "200");
        Scripted follower = serve("307 " + leader.uri);
        KvClient client = new KvClient(List.of(follower.uri), LONG, UnknownOutcome.FAIL);

        client.put("a b", VALUE);
        client.put("c", VALUE);

        assertThat(follower.seen).containsExactly("PUT /kv/a%20b");
        assertThat(leader.seen).containsExactly("PUT /kv/a%20b", "PUT /kv/c");
    }

    @Test
    @DisplayName("retries any request on the next server after 503 or a refused connection")
    void retriesRequestsWithoutEffect() throws Exception {
        Scripted busy = serve("503", "503");
        Scripted fine = serve("503", "200");
        List<URI> cluster = List.of(LocalCluster.freeAddresses(1).get(0), busy.uri, fine.uri);

        assertThat(new KvClient(cluster, LONG, UnknownOutcome.FAIL).compareAndSet("k", null, "v"))
                .isEmpty();

        assertThat(busy.seen).hasSize(2);
        assertThat(fine.seen).containsExactly("POST /kv/k/cas", "POST /kv/k/cas");
    }

    @Test
    @DisplayName("gives up at its deadline, and reports that the request had no effect")
    void givesUpAtItsDeadline() throws Exception {
        List<URI> cluster = LocalCluster.freeAddresses(2);
        KvClient client = new KvClient(cluster, Duration.ofMillis(300), UnknownOutcome.FAIL);

        assertThatClientFails(() -> client.put("k", VALUE), Outcome.NOT_APPLIED)
                .hasMessageContaining("nothing was done");
    }

    @Test
    @DisplayName("does not loop when two servers redirect to each other")
    void survivesARedirectLoop() throws Exception {
        Scripted first = serve();
        Scripted second = serve();
        first.fallback = "307 " + second.uri;
        second.fallback = "307 " + first.uri;
        KvClient client = new KvClient(List.of(first.uri, second.uri), Timeouts.ABOVE_PAUSES, UnknownOutcome.FAIL);

        // A write's outcome would be unknown if the deadline fell within its last attempt.
        assertThatClientFails(() -> client.get("k"), Outcome.NOT_APPLIED).hasMessageContaining("within 5000 ms");

        assertThat(second.seen).isNotEmpty();
        assertThat(first.seen.size() + second.seen.size()).isLessThan(300);
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"504", "502 <html>", "break"})
    @DisplayName("does not retry a write whose outcome is unknown")
    void doesNotRetryUnknownWrites(String answer) throws Exception {
        Scripted server = serve(answer, answer, answer);
        KvClient client = new KvClient(List.of(server.uri), LONG, UnknownOutcome.FAIL);

        assertThatClientFails(() -> client.put("k", VALUE), Outcome.UNKNOWN);
        assertThatClientFails(() -> client.delete("k"), Outcome.UNKNOWN);
        assertThatClientFails(() -> client.compareAndSet("k", null, "v"), Outcome.UNKNOWN);

        assertThat(server.seen).containsExactly("PUT /kv/k", "DELETE /kv/k", "POST /kv/k/cas");
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"504", "break"})
    @DisplayName("retries a put or delete with an unknown outcome if configured to, but never a compare-and-set")
    void retriesUnknownWritesOnRequest(String answer) throws Exception {
        Scripted server = serve(answer, "200", answer, "200", answer);
        KvClient client = new KvClient(List.of(server.uri), LONG, UnknownOutcome.RETRY);

        client.put("k", VALUE);
        client.delete("k");
        assertThatClientFails(() -> client.compareAndSet("k", null, "v"), Outcome.UNKNOWN);

        assertThat(server.seen)
                .containsExactly("PUT /kv/k", "PUT /kv/k", "DELETE /kv/k", "DELETE /kv/k", "POST /kv/k/cas");
    }

    @Test
    @DisplayName("reports an unknown outcome when it gives up after an attempt that may have been applied")
    void remembersUnknownAttempts() throws Exception {
        Scripted server = serve("504");
        server.fallback = "503";
        KvClient client = new KvClient(List.of(server.uri), Timeouts.ABOVE_PAUSES, UnknownOutcome.RETRY);

        assertThatClientFails(() -> client.put("k", VALUE), Outcome.UNKNOWN);
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"504", "503", "break"})
    @DisplayName("always retries a read")
    void retriesReads(String answer) throws Exception {
        Scripted server = serve(answer, "200 v", answer, "404 {\"error\":\"there is no such key\"}");
        KvClient client = new KvClient(List.of(server.uri), LONG, UnknownOutcome.FAIL);

        assertThat(client.get("k"))
                .hasValueSatisfying(value -> assertThat(value).asString().isEqualTo("v"));
        assertThat(client.get("k")).isEmpty();
    }

    @Test
    @DisplayName("reports other errors without retrying")
    void reportsOtherErrors() throws Exception {
        Scripted server = serve("413", "409 {\"actual\":\"x\"}");
        KvClient client = new KvClient(List.of(server.uri), LONG, UnknownOutcome.RETRY);

        assertThatClientFails(() -> client.put("k", VALUE), Outcome.NOT_APPLIED).hasMessageContaining("413");
        assertThat(client.compareAndSet("k", "a", "b"))
                .hasValueSatisfying(
                        answer -> assertThat(answer.path("actual").asString()).isEqualTo("x"));
        assertThat(server.seen).hasSize(2);
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"404 <html>", "200 <html>", "404 {\"error\":\"no such route\"}"})
    @DisplayName("does not mistake an unrelated HTTP server's response for a value or an absent key")
    void detectsAForeignServer(String answer) throws Exception {
        Scripted server = serve();
        server.fallback = answer;

        for (String command : List.of("get", "exists", "ttl")) {
            Result run = Examples.kvstore(command, "k", "--cluster", server.uri.toString());

            assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(run.out()).isEmpty();
            assertThat(run.err()).containsAnyOf("--http address", "no such route");
        }
    }

    private static AbstractThrowableAssert<?, ? extends Throwable> assertThatClientFails(
            org.assertj.core.api.ThrowableAssert.ThrowingCallable call, Outcome outcome) {
        AbstractThrowableAssert<?, ? extends Throwable> failure =
                assertThatThrownBy(call).isInstanceOf(HttpCallException.class);
        failure.asInstanceOf(type(HttpCallException.class))
                .extracting(HttpCallException::outcome)
                .isEqualTo(outcome);
        return failure;
    }

    private Scripted serve(String... answers) throws IOException {
        Scripted server = new Scripted(answers);
        servers.add(server);
        return server;
    }

    /**
     * A server that responds to each request with the next line of its script: a status or "break", and its argument.
     */
    private static final class Scripted {

        private final HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        private final URI uri =
                URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        private final Queue<String> script = new ArrayDeque<>();
        private final List<String> seen = Collections.synchronizedList(new ArrayList<>());
        private volatile String fallback = "500";

        Scripted(String... answers) throws IOException {
            script.addAll(Arrays.asList(answers));
            server.createContext("/", this::answer);
            server.start();
        }

        private void answer(HttpExchange exchange) throws IOException {
            exchange.getRequestBody().readAllBytes();
            seen.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            String line = script.isEmpty() ? fallback : script.remove();
            if (line.equals("break")) {
                throw new IOException("breaks the connection");
            }
            String body = line.length() > 4 ? line.substring(4) : "{}";
            if (line.startsWith("307")) {
                exchange.getResponseHeaders().set("Location", body + exchange.getRequestURI());
            }
            exchange.getResponseHeaders().set("Content-Type", body.startsWith("<") ? "text/html" : HttpContract.JSON);
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(Integer.parseInt(line.substring(0, 3)), bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        }

        void close() {
            server.stop(0);
        }
    }
}
