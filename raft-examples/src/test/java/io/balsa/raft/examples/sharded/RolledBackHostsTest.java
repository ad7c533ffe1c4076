package io.balsa.raft.examples.sharded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHealth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
@DisplayName("RolledBackHostsTest: When hosts go back in time")
class RolledBackHostsTest {

    @TempDir
    private Path directory;

    private ShardCluster cluster;

    @BeforeEach
    void start() {
        cluster = new ShardCluster(directory, ShardCluster.quick());
        cluster.start(1, 2, 3);
        cluster.create(1, 1, 2, 3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void theOperatorCanKeepTheMajoritysSideAndABackupOfTheOther() throws IOException {
        contradictHostOne();
        cluster.stop(1);
        cluster.start(1);
        cluster.eventually(34, "doctor", "'snapshot --export FILE --local --group 0 --cluster URL'");
        Path backup = directory.resolve("backup");

        cluster.balsa(0, "snapshot --export " + backup + " --local --group 0", 1);
        cluster.balsa(0, "group destroy 0 --host 1 --yes");
        cluster.balsa(0, "host rejoin 1");

        cluster.eventually(0, "doctor", "HEALTHY");
        assertThat(cluster.read(0)).isEqualTo("new");
        cluster.stop(1, 2, 3);
        restore(backup);
        assertThat(cluster.read(0)).isEqualTo("precious");
    }

    @Test
    void theOperatorCanKeepTheContradictedSide() throws IOException {
        contradictHostOne();
        String options = " --group 0 --id 1 --address " + cluster.peer(1) + " --yes";
        cluster.eventually(34, "doctor", "force-membership --data DIR" + options);

        cluster.balsa(0, "group destroy 0 --host 2 --yes");
        cluster.balsa(0, "group destroy 0 --host 3 --yes");
        cluster.stop(1);
        ShardCluster.run(0, "force-membership --data " + cluster.data(1) + options);
        cluster.start(1);
        cluster.leader(0);
        cluster.balsa(0, "host spread --replicas 3 --add " + cluster.members(2, 3));

        cluster.eventually(0, "doctor", "HEALTHY");
        assertThat(cluster.read(0)).isEqualTo("precious");
    }

    @Test
    void aRestoredReplicaIsUnreadyWhileTheOldGroupHasALeader() throws IOException {
        Path backup = directory.resolve("backup");
        cluster.balsa(0, "backup " + backup + " --group 0");
        cluster.stop(1);

        restore(backup);

        await().until(
                        () -> cluster.host(1).health(),
                        health -> health.has(RaftHealth.Kind.FOREIGN_HISTORY) && !health.ready());
        cluster.stop(2);
        await().until(() -> cluster.host(1).health().ready());
    }

    private void restore(Path backup) throws IOException {
        Files.move(cluster.data(1), directory.resolve("lost"));
        String command = "restore " + backup + " --group 0 --cluster-name " + ShardServer.CLUSTER + " --data "
                + cluster.data(1) + " --id 1 --address " + cluster.peer(1);
        assertThat(ShardCluster.run(0, command).both()).contains("of one voter", "'host spread'");
        cluster.start(1);
    }

    /** Hosts 2 and 3 forget many entries, and begin a term that host 1 has not seen. */
    private void contradictHostOne() throws IOException {
        cluster.stop(2, 3);
        for (int id : List.of(2, 3)) {
            try (Stream<Path> files = Files.walk(cluster.data(id))) {
                for (Path file : files.toList()) {
                    Files.copy(
                            file,
                            directory
                                    .resolve("image-" + id)
                                    .resolve(cluster.data(id).relativize(file)));
                }
            }
        }
        cluster.start(2, 3);
        for (int i = 0; i < 50; i++) {
            cluster.write(0, "precious");
        }
        cluster.eventually(0, "doctor", "HEALTHY");
        long term = cluster.host(1).group(0).status().term();
        cluster.stop(1, 2, 3);
        for (int id : List.of(2, 3)) {
            Files.move(cluster.data(id), directory.resolve("lost-" + id));
            Files.move(directory.resolve("image-" + id), cluster.data(id));
        }
        cluster.start(2, 3);
        while (cluster.leader(0).status().term() <= term) {
            cluster.stop(2, 3);
            cluster.start(2, 3);
        }
        cluster.write(0, "new");
        cluster.start(1);
        cluster.eventually(34, "doctor", "nodes [1] in group 0");
    }
}
