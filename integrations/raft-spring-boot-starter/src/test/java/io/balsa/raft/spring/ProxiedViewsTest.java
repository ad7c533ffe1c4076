package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateMachine;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.Optional;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.ProxyFactory;

/** Spring's proxies forward {@code captureView} like any method, so a view would skip their advice on {@code query}. */
class ProxiedViewsTest {

    private static final Codec<String> TEXT = Codec.utf8();

    static class Secrets extends TypedStateMachine<String, String, String, String> {
        private final StateTable<String, String> rows = declareTable("rows", TEXT, TEXT);

        Secrets() {
            super(new Protocol<>(TEXT, TEXT, TEXT, TEXT));
        }

        @Override
        protected boolean readsConcurrently() {
            return true;
        }

        @Override
        protected String execute(String command) {
            return command;
        }

        @Override
        protected String read(String key) {
            return rows.get(key).orElse("answered");
        }
    }

    static class Wrapper implements StateMachine, QueryHandler {
        private final StateMachine inner;

        Wrapper(StateMachine inner) {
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
            return ((QueryHandler) inner).captureView().map(view -> query -> view.query(query));
        }
    }

    static class OwnViews implements StateMachine, QueryHandler {
        @Override
        public byte[] apply(Command command) {
            return new byte[0];
        }

        @Override
        public byte[] query(byte[] query) {
            return TEXT.encode("answered");
        }

        @Override
        public Optional<QueryHandler> captureView() {
            return Optional.of(this);
        }
    }

    @AutoClose
    private final LocalNetwork network = new LocalNetwork(1);

    private static StateMachine guarded(StateMachine target, boolean byClass) {
        ProxyFactory factory = new ProxyFactory(target);
        factory.setProxyTargetClass(byClass);
        factory.addAdvice((MethodInterceptor)
                call -> call.getMethod().getName().equals("query") ? TEXT.encode("forbidden") : call.proceed());
        return (StateMachine) factory.getProxy();
    }

    private RaftNode nodeOf(StateMachine machine) {
        return RaftNode.builder()
                .cluster("proxies")
                .id(1)
                .member(1, "a")
                .stateMachine(machine)
                .storage(new MemoryStorage())
                .transport(network.transport())
                .build();
    }

    @ParameterizedTest
    @CsvSource({
        "tables, false",
        "wrapper, false",
        "wrapper, true",
        "own views, false",
        "own views, true",
        "between, false",
        "between, true"
    })
    void noQuerySkipsTheAdvice(String target, boolean byClass) {
        StateMachine machine = switch (target) {
            case "tables" -> guarded(new Secrets(), byClass);
            case "wrapper" -> guarded(new Wrapper(new Secrets()), byClass);
            case "own views" -> guarded(new OwnViews(), byClass);
            default -> new Wrapper(guarded(new Wrapper(new Secrets()), byClass));
        };

        try (RaftNode node = nodeOf(machine)) {
            node.start();
            node.awaitLeader().join();

            for (int i = 0; i < 3; i++) {
                assertThat(TEXT.decode(
                                node.query(ReadPolicy.LINEARIZABLE, new byte[0]).join()))
                        .isEqualTo("forbidden");
                node.propose(new byte[0]).join();
            }
        }
    }

    @Test
    void classBasedProxyOfATypedStateMachineIsRefused() {
        StateMachine proxy = guarded(new Secrets(), /* byClass= */ true);

        try (RaftNode node = nodeOf(proxy)) {
            assertThatThrownBy(node::start).hasStackTraceContaining("use an interface-based proxy or a wrapper");
        }
    }
}
