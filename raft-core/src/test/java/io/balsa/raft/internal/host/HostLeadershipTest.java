package io.balsa.raft.internal.host;

import static io.balsa.raft.internal.host.Hosts.THREE;
import static io.balsa.raft.internal.host.Hosts.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.GroupResults;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transfers, drains and balancing on real hosts. */
@Tag("long")
class HostLeadershipTest {

    @AutoClose
    private final GatedHosts cluster = new GatedHosts();

    private final Hosts hosts = cluster.hosts;

    @Test
    void aTransferToADownHostInAQuiescentGroupFailsNoWrite() {
        startThreeLedByOne(1);
        hosts.running.remove(2L).close();
        hosts.awaitQuiescence();

        assertRefusedWhileWriting(2, ChangeRefusal.TRANSFER_TIMED_OUT, ChangeRefusal.NO_SUCCESSOR);
    }

    @Test
    void aDrainingHostIsPassedOver() {
        startThreeLedByOne(1);
        hosts.host(2).drain().join();

        assertRefusedWhileWriting(2, ChangeRefusal.NO_SUCCESSOR);
        assertThat(hosts.leader(0).transferLeadership().join()).isEqualTo(NodeId.of(3));
    }

    @Test
    void aReplicaThatHasTheLogButIsRestoringIsPassedOver() {
        AtomicBoolean gated = new AtomicBoolean();
        for (Member member : THREE) {
            cluster.start(member.id().value(), group -> cluster.gated(gated.get() ? "restore" : ""))
                    .create(0, THREE)
                    .join();
        }
        lead(0, 1);
        hosts.add(0, 1);
        hosts.host(2).group(0).barrier().join();
        hosts.host(2).group(0).snapshots().trigger().join();
        gated.set(true);
        hosts.host(2).restart(0).join();
        cluster.awaitCall(0, "restore");

        assertRefusedWhileWriting(2, ChangeRefusal.LAGS);
        assertThat(hosts.leader(0).transferLeadership().join()).isEqualTo(NodeId.of(3));
    }

    @Test
    void aNewReplicaVotesOnlyAfterItsRestore() {
        THREE.forEach(member -> cluster.start(member.id().value(), group -> cluster.gated(""))
                .create(0, THREE)
                .join());
        cluster.start(4, group -> cluster.gated("")).join(0, THREE).join();
        MembershipChange learner = MembershipChange.begin().addLearner(Hosts.member(4));
        eventually(
                () -> assertThat(hosts.leader(0).membership().ensure(learner)).succeedsWithin(Duration.ofSeconds(5)));
        hosts.add(0, 1);
        hosts.host(4).group(0).barrier().join();
        hosts.host(4).group(0).snapshots().trigger().join();
        hosts.running.remove(4L).close();
        RaftNode leader = hosts.leader(0);
        hosts.add(0, 1);
        eventually(() -> assertThat(leader.members())
                .anyMatch(member -> member.lastContact().orElse(Duration.ZERO).toMillis() > 300));

        CompletableFuture<?> added =
                leader.membership().ensure(MembershipChange.begin().addVoter(Hosts.member(4)));
        cluster.start(4, group -> cluster.gated("restore"));
        eventually(() ->
                assertThat(leader.members()).allMatch(member -> member.lag().orElse(0) == 0));
        hosts.add(0, 1);

        assertThat(leader.status().membership().learners()).containsExactly(NodeId.of(4));
        cluster.gate.complete(null);
        assertThat(added).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void aDrainPassesOverAFailedReplicaOnALiveHost() {
        startThreeLedByOne(4);
        hosts.faultyHost = 2;
        IntStream.range(0, 4).forEach(group -> hosts.add(group, Hosts.THROW));
        eventually(() -> assertThat(hosts.host(2).status().stopped()).isEqualTo(4));

        GroupResults results = hosts.host(1).drain().join();

        assertThat(results.failed()).isEmpty();
        eventually(() -> assertThat(leaders()).containsExactly(0, 0, 4));
    }

    /**
     * Each host shares groups only with its neighbours, so both the hosts' reports and the excess leaderships must pass
     * through other hosts.
     */
    @Test
    void concurrentBalancingAlongAChainOfHostsConverges() {
        LongStream.rangeClosed(1, 4).forEach(hosts::start);
        long[] firstVoters = {1, 1, 1, 2, 2, 3, 3, 3};
        long[] leaders = {1, 1, 1, 2, 2, 3, 3, 4};
        for (int group = 0; group < firstVoters.length; group++) {
            List<Member> voters = List.of(Hosts.member(firstVoters[group]), Hosts.member(firstVoters[group] + 1));
            for (Member voter : voters) {
                hosts.host(voter.id().value()).create(group, voters).join();
            }
        }
        IntStream.range(0, leaders.length).forEach(group -> lead(group, leaders[group]));
        hosts.awaitQuiescence();

        eventually(() -> {
            balanceAtOnce();
            assertThat(leaders()).containsOnly(2);
        });

        assertThat(balanceAtOnce()).isZero();
    }

    private void startThreeLedByOne(int groups) {
        hosts.startThree(groups);
        IntStream.range(0, groups).forEach(group -> lead(group, 1));
        hosts.awaitQuiescence();
    }

    private void lead(int group, long host) {
        eventually(() -> {
            hosts.leader(group)
                    .transferLeadership(host)
                    .exceptionally(failure -> null)
                    .join();
            assertThat(hosts.leaderId(group)).isEqualTo(host);
        });
    }

    private void assertRefusedWhileWriting(long target, ChangeRefusal... reasons) {
        RaftNode leader = hosts.leader(0);
        CompletableFuture<NodeId> transfer = leader.transferLeadership(target);
        do {
            leader.propose(new byte[1]).join();
        } while (!transfer.isDone());
        assertThatThrownBy(transfer::join)
                .cause()
                .isInstanceOfSatisfying(
                        ChangeRefusedException.class, e -> assertThat(reasons).contains(e.reason()));
    }

    private int balanceAtOnce() {
        List<CompletableFuture<GroupResults>> calls =
                hosts.running.values().stream().map(RaftHost::balanceLeaders).toList();
        return calls.stream().mapToInt(call -> call.join().succeeded().size()).sum();
    }

    private List<Integer> leaders() {
        return hosts.running.values().stream()
                .map(host -> host.status().leaders())
                .toList();
    }
}
