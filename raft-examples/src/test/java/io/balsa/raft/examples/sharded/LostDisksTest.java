package io.balsa.raft.examples.sharded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.remote.RaftClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@DisplayName("LostDisksTest: When hosts lose their disks")
class LostDisksTest {

    private static final int GROUPS = 3;

    @AutoClose
    private final ShardCluster cluster = new ShardCluster();

    @BeforeEach
    void start() {
        cluster.start(1, 2, 3);
        cluster.create(GROUPS, 1, 2, 3);
    }

    @Test
    void neitherTheToolsNorStartUpCodeBootstrapOverTheSurvivor() {
        cluster.wipe(2, 3);
        await().until(() -> cluster.host(1).status().leaderless() == GROUPS);

        for (String command : List.of(
                "group create 0-2 --hosts 1,2,3",
                "group create 0-2 --hosts 1,2,3 --if-not-exists",
                "group join 0-2 --host 2",
                "host rejoin 2")) {
            assertThat(cluster.balsa(1, command)).contains("3 failed", "[2, 3] of its voters", "Quorum loss");
        }
        assertThat(cluster.host(2).groups()).isEmpty();

        List<Member> members = List.of(cluster.member(1), cluster.member(2), cluster.member(3));
        cluster.host(2).create(0, members).join();
        cluster.host(3).create(0, members).join();
        await().until(() -> cluster.host(2).health().has(RaftHealth.Kind.CANNOT_VOTE)
                || cluster.host(3).health().has(RaftHealth.Kind.CANNOT_VOTE));

        cluster.eventually(12, "doctor", "Quorum loss");
        assertThat(List.of(2, 3))
                .allMatch(id -> cluster.host(id).group(0).status().lastIndex() == 0);
    }

    @Test
    void aWipedHostRejoinsWithOneCommandAndNoOtherMayStopUntilThen() {
        cluster.wipe(3);

        cluster.eventually(22, "doctor", "run 'host rejoin 3'");
        cluster.eventually(25, "doctor --may-stop 2", "node 3 reports no replica");
        assertThat(cluster.balsa(0, "host rejoin 3")).contains("has caught up in 3 groups");
        cluster.balsa(0, "host rejoin 3");
        cluster.balsa(0, "group create 0-2 --hosts 1,2,3 --if-not-exists");
        cluster.balsa(0, "doctor --may-stop 1 --wait 20s");
        cluster.stop(1);

        cluster.assertDataOf(GROUPS);
    }

    @Test
    void noCommandChoosesBetweenTwoHistories(@TempDir Path directory) {
        List<Member> members = List.of(cluster.member(1), cluster.member(2), cluster.member(3));
        cluster.withEmptyStore(1, () -> {
            cluster.wipe(2, 3);
            List.of(1, 2, 3).forEach(id -> cluster.host(id).create(0, members).join());
            await().until(() -> Stream.of(2, 3)
                    .allMatch(id -> cluster.host(id).group(0).historyId().isPresent()));
        });

        cluster.eventually(23, "doctor", "group 0 exists twice");
        assertThat(cluster.balsa(23, "doctor --may-stop 1")).contains("exists twice");
        assertThat(cluster.balsa(1, "host spread")).contains("exists twice");
        assertThat(cluster.balsa(1, "backup --all-groups " + directory.resolve("backup")))
                .contains("group 0 exists twice");
        assertThat(cluster.balsa(1, "host rejoin 2")).contains("exists twice");
        for (String list : List.of("group list", "group list --host 1", "group list --host 2")) {
            assertThat(cluster.balsa(0, list)).containsOnlyOnce("exists twice").contains("group 0 exists twice");
            assertThat(cluster.balsa(0, list + " --json")).containsOnlyOnce("\"twoHistories\":true");
        }
        assertThat(cluster.balsa(0, "group list --from 1 --json")).contains("\"twoHistories\":false");
    }

    @Test
    void aLocalBackupWarnsThatTheSurvivorsLogHasLaterEntries(@TempDir Path directory) throws Exception {
        for (int group = 1; group < GROUPS; group++) {
            cluster.write(group, "early");
            cluster.host(1)
                    .group(group)
                    .readIndex()
                    .thenCompose(cluster.host(1).group(group).snapshots()::covering)
                    .join();
            cluster.write(group, "late");
            cluster.host(1).group(group).readIndex().join();
        }
        cluster.balsa(0, "snapshot --group 0", 1);
        try (RaftClient client = cluster.client()) {
            client.group(0).propose(new byte[] {'a'}).join();
        }
        cluster.host(1).group(0).readIndex().join();
        cluster.stop(2, 3);
        cluster.restartWithoutCommitRecords(1);
        await().until(() -> cluster.host(1).group(0).status().appliedIndex() > 0);

        String one = cluster.balsa(0, "backup --local --group 0 " + directory.resolve("one"));

        String all = "backup --local --all-groups " + directory.resolve("all");
        String incomplete = cluster.balsa(1, all);
        String resumed = cluster.balsa(0, all + " --without-host 2 --without-host 3 --json");
        HttpResponse<Void> route = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(cluster.url(1) + "/admin/snapshot/export?consistency=local"))
                                .build(),
                        HttpResponse.BodyHandlers.discarding());

        RaftNode survivor = cluster.host(1).group(0);
        long firstMissing = survivor.snapshots().latest().orElseThrow().index() + 1;
        long lastIndex = survivor.status().lastIndex();
        assertThat(one).contains("warning: the backup lacks the log entr", lastIndex + ", which", "force-membership");
        assertThat(List.of(incomplete, resumed))
                .allSatisfy(text -> assertThat(text)
                        .contains("group 0 lacks", "group 1 lacks", "group 2 lacks", "force-membership"));
        assertThat(incomplete).contains("group 2 may be outdated: node 1 knows no leader and may have been removed");
        assertThat(resumed).contains("\"groupsMissingEntries\":3");
        assertThat(route.headers().firstValue("Balsa-Missing-Entries")).contains(firstMissing + "-" + lastIndex);
    }

    @Test
    void aSurvivorWithoutASnapshotSaysThatItsLogHasData(@TempDir Path directory) {
        cluster.stop(2, 3);
        cluster.restartWithoutCommitRecords(1);

        String refusal = cluster.balsa(1, "backup --local --group 0 " + directory.resolve("none"));

        assertThat(refusal).contains("its log has the entries 1 to", "force-membership");
    }

    @Test
    void aNewHostTakesOverTheOldAddress() {
        cluster.stop(3);
        cluster.startInPlaceOf(4, 3);

        cluster.balsa(0, "host replace 3 4 " + cluster.peer(4));

        cluster.eventually(0, "doctor", "HEALTHY: all 3");
    }
}
