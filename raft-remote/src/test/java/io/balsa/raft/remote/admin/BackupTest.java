package io.balsa.raft.remote.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("BackupTest: A backup")
@Timeout(60)
@Tag("long")
class BackupTest {

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0}")
    @CsvSource({"corrupt, checksum, 20000", "disconnected, cannot back up, 20000", "stalled, no data, 5000"})
    @DisplayName("that does not arrive intact leaves no file")
    void leavesNoFile(String fault, String message, long timeoutMillis) throws IOException {
        Membership members = Membership.ofVoters(List.of(Member.of(1, "one")));
        byte[] header =
                new ExportedSnapshot("test", new SnapshotInfo(new LogPosition(5, 2), 0, members, 10, 42)).header();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/octet-stream");
            exchange.sendResponseHeaders(200, header.length + 10L);
            exchange.getResponseBody().write(Arrays.copyOf(header, header.length + (fault.equals("corrupt") ? 10 : 5)));
            exchange.getResponseBody().flush();
            if (fault.equals("disconnected")) {
                throw new IOException("breaks the connection");
            }
        });
        server.start();
        URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        AdminClient client = AdminClient.builder()
                .servers(List.of(address))
                .timeout(Duration.ofMillis(timeoutMillis))
                .build();

        try {
            assertThatThrownBy(() -> client.backup(
                            address, directory.resolve("backup"), ReadPolicy.LINEARIZABLE, (bytes, total) -> {}))
                    .isInstanceOf(HttpCallException.class)
                    .hasMessageContaining(message);
        } finally {
            server.stop(0);
        }

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @DisplayName("that a crash left staged is deleted at the next start, and nothing else is")
    void sweepsOnlyItsOwnFiles() throws IOException {
        Path kept = Files.writeString(directory.resolve("1.snapshot"), "the operator's");
        Downloads downloads = new Downloads(Optional.of(directory));
        Downloads.Download crashed = downloads.next();
        Files.writeString(crashed.file(), "partial");
        crashed.lock().close();
        Files.move(crashed.directory(), directory.resolve("balsa-export-of-a-dead-process"));
        try (Downloads.Download own = downloads.next();
                Downloads.Download other = downloads.next()) {
            Path locked = Files.move(other.directory(), directory.resolve("balsa-export-of-a-live-process"));

            new Downloads(Optional.of(directory)).next().close();

            assertThat(directory.toFile().listFiles())
                    .containsExactlyInAnyOrder(kept.toFile(), own.directory().toFile(), locked.toFile());
        }
    }

    @Test
    @DisplayName("that a crash left in the default directory is deleted too")
    void sweepsTheTemporaryDirectory() throws IOException {
        Path crashed = Files.createTempDirectory("balsa-export-");
        Files.writeString(crashed.resolve("snapshot"), "partial");
        Files.createFile(crashed.resolve("lock"));

        new Downloads(Optional.empty()).next().close();

        assertThat(crashed).doesNotExist();
    }
}
