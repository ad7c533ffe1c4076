package io.balsa.raft.examples.sharded;

import static io.balsa.raft.examples.sharded.ShardCluster.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.file.StoreInspection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows and raises the feature levels of all groups of real hosts. */
class ClusterUpgradeTest {

    private static final String UPGRADE = "upgrade --all-groups --application 2";

    @AutoClose
    private ShardCluster hosts;

    @BeforeEach
    void prepare(@TempDir Path root) {
        hosts = new ShardCluster(root, ShardCluster.quick());
    }

    @Test
    @Tag("long")
    void raisesEveryGroupOrNone() {
        start(1, 1, 2);
        start(2, 1, 2);
        start(3, 1, 1);
        hosts.createRange(0, 1, 1, 2);
        hosts.createRange(2, 2, 3);
        hosts.write(1, "a");
        run(0, "upgrade --group 1 --application 2" + hosts.cluster(1));

        Result refused = run(1, UPGRADE + hosts.cluster(1, 2, 3));
        assertThat(refused.out()).contains("none was changed");
        assertThat(refused.err()).contains("group 2:", "node 3 supports");
        assertThat(applicationLevels(3)).containsExactly(1, 2, 1);
        assertThat(run(0, "features --all-groups" + hosts.cluster(1, 2, 3)).out())
                .contains(
                        "1 group at library level " + Levels.LATEST_LIBRARY + ", application level 2, such as group 1");

        String withHost3 = hosts.cluster(1, 2, 3);
        hosts.stop(3);
        assertThat(run(1, UPGRADE + withHost3).err()).contains("does not answer");
        start(3, 1, 2);
        hosts.leader(2);
        assertThat(run(0, UPGRADE + hosts.cluster(1, 2, 3)).out())
                .contains(
                        "raised 2 groups",
                        "3 groups at library level " + Levels.LATEST_LIBRARY + ", application level 2");
        assertThat(applicationLevels(3)).containsOnly(2);
        assertThat(run(0, UPGRADE + " --json" + hosts.cluster(1, 2, 3)).out())
                .contains("\"complete\":true", "\"raised\":0");
        assertThat(run(1, "upgrade --all-groups --application 1" + hosts.cluster(1, 2, 3))
                        .err())
                .contains("cannot be lowered");
    }

    @Test
    @Tag("long")
    void aGroupCreatedAtALevelRunsOnABuildWithoutTheEarlierLevel() {
        start(1, 1, 2);
        start(2, 1, 2);
        Membership both = Membership.ofVoters(hosts.memberList(1, 2));
        assertThatThrownBy(hosts.host(1).create(0, both, new Levels(Levels.LATEST_LIBRARY, 3))::join)
                .hasCauseInstanceOf(IllegalArgumentException.class);
        assertThat(hosts.host(1).groups()).isEmpty();

        assertThat(hosts.host(1)
                        .create(0, both, new Levels(Levels.LATEST_LIBRARY, 2))
                        .join()
                        .levels())
                .isEmpty();
        hosts.host(2).create(0, both, new Levels(Levels.LATEST_LIBRARY, 2)).join();
        hosts.write(0, "a");
        hosts.close();
        start(1, 2, 3);
        start(2, 2, 3);

        assertThat(hosts.read(0)).isEqualTo("a");
        assertThat(hosts.leader(0).levels()).hasValue(new Levels(Levels.LATEST_LIBRARY, 2));
    }

    @Test
    @Tag("long")
    void newGroupsFollowTheExistingOnesAndReportsShowTheirLevels() {
        start(1, 1, 2);
        start(2, 1, 2);
        hosts.createRange(0, 0, 1, 2);
        hosts.write(0, "a");
        run(0, UPGRADE + hosts.cluster(1, 2));

        run(0, "group create 1 --hosts 1,2" + hosts.cluster(1, 2));
        run(0, "group create 2 --hosts 1 --application 1" + hosts.cluster(1, 2));
        hosts.leader(2);
        assertThat(run(0, "group create 3 --hosts 1" + hosts.cluster(1, 2)).err())
                .contains("start at the lowest, 1");
        assertThat(run(1, "group create 4 --hosts 1 --application 3" + hosts.cluster(1, 2))
                        .err())
                .contains("application levels 1 to 2");
        assertThat(applicationLevels(4)).containsExactly(2, 2, 1, 1);

        await().until(() -> hosts.host(2).status().quiescent() == 2);
        assertThat(run(0, "status" + hosts.cluster(1, 2)).out()).contains("levels", " 8/1,8/2");
        assertThat(run(0, "group list" + hosts.cluster(1, 2)).out()).contains(" 8/2  [1, 2]", " 8/1  [1]");
        assertThat(run(0, "doctor" + hosts.cluster(1, 2)).out())
                .contains("HEALTHY", "note: the groups run at different");
        assertThat(hosts.host(2).status().quiescent()).isEqualTo(2);
        assertThat(storedKinds(1)).as("no activation").contains(EntryKind.NO_OP).doesNotContain(EntryKind.SESSION);
    }

    @Test
    @Tag("long")
    void createRaisesAGroupWhoseFirstLeaderDidNotKnowTheLevel() {
        start(1, 1, 2);
        RaftConfig neverCampaigns = RaftConfig.builder()
                .electionTimeout(Duration.ofMinutes(1))
                .transferOnClose(false)
                .build();
        hosts.start(2, host -> host.config(neverCampaigns).groups((group, replica) -> replica.applicationLevels(1, 2)));
        hosts.host(1).create(1, hosts.memberList(1, 2)).join(); // as after a restart during an interrupted command

        run(0, "group create 1 --application 2 --hosts 1,2" + hosts.cluster(1, 2));

        assertThat(hosts.leader(1).levels().orElseThrow().application()).isEqualTo(2);
        assertThat(storedKinds(1)).as("an activation").contains(EntryKind.SESSION);
    }

    /** Stops the hosts, and reads a group's log on host 1. */
    private List<EntryKind> storedKinds(int group) {
        hosts.close();
        List<EntryKind> kinds = new ArrayList<>();
        try (StoreInspection store = StoreInspection.of(hosts.data(1), group)) {
            store.entries(
                    1, store.overview((bytes, total) -> {}).log().last().index(), entry -> kinds.add(entry.kind()));
        }
        return kinds;
    }

    private void start(int id, int min, int max) {
        hosts.start(id, host -> host.groups((group, replica) -> replica.applicationLevels(min, max)));
    }

    private Stream<Integer> applicationLevels(int groups) {
        return IntStream.range(0, groups)
                .mapToObj(group -> hosts.leader(group).levels().orElseThrow().application());
    }
}
