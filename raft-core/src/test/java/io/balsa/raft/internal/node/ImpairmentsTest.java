package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.ReadRequest;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.health.Impairment;
import io.balsa.raft.storage.Storage;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes give the answers of the table. */
class ImpairmentsTest {

    private static final Duration LONG_ENOUGH = Duration.ofSeconds(7);

    private final Set<Long> diverging = new HashSet<>();
    private final Map<Long, Runnable> storeChecks = new HashMap<>();
    private boolean counts = true;
    private SteppedCluster cluster;
    private long leader;

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void whatEndsALeadershipAlsoKeepsAFollowerFromSucceeding(Impairment row) {
        assertThat(row.asLeader() == Impairment.Leader.STAYS
                        || !row.asSuccessor().canServe())
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "APPLY_STALLED",
                "LOAD_STALLED",
                "LAGGING",
                "FAR_BEHIND",
                "READS_UNCONFIRMED",
                "QUARANTINED",
                "DISK_STALLED"
            })
    @Tag("long")
    void aFollowerAnswersByItsRow(Impairment row) {
        start(3);
        long follower = cluster.follower();
        assertThat(settled(cluster.node(leader).membership().setPriority(follower, 9)))
                .isCompleted();

        List<Boolean> answers = during(row, follower, () -> {
            boolean ready = cluster.node(follower).health().ready();
            CompletableFuture<NodeId> transfer = settled(cluster.node(leader).transferLeadership());
            return List.of(ready, transfer.getNow(null).value() == follower);
        });

        assertThat(answers)
                .containsExactly(row.traffic() == Impairment.Traffic.SERVED, row.asSuccessor() == Readiness.READY);
    }

    @ParameterizedTest
    @EnumSource(names = {"APPLY_STALLED", "LOAD_STALLED", "QUARANTINED", "DISK_STALLED"})
    void aLeaderGivesWay(Impairment row) {
        start(3);

        assertThat(during(row, leader, () -> cluster.node(leader).status().isLeader()))
                .isFalse();
    }

    @Test
    void aQuarantinedLeaderPassesOverVotersThatCannotServe() {
        start(7);
        List<Long> followers =
                LongStream.rangeClosed(1, 7).filter(id -> id != leader).boxed().toList();
        cluster.server(followers.get(0)).agents.block("apply");
        assertThat(cluster.propose(leader, "a")).isCompleted();
        cluster.advance(Duration.ofSeconds(2));
        diverging.addAll(List.of(leader, followers.get(1)));

        var _ = cluster.propose(leader, "b");
        cluster.advance(Duration.ofSeconds(10));

        assertThat(cluster.awaitLeader()).isIn(followers.subList(2, 6));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aDiskThatIsSlowButCompletesItsWritesIsNotStalled(boolean withMetrics) {
        counts = withMetrics;
        start(3);
        long follower = cluster.follower();
        cluster.server(follower).agents.block("log");
        List<Boolean> stalled = new ArrayList<>();

        for (int sync = 0; sync < 3; sync++) {
            for (int i = 0; i < 7; i++) {
                assertThat(cluster.propose(leader, "a")).isCompleted();
                cluster.advance(Duration.ofMillis(500));
                stalled.add(cluster.node(follower).health().has(RaftHealth.Kind.DISK_STALLED));
            }
            cluster.server(follower).agents.step("log");
        }
        assertThat(cluster.propose(leader, "a")).isCompleted();
        cluster.advance(LONG_ENOUGH);

        assertThat(stalled).containsOnly(false);
        assertThat(cluster.node(follower).health().has(RaftHealth.Kind.DISK_STALLED))
                .isTrue();
    }

    @Test
    void aLeaderWhoseEntriesAreLostIsNotReadyAndThenStepsDown() {
        start(3);
        cluster.loses =
                message -> message instanceof AppendEntries && message.from().value() == leader;

        CompletableFuture<?> write = cluster.propose(leader, "a");
        cluster.advance(Duration.ofSeconds(6));
        assertThat(cluster.node(leader).status().isLeader()).isTrue();
        assertThat(cluster.node(leader).health().ready()).isFalse();
        long term = cluster.node(leader).status().term();
        cluster.advance(Duration.ofSeconds(8));

        assertThat(write).isCompletedExceptionally();
        assertThat(cluster.node(leader).status().term()).isGreaterThan(term);
        assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
        assertThat(cluster.propose(cluster.awaitLeader(), "b")).isCompleted();
    }

    @Test
    void aLargeEntryGetsTheTimeThatAThinLinkNeeds() {
        start(3);
        cluster.loses = AppendEntries.class::isInstance;

        CompletableFuture<?> write = cluster.propose(leader, "a".repeat(500_000));
        cluster.advance(Duration.ofSeconds(30));

        assertThat(cluster.node(leader).health().ready()).isTrue();
        cluster.loses = message -> false;
        cluster.advance(Duration.ofSeconds(3));
        assertThat(write).isCompleted();
    }

    @Test
    void aLeaderThatCannotCommitStaysIfNoOtherCould() {
        start(3);
        LongStream.rangeClosed(1, 3)
                .filter(id -> id != leader)
                .forEach(id -> cluster.server(id).agents.block("log"));

        var _ = cluster.propose(leader, "a");
        cluster.advance(Duration.ofSeconds(20));

        assertThat(cluster.node(leader).status().isLeader()).isTrue();
        assertThat(cluster.node(leader).health().ready()).isFalse();
    }

    private <T> T during(Impairment row, long id, Supplier<T> observation) {
        SteppedAgents agents = cluster.server(id).agents;
        List<T> seen = new ArrayList<>();
        Runnable observe = () -> {
            cluster.advance(row == Impairment.LAGGING ? Duration.ofSeconds(2) : LONG_ENOUGH);
            seen.add(observation.get());
        };
        switch (row) {
            case APPLY_STALLED -> {
                var _ = cluster.node(id).read(ReadPolicy.LOCAL, () -> inside(agents, "apply", observe));
                cluster.settle();
            }
            case LOAD_STALLED -> {
                cluster.advance(Duration.ofSeconds(2));
                storeChecks.put(id, () -> inside(agents, "load", observe));
                agents.step("load");
            }
            default -> {
                cause(row, id);
                var _ = cluster.propose(leader, "a");
                observe.run();
            }
        }
        return seen.get(0);
    }

    private void cause(Impairment row, long id) {
        switch (row) {
            case LAGGING, FAR_BEHIND -> cluster.server(id).agents.block("apply");
            case DISK_STALLED -> cluster.server(id).agents.block("log");
            case QUARANTINED -> diverging.add(id);
            case READS_UNCONFIRMED -> {
                cluster.loses = ReadRequest.class::isInstance;
                var _ = cluster.node(id).readIndex();
            }
            default -> throw new IllegalArgumentException(row.name());
        }
    }

    /** Everything else runs while the agent is in one step. */
    private static boolean inside(SteppedAgents agents, String agent, Runnable rest) {
        agents.block(agent);
        rest.run();
        agents.unblock(agent);
        return true;
    }

    private <T> CompletableFuture<T> settled(CompletableFuture<T> request) {
        cluster.advance(Duration.ofSeconds(1));
        return request;
    }

    private void start(int voters) {
        RaftConfig config = SteppedNode.config().divergenceInterval(1).build();
        cluster = new SteppedCluster(
                SteppedNode.voters(LongStream.rangeClosed(1, voters).toArray()), config, this::withFaults);
        leader = cluster.awaitLeader();
        cluster.advance(Duration.ofSeconds(2));
    }

    private NodeParts withFaults(NodeParts parts) {
        long id = parts.self().value();
        StateMachine machine = command -> new byte[diverging.contains(id) ? 1 : 0];
        Storage storage = (Storage) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Storage.class}, (self, method, args) -> {
                    if (method.getName().equals("checkIntact") && storeChecks.containsKey(id)) {
                        storeChecks.remove(id).run();
                    }
                    try {
                        return method.invoke(parts.storage(), args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        return new NodeParts(
                parts.cluster(),
                parts.self(),
                parts.initialMembership(),
                machine,
                storage,
                parts.transport(),
                parts.config(),
                parts.callbackExecutor(),
                parts.events(),
                new NodeParts.Options(counts, Map.of(), List.of(), false));
    }
}
