package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Right;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GroupCheckTest {

    private record Wrapper(StateMachine commands, QueryHandler queries) implements StateMachine, QueryHandler {
        @Override
        public byte[] apply(Command command) {
            return commands.apply(command);
        }

        @Override
        public byte[] query(byte[] query) {
            return queries.query(query);
        }
    }

    private record WithoutQueries(TimedStateMachine machine, boolean usesTime) implements TimedStateMachine {
        @Override
        public byte[] apply(Command command) {
            return machine.apply(command);
        }

        @Override
        public long nextDeadline() {
            return machine.nextDeadline();
        }

        @Override
        public void advance(long now) {
            machine.advance(now);
        }
    }

    private final ScriptedCluster cluster = new ScriptedCluster();

    @Test
    void anotherStateMachineGetsNoCommand() {
        AtomicInteger applied = new AtomicInteger();
        StateMachine own = command -> new byte[applied.incrementAndGet()];
        QueryHandler strict = query -> {
            throw new IllegalArgumentException("not JSON");
        };
        QueryHandler unsupported = query -> {
            throw new UnsupportedOperationException();
        };

        for (QueryHandler queries : List.of(strict, unsupported, query -> new byte[9])) {
            locallyAndRemotely(new Wrapper(own, queries), Set.of(Right.READ, Right.WRITE), coordinator -> {
                assertThatThrownBy(coordinator.put("a", "")::join).hasMessageContaining("its own cluster or group");
                assertThatThrownBy(coordinator.lease(Duration.ofMinutes(1))::join)
                        .hasMessageContaining("its own cluster or group");
            });
        }

        assertThat(applied).hasValue(0);
    }

    @Test
    void aWrapperAndAClientThatMayOnlyWritePass() {
        CoordinationStateMachine machine = new CoordinationStateMachine();

        locallyAndRemotely(
                new Wrapper(machine, machine),
                Set.of(Right.WRITE),
                coordinator -> assertThat(coordinator.put("a", "").join()).isPositive());
    }

    @Test
    @Tag("long")
    void aTimedWrapperNeedsNoQueries() {
        locallyAndRemotely(
                new WithoutQueries(new CoordinationStateMachine(), /* usesTime= */ true),
                Set.of(Right.READ, Right.WRITE),
                coordinator -> assertThat(
                                coordinator.lease(Duration.ofMinutes(1)).join().isValid())
                        .isTrue());
    }

    @Test
    @SuppressWarnings("UnnecessaryMethodReference") // it hides the other interfaces
    void withoutQueriesOrTimeOnlyALocalNodePasses() {
        StateMachine plain = new CoordinationStateMachine()::apply;
        StateMachine adapter = new WithoutQueries(new CoordinationStateMachine(), /* usesTime= */ false);

        for (StateMachine machine : List.of(plain, adapter)) {
            withBoth(machine, Set.of(Right.READ, Right.WRITE), (local, remote) -> {
                assertThatThrownBy(remote.put("a", "")::join).hasMessageContaining("its own cluster or group");
                assertThat(local.compareAndSet("a", 0, "").join()).isPresent();
            });
        }
    }

    @Test
    void aCommandBeforeTheStartDoesNotEndTheCheck() {
        try (Nodes nodes = new Nodes("shop");
                RaftNode node = nodes.builder(1, 1)
                        .stateMachine(new Wrapper(Command::data, query -> query))
                        .build();
                Coordinator coordinator = Coordinator.of(node)) {
            assertThatThrownBy(coordinator.put("a", "")::join).hasCauseInstanceOf(NodeStoppedException.class);
            node.start();

            assertThatThrownBy(coordinator.put("a", "")::join).hasMessageContaining("its own cluster or group");
        }
    }

    @Test
    void theRefusalOfQueriesKeepsItsReleasedText() {
        assertThat(NodeAccess.NO_QUERY_HANDLER).isEqualTo("the state machine does not implement QueryHandler");
    }

    @Test
    void writesShareOneQueryAndKeepTheirOrderUnlessCancelled() {
        Coordinator coordinator = cluster.connect();
        cluster.readMillis = 10;

        var writes = List.of(coordinator.put("a", ""), coordinator.put("b", ""), coordinator.put("c", ""));
        writes.get(1).cancel(false);
        cluster.pass(10);

        assertThat(coordinator.put("d", "")).isCompleted();
        assertThat(cluster.sent).map(put -> ((Operation.Put) put).key()).containsExactly("a", "c", "d");
        assertThat(cluster.reads).isOne();
    }

    @Test
    void theCheckIsRepeatedAfterAnOutage() {
        Coordinator coordinator = cluster.connect();
        cluster.answersQueries = false;
        CompletableFuture<Long> early = coordinator.put("a", "");
        cluster.pass(31_000);

        cluster.answersQueries = true;

        assertThat(early).isCompletedExceptionally();
        assertThat(coordinator.put("b", "")).isCompleted();
        assertThat(cluster.sent).hasSize(1);
    }

    private static void locallyAndRemotely(StateMachine machine, Set<Right> rights, Consumer<Coordinator> test) {
        withBoth(machine, rights, (local, remote) -> {
            test.accept(local);
            test.accept(remote);
        });
    }

    private static void withBoth(StateMachine machine, Set<Right> rights, BiConsumer<Coordinator, Coordinator> test) {
        try (Nodes nodes = new Nodes("shop")) {
            RaftNode node = nodes.start(nodes.builder(1, 1).stateMachine(machine));
            try (RaftEndpoint endpoint = RaftEndpoint.builder(node)
                            .listen("127.0.0.1:0")
                            .access(AccessControl.builder().anonymous(rights).build())
                            .start();
                    RaftClient client = RaftClient.of("shop", endpoint.uri().toString());
                    Coordinator local = Coordinator.of(node);
                    Coordinator remote = Coordinator.of(client.group(0))) {
                test.accept(local, remote);
            }
        }
    }
}
