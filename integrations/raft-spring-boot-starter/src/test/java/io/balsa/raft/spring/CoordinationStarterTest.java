package io.balsa.raft.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.Hold;
import io.balsa.raft.coordination.KeyValue;
import io.balsa.raft.coordination.Lease;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.transport.Transport;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@DisplayName("CoordinationStarterTest: The starter's coordination")
@Timeout(60)
@Tag("long")
class CoordinationStarterTest {

    /** Longer than the test, so only a revocation ends a lease. */
    private static final Duration LEASE = Duration.ofHours(1);

    private static final StateMachine OWN_MACHINE = command -> new byte[0];

    private final ApplicationContextRunner empty = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RaftNodeAutoConfiguration.class,
                    RaftRemoteAutoConfiguration.class,
                    RaftCoordinationAutoConfiguration.class))
            .withPropertyValues("balsa.cluster=test");

    @TempDir
    private Path directory;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static final class Application {
        @Bean
        static ApplicationRunner register(Coordinator coordinator) {
            return arguments -> {
                Lease lease = coordinator.lease(Duration.ofSeconds(30)).join();
                coordinator.put("services/api/7", "10.0.0.7:8080", lease).join();
            };
        }
    }

    @Test
    @DisplayName("is off without its properties")
    void staysOff() {
        empty.withPropertyValues(node(1))
                .withBean(StateMachine.class, () -> OWN_MACHINE)
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(Coordinator.class));
    }

    @Test
    @DisplayName("revokes an application's leases before its only node stops, and keeps other keys")
    void revokesBeforeTheNodeStops() {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .properties(node(1))
                .properties("balsa.cluster=test", "balsa.node.coordination=on")
                .run("--spring.main.banner-mode=off", "--spring.main.lazy-initialization=true")) {
            Coordinator coordinator = context.getBean(Coordinator.class);
            coordinator.put("config/colour", "blue").join();
            assertThat(keys(coordinator)).containsExactly("config/colour", "services/api/7");
        }

        embedded(1).run(context -> {
            context.pause();
            context.restart();
            assertThat(keys(context.getBean(Coordinator.class))).containsExactly("config/colour");
        });
    }

    @Test
    @DisplayName("works on a follower, whose lock goes to a waiter when its application closes")
    void handsOverBetweenEmbeddedNodes() {
        LocalNetwork network = new LocalNetwork(1);
        List<ApplicationContextRunner> runners = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> embedded(id)
                        .withPropertyValues("balsa.node.members.2=two", "balsa.node.members.3=three")
                        .withBean(Transport.class, network::transport))
                .toList();

        runners.get(0)
                .run(first -> runners.get(1)
                        .run(second -> runners.get(2).run(third -> {
                            List<ConfigurableApplicationContext> contexts = List.of(first, second, third);
                            int leader = (int) first.getBean(RaftNode.class)
                                    .awaitLeader()
                                    .join()
                                    .id()
                                    .value();
                            ConfigurableApplicationContext follower = contexts.get(leader % 3);
                            Hold hold = lock(follower).join();
                            CompletableFuture<Hold> waiting = lock(contexts.get((leader + 1) % 3));

                            follower.close();

                            assertThat(hold.isValid()).isFalse();
                            assertThat(waiting.join().token()).isGreaterThan(hold.token());
                        })));
    }

    @Test
    @DisplayName("uses a remote cluster, and revokes its leases before the client closes")
    void usesARemoteCluster() {
        embedded(1).withPropertyValues("balsa.endpoint.listen=127.0.0.1:0").run(server -> {
            Coordinator local = server.getBean(Coordinator.class);
            String seeds =
                    "balsa.client.seeds=" + server.getBean(RaftEndpoint.class).uri();

            empty.withPropertyValues("balsa.client.coordination=true", seeds).run(client -> {
                Application.register(client.getBean(Coordinator.class)).run(null);
                assertThat(keys(local)).containsExactly("services/api/7");
                assertThat(client).doesNotHaveBean(StateMachine.class).doesNotHaveBean(RaftNode.class);

                client.stop();
                assertThatThrownBy(client::start).hasStackTraceContaining("cannot be started again");
            });

            assertThat(keys(local)).isEmpty();
        });
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            node.coordination=maybe             | balsa.node.coordination
            client.coordination=true            | the starter provides one Coordinator
            config.forward-proposals=false      | remove balsa.config.forward-proposals
            """)
    @DisplayName("refuses a setting that an embedded node cannot honour")
    void refusesEmbeddedSettings(String property, String message) {
        assertFails(embedded(1).withPropertyValues("balsa." + property), message);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"coordination-group, -1", "max-clock-drift, 2"})
    @DisplayName("names an invalid setting of a remote coordinator")
    void refusesRemoteSettings(String name, String value) {
        embedded(1).withPropertyValues("balsa.endpoint.listen=127.0.0.1:0").run(server -> {
            ApplicationContextRunner remote = empty.withPropertyValues(
                    "balsa.client.coordination=true",
                    "balsa.client.seeds=" + server.getBean(RaftEndpoint.class).uri(),
                    "balsa.client." + name + "=" + value);

            assertFails(remote, "balsa.client." + name + " is invalid");
        });
    }

    @Test
    @DisplayName("refuses to embed without a node of its own")
    void refusesOtherNodes() {
        RaftHost.GroupSetup setup = (group, replica) -> replica.stateMachine(OWN_MACHINE);

        assertFails(empty.withPropertyValues("balsa.node.coordination=on"), "is not set");
        assertFails(embedded(1).withBean(RaftNode.class, () -> null), "a RaftNode bean of your own");
        assertFails(embedded(1).withBean("own", StateMachine.class, () -> OWN_MACHINE), "StateMachine bean 'own'");
        assertFails(embedded(1).withBean("shards", RaftHost.GroupSetup.class, () -> setup), "GroupSetup bean 'shards'");
    }

    @Test
    @DisplayName("refuses an incomplete remote section")
    void refusesAnIncompleteClient() {
        assertFails(empty.withPropertyValues("balsa.client.coordination=true"), "balsa.client.seeds is not set");
        assertFails(empty.withPropertyValues("balsa.client.coordination-group=1"), "no effect without");
    }

    @Test
    @DisplayName("uses the named group of a host")
    void usesAGroupOfAHost() {
        RaftHost.GroupSetup setup =
                (group, replica) -> replica.stateMachine(group == 4 ? new CoordinationStateMachine() : OWN_MACHINE);
        ApplicationContextRunner host = empty.withBean(RaftHost.GroupSetup.class, () -> setup)
                .withPropertyValues(
                        "balsa.node.id=1",
                        "balsa.node.data=" + directory,
                        "balsa.peers.listen=127.0.0.1:0",
                        "balsa.endpoint.listen=127.0.0.1:0");

        host.run(server -> {
            server.getBean(RaftHost.class)
                    .create(4, List.of(Member.of(1, "127.0.0.1:7001")))
                    .join();
            String seeds =
                    "balsa.client.seeds=" + server.getBean(RaftEndpoint.class).uri();

            empty.withPropertyValues("balsa.client.coordination=true", "balsa.client.coordination-group=4", seeds)
                    .run(client -> assertThat(lock(client).join().isValid()).isTrue());
        });
    }

    @Test
    @DisplayName("counts a lost lease, and is out of service while a registration is inactive")
    void reportsToActuator() {
        embedded(1).run(context -> {
            SimpleMeterRegistry meters = new SimpleMeterRegistry();
            context.getBean(MeterBinder.class).bindTo(meters);
            FunctionCounter lost =
                    meters.get("raft_coordinator_lost_leases_total").functionCounter();
            Coordinator coordinator = context.getBean(Coordinator.class);
            coordinator.register("a", "", Timeouts.ABOVE_PAUSES);
            coordinator.lease(Timeouts.ABOVE_PAUSES).join();

            context.getBean(RaftNode.class).close();

            await().until(() -> lost.count() > 0 && !coordinator.health().ready());
            Health health = context.getBean(HealthIndicator.class).health();
            assertThat(health.getStatus().getCode()).isEqualTo("OUT_OF_SERVICE");
            assertThat(health.getDetails()).containsEntry("ready", false);
            assertThat(health.getDetails().get("problems")).asString().contains("is not active");
        });
    }

    @Test
    @DisplayName("names the missing dependency")
    void namesTheMissingLibrary() {
        assertFails(
                embedded(1).withClassLoader(new FilteredClassLoader(Coordinator.class.getPackageName())),
                "io.balsa:raft-coordination is not on the class path");
    }

    @Test
    @DisplayName("describes its properties for IDEs")
    void hasMetadata() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            assertThat(new String(in.readAllBytes(), UTF_8))
                    .contains("balsa.node.coordination", "balsa.client.coordination-group")
                    .contains("Group that runs coordination");
        }
    }

    private static void assertFails(ApplicationContextRunner runner, String message) {
        runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    private static CompletableFuture<Hold> lock(ConfigurableApplicationContext context) {
        Coordinator coordinator = context.getBean(Coordinator.class);
        return coordinator.lock("billing", coordinator.lease(LEASE).join(), "");
    }

    private static List<String> keys(Coordinator coordinator) {
        return coordinator.list("").join().stream().map(KeyValue::key).toList();
    }

    private ApplicationContextRunner embedded(int id) {
        return empty.withPropertyValues(node(id)).withPropertyValues("balsa.node.coordination=on");
    }

    /** A single node never dials its own member address. */
    private String[] node(int id) {
        return new String[] {
            "balsa.node.id=" + id,
            "balsa.node.data=" + directory.resolve("data" + id),
            "balsa.node.members.1=127.0.0.1:7001",
            "balsa.peers.listen=127.0.0.1:0",
            "balsa.config.election-timeout=5s",
            "balsa.config.heartbeat-interval=50ms"
        };
    }
}
