package io.balsa.raft.examples.kvstore.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Levels;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.server.InProcessCluster;
import io.balsa.raft.fixtures.ChildProcess.Result;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(120)
@DisplayName("AdminCommandsTest: An operator of a real cluster")
class AdminCommandsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    @AutoClose
    private InProcessCluster cluster;

    private KvClient client;

    @BeforeEach
    void start() throws Exception {
        cluster = new InProcessCluster(directory);
        cluster.startAll();
        client = new KvClient(cluster.clients(), PATIENCE, KvClient.UnknownOutcome.RETRY);
        client.put("early", new byte[] {1});
    }

    @Test
    @DisplayName("gets every acknowledged write in a backup from any server, and a local backup without a quorum")
    void backsUp() {
        for (URI server : cluster.clients()) {
            client.admin().http().sendTo(server, "POST", "/admin/snapshot");
            String key = "later-" + server.getPort();
            client.put(key, new byte[] {2});

            client.admin().backup(server, directory.resolve(key), ReadPolicy.LINEARIZABLE, (bytes, total) -> {});

            assertThat(directory.resolve(key))
                    .content(StandardCharsets.ISO_8859_1)
                    .contains(key);
        }

        cluster.stop(2);
        cluster.stop(3);
        Path file = directory.resolve("backup");
        assertThat(run("snapshot", "--export", file.toString()).err()).contains("--local");
        assertThat(file).doesNotExist();
        assertThat(run("snapshot", "--export", file.toString(), "--local").err())
                .matches("(.*node 1 knows no leader and may have been removed.*\\R)?");
        assertThat(file).content(StandardCharsets.ISO_8859_1).contains("early");
    }

    @Test
    @DisplayName("moves all servers at once with address overrides, and then stores the new addresses")
    void movesAllServers() throws Exception {
        cluster.move();
        cluster.startAll();

        assertThat(client.get("early")).hasValue(new byte[] {1});
        for (long id = 1; id <= InProcessCluster.SIZE; id++) {
            assertThat(run(
                                    "readdress",
                                    Long.toString(id),
                                    cluster.raftAddress(id).getAuthority())
                            .out())
                    .contains(cluster.raftAddress(id).toString());
        }
        await().untilAsserted(() -> assertThat(run("doctor").out()).startsWith("HEALTHY"));
    }

    @Test
    @DisplayName("sees and activates feature levels, and cannot lower them")
    void activatesFeatureLevels() {
        String latest = "active: library level " + Levels.LATEST_LIBRARY;

        await().untilAsserted(
                        () -> assertThat(run("features", "activate").out()).startsWith(latest));
        assertThat(run("features", "activate", "--library", "1").err()).contains("LEVEL_BELOW_ACTIVE");

        cluster.stop(3);
        await().untilAsserted(() -> assertThat(run("features").out())
                .contains(latest, "history: ", "node 2 supports", "node 3 did not report"));
    }

    private Result run(String... arguments) {
        return Examples.kvstore(Stream.concat(Stream.of(arguments), Stream.of("--cluster", cluster.addresses()))
                .toArray(String[]::new));
    }
}
