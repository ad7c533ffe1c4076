package io.balsa.raft.examples.sharded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@DisplayName("SpreadTest: host spread")
class SpreadTest {

    private static final int GROUPS = 8;

    @AutoClose
    private final ShardCluster cluster = new ShardCluster();

    @Test
    void fillsANewHostAndEmptiesARunningAndADeadHost() {
        cluster.start(1, 2, 3, 4, 5);
        cluster.create(GROUPS, 1, 2, 3);
        cluster.balsa(0, "prioritize 1 7 --group 0");

        assertThat(cluster.balsa(0, "host spread --dry-run --add " + cluster.members(4)))
                .contains("6 moves", "host 4: 0 voters now, 6 afterwards", "to host 4");
        assertThat(cluster.host(4).groups()).isEmpty();
        cluster.balsa(0, "host spread --add " + cluster.members(4));
        assertThat(replicas(1, 2, 3, 4)).containsOnly(6);
        assertThat(cluster.balsa(0, "host spread --add " + cluster.members(4))).contains("of 0 groups");

        cluster.balsa(0, "host spread --empty 1");
        assertThat(replicas(1, 2, 3, 4)).containsExactly(0, 8, 8, 8);
        cluster.stop(1, 2);
        assertThat(cluster.balsa(1, "host spread")).contains("host 2 does not answer");
        cluster.balsa(0, "host spread --empty 2 --add " + cluster.members(5));

        Membership first = cluster.host(5).group(0).status().membership();
        assertThat(first.voters()).containsExactly(NodeId.of(3), NodeId.of(4), NodeId.of(5));
        assertThat(first.voters().stream().map(first::priorityOf)).containsExactlyInAnyOrder(0, 0, 7);
        cluster.eventually(0, "doctor", "HEALTHY: all 3");
        cluster.assertDataOf(GROUPS);
    }

    @Test
    void replicatesSoleVotersAndFinishesAnInterruptedRun() {
        cluster.start(1, 2, 3, 4);
        cluster.create(GROUPS, 1);
        cluster.balsa(0, "group join 0-1 --host 2");
        cluster.balsa(0, "add --learner --group 0 2 " + cluster.peer(2));

        cluster.balsa(0, "host spread --replicas 3 --add " + cluster.members(2, 3, 4));

        assertThat(replicas(1, 2, 3, 4)).containsOnly(6);
        assertThat(cluster.host(2).group(0).status().membership().learners()).isEmpty();
        cluster.assertDataOf(GROUPS);
    }

    @Test
    void refusesToLoseAVoterAndWithdrawsAMistypedAddress() {
        cluster.start(1, 2, 3, 4, 5);
        cluster.create(2, 1, 2, 3);
        cluster.stop(5);

        assertThat(cluster.balsa(1, "host spread --empty 9")).contains("check the ids");
        assertThat(cluster.balsa(1, "host spread --empty 3")).contains("needs 3 hosts");
        assertThat(cluster.balsa(1, "host spread --add 4=" + cluster.peer(1))).contains("host 1 has the address");
        assertThat(cluster.balsa(1, "host spread --add " + cluster.members(5))).contains("host 5 does not answer");
        assertThat(cluster.balsa(2, "host spread --empty 4 --add " + cluster.members(4)))
                .contains("both");
        assertThat(cluster.balsa(1, "host spread --timeout 5s --add 4=" + cluster.peer(5)))
                .contains("does not reach host 4", "1 moves");

        cluster.eventually(0, "doctor", "HEALTHY");
        assertThat(replicas(1, 2, 3, 4)).containsExactly(2, 2, 2, 0);
        cluster.balsa(0, "host spread --add " + cluster.members(4));
    }

    private List<Integer> replicas(int... ids) {
        return Arrays.stream(ids)
                .mapToObj(id -> cluster.host(id).groups().size())
                .toList();
    }
}
