package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.transport.Transport;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.SystemEnvironmentPropertySource;

@DisplayName("StarterTest: The Spring Boot starter")
@Timeout(60)
class StarterTest {

    private static final byte[] POISON = {-1};
    private static final String TOKEN = "a-token-for-this-test";

    private final ApplicationContextRunner empty = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RaftNodeAutoConfiguration.class,
                    RaftRemoteAutoConfiguration.class,
                    RaftMonitoringAutoConfiguration.class,
                    SslAutoConfiguration.class));

    @TempDir
    private Path directory;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static final class Application {
        @Bean
        static StateMachine counter() {
            AtomicLong count = new AtomicLong();
            return command -> {
                if (command.data()[0] == POISON[0]) {
                    throw new LinkageError("poison"); // an exception would fail only its command
                }
                return new byte[] {(byte) count.incrementAndGet()};
            };
        }
    }

    @Test
    @DisplayName("creates nothing without properties")
    void staysOff() {
        empty.run(context -> assertThat(context)
                .doesNotHaveBean(RaftNode.class)
                .doesNotHaveBean(RaftEndpoint.class)
                .doesNotHaveBean(RaftClient.class));
    }

    @Test
    @DisplayName("opens a store that is already in a directory named like a variable")
    void keepsALiteralDirectory() throws IOException {
        node().run(context -> assertThat(context).hasNotFailed());
        Path literal = Files.move(directory.resolve("data"), directory.resolve("${UNSET_RAFT_DATA}"));

        node("balsa.node.data=" + literal).run(context -> assertThat(context).hasNotFailed());

        assertThat(directory.toFile().list()).containsExactly("${UNSET_RAFT_DATA}");
    }

    @Test
    @DisplayName("starts the node, notifies listener beans, and releases the data for the next start")
    void runsTheNode() {
        List<Long> terms = new CopyOnWriteArrayList<>();
        ApplicationContextRunner runner = node().withBean(LeadershipListener.class, () -> terms::add);

        for (int start : List.of(1, 2)) {
            runner.run(context -> {
                await().until(() -> terms.size() == start);
                context.pause();
                context.restart();
                assertThat(context.getBean(RaftNode.class)
                                .propose(new byte[1])
                                .get()
                                .result())
                        .containsExactly(start);
            });
        }

        assertThat(terms).containsExactly(1L, 2L);
    }

    @Test
    @DisplayName("gives the initial members their priorities, and refuses one for another node")
    void setsPriorities() {
        node().withPropertyValues("balsa.node.priorities.1=7", "balsa.config.transfer-to-preferred=true")
                .run(context -> assertThat(context.getBean(RaftNode.class)
                                .status()
                                .membership()
                                .priorityOf(NodeId.of(1)))
                        .isEqualTo(7));
        node().withPropertyValues("balsa.node.priorities.9=7")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("node 9 has a priority"));
    }

    @Test
    @DisplayName("applies settings and customizers, and works without Actuator")
    void appliesSettings() {
        node(
                        "balsa.config.electionTimeout=1.5s",
                        "balsa.config.max-queue-delay=750ms",
                        "balsa.config.apply-window=2s",
                        "balsa.config.results-version=7",
                        "balsa.config.max-command-bytes=64KiB",
                        "balsa.config.lease-reads=on",
                        "balsa.config.idle-strategy=park",
                        "balsa.snapshots.every-entries=51_200")
                .withBean(RaftNodeCustomizer.class, () -> builder -> builder.cluster("custom"))
                .withClassLoader(
                        new FilteredClassLoader("org.springframework.boot.health", "org.springframework.boot.actuate"))
                .run(context -> {
                    RaftConfig config = context.getBean(RaftConfig.class);
                    assertThat(config.electionTimeout()).hasMillis(1500);
                    assertThat(config.maxQueueDelay()).hasMillis(750);
                    assertThat(config.applyWindow()).hasSeconds(2);
                    assertThat(config.resultsVersion()).isEqualTo(7);
                    assertThat(config.maxCommandBytes()).isEqualTo(65_536);
                    assertThat(config.leaseReads()).isTrue();
                    assertThat(config.snapshots().everyEntries()).isEqualTo(51_200);
                    assertThat(context.getBean(RaftNode.class).identity().cluster())
                            .isEqualTo("custom");
                    assertThat(context).doesNotHaveBean("raftHealthIndicator");
                });
    }

    @ParameterizedTest(name = "{0} over {1}")
    @CsvSource({
        "BALSA_CONFIG_ELECTIONTIMEOUT, election-timeout",
        "BALSA_CONFIG_ELECTION_TIMEOUT, election-timeout",
        "BALSA_CONFIG_ELECTION_TIMEOUT, electionTimeout"
    })
    @DisplayName("keeps the precedence of property sources, however each spells a setting")
    void readsTheEnvironment(String variable, String setting) {
        var variables = environment(Map.of(variable, "3s", "BALSA_TOKEN", "for balsa.jar"));
        ApplicationContextRunner runner = node("balsa.config." + setting + "=2s");

        runner.withInitializer(context -> sources(context).addFirst(variables))
                .run(context -> assertThat(context.getBean(RaftConfig.class).electionTimeout())
                        .hasSeconds(3));
        runner.withInitializer(context -> sources(context).addLast(variables))
                .run(context -> assertThat(context.getBean(RaftConfig.class).electionTimeout())
                        .hasSeconds(2));
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"BALSA_NODE_ADDRESSOVERRIDES_1", "BALSA_NODE_ADDRESS_OVERRIDES_1"})
    @DisplayName("reads an address override from the environment")
    void readsAddressOverrides(String variable) {
        empty.withBean(StateMachine.class, Application::counter)
                .withPropertyValues(Stream.of(singleNode())
                        .filter(property -> !property.startsWith("balsa.peers.listen"))
                        .toArray(String[]::new))
                .withInitializer(context -> sources(context).addFirst(environment(Map.of(variable, "no address"))))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("'no address'"));
    }

    @Test
    @DisplayName("ignores the variables that Kubernetes sets for services named like its sections")
    void ignoresServiceLinks() {
        Map<String, Object> links = new HashMap<>();
        for (String service : List.of("NODE", "NODE_1", "CLIENT", "ENDPOINT", "CONFIG", "STORAGE", "TRANSPORT")) {
            Stream.of("SERVICE_HOST", "SERVICE_PORT", "SERVICE_PORT_HTTP", "PORT", "PORT_80_TCP", "PORT_80_TCP_ADDR")
                    .forEach(suffix -> links.put("BALSA_" + service + "_" + suffix, "80"));
        }

        empty.withInitializer(context -> sources(context).addFirst(environment(links)))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(RaftNode.class));
        node().withInitializer(context -> sources(context).addFirst(environment(links)))
                .run(context -> assertThat(context)
                        .hasSingleBean(RaftNode.class)
                        .doesNotHaveBean(RaftEndpoint.class)
                        .doesNotHaveBean(RaftClient.class));
    }

    @Test
    @DisplayName("reports health to the Actuator of Spring Boot 3, unless that is turned off")
    void supportsBoot3Health() {
        ApplicationContextRunner runner =
                node().withClassLoader(new FilteredClassLoader("org.springframework.boot.health"));

        runner.run(context -> await().until(() -> context.getBean(
                        "raftHealthIndicator", org.springframework.boot.actuate.health.HealthIndicator.class)
                .health()
                .getStatus()
                .equals(org.springframework.boot.actuate.health.Status.UP)));
        runner.withPropertyValues("management.health.defaults.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean("raftHealthIndicator"));
    }

    @Test
    @DisplayName("closes each database bean once, whether or not the node uses it")
    void closesDatabasesOnce() {
        Database used = new Database();
        Database spare = new Database();
        Database unmanaged = new Database();

        empty.withPropertyValues(singleNode())
                .withBean("used", StateMachine.class, () -> used, definition -> definition.setPrimary(true))
                .withBean("spare", StateMachine.class, () -> spare)
                .withBean("unmanaged", Database.class, () -> unmanaged, bean -> bean.setDestroyMethodName(""))
                .run(context -> context.getBean(RaftNode.class).awaitLeader().get());

        assertThat(List.of(used, spare, unmanaged))
                .map(database -> database.closes.get())
                .containsExactly(1L, 1L, 0L);
    }

    private static final class Database implements DurableStateMachine {
        final AtomicLong closes = new AtomicLong();

        @Override
        public byte[] apply(Command command) {
            return new byte[0];
        }

        @Override
        public void open(RecordSink stored) {}

        @Override
        public void commit(RecordChanges changes) {}

        @Override
        public void clear() {}

        @Override
        public void close() {
            closes.incrementAndGet();
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "balsa.cluster=, balsa.cluster is not set",
        "balsa.node.id=one, balsa.node.id",
        "balsa.node.data=, balsa.node.data is not set",
        "balsa.node.data=target/${UNSET_RAFT_DATA}, ${UNSET_RAFT_DATA}] has an unresolved variable",
        "balsa.node.joins=true, [balsa.node.joins] were left unbound",
        "balsa.config.timeout=1s, balsa.config.timeout is unknown",
        "balsa.config.election-timeout=500, balsa.config.election-timeout is invalid",
        "balsa.config.max-command-bytes=4097MiB, balsa.config.max-command-bytes is invalid",
        "balsa.config.pre-vote=maybe, balsa.config.pre-vote is invalid",
        "balsa.transport.max-frame-bytes=1, balsa.transport.max-frame-bytes is invalid",
        "balsa.peers.secret-file=a balsa.peers.ssl-bundle=b, set only one of",
        "balsa.transport.port=1, balsa.transport.port is unknown",
        "balsa.client.seeds=127.0.0.1:1 balsa.client.token=${UNSET_TOKEN}, balsa.client.token is invalid",
        "balsa.client.token=secret, balsa.client.seeds is not set",
        "'balsa.client.seeds=127.0.0.1:1,,127.0.0.1:2', balsa.client.seeds is invalid",
        "balsa.client.seeds=127.0.0.1:1 balsa.client.timeout=soon, balsa.client.timeout is invalid",
        "balsa.client.seeds=127.0.0.1:1 balsa.client.max-pending-bytes=2GiB, balsa.client.max-pending-bytes is invalid",
        "balsa.endpoint.admin=true, balsa.endpoint.listen is not set"
    })
    @DisplayName("names a wrong property and stores nothing")
    @Tag("long")
    void refusesBadProperties(String properties, String message) {
        node(properties.split(" ", -1))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @DisplayName("reports a node that waits to join as out of service")
    void reportsNotReady() {
        try (LocalNetwork network = new LocalNetwork(1)) {
            node("balsa.node.id=2", "balsa.node.join=true")
                    .withBean(Transport.class, network::transport)
                    .withBean(Storage.class, MemoryStorage::new)
                    .run(context -> {
                        assertThat(health(context).getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
                        assertThat(health(context).getDetails().get("problems"))
                                .asString()
                                .contains("NO_MEMBER");
                    });
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "jvm=false, true, true",
        "raft=false, false, true",
        "all=false, false, false",
        "all=false management.metrics.enable.raft=true, true, false"
    })
    @DisplayName("switches its meters with management.metrics.enable")
    void switchesMeters(String setting, boolean hasRaft, boolean hasOthers) {
        ApplicationContextRunner runner = node(("management.metrics.enable." + setting).split(" ", -1))
                .withConfiguration(AutoConfigurations.of(MetricsAutoConfiguration.class))
                .withBean(SimpleMeterRegistry.class, () -> new SimpleMeterRegistry());

        runner.run(context -> {
            MeterRegistry registry = context.getBean(MeterRegistry.class);
            registry.counter("rafting.trips");

            List<String> names = registry.getMeters().stream()
                    .map(meter -> meter.getId().getName())
                    .toList();
            assertThat(names.stream().anyMatch(name -> name.startsWith("raft_")))
                    .isEqualTo(hasRaft);
            assertThat(names.contains("rafting.trips")).isEqualTo(hasOthers);
        });
    }

    @Test
    @Tag("long")
    @DisplayName("gives Actuator metrics and health, and breaks liveness when the node fails, also during startup")
    void reportsToActuator() {
        try (ConfigurableApplicationContext context = application()) {
            await().until(() -> health(context).getStatus().equals(Status.UP));
            await().until(() -> context.getBean(MeterRegistry.class)
                            .get("raft_has_leader")
                            .gauge()
                            .value()
                    == 1);

            assertThat(context.getBean(RaftNode.class).propose(POISON.clone())).failsWithin(Duration.ofSeconds(30));

            awaitBroken(context);
        }
        try (ConfigurableApplicationContext context = application()) {
            awaitBroken(context);
        }
    }

    @Test
    @Tag("long")
    @DisplayName("connects a client to the endpoint over TLS, only with the right token")
    void securesTheEndpoint() throws Exception {
        String[] bundle = sslBundle(1, 1);
        Path access = Files.writeString(directory.resolve("access"), "token read,write teller " + TOKEN);

        node(
                        "balsa.endpoint.listen=127.0.0.1:0",
                        "balsa.endpoint.ssl-bundle=test",
                        "balsa.endpoint.access-file=" + access)
                .withPropertyValues(bundle)
                .run(server -> {
                    URI uri = server.getBean(RaftEndpoint.class).uri();
                    ApplicationContextRunner client = empty.withPropertyValues(bundle)
                            .withPropertyValues(
                                    "balsa.cluster=test",
                                    "balsa.client.seeds[0]=" + uri,
                                    "balsa.client.ssl-bundle=test");

                    assertThat(uri).hasScheme("https");
                    client.run(context ->
                            assertThatThrownBy(() -> increment(context)).hasMessageContaining("HTTP 403"));
                    client.withPropertyValues("balsa.client.token=" + TOKEN)
                            .run(context -> assertThat(increment(context)).containsExactly(1));
                });
    }

    @Test
    @Tag("long")
    @DisplayName("presents the certificate of an updated SSL bundle to new clients")
    void followsAnUpdatedBundle() throws Exception {
        String[] first = sslBundle(1, 1);
        String[] renewed = sslBundle(2, 2);

        node("balsa.endpoint.listen=127.0.0.1:0", "balsa.endpoint.ssl-bundle=test")
                .withPropertyValues(first)
                .run(server -> empty.withPropertyValues(renewed).run(other -> {
                    SslBundle bundle = other.getBean(SslBundles.class).getBundle("test");
                    server.getBean(SslBundleRegistry.class).updateBundle("test", bundle);

                    try (RaftClient client = RaftClient.builder()
                            .cluster("test")
                            .seeds(server.getBean(RaftEndpoint.class).uri().toString())
                            .tls(bundle.createSslContext())
                            .build()) {
                        assertThat(client.group(0).propose(new byte[1]).get().result())
                                .containsExactly(1);
                    }
                }));
    }

    @Test
    @DisplayName("stages backups in the configured directory")
    void usesTheBackupDirectory() throws Exception {
        Path staging = directory.resolve("staging");
        Files.createFile(
                Files.createDirectories(staging.resolve("balsa-export-crashed")).resolve("lock"));

        node(
                        "balsa.endpoint.listen=127.0.0.1:0",
                        "balsa.endpoint.admin=true",
                        "balsa.endpoint.backup-directory=" + staging)
                .run(context -> assertThat(staging).isEmptyDirectory());
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"secret-file", "ssl-bundle"})
    @Tag("long")
    @DisplayName("replicates between peers over TLS")
    void securesPeers(String property) throws Exception {
        List<Integer> ports = Ports.free(2);
        String[] members = {
            "balsa.node.members.1=https://127.0.0.1:" + ports.get(0),
            "balsa.node.learners.2=https://127.0.0.1:" + ports.get(1)
        };
        ApplicationContextRunner learner = peer(2, property).withPropertyValues(members);

        peer(1, property)
                .withPropertyValues(members)
                .run(first -> learner.run(second -> {
                    RaftNode leader = first.getBean(RaftNode.class);
                    leader.awaitLeader().get();
                    long index = leader.propose(new byte[1]).get().index();

                    await().until(() -> second.getBean(RaftNode.class).status().appliedIndex() >= index);
                }));
    }

    private ApplicationContextRunner peer(int id, String property) throws Exception {
        ApplicationContextRunner runner = empty.withBean(StateMachine.class, Application::counter)
                .withPropertyValues(
                        "balsa.cluster=test",
                        "balsa.node.id=" + id,
                        "balsa.node.data=" + directory.resolve("data" + id));
        if (property.equals("ssl-bundle")) {
            return runner.withPropertyValues(sslBundle(id, 3 - id)).withPropertyValues("balsa.peers.ssl-bundle=test");
        }
        Path secret = Files.writeString(directory.resolve("secret"), "5f0c9be1d7a24368b1e09c47f3ad8265e4b7019c");
        return runner.withPropertyValues("balsa.peers.secret-file=" + secret);
    }

    /** A bundle with a self-signed certificate for one node, which trusts that of another. */
    private String[] sslBundle(int id, int trusted) throws Exception {
        Launcher.keytool(
                directory.resolve(id + ".p12"),
                "secret",
                "-genkeypair -keyalg EC -dname CN=node" + id + " -ext san=ip:127.0.0.1,uri:raft://test/" + id);
        return Stream.of(
                        "keystore.location=" + directory.resolve(id + ".p12").toUri(),
                        "keystore.password=secret",
                        "truststore.location="
                                + directory.resolve(trusted + ".p12").toUri(),
                        "truststore.password=secret")
                .map(setting -> "spring.ssl.bundle.jks.test." + setting)
                .toArray(String[]::new);
    }

    private static SystemEnvironmentPropertySource environment(Map<String, Object> variables) {
        return new SystemEnvironmentPropertySource("systemEnvironment", variables);
    }

    private static MutablePropertySources sources(ConfigurableApplicationContext context) {
        return context.getEnvironment().getPropertySources();
    }

    private static byte[] increment(ConfigurableApplicationContext context) throws Exception {
        return context.getBean(RaftClient.class)
                .group(0)
                .propose(new byte[1])
                .get()
                .result();
    }

    private static void awaitBroken(ConfigurableApplicationContext context) {
        await().until(() -> context.getBean(ApplicationAvailability.class).getLivenessState() == LivenessState.BROKEN);
        assertThat(health(context).getStatus()).isEqualTo(Status.DOWN);
    }

    private static Health health(ConfigurableApplicationContext context) {
        return context.getBean("raftHealthIndicator", HealthIndicator.class).health();
    }

    private ConfigurableApplicationContext application() {
        return new SpringApplicationBuilder(Application.class)
                .properties(singleNode())
                .run("--spring.main.banner-mode=off", "--spring.main.lazy-initialization=true");
    }

    private ApplicationContextRunner node(String... properties) {
        return empty.withBean(StateMachine.class, Application::counter)
                .withPropertyValues(singleNode())
                .withPropertyValues(properties);
    }

    /** A single node never dials its own member address. */
    private String[] singleNode() {
        return new String[] {
            "balsa.cluster=test",
            "balsa.node.id=1",
            "balsa.node.data=" + directory.resolve("data"),
            "balsa.node.members.1=127.0.0.1:7001",
            "balsa.peers.listen=127.0.0.1:0"
        };
    }
}
