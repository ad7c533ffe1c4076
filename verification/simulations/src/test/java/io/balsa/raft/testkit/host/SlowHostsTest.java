package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.plan.Plan;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sync of the shared log outlasts both an election timeout and a replica's turn to campaign (ADR 124). */
@Tag("long")
final class SlowHostsTest {

    @ParameterizedTest(name = "{0} of two survivors")
    @ValueSource(ints = {1, 2})
    void slowHostsElectALeaderThatServes(int slowHosts) {
        for (int seed = 1; seed <= 10; seed++) {
            if (Plan.basic(seed).config().maxSyncDelay().toNanos() <= 4 * ELECTION_TIMEOUT) {
                continue; // this plan tells a leader with such a disk to step down
            }
            HostCluster cluster = new HostCluster(
                    Plan.basic(seed),
                    Optional.empty(),
                    hosts -> timeoutNanos -> new EmbeddedClient(hosts, timeoutNanos));
            cluster.bootstrap();
            cluster.settle();
            SimulatedGroup group = cluster.groups.get(0);
            SimulatedHost dead = group.awaitLeader(group.hosts).host;
            List<SimulatedHost> survivors = group.without(dead);
            survivors.subList(0, slowHosts).forEach(host -> host.slowLog(4 * ELECTION_TIMEOUT));

            dead.crash();
            cluster.await(
                    "G1",
                    "a leader",
                    60 * ELECTION_TIMEOUT,
                    () -> group.leaderOn(survivors).isPresent());

            SimulatedReplica leader = group.awaitLeader(survivors);
            long term = leader.node.status().term();
            for (int i = 0; i < 5; i++) {
                cluster.awaitResult("a write", group.write(leader));
            }
            assertThat(leader.node.status().term()).as("seed %d", seed).isEqualTo(term);
        }
    }
}
