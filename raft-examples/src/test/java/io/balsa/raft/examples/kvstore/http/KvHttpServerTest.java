package io.balsa.raft.examples.kvstore.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.text.Endpoint;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.management.ObjectName;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("KvHttpServerTest: The HTTP server")
@Tag("long")
class KvHttpServerTest extends FakeServerFixture {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Override
    KvHttpServer bind() throws IOException {
        return KvHttpServer.bind(Endpoint.parse("127.0.0.1:0"), new ClientSecurity(), PATIENCE, 1 << 20);
    }

    @Test
    @DisplayName("stages exports inside the data directory if it cannot write beside it")
    void stagesInsideTheDataDirectory() throws IOException {
        Files.createFile(directory.resolve("locked.downloads")); // permissions would not stop root

        Path staging = KvApi.stagingDirectory(directory.resolve("locked"));

        assertThat(staging).isEqualTo(directory.resolve("locked/downloads"));
    }

    @Test
    @DisplayName("serves other clients while many clients never finish their requests")
    void servesDespiteSlowClients() throws IOException {
        List<Socket> slow = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            slow.add(connect("PUT /kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000\r\n\r\nx"));
        }

        try (Socket other = connect("GET /stats HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")) {
            other.setSoTimeout((int) PATIENCE.toMillis());
            String answer = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(answer).startsWith("HTTP/1.1 200");
        }
        for (Socket socket : slow) {
            socket.close();
        }
    }

    @Test
    @DisplayName("refuses request bodies while its memory budget is used up, and accepts them again afterwards")
    void boundsBodies() throws IOException {
        server.close();
        Capacity capacity = new Capacity(PATIENCE, 1000);
        server = new KvHttpServer(Endpoint.parse("127.0.0.1:0"), new ClientSecurity(), capacity, 1000);
        serveOn(server);
        try (Socket first = connect("PUT /kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 999\r\n\r\nx")) {
            await().until(() -> capacity.bodyBytes.availablePermits() == 1);
            assertThat(put("yy")).startsWith("HTTP/1.1 503");
            assertThat(put("z")).startsWith("HTTP/1.1 200");
            assertThat(first.isConnected()).isTrue();
        }

        await().until(() -> put("yy").startsWith("HTTP/1.1 200"));
        assertThat(put("y".repeat(1001))).startsWith("HTTP/1.1 503").containsIgnoringCase("Retry-After: 1");
    }

    @Test
    @DisplayName("queues a body while many others fill the memory")
    void queuesBodies() throws IOException {
        server.close();
        Capacity capacity = new Capacity(PATIENCE, 2 * Capacity.WORKERS);
        server = new KvHttpServer(Endpoint.parse("127.0.0.1:0"), new ClientSecurity(), capacity, 1000);
        serveOn(server);
        String start = "PUT /kv/a HTTP/1.1\r\nConnection: close\r\nContent-Length: 2\r\n\r\nx";
        List<Socket> uploads = new ArrayList<>();
        for (int i = 0; i < Capacity.WORKERS + 20; i++) {
            uploads.add(connect(start));
        }
        await().until(() -> capacity.bodyBytes.availablePermits() == 0);
        assertThat(exchange("GET /size HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 200");

        for (Socket upload : uploads) {
            upload.getOutputStream().write('y');
        }

        for (Socket upload : uploads) {
            try (upload) {
                upload.setSoTimeout((int) PATIENCE.toMillis());
                assertThat(upload.getInputStream().readAllBytes())
                        .asString(StandardCharsets.UTF_8)
                        .startsWith("HTTP/1.1 200");
            }
        }
    }

    @Test
    @DisplayName("closes an idle connection to admit a new one")
    void evictsIdleConnections() throws IOException {
        server.close();
        server = new KvHttpServer(
                Endpoint.parse("127.0.0.1:0"), new ClientSecurity(), new Capacity(Duration.ofHours(1), 1000), 1);
        serveOn(server);

        try (Socket idle = connect("GET /size HTTP/1.1\r\n\r\n")) {
            idle.setSoTimeout((int) PATIENCE.toMillis());
            assertThat(idle.getInputStream().read()).isEqualTo('H');
            await().ignoreExceptions().until(() -> put("x").startsWith("HTTP/1.1 200"));
            assertThat(idle.getInputStream().readAllBytes())
                    .as("the response up to the close")
                    .isNotEmpty();
        }
    }

    private String put(String value) throws IOException {
        try (Socket socket = connect("PUT /kv/b HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: "
                + value.length() + "\r\n\r\n" + value)) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    @DisplayName("keeps no connection open for a client that left before its response")
    void leaksNoConnections() throws Exception {
        serveAHangingNode();
        long before = openFiles();

        for (int i = 0; i < 100; i++) {
            connect("PUT /kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\nx")
                    .close();
            connect("PUT /kv/a HTTP/1.1\r\nHost").close();
        }

        await().until(() -> openFiles() < before + 50);
    }

    @Test
    @DisplayName("responds to pipelined requests in order, even after the client has closed its side")
    void servesPipelinedRequests() throws IOException {
        StringBuilder requests = new StringBuilder();
        List<String> expected = new ArrayList<>();
        for (int i = 100; i < 150; i++) {
            requests.append("PUT /kv/a HTTP/1.1\r\nContent-Length: 4\r\n\r\nv").append(i);
            requests.append(
                    "PUT /nowhere HTTP/1.1\r\nContent-Length: 1\r\n\r\nxGET /kv/a?format=json HTTP/1.1\r\n\r\n");
            expected.addAll(List.of("HTTP/1.1 200", "HTTP/1.1 404", "\"v" + i));
        }

        assertThat(exchange(requests.toString())).containsSubsequence(expected);
    }

    @Test
    @DisplayName("accepts a chunked body after 100 Continue, and sends no body for HEAD")
    void acceptsChunkedBodies() throws IOException {
        String head = "PUT /kv/a HTTP/1.1\r\nExpect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n";

        String responses = exchange(
                head + "3\r\none\r\n3\r\ntwo\r\n0\r\n\r\nHEAD /kv/a HTTP/1.1\r\n\r\nGET /kv/a HTTP/1.0\r\n\r\n");

        assertThat(responses)
                .startsWith("HTTP/1.1 100")
                .containsOnlyOnce("onetwo")
                .endsWith("\r\n\r\nonetwo");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Content-Length: 5000000000",
                "Content-Length: 2000000",
                "Content-Length: 2000000\r\nExpect: 100-continue"
            })
    @DisplayName("refuses an overlong body before the client sends it")
    void refusesEarly(String headers) throws IOException {
        try (Socket socket = connect("PUT /kv/a HTTP/1.1\r\n" + headers + "\r\n\r\n")) {
            socket.setSoTimeout((int) PATIENCE.toMillis());

            assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 413");
        }
    }

    @Test
    @DisplayName("sends no 100 Continue for a request that it refuses")
    void sendsNoContinueForARefusal() throws IOException {
        assertThat(exchange("PUT /nowhere HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n"))
                .startsWith("HTTP/1.1 404");
    }

    @ParameterizedTest
    @CsvSource({"/kv/a, 413", "/nowhere, 404"})
    @DisplayName("does not hang the JDK's client with a refusal")
    void refusesTheJdksClient(String path, int status) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                .version(HttpClient.Version.HTTP_1_1)
                .expectContinue(true)
                .PUT(HttpRequest.BodyPublishers.ofByteArray(new byte[2 << 20]))
                .build();

        HttpResponse<String> response = HttpClient.newHttpClient()
                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);

        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.body()).contains("error");
    }

    @Test
    @DisplayName(
            "delivers an early refusal to a client that is still sending, and runs no request from the refused body")
    void drainsARefusedBody() throws IOException {
        String body = "PUT /kv/b HTTP/1.1\r\nContent-Length: 1\r\n\r\nv".repeat(200_000);

        String response = exchange("PUT /kv/a HTTP/1.1\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);

        assertThat(response).startsWith("HTTP/1.1 413").containsOnlyOnce("HTTP/1.1");
        assertThat(exchange("GET /kv/b HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 404");
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET //x/admin/members", "POST //kv/flush", "GET ///size", "GET //"})
    @DisplayName("does not drop the first segment of a path that begins with two slashes")
    void keepsALeadingDoubleSlash(String request) throws IOException {
        assertThat(exchange(request + " HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 404");
    }

    @Test
    @DisplayName("refuses a chunked body above the limit, and frees its memory")
    void boundsChunks() throws IOException {
        String response = exchange("PUT /kv/a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n100001\r\n"
                + "x".repeat(0x100001) + "\r\n0\r\n\r\n");

        assertThat(response).startsWith("HTTP/1.1 413");
        assertThat(put("x".repeat(1 << 20))).startsWith("HTTP/1.1 200");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Content-Length: -1\r\n\r\n",
                "Content-Length: 1\r\nContent-Length: 2\r\n\r\nxx",
                "Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
                "Transfer-Encoding: gzip\r\n\r\n",
                "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
                "Transfer-Encoding: chunked\r\n\r\n1\r\nx\r\nzz\r\n"
            })
    @DisplayName("refuses a body with ambiguous framing, and everything after it")
    void refusesBadFraming(String rest) throws IOException {
        String responses = exchange("PUT /kv/a HTTP/1.1\r\n" + rest + "POST /flush HTTP/1.1\r\n\r\n");

        assertThat(responses).matches("(?s)HTTP/1.1 (400|501).*").containsOnlyOnce("Date:");
        assertThat(node.lastIndex()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /st", "PUT /kv/a HTTP/1.1\r\nContent-Length: 9\r\n\r\nx"})
    @DisplayName("disconnects a client that stalls")
    void disconnectsStalledClients(String start) throws IOException {
        server.close();
        server = KvHttpServer.bind(Endpoint.parse("127.0.0.1:0"), new ClientSecurity(), Duration.ofMillis(100), 1000);
        serveOn(server);

        try (Socket socket = connect(start)) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    @DisplayName("limits the number and size of each request's headers")
    void boundsHeaders() throws IOException {
        String head = "GET /size HTTP/1.1\r\n" + "a:\r\n".repeat(200);

        assertThat(exchange((head + "\r\n").repeat(2) + head + "a:\r\n\r\n"))
                .containsSubsequence("HTTP/1.1 200", "HTTP/1.1 200", "HTTP/1.1 400", "more than 200 headers");
        assertThat(exchange("GET /size HTTP/1.1\r\na: " + "x".repeat(16 << 10) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 400");
    }

    private String exchange(String requests) throws IOException {
        try (Socket socket = connect(requests)) {
            socket.shutdownOutput();
            socket.setSoTimeout((int) PATIENCE.toMillis());
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private Socket connect(String request) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        socket.getOutputStream().flush();
        return socket;
    }

    private static long openFiles() throws Exception {
        ObjectName system = new ObjectName("java.lang:type=OperatingSystem");
        Object count = ManagementFactory.getPlatformMBeanServer().getAttribute(system, "OpenFileDescriptorCount");
        return ((Number) count).longValue();
    }
}
