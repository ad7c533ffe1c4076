package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.Build.CURRENT;
import static io.balsa.raft.compatibility.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.compatibility.driver.SelfManagedServer;
import io.balsa.raft.compatibility.driver.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Node 1 runs one version, and nodes 2 and 3 run the other. A client checks throughout that no command is lost or repeated. */
@Tag("compatibility")
@DisplayName("MixedSelfManagedIT: Self-managed nodes of a release and of this build")
class MixedSelfManagedIT {

    private static final int SPARE = 4;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AutoClose
    private MixedCluster cluster;

    @Test
    @DisplayName("bootstrap together, readmit and admit each other, and take over each other's directories")
    void manageOneCluster() throws IOException {
        manageOneCluster(Build.latestRelease(), CURRENT);
    }

    @Test
    @Tag("soak")
    @DisplayName("do so in the opposite roles too")
    void manageOneClusterInOppositeRoles() throws IOException {
        manageOneCluster(CURRENT, Build.latestRelease());
    }

    private void manageOneCluster(Build minority, Build majority) throws IOException {
        cluster = new MixedCluster(Server.Kind.MEMORY_NODE, SelfManagedServer.class, SPARE, directory);
        bootstrap(minority, majority);

        cluster.lead(1);
        wipeAndReadmit(2, majority);
        admitAndRemoveSpare(majority, minority);

        cluster.lead(2);
        wipeAndReadmit(1, minority);
        admitAndRemoveSpare(minority, majority);

        cluster.lead(1);
        cluster.admin().pausePolicy();
        cluster.killAll();
        cluster.start(Map.of(1, majority, 2, minority)); // the election needs both versions
        cluster.check();
        for (int id : List.of(1, 2)) {
            eventually(
                    () -> assertThat(cluster.status(id, 0).at("/policy/paused").asBoolean())
                            .isTrue());
        }
        cluster.admin().resumePolicy();
        cluster.start(3, minority);
        cluster.lead(3);
    }

    /**
     * Nodes 1 and 2 start with their versions swapped, and wait for node 3. Each then restarts with its own version, so
     * the bootstrap uses directories that the other version wrote.
     */
    private void bootstrap(Build minority, Build majority) throws IOException {
        cluster.start(Map.of(1, majority, 2, minority));
        for (int id : List.of(1, 2)) {
            eventually(() -> assertThat(cluster.problems(id, 0)).contains("AWAITS_MEMBERS"));
        }
        cluster.killAll();

        cluster.start(Map.of(1, minority, 2, majority, 3, majority));
        cluster.startClients(List.of(CURRENT));
        cluster.useGroup(0);
        cluster.check();
        eventually(() -> assertThat(cluster.libraryLevel(0))
                .isEqualTo(Math.min(minority.libraryLevel(), majority.libraryLevel())));
    }

    private void wipeAndReadmit(int id, Build build) throws IOException {
        cluster.kill(id);
        cluster.wipe(id);
        cluster.check();
        Map<Integer, Long> snapshots = cluster.snapshot();

        cluster.start(id, build);

        cluster.awaitSnapshots(id, snapshots);
        awaitMembers(id, "1 voter", "2 voter", "3 voter");
    }

    /** The spare joins with one version, and restarts with the other. */
    private void admitAndRemoveSpare(Build first, Build second) throws IOException {
        for (Build build : List.of(first, second)) {
            cluster.start(SPARE, build);
            awaitMembers(SPARE, "1 voter", "2 voter", "3 voter", "4 learner");
            cluster.check();
            cluster.kill(SPARE);
        }
        cluster.wipe(SPARE);
        cluster.admin().remove(SPARE);
    }

    /** Waits until a node is ready and knows these members. */
    private void awaitMembers(int id, String... members) {
        eventually(() -> {
            JsonNode health = cluster.admin().health(cluster.endpoint(id));
            assertThat(health.path("ready").asBoolean()).as("%s", health).isTrue();
            assertThat(health.path("problems")).isEmpty();
            assertThat(cluster.status(id, 0).at("/configuration/members").valueStream())
                    .map(member ->
                            member.path("id").asInt() + (member.path("voter").asBoolean() ? " voter" : " learner"))
                    .containsExactlyInAnyOrder(members);
        });
    }
}
