package io.balsa.raft.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.coverage.Counter;
import io.balsa.raft.testkit.coverage.Mark;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.plan.OperatorProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.RunTiming;
import io.balsa.raft.testkit.world.Cut;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("NamedScenariosTest: Three simulated servers with active clients")
@Tag("long")
class NamedScenariosTest {

    private static final long SECOND = 1_000_000_000L;

    private final ClusterRun run = new ClusterRun(plan());

    /** A plan without faults or admin actions, so that each test injects its own. */
    private static Plan plan() {
        Plan any = Plan.of(7, 3);
        return new Plan(
                any.seed(),
                any.initialMembership(),
                RaftConfig.builder()
                        .maxSyncDelay(Duration.ofSeconds(1))
                        .silenceThreshold(Duration.ofSeconds(3))
                        .memoryBudget(Plan.MEMORY_BUDGET)
                        .build(),
                Set.of(),
                NetworkProfile.RELIABLE,
                new RunTiming(
                        /* chaosNanos= */ 40 * SECOND,
                        SECOND,
                        /* clients= */ 4,
                        SECOND / 20,
                        /* sessionPercent= */ 0,
                        /* quietTail= */ false,
                        /* checksStability= */ false),
                /* driftPpm= */ 100,
                new Plan.Sizes(/* segmentBytes= */ 64 << 10, /* paddingBytes= */ 0),
                OperatorProfile.NONE,
                Set.of());
    }

    private void at(long second, Runnable action) {
        run.world().in(second * SECOND, action);
    }

    private SimulatedServer leader() {
        return run.nemesis().leader().orElseThrow();
    }

    private SimulatedServer follower() {
        return run.servers().stream()
                .filter(server -> !server.leads())
                .findFirst()
                .orElseThrow();
    }

    private static RaftNode node(SimulatedServer server) {
        return server.node().orElseThrow();
    }

    private void assertRunPasses() {
        assertThat(run.run().violation()).isEmpty();
        assertThat(run.coverage().of(Counter.OPERATIONS_OK)).isGreaterThan(500);
    }

    @Test
    @DisplayName("transfer: the target leads in the next term, and the request returns its id")
    void transfer() {
        List<CompletableFuture<NodeId>> transfers = new ArrayList<>();
        List<SimulatedServer> servers = new ArrayList<>();
        List<Long> terms = new ArrayList<>();
        at(10, () -> {
            servers.add(follower());
            terms.add(leader().term());
            transfers.add(node(leader()).transferLeadership(follower().id().value()));
        });
        at(11, () -> {
            assertThat(servers.get(0).leads()).isTrue();
            assertThat(servers.get(0).term()).isEqualTo(terms.get(0) + 1);
            assertThat(transfers.get(0)).isCompletedWithValue(servers.get(0).id());
        });

        assertRunPasses();

        assertThat(run.coverage().of(Counter.TRANSFERS)).isEqualTo(1);
    }

    @Test
    @DisplayName("priority: when the leader dies, the follower with the higher priority is elected")
    void priority() {
        List<SimulatedServer> preferred = new ArrayList<>();
        at(10, () -> {
            preferred.add(follower());
            var _ = node(leader()).membership().setPriority(follower().id().value(), 2);
        });
        at(20, () -> {
            assertThat(preferred.get(0).leads()).isFalse();
            run.nemesis().supervisor().stopIndefinitely(leader());
        });
        at(25, () -> assertThat(preferred.get(0).leads()).isTrue());

        assertRunPasses();
    }

    @Test
    @DisplayName("stalled disk: the leader steps down although it sends heartbeats, and the others keep committing")
    void stalledDisk() {
        List<SimulatedServer> stalled = new ArrayList<>();
        List<Long> committed = new ArrayList<>();
        at(10, () -> {
            stalled.add(leader());
            committed.add(run.oracle().committed());
            leader().stall(10 * SECOND);
        });
        at(14, () -> {
            assertThat(stalled.get(0).leads()).isFalse();
            assertThat(leader()).isNotEqualTo(stalled.get(0));
            assertThat(run.oracle().committed()).isGreaterThan(committed.get(0));
        });

        assertRunPasses();
    }

    @Test
    @DisplayName("suspected peer: a partitioned follower is reported as silent until it returns, and the leader stays")
    void suspectedPeer() {
        List<SimulatedServer> leaderAndFollower = new ArrayList<>();
        Cut[] cut = new Cut[1];
        at(10, () -> {
            leaderAndFollower.addAll(List.of(leader(), follower()));
            cut[0] = new Cut(Fault.ISOLATION, follower()::leads);
            for (SimulatedServer other : run.servers()) {
                cut[0].add(SimulatedNetwork.link(other.number(), follower().number()));
                cut[0].add(SimulatedNetwork.link(follower().number(), other.number()));
            }
            run.network().cut(cut[0]);
        });
        at(
                12,
                () -> assertThat(nanosSinceContact(leaderAndFollower.get(1), leaderAndFollower.get(0)))
                        .isBetween(SECOND, 3 * SECOND));
        at(16, () -> {
            assertThat(nanosSinceContact(leaderAndFollower.get(1), leaderAndFollower.get(0)))
                    .isGreaterThan(5 * SECOND);
            assertThat(leaderAndFollower.get(0).leads()).isTrue();
            run.network().heal(cut[0]);
        });
        at(20, () -> {
            assertThat(nanosSinceContact(leaderAndFollower.get(1), leaderAndFollower.get(0)))
                    .isLessThan(SECOND);
            assertThat(leaderAndFollower.get(0).leads()).isTrue();
        });

        assertRunPasses();

        assertThat(run.coverage().of(Mark.NOTICE_PEER_SILENCE)).isGreaterThanOrEqualTo(2);
    }

    @Test
    @DisplayName("power cut during close: the machine crashes, and the node starts again")
    void powerCutDuringClose() {
        at(10, () -> {
            SimulatedServer victim = follower();
            victim.diskFaults().cutPowerAfter(1);
            run.nemesis().supervisor().close(victim);
        });

        assertRunPasses();

        assertThat(run.nemesis().supervisor().crashes()).isEqualTo(1);
    }

    /** The time since the leader last heard from a server. */
    private static long nanosSinceContact(SimulatedServer server, SimulatedServer leader) {
        return node(leader).members().stream()
                .filter(member -> member.id().equals(server.id()))
                .findFirst()
                .orElseThrow()
                .lastContact()
                .orElseThrow()
                .toNanos();
    }
}
