package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.transport.http.tls.TestCertificate;
import io.balsa.raft.typed.Codec;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("ExpiringCertificateTest: A client certificate near its expiry")
@Timeout(90)
@Tag("long")
class ExpiringCertificateTest {

    private static final String TOKEN = "0123456789abcdef";

    @TempDir
    private Path directory;

    @AutoClose
    private RaftNode node;

    @ParameterizedTest
    @CsvSource({"30, certificate, close", "3600, certificate, keep", "30, token, keep"})
    void endsItsConnectionIfItIdentifiesTheCaller(int seconds, String credential, String expected) throws Exception {
        TestCertificate own =
                TestCertificate.create(directory, "checkout", Instant.now().plusSeconds(seconds));
        try (RaftEndpoint endpoint = serve(own)) {
            HttpClient http = HttpClient.newBuilder()
                    .sslContext(own.trusting(authorities()).newContext())
                    .build();
            HttpRequest.Builder request = HttpRequest.newBuilder(endpoint.uri().resolve("/stats"));
            if (credential.equals("token")) {
                request.header("Authorization", "Bearer " + TOKEN);
            }

            HttpResponse<Void> response = http.send(request.build(), HttpResponse.BodyHandlers.discarding());

            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.headers().firstValue("Connection").orElse("keep"))
                    .isEqualTo(expected);
        }
    }

    @Test
    @Tag("soak") // waits for a reload, and then for the expiry
    void failsNoCommandWatchOrAdminCallIfItIsRenewed() throws Exception {
        Instant expiry = Instant.now().plusSeconds(22);
        TestCertificate own = TestCertificate.create(directory, "checkout", expiry);
        TestCertificate renewed = TestCertificate.create(Files.createDirectory(directory.resolve("new")), "checkout");
        try (RaftEndpoint endpoint = serve(own, renewed);
                RaftClient client = RaftClient.builder()
                        .cluster(Account.CLUSTER)
                        .seeds(endpoint.uri().toString())
                        .tls(own.trusting(authorities()))
                        .build()) {
            RemoteGroup group = client.group(0);
            AdminClient admin = group.admin();
            CompletableFuture<byte[]> watch =
                    group.awaitChange("total".getBytes(UTF_8), Codec.int64().encode(0L), Duration.ofMinutes(1));

            Files.copy(renewed.key(), own.key(), REPLACE_EXISTING);
            Files.copy(renewed.certificate(), own.certificate(), REPLACE_EXISTING);
            await().until(() -> {
                group.propose(Codec.int64().encode(0L)).join();
                assertThat(admin.members(endpoint.uri())).isNotEmpty();
                return Instant.now().isAfter(expiry.plusSeconds(4));
            });
            group.propose(Codec.int64().encode(7L)).join();

            assertThat(watch.join()).isEqualTo(Codec.int64().encode(7L));
        }
    }

    private Path authorities() {
        return directory.resolve("authorities");
    }

    private RaftEndpoint serve(TestCertificate... clients) throws Exception {
        TestCertificate server = TestCertificate.create(directory, "server");
        StringBuilder trusted = new StringBuilder(Files.readString(server.certificate()));
        for (TestCertificate client : clients) {
            trusted.append(Files.readString(client.certificate()));
        }
        node = Account.startAlone(directory.resolve("node"));
        return RaftEndpoint.builder(node)
                .tls(server.trusting(Files.writeString(authorities(), trusted)))
                .access(AccessControl.builder()
                        .certificate("CN=checkout", Set.of(Right.values()))
                        .token("checkout", TOKEN, Set.of(Right.READ))
                        .build())
                .admin()
                .start();
    }
}
