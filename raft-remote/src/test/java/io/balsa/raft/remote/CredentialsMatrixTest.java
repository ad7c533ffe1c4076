package io.balsa.raft.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.remote.RequestRejectedException.Reason;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.transport.http.tls.TestCertificate;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every operation over TLS, with no, wrong, insufficient and sufficient credentials. */
@Timeout(60)
@Tag("long")
class CredentialsMatrixTest {

    private static final String SUFFIX = "-0123456789abcdef";
    private static final List<String> PUBLIC = List.of("GET /health/live", "GET /health/ready", "GET /ui/page.js");
    private static final List<String> INSPECTIONS = List.of(
            "GET /stats",
            "GET /health",
            "GET /groups",
            "GET /ui/",
            "GET /ui/stream",
            "GET /admin/members",
            "GET /admin/features",
            "GET /admin/snapshot");
    private static final List<String> CHANGES = List.of(
            "POST /admin/bootstrap",
            "POST /admin/members",
            "DELETE /admin/members/9",
            "POST /admin/members/9/promote",
            "POST /admin/members/9/demote",
            "POST /admin/members/9/address",
            "POST /admin/members/9/priority",
            "POST /admin/policy/pause",
            "POST /admin/divergence/accept",
            "POST /admin/skip",
            "POST /admin/policy/resume",
            "POST /admin/transfer",
            "POST /admin/features",
            "POST /admin/snapshot",
            "GET /admin/log?after=0&term=0",
            "GET /admin/snapshot/export");
    private static final Map<String, TestCertificate> CERTIFICATES = new HashMap<>();

    @TempDir
    static Path directory;

    private static Path authorities;
    private static RaftNode node;
    private static RaftEndpoint endpoint;

    @BeforeAll
    static void start() throws Exception {
        StringBuilder trusted = new StringBuilder();
        for (String name : List.of("server", "read", "write", "admin", "unlisted")) {
            CERTIFICATES.put(name, TestCertificate.create(directory, name));
            trusted.append(Files.readString(CERTIFICATES.get(name).certificate()));
        }
        authorities = Files.writeString(directory.resolve("authorities"), trusted);
        AccessControl.Builder access = AccessControl.builder()
                .certificate("CN=read", Set.of(Right.READ))
                .certificate("spiffe://test/write", Set.of(Right.WRITE))
                .certificate("cn = admin", Set.of(Right.ADMIN));
        List.of("read", "write", "admin").forEach(name -> access.token(name, name + SUFFIX, Right.parse(name)));
        node = Account.startAlone(directory.resolve("node"));
        endpoint = RaftEndpoint.builder(node)
                .tls(CERTIFICATES.get("server").trusting(authorities))
                .access(access.build())
                .admin()
                .livePage()
                .start();
    }

    @AfterAll
    static void stop() {
        endpoint.close();
        node.close();
    }

    @ParameterizedTest
    @CsvSource({
        "none,none,401",
        "token,wrong,401",
        "token,read,403",
        "token,write,403",
        "token,admin,403",
        "certificate,unlisted,403",
        "certificate,read,403",
        "certificate,write,403",
        "certificate,admin,403"
    })
    void eachOperationNeedsItsRight(String kind, String name, int refusal) throws Exception {
        SSLContext tls = kind.equals("certificate")
                ? CERTIFICATES.get(name).trusting(authorities).newContext()
                : ClientTls.trusting(authorities);
        Optional<String> token = kind.equals("token") ? Optional.of(name + SUFFIX) : Optional.empty();
        RaftClient.Builder builder = client(tls);
        token.ifPresent(builder::token);
        HttpClient http = HttpClient.newBuilder().sslContext(tls).build();
        Optional<Reason> rejection = Optional.of(refusal == 401 ? Reason.UNAUTHENTICATED : Reason.FORBIDDEN);

        try (RaftClient client = builder.build()) {
            var account = client.typed(Account.PROTOCOL);
            assertThat(rejection(account.propose(1L))).isEqualTo(name.equals("write") ? Optional.empty() : rejection);
            for (ReadPolicy policy : ReadPolicy.values()) {
                assertThat(rejection(account.read(policy, "total")))
                        .isEqualTo(name.equals("read") ? Optional.empty() : rejection);
            }
            assertThat(rejection(client.group(0)
                            .awaitChange(Account.PROTOCOL.queries().encode("total"), new byte[0], Duration.ZERO)))
                    .isEqualTo(name.equals("read") ? Optional.empty() : rejection);
        }
        for (String operation :
                Stream.of(PUBLIC, INSPECTIONS, CHANGES).flatMap(List::stream).toList()) {
            boolean allowed = PUBLIC.contains(operation)
                    || name.equals("admin")
                    || (name.equals("read") && INSPECTIONS.contains(operation));
            // Past access control, most changes fail for their empty body or unknown member.
            assertThat(status(http, operation, token))
                    .as(operation)
                    .isIn(allowed ? List.of(200, 400, 404, 409) : List.of(refusal));
        }
    }

    @Test
    void untrustedCertificatesFailInBothDirections() throws Exception {
        TestCertificate forged = TestCertificate.create(Files.createDirectory(directory.resolve("forged")), "write");

        for (SSLContext tls :
                List.of(forged.trusting(authorities).newContext(), ClientTls.trusting(forged.certificate()))) {
            try (RaftClient client = client(tls).build()) {
                assertThat(rejection(client.group(0).propose(new byte[8]))).contains(Reason.UNAUTHENTICATED);
            }
        }
    }

    @Test
    void deeplyNestedJsonIsRefused() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(endpoint.uri() + "/admin/members"))
                .header("Authorization", "Bearer admin" + SUFFIX)
                .POST(HttpRequest.BodyPublishers.ofString("{\"id\":" + "[".repeat(8000) + "]".repeat(8000) + "}"))
                .build();

        HttpResponse<String> response = HttpClient.newBuilder()
                .sslContext(ClientTls.trusting(authorities))
                .build()
                .send(request, HttpResponse.BodyHandlers.ofString());

        assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
    }

    @Test
    void theServerCertificateMustNameTheHost() throws Exception {
        try (RaftClient client = client(ClientTls.trusting(authorities))
                .token("write" + SUFFIX)
                .seeds("localhost:" + endpoint.uri().getPort())
                .build()) {
            assertThatThrownBy(client.group(0).propose(new byte[8])::get).hasMessageContaining("TLS handshake");
        }
    }

    @Test
    void aClientReadsACaFileFromWindows(@TempDir Path saved) throws Exception {
        String text = "\uFEFF" + Files.readString(authorities).replace("\n", "\r\n");
        Path file = Files.writeString(saved.resolve("ca.pem"), text);

        try (RaftClient client =
                client(ClientTls.trusting(file)).token("write" + SUFFIX).build()) {
            assertThat(rejection(client.group(0).propose(new byte[8]))).isEmpty();
        }
    }

    private static RaftClient.Builder client(SSLContext tls) {
        return RaftClient.builder()
                .cluster(Account.CLUSTER)
                .seeds(endpoint.uri().getAuthority())
                .tls(tls)
                .timeout(Duration.ofSeconds(10));
    }

    private static Optional<Reason> rejection(Future<?> request) {
        return Optional.ofNullable(catchThrowable(request::get)).map(failure -> {
            assertThat(failure.getCause()).isInstanceOf(RequestRejectedException.class);
            return ((RequestRejectedException) failure.getCause()).reason();
        });
    }

    private static int status(HttpClient http, String operation, Optional<String> token) throws Exception {
        String[] words = operation.split(" ", 2);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(endpoint.uri() + words[1]))
                .method(words[0], HttpRequest.BodyPublishers.noBody());
        token.ifPresent(value -> request.header("Authorization", "Bearer " + value));
        HttpResponse<InputStream> response = http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream body = response.body()) {
            body.readNBytes(operation.endsWith("stream") ? 1 : Integer.MAX_VALUE);
        }
        return response.statusCode();
    }
}
