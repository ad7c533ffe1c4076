package io.balsa.raft.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.transport.http.tls.TestCertificate;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("AnnouncerTest: Health reports an endpoint's task while it keeps failing")
@Timeout(90)
class AnnouncerTest {

    @TempDir
    private Path directory;

    @AutoClose
    private RaftNode node;

    @BeforeEach
    void start() throws IOException {
        node = Account.startAlone(directory.resolve("node"));
    }

    @Test
    void anAnnouncementUntilTheEndpointCloses() {
        try (Announcer announcer = announcer("/" + "x".repeat(Member.MAX_ADDRESS_LENGTH), Optional::empty)) {
            announcer.start();

            awaitFailure("cannot announce the client address");
        }

        assertThat(isFailing()).isFalse();
    }

    @Test
    void aRenewalUntilItSucceeds() {
        AtomicReference<Optional<String>> failure = new AtomicReference<>(Optional.of("the key is missing"));
        try (Announcer announcer = announcer("", failure::get)) {
            announcer.start();
            awaitFailure("the key is missing");

            failure.set(Optional.empty());

            await().until(() -> !isFailing());
        }
    }

    @Test
    @Tag("soak") // waits for two reloads
    void aMissingCertificateFileWithoutAnyHandshake() throws Exception {
        TestCertificate server = TestCertificate.create(directory, "server");
        try (RaftEndpoint endpoint = RaftEndpoint.builder(node)
                .tls(server.trusting(server.certificate()))
                .start()) {
            assertThat(endpoint.uri()).hasScheme("https");

            Files.delete(server.certificate());

            awaitFailure(server.certificate().toString());
        }
    }

    private Announcer announcer(String path, Supplier<Optional<String>> renewalFailure) {
        URI uri = URI.create("http://127.0.0.1:1" + path);
        return new Announcer(
                node.identity().node(),
                node.clientAddresses(),
                uri,
                renewalFailure,
                new WatchRefusals(() -> 0, () -> 0));
    }

    private boolean isFailing() {
        return node.health().has(RaftHealth.Kind.TASK_FAILING);
    }

    private void awaitFailure(String text) {
        await().untilAsserted(
                        () -> assertThat(node.health().problems()).asString().contains("TASK_FAILING", text));
    }
}
