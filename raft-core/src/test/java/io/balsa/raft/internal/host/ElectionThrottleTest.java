package io.balsa.raft.internal.host;

import static io.balsa.raft.internal.host.Hosts.THREE;
import static io.balsa.raft.internal.host.Hosts.eventually;
import static io.balsa.raft.internal.host.Hosts.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHost;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.RaftRole;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ElectionThrottleTest {

    private static List<Long> firstChoices(Membership membership) {
        return IntStream.range(0, 4)
                .mapToObj(
                        group -> ElectionThrottle.firstChoice(group, membership).value())
                .toList();
    }

    @Test
    void theVotersTakeTurnsAsTheFirstChoice() {
        assertThat(firstChoices(Membership.of(THREE, List.of(member(4))))).containsExactly(1L, 2L, 3L, 1L);
    }

    @Test
    void onlyVotersOfTheHighestPriorityAreAFirstChoice() {
        Membership membership = Membership.ofVoters(
                List.of(member(1), member(2).withPriority(5), member(3).withPriority(5)));

        assertThat(firstChoices(membership)).containsExactly(2L, 3L, 2L, 3L);
    }

    @Test
    void newGroupsWaitBeyondAnEighthOfTheTurns() {
        try (Hosts hosts = new Hosts()) {
            hosts.config.electionTimeout(
                    Duration.ofMinutes(2)); // the peers never start, and the first tick comes after 12 s
            hosts.settings = builder -> builder.maxElections(32);
            RaftHost host = hosts.start(1);

            IntStream.range(0, 30).forEach(group -> host.create(group, THREE).join());

            eventually(() -> assertThat(host.status().waitingElections()).isPositive());
            assertThat(campaigning(host)).isLessThanOrEqualTo(4);
        }
    }

    @Test
    void newGroupsWithoutAQuorumSoonLeaveThatShareToOthers() {
        try (Hosts hosts = new Hosts()) {
            hosts.config.electionTimeout(Duration.ofSeconds(15)); // longer than the test waits
            hosts.settings = builder -> builder.maxElections(16);
            RaftHost host = hosts.start(1);

            IntStream.range(0, 4).forEach(group -> host.create(group, THREE).join());

            eventually(() -> assertThat(campaigning(host)).isEqualTo(4));
        }
    }

    private static long campaigning(RaftHost host) {
        return host.groups().stream()
                .filter(group -> host.group(group).status().role() != RaftRole.FOLLOWER)
                .count();
    }
}
