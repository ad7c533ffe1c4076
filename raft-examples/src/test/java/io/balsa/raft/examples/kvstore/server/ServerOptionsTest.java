package io.balsa.raft.examples.kvstore.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.kvstore.Certificates;
import io.balsa.raft.examples.kvstore.http.ClientSecurity;
import io.balsa.raft.examples.kvstore.http.KvHttpServer;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.text.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@DisplayName("ServerOptionsTest: A kvstore server")
@Timeout(60)
@Tag("long")
class ServerOptionsTest {

    private static final String PEERS = "1=http://127.0.0.1:1"; // a sole member has no peer to connect to
    private static final String SECRET = "-0123456789abcdef";

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path directory;

    @Test
    @DisplayName(
            "with --http-access requires the matching right for each route, and serves the health probes to anyone")
    void checksRights() throws Exception {
        Path grants = Files.write(
                directory.resolve("access"),
                Stream.of("read", "write", "admin", "read,write")
                        .map(rights -> "token " + rights + " user " + rights + SECRET)
                        .toList());

        try (KvServer server = start(PEERS, "--http-access=" + grants)) {
            await().until(() -> status(server, "GET /health/ready", "") == 200);
            assertThat(status(server, "GET /health/live", "")).isEqualTo(200);
            assertNeeds(
                    server,
                    "read",
                    "admin",
                    "GET /kv/a",
                    "HEAD /kv/a",
                    "GET /kv/a/ttl",
                    "GET /keys",
                    "GET /scan",
                    "GET /size",
                    "GET /store");
            assertNeeds(
                    server,
                    "read",
                    "write",
                    "GET /stats",
                    "GET /cluster/status",
                    "GET /health",
                    "GET /metrics",
                    "GET /ui/",
                    "GET /ui/stream",
                    "GET /cluster/members");
            assertNeeds(server, "write", "read", "PUT /kv/a", "DELETE /kv/a", "POST /kv/a/expire", "POST /flush");
            assertNeeds(server, "read,write", "write", "POST /kv/a/cas", "POST /kv/a/increment", "POST /batch");
            assertNeeds(
                    server,
                    "admin",
                    "read,write",
                    "POST /snapshot",
                    "POST /cluster/members",
                    "GET /admin/snapshot/export");
            assertThat(status(server, "GET /admin/snapshot/%65xport", "read")).isEqualTo(404);
        }
    }

    @Test
    @DisplayName("refuses to serve other machines unprotected")
    void refusesAnOpenAddress() throws Exception {
        Path grants = Files.writeString(directory.resolve("access"), "token read user read" + SECRET);
        Endpoint open = Endpoint.parse("0.0.0.0:0");

        for (String[] options : new String[][] {{}, {"--http-access=" + grants}}) {
            ClientSecurity security = CommandLine.populateCommand(new ClientSecurity(), options);

            assertThatThrownBy(() -> KvHttpServer.bind(open, security)).hasMessageContaining("--http-plaintext");
        }
    }

    @ParameterizedTest
    @CsvSource({"localhost, , 404", "127.0.0.1, , 404", "other.example, , 403", "other.example, --http-plaintext, 404"})
    @DisplayName("without credentials serves only requests that name it, unless plaintext is confirmed")
    void checksTheHostName(String host, @Nullable String option, int status) throws Exception {
        try (KvServer server = start(PEERS, Stream.ofNullable(option).toArray(String[]::new));
                Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(), server.clientAddress().getPort())) {
            await().until(() -> status(server, "GET /health/ready", "") == 200);

            socket.getOutputStream().write(("GET /kv/a HTTP/1.1\r\nHost: " + host + "\r\n\r\n").getBytes(US_ASCII));

            assertThat(socket.getInputStream().readNBytes(12))
                    .asString(US_ASCII)
                    .isEqualTo("HTTP/1.1 " + status);
        }
    }

    private void assertNeeds(KvServer server, String enough, String insufficient, String... requests) throws Exception {
        for (String request : requests) {
            assertThat(status(server, request, "")).as(request).isEqualTo(401);
            assertThat(status(server, request, "wrong")).as(request).isEqualTo(401);
            assertThat(status(server, request, insufficient)).as(request).isEqualTo(403);
            assertThat(status(server, request, enough)).as(request).isIn(200, 400, 404);
        }
    }

    private int status(KvServer server, String line, String rights) throws Exception {
        String[] words = line.split(" ", -1);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server.clientAddress() + words[1]))
                .method(words[0], BodyPublishers.noBody());
        if (!rights.isEmpty()) {
            request.header("Authorization", "Bearer " + rights + SECRET);
        }
        HttpResponse<InputStream> response = http.send(request.build(), BodyHandlers.ofInputStream());
        response.body().close();
        return response.statusCode();
    }

    @Test
    @DisplayName("with TLS grants rights to a client certificate")
    void servesTls() throws Exception {
        Certificates certificates = new Certificates(directory);
        certificates.make("balsa", 1);
        Path grants = Files.writeString(directory.resolve("access"), "certificate write CN=n1");
        String pem = "-tls-certificate=" + directory.resolve("n1.pem");
        String key = "-tls-key=" + directory.resolve("n1.key");
        String trust = "-tls-authorities=" + certificates.authorities();

        try (KvServer server =
                start(PEERS, "--http-access=" + grants, "--http" + pem, "--http" + key, "--http" + trust)) {
            String cluster = "--cluster=" + server.clientAddress();

            assertThat(Examples.kvstore("put", "a", "b", cluster, "-" + pem, "-" + key, "-" + trust)
                            .err())
                    .isEmpty();
            assertThat(Examples.kvstore("get", "a", cluster, "-" + pem, "-" + key, "-" + trust)
                            .err())
                    .contains("lacks the read right");
            assertThat(Examples.kvstore("get", "a", cluster, "-" + trust).err()).contains("401");
            assertThat(Examples.kvstore("status", cluster).out()).contains("TLS handshake");
        }
    }

    @Test
    @DisplayName("refuses to start if its security options are unusable")
    void failsClosed() throws IOException {
        Path empty = Files.createFile(directory.resolve("empty"));

        assertThatThrownBy(() -> start(PEERS, "--http-access=" + empty)).hasMessageContaining("no grant");
        assertThatThrownBy(() -> start(PEERS, "--http-access=" + directory.resolve("none")))
                .hasMessageContaining("cannot read --http-access");
        assertThatThrownBy(() -> start(PEERS, "--http-tls-key=" + empty)).hasMessageContaining("must be used together");
        assertThat(directory.resolve("data")).doesNotExist();
    }

    @Test
    @DisplayName("refuses a host name with an underscore in --peers, but only for a new store")
    void refusesUnderscoresForANewStore() throws Exception {
        String undialable = "1=http://kv_1:7001";
        assertThatThrownBy(() -> start(undialable)).hasMessageContaining("underscores");
        assertThat(directory).isEmptyDirectory();
        start(PEERS).close();

        try (KvServer server = start(undialable)) {
            assertThat(status(server, "GET /health/live", "")).isEqualTo(200);
        }
    }

    @Test
    @DisplayName("with --explicit-bootstrap serves only after an administrator's bootstrap")
    void awaitsBootstrap() throws Exception {
        Path grants = Files.write(
                directory.resolve("access"),
                List.of("token read user read" + SECRET, "token admin user admin" + SECRET));

        try (KvServer server = start(PEERS, /* explicitBootstrap= */ true, "--http-access=" + grants)) {
            assertThat(status(server, "POST /admin/bootstrap", "read")).isEqualTo(403);
            assertThat(status(server, "GET /health/ready", "")).isEqualTo(503);

            assertThat(status(server, "POST /admin/bootstrap", "admin")).isEqualTo(200);
            await().until(() -> status(server, "GET /health/ready", "") == 200);
        }
    }

    private KvServer start(String peers, String... options) throws IOException {
        return start(peers, /* explicitBootstrap= */ false, options);
    }

    private KvServer start(String peers, boolean explicitBootstrap, String... options) throws IOException {
        Endpoint anyPort = Endpoint.parse("127.0.0.1:0");
        ServerSettings settings = new ServerSettings(
                1,
                "balsa",
                Peers.parse(peers),
                new ServerSettings.Startup(
                        StartMode.Manual.BOOTSTRAP, explicitBootstrap, /* automaticBootstrap= */ false),
                new ServerSettings.Ports(
                        anyPort,
                        anyPort,
                        new PeerSecurity(),
                        CommandLine.populateCommand(new ClientSecurity(), options)),
                directory.resolve("data"),
                new ServerSettings.Timing(
                        Timeouts.ABOVE_PAUSES, Duration.ofMillis(60), Duration.ZERO, Optional.empty()),
                new ServerSettings.SnapshotSettings(
                        OptionalLong.of(0), OptionalLong.of(0), OptionalLong.of(0), Optional.empty()),
                new ServerSettings.Serving(false, false, true),
                EventLogConfig.none());
        return KvServer.start(settings, KvServer.Parts.usual(settings));
    }
}
