package io.balsa.raft.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftConfig;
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
     * Appends its kind to each query. F forwards the view, M maps it, and P passes queries on unchanged.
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
            return next.query(kind == 'P' ? query : (new String(query, UTF_8) + kind).getBytes(UTF_8));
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
    private static List<String> answersOf(StateMachine machine, boolean allowsWrappers) {
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = RaftNode.builder()
                        .cluster("views")
                        .id(1)
                        .member(1, "a")
                        .stateMachine(machine)
                        .config(RaftConfig.builder()
                                .viewsBehindWrappers(allowsWrappers)
                                .build())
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
    @ValueSource(strings = {"F", "M", "P", "FM", "MFM"})
    void isNotUsedByDefault(String kinds) {
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            assertThat(answersOf(wrapped(kinds), false)).containsOnly(kinds.replace("P", "") + " on the state");
            assertThat(log.containing(WARNING)).singleElement().asString().contains("viewsBehindWrappers");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"M", "P", "MPM"})
    void isUsedIfTheConfigurationSaysSo(String kinds) {
        try (CapturedLog log = CapturedLog.ofWarnings()) {
            assertThat(answersOf(wrapped(kinds), true)).containsOnly(kinds.replace("P", "") + " on a view");
            assertThat(log.containing(WARNING)).isEmpty();
        }
    }

    @Test
    void isNotUsedIfAProxyCapturesItOnAnotherThread() {
        StateMachine inner = wrapped("");
        StateMachine proxy = (StateMachine) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StateMachine.class, QueryHandler.class},
                (_, method, arguments) -> method.getName().equals("captureView")
                        ? CompletableFuture.supplyAsync(((QueryHandler) inner)::captureView, Thread::startVirtualThread)
                                .join()
                        : method.invoke(inner, arguments));

        assertThat(answersOf(proxy, false)).containsOnly(" on the state");
    }

    @Test
    void isUsedIfOnlyAnOverrideForwardsIt() {
        Echo overriding = new Echo() {
            @Override
            public Optional<QueryHandler> captureView() {
                return rows.size() == 0 ? super.captureView() : Optional.empty();
            }
        };

        assertThat(answersOf(overriding, false)).containsOnly(" on a view");
    }
}
