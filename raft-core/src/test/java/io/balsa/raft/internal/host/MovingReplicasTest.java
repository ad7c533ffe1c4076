package io.balsa.raft.internal.host;

import static io.balsa.raft.internal.host.Hosts.THREE;
import static io.balsa.raft.internal.host.Hosts.eventually;
import static io.balsa.raft.internal.host.Hosts.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.GroupResults;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("MovingReplicasTest: When replicas move between hosts")
@Tag("long")
class MovingReplicasTest {

    @AutoClose
    private final Hosts hosts = new Hosts();

    /** Repeats the change if an election interrupts it. */
    private void ensure(int group, MembershipChange change) {
        eventually(() -> assertThat(hosts.leader(group)
                        .membership()
                        .ensure(change)
                        .handle((membership, failure) -> failure)
                        .join())
                .isNull());
    }

    private static MembershipChange replace(long old, long successor) {
        return MembershipChange.begin().remove(NodeId.of(old)).addVoter(member(successor));
    }

    private void stop(long host) {
        hosts.running.remove(host).close();
    }

    private <T> List<T> onEachOfThree(Function<RaftHost, T> action) {
        return THREE.stream()
                .map(member -> action.apply(hosts.host(member.id().value())))
                .toList();
    }

    @Test
    @DisplayName("a replaced leader or follower can be deleted at once, and its host can join again")
    void deletedAtOnce() {
        hosts.startThree(1);
        hosts.start(4);
        long spare = 4;

        for (int move = 0; move < 8; move++) {
            RaftNode leader = hosts.leader(0);
            List<Member> members =
                    List.copyOf(leader.status().membership().members().values());
            boolean movesLeader = move % 2 == 0;
            long old = members.stream()
                    .map(Member::id)
                    .filter(id -> id.equals(leader.identity().node()) == movesLeader)
                    .findFirst()
                    .orElseThrow()
                    .value();
            hosts.host(spare).join(0, members).join();
            ensure(0, replace(old, spare));
            hosts.host(old).delete(0).join();
            assertThat(hosts.host(old).groups()).isEmpty();
            spare = old;
        }
    }

    @RepeatedTest(10) // whether a follower replies before the leader varies
    @DisplayName("an empty replica is not deleted while the group has it as a member, but one that was never added is")
    void emptyReplica() {
        hosts.startThree(2);
        ensure(0, MembershipChange.begin().addLearner(member(4)));
        eventually(() -> assertThat(hosts.leader(1).status().membershipIndex()).isPositive());
        RaftHost fourth = hosts.start(4);

        fourth.join(0, THREE).join();
        CompletableFuture<Void> added = fourth.delete(0);
        fourth.join(1, THREE).join();
        fourth.delete(1).join();

        assertThatThrownBy(added::join).hasMessageContaining("may still count on host 4");
        assertThat(fourth.groups()).containsExactly(0);
    }

    @Test
    @DisplayName("a voter and a learner that missed their removal report it, become quiescent and can be deleted")
    void missedRemoval() {
        hosts.startThree(2);
        ensure(1, MembershipChange.begin().demote(NodeId.of(3)));
        eventually(() -> assertThat(hosts.host(3).group(1).status().membership().learners())
                .isNotEmpty());
        stop(3);
        ensure(0, MembershipChange.begin().remove(NodeId.of(3)));
        ensure(1, MembershipChange.begin().remove(NodeId.of(3)));
        hosts.awaitQuiescence(); // the leaders have stopped sending to host 3

        RaftHost returned = hosts.start(3);
        hosts.awaitQuiescence();

        assertThat(returned.health().problems())
                .singleElement()
                .matches(problem -> problem.kind() == RaftHealth.Kind.NO_MEMBER)
                .matches(problem -> problem.sentence().contains("(and 1 more): this server was removed"));
        assertThat(returned.status().leaderless() + returned.status().waitingElections())
                .isZero();
        returned.delete(0).join();
        returned.delete(1).join();
        assertThat(returned.groups()).isEmpty();
    }

    @Test
    @DisplayName("an obsolete replica can be added again, and is then no longer deleted")
    void addedAgain() {
        hosts.startThree(1);
        stop(3);
        ensure(0, MembershipChange.begin().remove(NodeId.of(3)));
        hosts.awaitQuiescence();
        RaftHost returned = hosts.start(3);
        eventually(() ->
                assertThat(returned.health().has(RaftHealth.Kind.NO_MEMBER)).isTrue());

        ensure(0, MembershipChange.begin().addVoter(member(3)));

        eventually(() -> assertThat(returned.health().problems()).isEmpty());
        assertThatThrownBy(returned.delete(0)::join).hasMessageContaining("may still count on host 3");
    }

    @Test
    @DisplayName("a replacement of a host with a mistyped address is corrected by repeating it")
    void mistypedHost() {
        int groups = 6;

        hosts.startThree(groups);
        List<CompletableFuture<GroupResults>> mistyped = onEachOfThree(host -> host.replaceHost(3, 4, "a-typo"));
        awaitAddress(groups, "a-typo");

        List<CompletableFuture<GroupResults>> corrected = onEachOfThree(host -> host.replaceHost(3, 4, "host4"));
        awaitAddress(groups, "host4");
        RaftHost fourth = hosts.start(4); // only now, because the local network delivers by id
        IntStream.range(0, groups).forEach(group -> fourth.join(group, THREE).join());

        assertThat(mistyped).allMatch(results -> results.join().succeeded().isEmpty());
        assertThat(corrected.stream().flatMap(results -> results.join().succeeded().stream()))
                .hasSize(groups);
    }

    private void awaitAddress(int groups, String address) {
        eventually(() -> assertThat(IntStream.range(0, groups).mapToObj(hosts::leader))
                .allMatch(leader -> leader.status()
                        .membership()
                        .member(NodeId.of(4))
                        .map(Member::address)
                        .equals(Optional.of(address))));
    }
}
