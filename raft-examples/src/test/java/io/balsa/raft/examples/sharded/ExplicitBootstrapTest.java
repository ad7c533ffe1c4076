package io.balsa.raft.examples.sharded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("ExplicitBootstrapTest: On hosts with the explicit bootstrap")
@Tag("long")
class ExplicitBootstrapTest {

    @TempDir
    private Path directory;

    @AutoClose
    private ShardCluster cluster;

    @BeforeEach
    void startThree() {
        cluster = new ShardCluster(directory, ShardCluster.quick());
        start(1, 2, 3);
    }

    @Test
    void groupCreateBootstrapsItsGroupsAndFinishesAnInterruptedRun() {
        createReplicas(1, 1, 2, 3);
        createReplicas(2, 1);

        assertThat(cluster.balsa(0, "group create 0-2 --hosts " + cluster.members(1, 2, 3)))
                .contains("created 3 groups");

        IntStream.range(0, 3).forEach(group -> cluster.write(group, "b"));
        assertThat(cluster.balsa(1, "group create 0-2 --hosts 1,2,3")).contains("already exists");
    }

    @Test
    void concurrentCreationsBothSucceedWithIfNotExists() {
        String command = "group create 0-9 --if-not-exists --hosts " + cluster.members(1, 2, 3);

        CompletableFuture<String> other = CompletableFuture.supplyAsync(() -> cluster.balsa(0, command));
        try {
            assertThat(cluster.balsa(0, command)).contains("created or found 10 groups");
        } finally {
            assertThat(other.join()).contains("created or found 10 groups");
        }

        IntStream.range(0, 10).forEach(group -> cluster.write(group, "b"));
    }

    @Test
    void bootstrapCoversOneGroupOrAllThatWait() {
        assertThat(cluster.balsa(1, "bootstrap --all-groups")).contains("no groups");
        IntStream.range(0, 4).forEach(group -> createReplicas(group, 1, 2, 3));
        cluster.eventually(29, "doctor", "run 'bootstrap --group 0'");

        assertThat(cluster.balsa(0, "bootstrap")).contains("group 0: bootstrapped", "--all-groups");
        assertThat(cluster.balsa(0, "bootstrap --group 2")).contains("bootstrapped");
        assertThat(cluster.balsa(0, "bootstrap --all-groups")).contains("bootstrapped 2 groups; 2 already existed");

        assertThat(cluster.balsa(0, "bootstrap --all-groups --json"))
                .contains("\"complete\":true", "\"succeeded\":4", "\"bootstrapped\":0");
        cluster.eventually(0, "doctor", "HEALTHY");
    }

    @Test
    void noGroupIsBootstrappedWhileANamedHostIsDown() {
        start(4);
        String all = cluster.cluster(1, 2, 3, 4);
        cluster.stop(4);
        createReplicas(0, 1, 2, 3);

        for (String command :
                List.of("bootstrap --all-groups", "bootstrap --group 0", "group create 0 --hosts 1,2,3")) {
            assertThat(ShardCluster.run(1, command + all).err()).contains("cannot check");
        }

        assertThat(cluster.host(1).group(0).status().lastIndex()).isZero();
    }

    @Test
    void theDoctorsStepsRecoverAGroupFromItsLearners() throws IOException {
        start(4, 5);
        cluster.balsa(0, "group create 7 --hosts " + cluster.members(1, 2, 3));
        for (int id : List.of(4, 5)) {
            cluster.balsa(0, "group join 7 --host " + id);
            cluster.balsa(0, "add " + id + " " + cluster.peer(id) + " --learner --group 7");
        }
        cluster.balsa(0, "doctor --wait 20s");
        cluster.stop(4);
        cluster.write(7, "kept");
        long committed = cluster.leader(7).status().commitIndex();
        await().until(() -> cluster.host(5).group(7).status().appliedIndex() >= committed);
        loseDisksOfVoters();
        start(1, 2, 3, 4);
        createReplicas(7, 1, 2); // as start-up code would

        assertThat(cluster.balsa(1, "bootstrap --all-groups")).contains("nodes [4, 5] have data");
        String force = "force-membership --data DIR --group 7 --id 5 --address " + cluster.peer(5) + " --yes";
        cluster.eventually(12, "doctor", force);
        assertThat(cluster.balsa(12, "doctor"))
                .contains("'group destroy 7 --host ID --yes' for each of [4]")
                .contains("'group join 7 --host ID' and 'add ID ADDRESS --group 7' for each of [1, 2, 3]");

        cluster.stop(5);
        ShardCluster.run(0, force.replace("DIR", cluster.data(5).toString()));
        start(5);
        cluster.balsa(0, "group destroy 7 --host 4 --yes");
        for (int id = 1; id <= 3; id++) {
            cluster.balsa(0, "group join 7 --host " + id);
            cluster.balsa(0, "add " + id + " " + cluster.peer(id) + " --group 7");
        }
        cluster.balsa(0, "doctor --wait 20s");
        assertThat(cluster.read(7)).isEqualTo("kept");
    }

    @Test
    void aLearnersMemoryOfALostLeaderDoesNotShowThatTheGroupExists() throws IOException {
        cluster.config.electionTimeout(Duration.ofMinutes(1));
        start(4);
        cluster.config.electionTimeout(ShardCluster.quick().build().electionTimeout());
        cluster.balsa(0, "group create 7 --hosts " + cluster.members(1, 2, 3));
        cluster.balsa(0, "group join 7 --host 4");
        cluster.balsa(0, "add 4 " + cluster.peer(4) + " --learner --group 7");
        cluster.write(7, "kept");
        cluster.eventually(0, "bootstrap --group 7", "already exists", 4);

        loseDisksOfVoters();
        assertThat(cluster.balsa(1, "bootstrap --group 7")).contains("nodes [4] have data");
        start(1, 2, 3);

        assertThat(cluster.host(4).group(7).status().leader()).isPresent();
        assertThat(cluster.balsa(1, "bootstrap --group 7")).contains("nodes [4] have data");
        assertThat(cluster.balsa(1, "bootstrap --all-groups")).contains("nodes [4] have data");
    }

    private void loseDisksOfVoters() throws IOException {
        cluster.stop(1, 2, 3);
        for (int id = 1; id <= 3; id++) {
            Files.move(cluster.data(id), directory.resolve("lost-" + id));
        }
    }

    private void start(int... ids) {
        IntStream.of(ids).forEach(id -> cluster.start(id, RaftHost.Builder::explicitBootstrap));
    }

    private void createReplicas(int group, int... hosts) {
        IntStream.of(hosts)
                .forEach(id -> cluster.host(id)
                        .create(group, cluster.memberList(1, 2, 3))
                        .join());
    }
}
