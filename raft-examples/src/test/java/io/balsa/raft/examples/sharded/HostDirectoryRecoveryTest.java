package io.balsa.raft.examples.sharded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHealth.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
@DisplayName("HostDirectoryRecoveryTest: A host's directory")
class HostDirectoryRecoveryTest {

    @TempDir
    private Path directory;

    @AutoClose
    private ShardCluster cluster;

    @BeforeEach
    void start() {
        cluster = new ShardCluster(directory.resolve("hosts"), ShardCluster.quick());
        cluster.start(1, 2, 3);
        cluster.create(1, 1, 2, 3);
    }

    @Test
    void keepsTheWritesBeyondItsSnapshotWhenItsMembershipIsForced() {
        cluster.balsa(0, "snapshot --group 0", 1);
        cluster.write(0, "late");
        cluster.host(1).group(0).readIndex().join();
        cluster.stop(1, 2, 3);
        cluster.start(1);
        cluster.stop(1);

        ShardCluster.run(
                0,
                "force-membership --data " + cluster.data(1) + " --id 1 --group 0 --address " + cluster.peer(1)
                        + " --yes");
        cluster.start(1);

        assertThat(cluster.read(0)).isEqualTo("late");
    }

    @Test
    void aRunningCopyIsReportedAndTheOriginalWins() throws IOException {
        try (ShardCluster elsewhere = new ShardCluster(directory.resolve("copies"), ShardCluster.quick())) {
            cluster.stop(3);
            copy(cluster.data(3), elsewhere.data(3));
            elsewhere.start(3);
            await().until(() -> elsewhere.host(3).group(0).status().term() > 0);

            cluster.start(3);

            await().until(() -> Stream.of(cluster.host(1), cluster.host(2), elsewhere.host(3))
                    .allMatch(host -> host.health().has(Kind.DUPLICATE_ID)));
            cluster.eventually(28, "doctor", "two processes have the id 3");
            cluster.stop(2);
            cluster.write(0, "needs the original");
            assertThat(cluster.host(3).health().has(Kind.DUPLICATE_ID)).isFalse();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to.getParent());
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
