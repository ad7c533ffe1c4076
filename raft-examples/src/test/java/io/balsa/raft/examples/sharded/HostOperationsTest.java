package io.balsa.raft.examples.sharded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Levels;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RemoteGroup;
import io.balsa.raft.remote.RequestRejectedException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs balsa.jar's commands and a client against real hosts and endpoints. */
class HostOperationsTest {

    private static final int GROUPS = Integer.getInteger("host.groups", 60) / 3 * 3;
    private static final Duration PATIENCE = Duration.ofSeconds(20 + GROUPS / 50);

    @AutoClose
    private final ShardCluster cluster = new ShardCluster();

    @BeforeEach
    void scaleTimeouts() {
        cluster.patience = PATIENCE;
        cluster.config
                .electionTimeout(Timeouts.ABOVE_PAUSES.plusMillis(GROUPS / 2))
                .heartbeatInterval(Duration.ofMillis(50 + GROUPS / 20));
    }

    @Tag("long")
    @Test
    void badInputIsRefusedAndChangesNothing() {
        cluster.start(1, 2);
        cluster.balsa(0, "group create 5-6 --hosts " + cluster.members(1), 1);
        cluster.balsa(0, "group destroy 6 --all-hosts --yes", 1);

        assertThat(cluster.balsa(1, "group create 5 --hosts 1", 1)).contains("group 5: it already exists");
        assertThat(cluster.balsa(1, "group create 5-6 --hosts " + cluster.members(2), 1, 2))
                .contains("2 failed", "already exists", "group 6 was deleted");
        assertThat(cluster.balsa(1, "group create 7 --hosts " + cluster.members(1, 2), 1))
                .contains("host 2 is not among");
        assertThat(cluster.balsa(2, "group create 7 --hosts 2", 2)).contains("2=ADDRESS");
        assertThat(cluster.balsa(2, "group create 9-7 --hosts 1", 1)).contains("must ascend");
        assertThat(cluster.balsa(1, "group delete 5 --host 1", 1)).contains("STILL_MEMBER");
        assertThat(cluster.balsa(2, "group destroy 5 --host 1", 1)).contains("--yes");
        assertThat(cluster.balsa(2, "host drain 1 --group 5", 1)).contains("does not take --group");
        assertThat(cluster.balsa(1, "host replace 9 2 " + cluster.peer(2), 1, 2))
                .contains("no group of host 9");
        assertThat(cluster.balsa(1, "host replace 1 2 " + cluster.peer(1), 1, 2))
                .contains("host 1 has the address");
        assertThat(cluster.balsa(1, "group restart 100-199 --host 1", 1))
                .contains("100 failed")
                .hasLineCount(11);

        assertThat(cluster.host(1).groups()).containsExactly(5);
        assertThat(cluster.host(2).groups()).isEmpty();
    }

    @Test
    @Tag("long")
    void aGroupIsCreatedWithoutAHostThatIsDownAndGetsItLater() {
        cluster.start(1, 2, 3);
        cluster.balsa(0, "group create 0 --hosts " + cluster.members(1, 2, 3), 1, 2, 3);
        cluster.stop(3);

        cluster.balsa(1, "group create 7 --hosts 1,2,3", 1, 2);
        cluster.balsa(0, "group create 7 --hosts 1,2", 1, 2);
        cluster.host(1).group(7).awaitLeader().join();
        cluster.start(3);
        cluster.balsa(0, "group join 7 --host 3", 1, 2, 3);
        cluster.balsa(0, "add 3 " + cluster.peer(3) + " --group 7", 1, 2, 3);

        await().until(() -> cluster.host(3).group(7).status().membership().isVoter(NodeId.of(3)));
        assertThat(cluster.host(3).group(7).levels()).contains(new Levels(Levels.LATEST_LIBRARY, 1));
    }

    @Test
    @Tag("long")
    void aDrainFailsWhileTheHostLeadsAGroup() {
        cluster.start(1);
        cluster.balsa(0, "group create 5 --hosts " + cluster.members(1), 1);
        cluster.host(1).group(5).awaitLeader().join();

        assertThat(cluster.balsa(1, "host drain 1", 1)).contains("group 5: no other voter", "still leads 1 group");
    }

    @Test
    @Tag("long")
    void everyCommandDistinguishesUnknownGroupsFromDeletedOnes() {
        cluster.start(1, 2);
        cluster.balsa(0, "group create 6 --hosts " + cluster.members(1), 1);
        cluster.balsa(0, "group destroy 6 --host 1 --yes", 1);

        for (String command : List.of(
                "status --group",
                "doctor --group",
                "members --group",
                "features --group",
                "transfer --group",
                "snapshot --group",
                "group restart --host 1",
                "group join --host 2")) {
            assertThat(cluster.balsa(1, command + " 0", 1, 2)).contains("group 0", "has no replica");
            assertThat(cluster.balsa(1, command + " 6", 1, 2)).contains("group 6", "was deleted");
        }
        for (String deletion :
                List.of("group delete --host 1", "group destroy --host 1 --yes", "group destroy --all-hosts --yes")) {
            assertThat(cluster.balsa(1, deletion + " 0", 1, 2)).contains("group 0", "has no replica");
            cluster.balsa(0, deletion + " 6", 1, 2);
        }
        try (RaftClient client = RaftClient.of(ShardServer.CLUSTER, cluster.url(1), cluster.url(2))) {
            assertThatThrownBy(client.group(0).propose(new byte[1])::join)
                    .cause()
                    .hasFieldOrPropertyWithValue("reason", RequestRejectedException.Reason.UNKNOWN_GROUP);
            assertThatThrownBy(client.group(6).propose(new byte[1])::join)
                    .cause()
                    .hasFieldOrPropertyWithValue("reason", RequestRejectedException.Reason.DELETED_GROUP);
        }
    }

    @Test
    @Tag("long")
    void findsAndMovesAGroupThatTheSeedDoesNotHost(@TempDir Path directory) {
        cluster.start(1, 2, 3);
        cluster.balsa(0, "group create 1 --hosts " + cluster.members(1, 2), 1, 2);
        cluster.host(2).create(2, List.of(cluster.member(2), cluster.member(3))).join(); // as if interrupted
        cluster.balsa(0, "group create 2 --hosts 2,3", 2, 3);
        cluster.balsa(0, "group create 3 --hosts 3", 3);
        cluster.eventually(0, "doctor", "HEALTHY: all 3", 1);

        try (RaftClient client = RaftClient.of(ShardServer.CLUSTER, cluster.url(1))) {
            client.group(3).propose("a=b".getBytes(UTF_8)).join();
            assertThat(cluster.balsa(0, "status --group 3", 1))
                    .contains(cluster.url(3), "leader")
                    .hasLineCount(2);
            cluster.balsa(0, "backup --group 3 " + directory.resolve("backup"), 1);
            cluster.balsa(0, "group join 3 --host 2", 1);
            cluster.balsa(0, "replace --group 3 3 2 " + cluster.peer(2), 1);
            cluster.eventually(0, "group delete 3 --host 3", "1 group", 1);

            assertThat(read(client.group(3))).isEqualTo("b");
        }
        cluster.stop(3);
        cluster.eventually(12, "doctor", "voters [2, 3], such as group 2; start [3]", 1);
        assertThat(cluster.balsa(1, "group destroy 2 --all-hosts --yes", 1)).contains("host 3 is not among");
    }

    @Test
    @Tag("long")
    void inspectsBalancesDrainsAndReplacesHosts() {
        cluster.start(1, 2, 3, 4, 5);
        cluster.balsa(0, "group create 1-" + GROUPS + " --hosts " + cluster.members(1, 2, 3), 1, 2, 3);
        try (RaftClient client = RaftClient.of(ShardServer.CLUSTER, cluster.url(1))) {
            client.group(7).propose("a=b".getBytes(UTF_8)).join();
            inspectsWithoutWaking();
            restartsAStoppedReplica();
            drainsAndBalances();
            replacesADeadAndALiveHost();

            assertThat(read(client.group(7))).isEqualTo("b");
        }
    }

    @Test
    @Tag("long")
    void aRemovedLeaderForwardsChangesAndARestartEndsTheLiveStream() throws Exception {
        cluster.start(1, 2, 3);
        cluster.create(1, 1, 2, 3);
        int leader = (int) cluster.host(1).group(0).awaitLeader().join().id().value();
        int other = leader % 3 + 1;
        cluster.eventually(0, "doctor", "HEALTHY: all 3", leader);
        HttpRequest request = HttpRequest.newBuilder(URI.create(cluster.url(other) + "/ui/stream?group=0"))
                .build();
        InputStream stream = HttpClient.newHttpClient()
                .send(request, BodyHandlers.ofInputStream())
                .body();

        cluster.balsa(0, "remove --group 0 " + leader, leader);
        String repeated = cluster.balsa(0, "remove --group 0 " + leader, leader);
        cluster.balsa(0, "group restart 0 --host " + other);

        assertThat(repeated).contains("already done");
        await().until(() -> stream.readAllBytes().length > 0);
    }

    private void inspectsWithoutWaking() {
        cluster.eventually(0, "doctor", "HEALTHY: all 3", 1);
        await().until(() -> cluster.host(1).status().quiescent() == GROUPS);

        assertThat(cluster.balsa(0, "status", 1)).hasLineCount(4).contains("quiescent", " " + GROUPS + " ");
        assertThat(cluster.balsa(0, "doctor --json", 1)).hasSizeLessThan(5000);
        assertThat(cluster.balsa(0, "group list", 1)).hasLineCount(52).contains("--from 51");
        assertThat(cluster.balsa(0, "group list --problems --json", 1)).contains("\"groups\":[]", "\"next\":null");
        assertThat(cluster.host(1).status().quiescent()).isEqualTo(GROUPS);
    }

    private void restartsAStoppedReplica() {
        cluster.host(2).group(7).snapshots().trigger().join();
        cluster.host(2).group(7).close();

        assertThat(cluster.balsa(19, "doctor", 1)).contains("node 2: group 7", "group restart");
        assertThat(cluster.balsa(0, "group list --problems --host 2", 1))
                .hasLineCount(2)
                .contains(" 7 ");
        cluster.balsa(0, "group restart 7 --host 2", 1);
        cluster.eventually(0, "doctor", "HEALTHY", 1);
        assertThat(cluster.host(2)
                        .group(7)
                        .query(ReadPolicy.LOCAL, 0, "a".getBytes(UTF_8))
                        .join())
                .asString(UTF_8)
                .isEqualTo("b");
    }

    private void drainsAndBalances() {
        cluster.balsa(0, "host drain 3", 1);
        assertThat(cluster.balsa(0, "host balance", 1)).contains("skipped host 3: it is draining");
        assertThat(cluster.host(3).status().leaders()).isZero();
        assertThat(cluster.balsa(0, "status", 1)).containsOnlyOnce("draining");

        cluster.balsa(0, "host undrain 3", 1);
        cluster.balsa(0, "host balance", 1);
        assertThat(Stream.of(1, 2, 3).map(id -> cluster.host(id).status().leaders()))
                .containsOnly(GROUPS / 3);
    }

    private void replacesADeadAndALiveHost() {
        assertThat(cluster.balsa(1, "host replace 3 2 " + cluster.peer(2), 1)).contains("both members");
        cluster.balsa(0, "add --learner --group 7 4 " + cluster.peer(5), 1); // what a mistyped address leaves behind
        cluster.stop(3);

        assertThat(cluster.balsa(0, "host replace 3 4 " + cluster.peer(4), 1, 4))
                .contains("in " + GROUPS + " groups");
        cluster.eventually(0, "doctor", "HEALTHY: all 3", 1); // host 1 learns the new client address in the background
        assertThat(cluster.balsa(0, "host replace 3 4 " + cluster.peer(4), 1)).contains("in 0 groups");
        assertThat(cluster.balsa(0, "host replace 1 5 " + cluster.peer(5), 1, 5))
                .contains("in " + GROUPS + " groups");

        cluster.stop(1);
        cluster.eventually(0, "doctor", "HEALTHY: all 3", 5);
        assertThat(cluster.host(5).groups())
                .hasSize(GROUPS)
                .allSatisfy(group -> assertThat(cluster.host(5)
                                .group(group)
                                .status()
                                .membership()
                                .voters())
                        .containsExactly(NodeId.of(2), NodeId.of(4), NodeId.of(5)));
    }

    private static String read(RemoteGroup group) {
        return new String(
                group.read(ReadPolicy.LINEARIZABLE, "a".getBytes(UTF_8)).join(), UTF_8);
    }
}
