package io.balsa.raft.internal.host;

import static io.balsa.raft.internal.host.Hosts.THREE;
import static io.balsa.raft.internal.host.Hosts.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.GroupException;
import io.balsa.raft.GroupException.Reason;
import io.balsa.raft.Levels;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class RaftHostTest {

    @AutoClose
    private final Hosts hosts = new Hosts();

    @Test
    @DisplayName("groups keep separate states across a restart of all hosts")
    void restart() {
        hosts.settings = builder -> builder.maxElections(4).consensusThreads(2);
        hosts.startThree(20);
        IntStream.range(0, 20)
                .forEach(group -> assertThat(hosts.add(group, group)).isEqualTo(group));
        hosts.leader(3).snapshots().trigger().join();

        hosts.running.values().forEach(RaftHost::close);
        hosts.startThree(0);

        IntStream.range(0, 20).forEach(group -> assertThat(hosts.add(group, 1)).isEqualTo(group + 1));
        assertThat(hosts.host(2).group(7).identity().cluster()).isEqualTo("shop.7");
    }

    @Test
    @DisplayName("a new group names the host that it waits for")
    void namesTheMissingHost() {
        hosts.config.electionTimeout(Duration.ofMillis(300)); // each replica must first fail in an election
        hosts.start(1).create(1, THREE).join();
        hosts.start(2).create(1, THREE).join();

        eventually(() -> assertThat(hosts.running.values())
                .allSatisfy(
                        host -> assertThat(host.group(1).health().toString()).contains("it waits for node 3.")));

        assertThat(hosts.host(1).group(1).status().term()).isZero();
    }

    @Test
    @DisplayName("a new group waits for a host that is down, unless that host is left out and added later")
    void createWhileAHostIsDown() {
        List<Member> two = Hosts.THREE.subList(0, 2);
        for (long id = 1; id <= 2; id++) {
            hosts.start(id).create(1, Hosts.THREE).join();
            hosts.host(id).create(2, two).join();
        }

        assertThat(hosts.add(2, 5)).isEqualTo(5);

        assertThat(hosts.host(1).group(1).status().term()).isZero();

        hosts.start(3).create(1, Hosts.THREE).join();
        hosts.host(3).join(2, two).join();
        hosts.leader(2).membership().addVoter(3, Hosts.member(3).address()).join();

        assertThat(hosts.add(1, 7)).isEqualTo(7);
        assertThat(hosts.leader(1).levels()).contains(new Levels(Levels.LATEST_LIBRARY, 1));
        assertThat(hosts.leader(2).status().membership().voters()).hasSize(3);
    }

    @Test
    @DisplayName("a listener that is added on opening follows its group across a restart")
    void listenersAfterRestart() {
        List<Integer> led = new CopyOnWriteArrayList<>();
        hosts.settings = builder -> builder.onOpen((replica, group) -> replica.onLeadership(term -> led.add(group)));
        RaftHost host = hosts.start(1);
        host.create(7, List.of(Hosts.member(1))).join();
        Hosts.eventually(() -> assertThat(led).containsExactly(7));

        host.restart(7).join();

        Hosts.eventually(() -> assertThat(led).containsExactly(7, 7));
    }

    static Stream<Error> errorsOfOneGroup() {
        return Stream.of(
                new NoClassDefFoundError("some/Driver"),
                new ServiceConfigurationError("some/Driver"),
                new Error("some/Driver"));
    }

    @ParameterizedTest
    @MethodSource("errorsOfOneGroup")
    @DisplayName("an error in one group's setup stops only that group")
    void errorInSetup(Error error) {
        hosts.start(1).create(1, List.of(Hosts.member(1))).join();
        hosts.host(1).create(2, List.of(Hosts.member(1))).join();
        hosts.host(1).close();
        hosts.settings = builder -> builder.groups((group, replica) -> {
            if (group == 1) {
                throw error;
            }
        });

        RaftHost host = hosts.start(1);

        assertThat(host.health().problems()).asString().contains("group 1", "some/Driver");
        assertThat(host.group(2).awaitLeader()).succeedsWithin(Duration.ofSeconds(10));
    }

    @Test
    @DisplayName("a crowded host elects, commits in every group at once and becomes quiescent again")
    void crowd() {
        hosts.config.heartbeatInterval(Duration.ofMillis(100));
        hosts.startThree(150);

        var results = hosts.running.values().stream()
                .flatMap(host -> host.groups().stream().map(host::group))
                .filter(node -> node.status().isLeader())
                .map(node -> node.propose(new byte[] {3}))
                .toList();

        assertThat(results)
                .hasSize(150)
                .allSatisfy(result -> assertThat(result.join().result()).containsExactly(3));
        hosts.awaitQuiescence();
    }

    @Test
    @DisplayName("an idle group sends nothing, stays healthy and wakes for a follower's read")
    void quiescence() {
        hosts.startThree(1);
        RaftNode leader = hosts.leader(0);
        AtomicLong sent = new AtomicLong();
        await().during(Duration.ofMillis(700)).until(() -> {
            long now = leader.metrics().messages().sent();
            return sent.getAndSet(now) == now;
        });

        assertThat(hosts.running.values())
                .allSatisfy(host -> assertThat(host.health().problems()).isEmpty());
        assertThat(hosts.host(hosts.leaderId(0) % 3 + 1).group(0).readIndex().join())
                .isEqualTo(hosts.leader(0).status().commitIndex());
    }

    @Test
    @DisplayName("quiescent groups replace a leader that cannot receive, without client traffic")
    void oneWayPartition() {
        hosts.startThree(9);
        long deaf = hosts.leaderId(0);
        THREE.forEach(member -> hosts.network.cut(member.id(), NodeId.of(deaf)));

        eventually(() -> assertThat(hosts.host(deaf).status().leaders()).isZero());
        assertThat(hosts.add(0, 5)).isEqualTo(5);
        eventually(
                () -> assertThat(hosts.host(deaf % 3 + 1).status().quiescent()).isEqualTo(9));

        hosts.network.heal();
        hosts.host(deaf)
                .group(0)
                .awaitApplied(hosts.leader(0).status().commitIndex())
                .join();
        hosts.awaitQuiescence();
    }

    @Test
    @DisplayName("a leader that is closed on a live host is replaced, and catches up after a restart")
    void closedReplica() {
        hosts.startThree(1);
        RaftHost host = hosts.host(hosts.leaderId(0));
        host.group(0).close();

        assertThat(hosts.add(0, 2)).isEqualTo(2);
        hosts.awaitQuiescence();
        host.restart(0)
                .join()
                .awaitApplied(hosts.leader(0).status().commitIndex())
                .join();
    }

    @Test
    @DisplayName("a replica that is closed on its apply thread does not wait for itself")
    void closeOnApplyThread() {
        hosts.config.closeTimeout(Duration.ofMinutes(1));
        hosts.start(1).create(0, THREE.subList(0, 1)).join();
        RaftNode node = hosts.leader(0);
        var closed = node.propose(new byte[] {Hosts.BLOCK}).thenRun(node::close);

        hosts.unblocked.countDown();

        eventually(() -> assertThat(closed).isCompleted());
    }

    @Test
    @DisplayName("a failing state machine stops only its replica")
    void failure() {
        hosts.startThree(2);
        hosts.faultyHost = hosts.leaderId(0) % 3 + 1;
        RaftHost host = hosts.host(hosts.faultyHost);
        hosts.add(0, Hosts.THROW);

        assertThatThrownBy(host.group(0).terminated()::join).hasRootCauseMessage("a bug");
        assertThat(host.health().problems())
                .anySatisfy(problem -> assertThat(problem.sentence()).contains("group 0", "a bug"));
        assertThat(host.status().stopped()).isOne();
        assertThat(hosts.add(1, 4)).isEqualTo(4);
        host.group(1).barrier().join();
    }

    @Test
    @DisplayName("blocked groups are reported, exhaust only their own budget and delay no other")
    void isolation() {
        hosts.settings = builder -> builder.applyThreads(2).dedicatedApplyThread(group -> group == 1);
        hosts.config.maxPendingBytes(1 << 20);
        RaftHost host = hosts.start(1);
        IntStream.range(0, 3)
                .forEach(group -> host.create(group, THREE.subList(0, 1)).join());
        var blocked = List.of(
                hosts.leader(0).propose(new byte[] {Hosts.BLOCK}),
                hosts.leader(1).propose(new byte[] {Hosts.BLOCK}));
        var queued = host.group(0).propose(new byte[200_000]);

        assertThatThrownBy(host.group(0).propose(new byte[200_000])::join)
                .hasCauseInstanceOf(ProposalRefusedException.class);
        eventually(() -> assertThat(List.of(0, 1))
                .allMatch(group -> host.group(group).health().has(RaftHealth.Kind.STALLED)));
        assertThat(hosts.leader(2).propose(new byte[200_000]).join().result()).containsExactly(0);

        hosts.unblocked.countDown();
        blocked.forEach(CompletableFuture::join);
        queued.join();
        assertThat(host.status().pendingBytes()).isZero();
    }

    @Test
    @DisplayName("unknown, duplicate and deleted ids and conflicting addresses are refused")
    void refusals() {
        RaftHost host = hosts.start(1);
        host.create(7, THREE).join();

        assertThatThrownBy(() -> host.group(8)).hasMessage("group 8 has no replica on host 1");
        assertRefused(host.destroy(8), Reason.UNKNOWN);
        assertRefused(host.create(7, THREE), Reason.EXISTS);
        assertRefused(host.delete(7), Reason.STILL_MEMBER);
        assertThatThrownBy(() -> host.create(-1, THREE).join()).hasMessageContaining("negative");
        assertThatThrownBy(host.join(9, List.of(Member.of(2, "elsewhere")))::join)
                .hasMessageContaining("host2 in other groups");
        host.destroy(7).join();
        assertRefused(host.create(7, THREE), Reason.DELETED);
        assertThat(host.groups()).isEmpty();
        host.close();
        assertThatThrownBy(host.create(1, THREE)::join).hasCauseInstanceOf(NodeStoppedException.class);
    }

    @Test
    @DisplayName("a restart finishes an interrupted deletion")
    void interruptedDeletion() {
        hosts.settings = builder -> builder.onDelete(group -> {
            throw new IllegalStateException("interrupted");
        });
        RaftHost host = hosts.start(1);
        host.create(7, THREE).join();
        assertThatThrownBy(host.destroy(7)::join).hasRootCauseMessage("interrupted");
        host.close();

        List<Integer> deleted = new ArrayList<>();
        hosts.settings = builder -> builder.onDelete(deleted::add);
        assertThat(hosts.start(1).groups()).isEmpty();
        assertThat(deleted).containsExactly(7);
    }

    @Test
    @DisplayName("a host is drained, and balancing gives it its share back")
    void drainAndBalance() {
        hosts.startThree(12);
        assertThat(hosts.host(1).drain().join().failed()).isEmpty();
        awaitBalance(0, 6, 6);
        hosts.host(1).endDrain();
        awaitBalance(4, 4, 4);
    }

    @Test
    @DisplayName("a quiescent group returns to its preferred host when that host's drain ends")
    void endOfADrainWakesPreferringGroups() {
        // A preferred host must first stay ready for several election timeouts. An extra election only delays this
        // test.
        hosts.config.transferToPreferred(true).electionTimeout(Duration.ofMillis(300));
        hosts.startThree(1);
        eventually(
                () -> assertThat(hosts.leader(0).membership().setPriority(1, 9)).succeedsWithin(Duration.ofMinutes(1)));
        eventually(() -> assertThat(hosts.leaderId(0)).isEqualTo(1));
        eventually(() -> assertThat(hosts.host(1).drain().join().failed()).isEmpty());
        hosts.awaitQuiescence();

        hosts.host(1).endDrain();

        eventually(() -> assertThat(hosts.leaderId(0)).isEqualTo(1));
    }

    private void awaitBalance(Integer... leaders) {
        eventually(() -> {
            hosts.running.values().forEach(host -> host.balanceLeaders().join());
            assertThat(hosts.running.values())
                    .extracting(host -> host.status().leaders())
                    .containsExactly(leaders);
        });
    }

    @Test
    @DisplayName("a host is replaced in all groups, and can then delete its replicas")
    void replace() {
        hosts.startThree(6);
        hosts.add(5, 9);
        RaftHost fourth = hosts.start(4);
        hosts.host(1).groups().forEach(group -> fourth.join(group, THREE).join());

        eventually(() -> {
            hosts.running
                    .values()
                    .forEach(host -> host.replaceHost(1, 4, "host4").join());
            assertThat(fourth.groups())
                    .allSatisfy(group -> assertThat(fourth.group(group)
                                    .status()
                                    .membership()
                                    .members()
                                    .keySet())
                            .extracting(NodeId::value)
                            .containsExactly(2L, 3L, 4L));
        });

        for (int group : fourth.groups()) {
            eventually(() -> assertThat(hosts.host(1).delete(group)).succeedsWithin(Duration.ofSeconds(5)));
        }
        hosts.awaitQuiescence();
        assertThat(hosts.add(5, 1)).isEqualTo(10);
    }

    @Test
    @DisplayName("a learner that does not know the leader's host wakes the quiescent group")
    void lateLearner() {
        hosts.startThree(1);
        hosts.leader(0).membership().addLearner(4, "host4").join();
        hosts.awaitQuiescence();
        long committed = hosts.leader(0).status().commitIndex();
        Member follower = Hosts.member(hosts.leaderId(0) % 3 + 1);

        RaftNode learner = hosts.start(4).join(0, List.of(follower)).join();

        assertThat(learner.awaitApplied(committed)).succeedsWithin(Duration.ofSeconds(10));
    }

    private static void assertRefused(CompletableFuture<?> request, Reason reason) {
        assertThatThrownBy(request::join)
                .cause()
                .isInstanceOfSatisfying(
                        GroupException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }
}
