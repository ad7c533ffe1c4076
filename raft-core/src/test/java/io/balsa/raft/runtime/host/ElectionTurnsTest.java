package io.balsa.raft.runtime.host;

import static io.balsa.raft.runtime.host.Hosts.THREE;
import static io.balsa.raft.runtime.host.Hosts.eventually;
import static io.balsa.raft.runtime.host.Hosts.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHost;
import io.balsa.raft.cluster.Membership;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ElectionTurnsTest {

    private static List<Long> firstChoices(Membership membership) {
        return IntStream.range(0, 4)
                .mapToObj(group -> ElectionTurns.firstChoice(group, membership).value())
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
    void newGroupsGetAnEighthOfTheTurns() {
        try (Hosts hosts = new Hosts()) {
            hosts.config.electionTimeout(Duration.ofSeconds(10)); // the peers never start, so each turn lasts that long
            hosts.settings = builder -> builder.maxElections(16);
            RaftHost host = hosts.start(1);

            IntStream.range(0, 10).forEach(group -> host.create(group, THREE).join());

            eventually(() -> assertThat(host.status().waitingElections()).isEqualTo(8));
        }
    }
}
