package io.balsa.raft.transport.http.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.transport.TransportException;
import io.balsa.raft.transport.http.Server;
import io.balsa.raft.transport.http.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("SharedSecretTest: A node with a shared secret")
@Timeout(60)
class SharedSecretTest {

    private static final String SECRET = "5f1d6f0c4b0f4dd5a3a8c2a9a6a1d1f0";
    private static final String OTHER = "e07c3f6d4b5e4f1c9d2b7a8f6e5d4c3b";

    private final CapturedLog log = CapturedLog.ofWarnings();

    @TempDir
    private Path directory;

    private Server one;

    @BeforeEach
    void start() throws IOException {
        one = server(1, Optional.of(SECRET));
    }

    @AfterEach
    void close() {
        one.close();
        log.close();
    }

    @Test
    @DisplayName("connects to peers that have the same secret")
    void connectsWithTheSameSecret() throws IOException {
        try (Server two = server(2, Optional.of(SECRET + "\n"))) {
            Server.connectAndExchangeFrames(one, two);
        }
    }

    @Test
    @DisplayName("rejects a peer with another secret")
    void rejectsAnotherSecret() throws IOException {
        try (Server two = server(2, Optional.of(OTHER))) {
            Server.connect(one, two);

            await().until(() -> two.recorder.unreachable().size() >= 2);
            assertThat(log.containing("node=2 cannot send to node 1"))
                    .anyMatch(line -> line.contains("the shared secret does not match"));
            assertThat(log.containing("node=1 cannot send to node 2"))
                    .anyMatch(line -> line.contains("the shared secret does not match"));
            assertThat(two.recorder.frames()).isEmpty();
        }
    }

    @Test
    @DisplayName("rejects a peer without a secret")
    @Tag("long")
    void rejectsAPeerWithoutASecret() throws IOException {
        try (Server two = server(2, Optional.empty())) {
            Server.connect(one, two);

            await().until(() -> !log.containing("node=2 cannot send to node 1").isEmpty()
                    && !log.containing("node=1 cannot send to node 2").isEmpty());
            assertThat(log.containing("node=2 cannot send to node 1"))
                    .anyMatch(line -> line.contains("it may require TLS"));
            assertThat(two.recorder.frames()).isEmpty();
        }
    }

    @Test
    @DisplayName("also accepts the file's second secret, which allows rotation")
    @Tag("long")
    void acceptsASecondSecret() throws IOException {
        try (Server two = server(2, Optional.of(OTHER + "\n" + SECRET));
                Server three = server(3, Optional.of(SECRET + "\n" + OTHER))) {
            Server.connectAndExchangeFrames(two, three);
        }
    }

    @ParameterizedTest
    @CsvSource({"'', no secret found", "too-short, a secret needs at least 32 random characters"})
    @DisplayName("does not start with an invalid secret file")
    void refusesAnInvalidFile(String content, String reason) {
        assertThatThrownBy(() -> server(2, Optional.of(content)))
                .isInstanceOf(TransportException.class)
                .hasMessageStartingWith("Cannot use TLS: ")
                .hasMessageContaining(reason);
    }

    private Server server(long id, Optional<String> secret) throws IOException {
        Path file = directory.resolve("secret-" + id);
        Files.writeString(file, secret.orElse(""));
        return Server.start(id, settings -> secret.isPresent() ? settings.tls(Tls.sharedSecret(file)) : settings);
    }
}
