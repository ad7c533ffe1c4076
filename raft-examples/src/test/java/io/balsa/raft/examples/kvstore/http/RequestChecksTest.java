package io.balsa.raft.examples.kvstore.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotLeaderException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("RequestChecksTest: The checks on HTTP requests")
@Tag("long")
class RequestChecksTest extends FakeServerFixture {

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            POST /flush?match=zz*             | ``                 | unknown parameter 'match'
            POST /flush                       | {"match":"zz*"}    | takes no body
            PUT /kv/a?ttl=60s                 | v                  | only ttlMillis and format
            PUT /kv/a?ttlMillis=1&ttlMillis=2 | v                  | more than once
            DELETE /kv/a?expect=v             | ``                 | unknown parameter 'expect'
            DELETE /kv/a                      | {"expect":"v"}     | takes no body
            POST /kv/a/increment?by=5         | ``                 | unknown parameter 'by'
            POST /kv/a/cas?ttlMillis=5        | {}                 | unknown parameter 'ttlMillis'
            POST /kv/a/expire?ttlMillis=5     | {"ttlMillis":null} | unknown parameter 'ttlMillis'
            POST /batch?dryRun                | {}                 | unknown parameter 'dryRun'
            POST /batch                       | {"commands":[{},!  | command 1
            POST /batch                       | {"commands":[      | not JSON
            POST /kv/a/increment              | {"by":[[!          | must not be an object or an array
            POST /kv/a/increment              | {"by":1            | not JSON
            """)
    @DisplayName("refuse a write with a parameter, field or body that the server would ignore")
    void refuseUnsupportedParameters(String request, String body, String error) throws IOException {
        assertThat(send(request, body)).startsWith("HTTP/1.1 400").contains(error);
        assertThat(node.lastIndex()).isZero();
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"If-Match: \"1\"", "If-None-Match: *", "Content-Range: bytes 0-0/2"})
    @DisplayName("refuse a conditional or partial write")
    void refuseConditionalWrites(String header) throws IOException {
        assertThat(send("PUT /kv/a", "v", header)).startsWith("HTTP/1.1 400");
        assertThat(send("GET /kv/a", "", header)).startsWith("HTTP/1.1 404");
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                "Origin: http://127.0.0.1:2",
                "Origin: null",
                "Sec-Fetch-Site: cross-site",
                "Sec-Fetch-Site: same-site"
            })
    @DisplayName("refuse changes from a web page of another origin")
    void refuseCrossOriginWrites(String header) throws IOException {
        for (String request : List.of(
                "POST /flush",
                "PUT /kv/a",
                "POST /admin/members/2/demote",
                "POST /snapshot",
                "GET /admin/snapshot/export")) {
            assertThat(send(request, "", header)).as(request).startsWith("HTTP/1.1 403");
        }

        assertThat(node.lastIndex()).isZero();
        assertThat(node.lastChange()).isEmpty();
        assertThat(node.snapshots().latest()).isEmpty();
        assertThat(send("GET /health", "", header)).startsWith("HTTP/1.1 200");
    }

    @Test
    @DisplayName("allow writes from a web page of the same origin, also through a proxy")
    void allowSameOriginWrites() throws IOException {
        assertThat(send("PUT /kv/a", "v", "Origin: http://127.0.0.1:1")).startsWith("HTTP/1.1 200");
        assertThat(send("PUT /kv/a", "v", "Origin: https://kv.example", "Sec-Fetch-Site: same-origin"))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    @DisplayName("cancel reads and writes that time out")
    void cancelRequestsThatTimeOut() throws IOException {
        serveAHangingNode();

        assertThat(send("GET /kv/a?minIndex=1000000", "")).startsWith("HTTP/1.1 503");
        assertThat(send("PUT /kv/a", "v")).startsWith("HTTP/1.1 504");

        assertThat(node.pendingRequests()).isZero();
    }

    @Test
    @DisplayName("refuse a backup without a quorum, unless the request allows a stale one")
    void refuseABackupWithoutQuorum() throws IOException {
        send("POST /admin/snapshot", "");
        node.failWith(new NotLeaderException(Optional.empty()));

        assertThat(send("GET /admin/snapshot/export", ""))
                .startsWith("HTTP/1.1 503")
                .contains("consistency=local");
        assertThat(send("GET /admin/snapshot/export?consistency=local", "")).startsWith("HTTP/1.1 200");
    }

    private String send(String request, String body, String... headers) throws IOException {
        List<String> lines = new ArrayList<>(List.of(request + " HTTP/1.1", "Host: 127.0.0.1:1", "Connection: close"));
        lines.addAll(List.of(headers));
        lines.addAll(List.of("Content-Length: " + body.length(), "", body));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(String.join("\r\n", lines).getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
