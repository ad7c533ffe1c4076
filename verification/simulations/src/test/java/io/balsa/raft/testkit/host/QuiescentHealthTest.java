package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.ELECTION_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.MemberStatus;
import io.balsa.raft.testkit.plan.Plan;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A quiescent replica runs no more cycles, so what it reports must be current when it falls asleep. */
@Tag("long")
final class QuiescentHealthTest {

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aLeaderForgetsTheDeadMemberThatItRemoved(long seed) {
        HostCluster cluster = new HostCluster(
                Plan.basic(seed), Optional.empty(), hosts -> timeoutNanos -> new EmbeddedClient(hosts, timeoutNanos));
        SimulatedGroup group = ServerEpisodes.pickReplicated(cluster);
        cluster.bootstrap();
        cluster.settle();
        SimulatedReplica leader = group.awaitLeader(group.hosts);
        SimulatedHost dead = group.without(leader.host).get(0);
        List<SimulatedHost> survivors = group.without(dead);

        dead.crash();
        cluster.awaitResult("the removal", leader.node.membership().remove(dead.number));
        cluster.advance(20 * ELECTION_TIMEOUT);

        assertThat(group.isQuiescentOn(survivors)).isTrue();
        assertThat(leader.node.health().problems()).isEmpty();
        assertThat(leader.node.members())
                .filteredOn(member -> member.id().equals(dead.member.id()))
                .extracting(MemberStatus::standing)
                .containsExactly(MemberStatus.Standing.LEFT);
    }
}
