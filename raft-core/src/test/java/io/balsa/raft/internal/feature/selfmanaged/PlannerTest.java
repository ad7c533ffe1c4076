package io.balsa.raft.internal.feature.selfmanaged;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class PlannerTest {

    private final Map<NodeId, Planner.Peer> peers = new TreeMap<>();

    private static Member member(long id) {
        return Member.of(id, "local:" + id);
    }

    private void silent(long id, int days) {
        peers.put(NodeId.of(id), new Planner.Peer(Duration.ofDays(days), false, false));
    }

    /** The voters have the ids from 1. Members respond unless they were made silent. */
    private List<String> decide(int wanted, int voters, Member... learners) {
        Membership membership = Membership.of(
                LongStream.rangeClosed(1, voters).mapToObj(PlannerTest::member).toList(), Arrays.asList(learners));
        membership.members().keySet().forEach(id -> peers.putIfAbsent(id, new Planner.Peer(Duration.ZERO, true, true)));
        return new Planner(MembershipPolicy.voters(wanted), membership, peers)
                .decide(Optional.empty()).stream()
                        .map(decision -> decision.action().label() + " "
                                + decision.member().id().value())
                        .toList();
    }

    @Test
    void theLongestSilenceGoesToTheSpareWithTheHighestPriority() {
        silent(2, 1);
        silent(3, 2);

        assertThat(decide(5, 5, member(6), member(7).withPriority(1))).containsExactly("promote 7", "demote 3");
    }

    @Test
    void nothingIsDecidedWithoutAQuorum() {
        silent(2, 1);
        silent(3, 1);

        assertThat(decide(3, 3, member(4), member(5))).isEmpty();
    }

    @Test
    void anEvenNumberGrowsByOne() {
        assertThat(decide(7, 4, member(5), member(6))).containsExactly("promote 5");
    }

    @Test
    void surplusVotersStayEvenIfSilent() {
        silent(5, 9);

        assertThat(decide(3, 5)).isEmpty();
    }

    @Test
    void surplusVotersAreReported() {
        Membership four = Membership.ofVoters(List.of(member(1), member(2), member(3), member(4)));

        assertThat(new Planner(MembershipPolicy.voters(3), four, peers).pending(Duration.ofSeconds(1)))
                .singleElement()
                .asString()
                .contains("4 voters, but only 3");
    }

    @Test
    void aVoterThatLostItsDiskStillCounts() {
        assertThat(decide(3, 2, member(3).withStore(1), member(4))).isEmpty();
    }

    @Test
    void aSilentVoterThatLostItsDiskIsRemovedOnlyForASpare() {
        silent(3, 9);

        assertThat(decide(3, 2, member(3).withStore(1))).isEmpty();
        assertThat(decide(3, 2, member(3).withStore(1), member(4))).containsExactly("promote 4", "remove 3");
    }
}
