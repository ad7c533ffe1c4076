package io.balsa.raft.examples.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.Hold;
import io.balsa.raft.coordination.Holder;
import io.balsa.raft.coordination.KeyValue;
import io.balsa.raft.coordination.Lease;
import io.balsa.raft.coordination.Registration;
import io.balsa.raft.examples.Page;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.testkit.junit.RaftCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("CoordinationPageTest: docs/guides/coordination.md")
@Tag("long")
class CoordinationPageTest {

    /** The soak builds and runs this program as a project of its own. */
    private static final Path REGISTRY = Path.of("../verification/packaging/applications/Registry.java");

    @Test
    @DisplayName("shows only code that the build compiles")
    void showsOnlyCompiledCode() throws IOException {
        List<String> blocks = Page.read("guides/coordination.md").code();
        String here = Page.words(Page.source("test", "coordination/CoordinationPageTest.java"));
        String fence = Page.words(Page.source("test", "coordination/Fence.java"));

        assertThat(blocks.get(0)).isEqualTo(Page.words(String.join("\n", registryWithoutImports())));
        assertThat(blocks.subList(1, blocks.size()))
                .isNotEmpty()
                .allMatch(block -> here.contains(block) || fence.equals(block));
    }

    private static List<String> registryWithoutImports() throws IOException {
        return Files.readAllLines(REGISTRY).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("import "))
                .toList();
    }

    @Test
    @DisplayName("shows a registry that compiles")
    void registryCompiles(@TempDir Path classes) {
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();

        assertThat(javac.run(System.out, System.err, "-proc:none", "-d", classes.toString(), REGISTRY.toString()))
                .isZero();
    }

    @Nested
    @DisplayName("has working snippets")
    class Snippets {

        @RegisterExtension
        final RaftCluster<CoordinationStateMachine> cluster =
                RaftCluster.of(1, CoordinationStateMachine::new).customize(node -> node.cluster("registry"));

        private Coordinator coordinator;

        @BeforeEach
        void connect() {
            coordinator = Coordinator.of(cluster.node(1));
        }

        @AfterEach
        void disconnect() {
            coordinator.close();
        }

        @Test
        void connectsRemotely() {
            coordinator.put("services/api/7", "10.0.0.7:9000").join();
            try (RaftEndpoint endpoint = RaftEndpoint.builder(cluster.node(1)).start()) {
                String url = endpoint.uri().toString();

                try (RaftClient client = RaftClient.of("registry", url);
                        Coordinator coordinator = Coordinator.of(client.group(0))) {
                    System.out.println(coordinator.list("services/").join());
                }

                assertThat(coordinator.list("services/").join()).hasSize(1);
            }
        }

        @Test
        void registersAService() {
            AtomicReference<List<KeyValue>> instances = new AtomicReference<>(List.of());

            Registration key = coordinator.register("services/api/7", "10.0.0.7:9000", Duration.ofSeconds(10));
            Registration watch = coordinator.follow("services/api/", instances::set);

            await().until(() -> instances.get().size() == 1);
            key.close();
            await().until(() -> instances.get().isEmpty());
            assertThat(watch.isActive()).isTrue();
        }

        @Test
        void changesASetting() {
            long revision = coordinator
                    .get("config/colour")
                    .join()
                    .map(KeyValue::revision)
                    .orElse(0L);
            boolean changed = coordinator
                    .compareAndSet("config/colour", revision, "green")
                    .join()
                    .isPresent();

            assertThat(changed).isTrue();
            assertThat(coordinator
                            .compareAndSet("config/colour", revision, "red")
                            .join())
                    .isEmpty();
        }

        @Test
        void acquiresALock() throws InterruptedException {
            Fence fence = new Fence();
            List<String> invoices = new ArrayList<>();

            try (Lease lease = coordinator.lease(Duration.ofSeconds(10)).join();
                    Hold hold = coordinator
                            .tryLock("billing", lease, "10.0.0.7:9000", Duration.ofSeconds(30))
                            .orElseThrow()) {
                if (hold.isValid()) {
                    fence.write(hold.token(), () -> invoices.add("March"));
                }
            }

            assertThat(fence.write(0, () -> invoices.add("stale"))).isFalse();
            assertThat(invoices).containsExactly("March");
            await().until(() -> coordinator.holder("billing").join().isEmpty());
        }

        @Test
        void followsAnElection() {
            AtomicReference<Hold> ownHold = new AtomicReference<>();
            AtomicReference<Optional<Holder>> leader = new AtomicReference<>(Optional.empty());

            coordinator.campaign("billing", "10.0.0.7:9000", Duration.ofSeconds(10), ownHold::set);
            coordinator.followHolder("billing", leader::set);

            await().until(() -> ownHold.get() != null && leader.get().isPresent());
            assertThat(leader.get())
                    .contains(new Holder("10.0.0.7:9000", ownHold.get().token()));
        }
    }
}
