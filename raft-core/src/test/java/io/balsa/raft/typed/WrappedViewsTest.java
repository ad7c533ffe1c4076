package io.balsa.raft.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.typed.TableMachines.Bare;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("WrappedViewsTest: A view behind wrappers")
class WrappedViewsTest {

    private static final String WARNING = "would skip the query() of a wrapper";

    /** Returns the query, and where it has run. */
    private static class Echo extends Bare {
        final StateTable<Long, Long> rows = declareTable("rows", Codec.int64(), Codec.int64());

        @Override
        protected boolean readsConcurrently() {
            return true;
        }

        @Override
        protected String execute(String command) {
            return command;
        }

        @Override
        protected String read(String query) {
            return query + (rows.isInView() ? " on a view" : " on the state");
        }
    }

    /**
     * Appends its kind to each query. F forwards the view, M maps it, and C maps it and catches its exceptions. P passes queries on
     * unchanged, and says so with a method reference.
     */
    private record Wrapper(char kind, StateMachine inner) implements StateMachine, QueryHandler {

        @Override
        public byte[] apply(Command command) {
            return inner.apply(command);
        }

        @Override
        public byte[] query(byte[] query) {
            return pass((QueryHandler) inner, query);
        }

        private byte[] pass(QueryHandler next, byte[] query) {
            try {
                return next.query(kind == 'P' ? query : (new String(query, UTF_8) + kind).getBytes(UTF_8));
            } catch (IllegalStateException e) {
                if (kind == 'C') {
                    return "caught".getBytes(UTF_8);
                }
                throw e;
            }
        }

        @Override
        @SuppressWarnings("UnnecessaryMethodReference") // it is the wrapper's own handler
        public Optional<QueryHandler> captureView() {
            Optional<QueryHandler> captured = ((QueryHandler) inner).captureView();
            return switch (kind) {
                case 'F' -> captured;
                case 'P' -> captured.map(view -> view::query);
                default -> captured.map(view -> query -> pass(view, query));
            };
        }
    }

    /** @param kinds from the outside in */
    private static StateMachine wrapped(String kinds) {
        return kinds.isEmpty() ? new Echo() : new Wrapper(kinds.charAt(0), wrapped(kinds.substring(1)));
    }

    /** Two answers before the first command, and two after it. */
    private static List<String> answersOf(StateMachine machine) {
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = RaftNode.builder()
                        .cluster("views")
                        .id(1)
                        .member(1, "a")
                        .stateMachine(machine)
                        .storage(new MemoryStorage())
                        .transport(network.transport())
                        .build()) {
            node.start();
            node.awaitLeader().join();
            List<String> answers = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                if (i == 2) {
                    node.propose(new byte[0]).join();
                }
                answers.add(new String(
                        node.query(ReadPolicy.LINEARIZABLE, new byte[0]).join(), UTF_8));
            }
            return answers;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"F", "FF", "FM", "MF", "CF", "MFM", "PFP"})
    void isNotUsedIfAnyWrapperForwardsIt(String kinds) {
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            assertThat(answersOf(wrapped(kinds))).containsOnly(kinds.replace("P", "") + " on the state");
            assertThat(log.containing(WARNING)).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "M", "P", "MPC"})
    void isUsedIfEveryWrapperMakesItsOwn(String kinds) {
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            assertThat(answersOf(wrapped(kinds))).containsOnly(kinds.replace("P", "") + " on a view");
            assertThat(log.containing(WARNING)).isEmpty();
        }
    }

    /** Forwards every method, as the base class of an application's wrappers does. */
    private static class Forwarding implements StateMachine, QueryHandler {
        final StateMachine inner;

        Forwarding(StateMachine inner) {
            this.inner = inner;
        }

        @Override
        public byte[] apply(Command command) {
            return inner.apply(command);
        }

        @Override
        public byte[] query(byte[] query) {
            return ((QueryHandler) inner).query(query);
        }

        @Override
        public Optional<QueryHandler> captureView() {
            return ((QueryHandler) inner).captureView();
        }
    }

    private static StateMachine mapping(StateMachine machine, UnaryOperator<QueryHandler> mapper) {
        return new Forwarding(machine) {
            @Override
            public Optional<QueryHandler> captureView() {
                return ((QueryHandler) inner).captureView().map(mapper);
            }
        };
    }

    @Test
    void isUsedIfTheWrapperRunsItOnAnotherThread() {
        UnaryOperator<QueryHandler> moving = view ->
                query -> CompletableFuture.supplyAsync(() -> view.query(query)).join();

        assertThat(answersOf(mapping(wrapped(""), moving))).containsOnly(" on a view");
        assertThat(answersOf(mapping(wrapped("M"), moving))).containsOnly("M on a view");
        assertThat(answersOf(mapping(wrapped("F"), moving))).containsOnly("F on the state");
    }

    @Test
    void isNotUsedIfOneWrapperAddsTwoHandlersAndAProxyNone() {
        StateMachine twice = mapping(wrapped(""), view -> {
            QueryHandler first = query -> view.query(query.clone());
            return query -> first.query(query.clone());
        });
        StateMachine proxy = (StateMachine) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StateMachine.class, QueryHandler.class},
                (_, method, arguments) -> method.invoke(twice, arguments));

        assertThat(answersOf(twice)).containsOnly(" on a view");
        assertThat(answersOf(proxy)).containsOnly(" on the state");
    }

    /** The stack is the same as if the outer wrapper had called {@code super.captureView()}. */
    @Test
    void isNotUsedIfAWrapperInheritsTheForwardingFromAnotherWrappersBaseClass() {
        StateMachine guard = new Forwarding(wrapped("")) {
            @Override
            public byte[] query(byte[] query) {
                return "forbidden".getBytes(UTF_8);
            }
        };

        assertThat(answersOf(mapping(guard, view -> query -> view.query(query.clone()))))
                .containsOnly("forbidden");
    }

    @Test
    void isUsedIfOnlyAnOverrideForwardsIt() {
        Echo overriding = new Echo() {
            @Override
            public Optional<QueryHandler> captureView() {
                return rows.size() == 0 ? super.captureView() : Optional.empty();
            }
        };

        assertThat(answersOf(overriding)).containsOnly(" on a view");
    }
}
