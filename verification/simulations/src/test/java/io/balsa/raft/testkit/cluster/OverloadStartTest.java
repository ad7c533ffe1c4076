package io.balsa.raft.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.SupportedLevels;
import io.balsa.raft.testkit.coverage.Coverage;
import io.balsa.raft.testkit.load.LoadedGroup;
import io.balsa.raft.testkit.load.Overload;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.plan.Plan;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("OverloadStartTest: The check of an overloaded group")
@Tag("long")
final class OverloadStartTest {

    @Test
    @DisplayName("fails if the leader never yields to a preferred voter")
    void failsWithoutThePreferredLeader() {
        ScriptedRun cluster = ScriptedRun.unchecked(1, config -> config.transferToPreferred(false));
        cluster.bootstrap(SupportedLevels.DEFAULT);
        cluster.write("first", 1, 2, 3);
        int follower = cluster.awaitLeader(1, 2, 3).store().id() % 3 + 1;
        cluster.retryUntilDone(leader -> leader.membership().setPriority(follower, 2), 1, 2, 3);
        Plan expectsATransfer = Plan.scripted(1, config -> config.transferToPreferred(true));
        LoadedGroup group = new LoadedCluster(cluster.run);
        Overload overload = new Overload(group, cluster.world(), expectsATransfer, new Coverage());

        assertThatThrownBy(() -> overload.checkService(group.leader().orElseThrow()))
                .isInstanceOf(Violation.class)
                .hasMessageContainingAll("O3", "has not yielded");
    }
}
