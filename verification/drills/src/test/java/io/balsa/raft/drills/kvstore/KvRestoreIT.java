package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.fixtures.ChildProcess.Result;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the backup procedure of docs/operating/backup.md with real processes. */
@DisplayName("KvRestoreIT: A backup")
@Tag("soak")
class KvRestoreIT {

    private static final LocalCluster.Options THREE = LocalCluster.Options.of(3, Duration.ofMillis(500));

    @TempDir
    private Path directory;

    @Test
    @DisplayName("restores a cluster that has lost every disk")
    void restoresACluster() throws Exception {
        byte[] value = "hello".getBytes(StandardCharsets.UTF_8);
        Path backup = directory.resolve("backup");
        try (LocalCluster lost = clusterIn("lost")) {
            lost.startAll();
            clientOf(lost.clients()).put("greeting", value);
            new Operator(lost).awaitCaughtUp(2);
            run(
                    "snapshot",
                    "--export",
                    backup.toString(),
                    "--cluster",
                    lost.client(2).toString());
        }

        try (LocalCluster restored = clusterIn("new")) {
            String data = restored.dataOf(1).toString();
            String address = restored.raftAddress(1).toString();
            run("log", "snapshot", "import", backup.toString(), "--data", data, "--id", "1");
            run("force-membership", "--data", data, "--id", "1", "--address", address, "--yes");
            restored.start(1);
            restored.awaitUp(1);
            for (long id = 2; id <= 3; id++) {
                new Operator(restored).startAndAdd(id);
            }

            restored.kill(1);
            assertThat(clientOf(List.of(restored.client(2), restored.client(3))).get("greeting"))
                    .hasValue(value);
        }
    }

    private LocalCluster clusterIn(String name) throws IOException {
        Path place = Files.createDirectory(directory.resolve(name));
        return new LocalCluster(place, Jar.path().toString(), THREE);
    }

    private static KvClient clientOf(List<URI> servers) {
        return new KvClient(servers, Duration.ofSeconds(60), KvClient.UnknownOutcome.FAIL);
    }

    private void run(String... arguments) throws IOException, InterruptedException {
        Result run = Jar.run(directory, arguments);
        assertThat(run.err()).isEmpty();
        assertThat(run.exitCode()).isZero();
    }
}
