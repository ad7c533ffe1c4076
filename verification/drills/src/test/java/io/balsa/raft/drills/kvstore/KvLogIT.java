package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.Timeouts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@DisplayName("KvLogIT: kvstore log, on the store of a real server")
class KvLogIT {

    @TempDir
    private Path directory;

    @Test
    @DisplayName("describes a running server's store without verifying it, and verifies and dumps a stopped server's")
    void inspectsAStore() throws Exception {
        try (LocalCluster cluster = new LocalCluster(directory, Jar.path().toString(), 1, Timeouts.ABOVE_PAUSES)) {
            cluster.startAll();
            KvClient client = new KvClient(cluster.clients(), Duration.ofSeconds(20), KvClient.UnknownOutcome.FAIL);
            client.put("k", "needle".getBytes(StandardCharsets.UTF_8));
            String data = dataOf().toString();

            Result running = Examples.kvstore("log", "info", "--data", data);
            assertThat(running.out()).contains("in use:     yes");
            assertThat(running.err()).contains("a server uses the store").hasLineCount(1);
            assertThat(running.exitCode()).isZero();
            Result refused = Examples.kvstore("log", "verify", "--data", data);
            assertThat(refused.err()).contains("in use by a server").hasLineCount(1);
            assertThat(refused.exitCode()).isEqualTo(2);

            Process process = cluster.process(1);
            process.destroy();
            assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();

            Result verified = Examples.kvstore("log", "verify", "--data", data);
            assertThat(verified.out()).startsWith("sound: ").contains("closed cleanly");
            assertThat(verified.exitCode()).isZero();
            assertThat(Examples.kvstore("log", "dump", "--data", data).out()).contains("needle");
        }
    }

    private Path dataOf() throws Exception {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> Files.exists(file.resolve("identity")))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
