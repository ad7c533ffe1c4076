package io.balsa.raft.assembly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.event.EventLogger;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.transport.Transport;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("RaftApplicationTest: An application")
@Timeout(60)
class RaftApplicationTest {

    private final List<String> trace = new ArrayList<>();

    @TempDir
    private Path directory;

    /** Something that the state machine needs. */
    private final class Prices implements Startable, AutoCloseable {
        @Override
        public void start() {
            trace.add("prices started");
        }

        @Override
        public void close() {
            trace.add("prices closed");
        }
    }

    /** Something that needs the node. */
    private final class Shop implements Startable, AutoCloseable {
        private final RaftNode node;

        Shop(RaftNode node) {
            this.node = node;
        }

        @Override
        public void start() {
            trace.add("shop started, node " + (node.health().live() ? "runs" : "does not run"));
        }

        @Override
        public void close() {
            trace.add("shop closed, node " + (node.health().live() ? "runs" : "does not run"));
        }
    }

    private static final RaftApplication.Module IN_MEMORY =
            builder -> builder.provide(LocalNetwork.class, services -> new LocalNetwork(1))
                    .provide(
                            Transport.class,
                            services -> services.get(LocalNetwork.class).transport())
                    .provide(Storage.class, services -> new MemoryStorage());

    @Test
    @DisplayName("is assembled in any order, started in dependency order, and closed in reverse")
    void isPutTogether() throws Exception {
        Path log = directory.resolve("events.log");
        try (RaftApplication app = RaftApplication.builder()
                .node(node -> node.cluster("orders").id(1).member(1, "local:1"))
                .provide(Shop.class, services -> new Shop(services.get(RaftNode.class)))
                .provide(StateMachine.class, services -> {
                    services.get(Prices.class);
                    return command -> command.data();
                })
                .provide(Prices.class, services -> new Prices())
                .log(EventLogConfig.test(log))
                .install(IN_MEMORY)
                .build()) {
            assertThat(app.node().health().live()).isFalse();

            app.start();

            app.node().awaitLeader().get(30, TimeUnit.SECONDS);
            byte[] hello = "hello".getBytes(StandardCharsets.UTF_8);
            assertThat(app.node().propose(hello).get(30, TimeUnit.SECONDS).result())
                    .isEqualTo(hello);
            assertThat(app.get(RaftNode.class)).isSameAs(app.node());
            assertThat(app.events().nodeId().value()).isEqualTo(1);
        }

        assertThat(trace)
                .containsExactly(
                        "prices started", "shop started, node runs", "shop closed, node runs", "prices closed");
        assertThat(Files.readString(log)).contains("node_started").contains("node_stopped");
    }

    /** A state machine that has something to begin and to end. */
    private final class Orders implements StateMachine, Startable, AutoCloseable {
        @Override
        public byte[] apply(Command command) {
            return command.data();
        }

        @Override
        public void start() {
            trace.add("orders started");
        }

        @Override
        public void close() {
            trace.add("orders closed");
        }
    }

    @Test
    @DisplayName("starts and closes a service once, even if it is provided under two types")
    void startsOnce() {
        try (RaftApplication app = RaftApplication.builder()
                .install(IN_MEMORY)
                .node(node -> node.cluster("orders").id(1).member(1, "local:1"))
                .provide(StateMachine.class, services -> services.get(Orders.class))
                .provide(Orders.class, services -> new Orders())
                .build()) {
            app.start();
        }

        assertThat(trace).containsExactly("orders started", "orders closed");
    }

    @Test
    @DisplayName("needs a state machine unless its node is a witness")
    void runsAWitness() {
        RaftApplication.Builder builder = RaftApplication.builder()
                .install(IN_MEMORY)
                .node(node -> node.cluster("shop").id(2).member(1, "local:1").join());
        assertThatThrownBy(builder::build).isInstanceOf(AssemblyException.class).hasMessageContaining("stateMachine");

        try (RaftApplication app = builder.node(RaftNode.Builder::witness).build()) {
            app.start();

            assertThat(app.node().identity().witness()).isTrue();
        }
    }

    @Test
    @DisplayName("names a missing provider, and the services that need it")
    void saysWhatIsMissing() {
        RaftApplication.Builder builder = RaftApplication.builder()
                .install(IN_MEMORY)
                .provide(StateMachine.class, services -> {
                    services.get(Prices.class);
                    return command -> command.data();
                });

        assertThatThrownBy(builder::build)
                .isInstanceOf(AssemblyException.class)
                .hasMessage("no provider for Prices, which is needed by StateMachine, needed by RaftNode");
    }

    @Test
    @DisplayName("reports a dependency cycle, a duplicate provider and an invalid node")
    void saysWhatIsWrong() {
        assertThatThrownBy(() -> RaftApplication.builder()
                        .provide(Prices.class, services -> {
                            services.get(Shop.class);
                            return new Prices();
                        })
                        .provide(Shop.class, services -> {
                            services.get(Prices.class);
                            return new Shop(services.get(RaftNode.class));
                        })
                        .provide(StateMachine.class, services -> {
                            services.get(Shop.class);
                            return command -> command.data();
                        })
                        .build())
                .isInstanceOf(AssemblyException.class)
                .hasMessageContaining("circular dependency on");
        assertThatThrownBy(() -> RaftApplication.builder().install(IN_MEMORY).install(IN_MEMORY))
                .hasMessage("a LocalNetwork is provided twice");
        assertThatThrownBy(() -> RaftApplication.builder()
                        .install(IN_MEMORY)
                        .provide(StateMachine.class, services -> command -> command.data())
                        .build())
                .isInstanceOf(AssemblyException.class)
                .hasMessageContaining("cannot create RaftNode")
                .hasMessageContaining("cluster is missing");
    }

    @Test
    @DisplayName("that cannot be built leaves nothing open")
    void leavesNothingOpen() {
        assertThatThrownBy(() -> RaftApplication.builder()
                        .provide(Prices.class, services -> new Prices())
                        .provide(EventLogger.class, services -> {
                            services.get(Prices.class);
                            throw new IllegalStateException("no log");
                        })
                        .provide(StateMachine.class, services -> {
                            services.get(EventLogger.class);
                            return command -> command.data();
                        })
                        .build())
                .hasMessageContaining("cannot create EventLogger: no log");

        assertThat(trace).containsExactly("prices closed");
    }

    @Test
    @DisplayName("closes all services when a start throws an Error, and keeps it if closing fails too")
    void closesAfterAnError() {
        Error failure = new NoClassDefFoundError("driver");
        RaftApplication application = RaftApplication.builder()
                .install(IN_MEMORY)
                .provide(StateMachine.class, services -> command -> new byte[0])
                .provide(Prices.class, services -> new Prices())
                .provide(AutoCloseable.class, services -> () -> {
                    throw new AssertionError("cannot close");
                })
                .provide(Startable.class, services -> () -> {
                    throw failure;
                })
                .node(node -> node.cluster("shop").id(1).member(1, "one"))
                .build();

        assertThatThrownBy(application::start).isSameAs(failure);

        assertThat(failure.getSuppressed()).hasSize(1);
        assertThat(trace).containsExactly("prices started", "prices closed");
        assertThat(application.node().health().live()).isFalse();
    }
}
