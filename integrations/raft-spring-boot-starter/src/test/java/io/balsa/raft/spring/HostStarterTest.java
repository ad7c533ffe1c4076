package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftHost.GroupSetup;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.micrometer.RaftHostMeterBinder;
import io.balsa.raft.micrometer.RaftMeterBinder;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.MemoryHostStorage;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.Storage;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.SystemEnvironmentPropertySource;

@DisplayName("HostStarterTest: The Spring Boot starter, given a GroupSetup")
@Timeout(60)
@Tag("long")
class HostStarterTest {

    /** A single voter never dials its own address. */
    private static final List<Member> ALONE = List.of(Member.of(1, "127.0.0.1:7001"));

    private static final StateMachine ECHO = command -> command.data();
    private static final GroupSetup ECHOES = (group, replica) -> replica.stateMachine(command -> command.data());

    private final ApplicationContextRunner empty = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RaftNodeAutoConfiguration.class,
                    RaftRemoteAutoConfiguration.class,
                    RaftMonitoringAutoConfiguration.class));

    @TempDir
    private Path directory;

    @Test
    @DisplayName("starts a host without groups instead of a node")
    void startsAnEmptyHost() {
        host().run(context -> {
            assertThat(context)
                    .hasSingleBean(RaftHostMeterBinder.class)
                    .doesNotHaveBean(RaftNode.class)
                    .doesNotHaveBean(Storage.class)
                    .doesNotHaveBean(RaftMeterBinder.class);
            assertThat(context.getBean(RaftHost.class).groups()).isEmpty();
            assertThat(health(context).getStatus()).isEqualTo(Status.UP);
        });
    }

    @Test
    @DisplayName("lets a group wait for an explicit bootstrap")
    void groupAwaitsBootstrap() {
        host("balsa.node.explicit-bootstrap=true")
                .run(context -> assertAwaitsBootstrap(
                        context,
                        context.getBean(RaftHost.class).create(7, ALONE).get()));
    }

    @Test
    @DisplayName("lets a node wait for an explicit bootstrap, by the same property")
    void nodeAwaitsBootstrap() {
        node("balsa.node.explicit-bootstrap=true")
                .run(context -> assertAwaitsBootstrap(context, context.getBean(RaftNode.class)));
    }

    private static void assertAwaitsBootstrap(ApplicationContext context, RaftNode node) throws Exception {
        await().until(() -> health(context).getDetails().toString().contains("AWAITS_BOOTSTRAP"));
        assertThat(health(context).getStatus()).isEqualTo(Status.OUT_OF_SERVICE);

        node.membership().bootstrap().get();

        write(node);
    }

    @Test
    @DisplayName("creates nothing without properties")
    void staysOff() {
        empty.withBean(GroupSetup.class, () -> ECHOES)
                .run(context -> assertThat(context).doesNotHaveBean(RaftHost.class));
    }

    @Test
    @DisplayName("applies every setup, the settings and the customizers")
    void appliesSettings() {
        List<String> calls = new CopyOnWriteArrayList<>();

        host("balsa.config.max-command-bytes=1KiB", "balsa.storage.max-live-bytes=1GiB")
                .withBean("more", GroupSetup.class, () -> (group, replica) -> calls.add("open " + group))
                .withBean(RaftHostCustomizer.class, () -> builder -> builder.onDelete(id -> calls.add("delete " + id)))
                .run(context -> {
                    RaftNode replica = create(context, 7);
                    assertThat(replica.propose(new byte[512])).succeedsWithin(Duration.ofSeconds(30));
                    assertThat(replica.propose(new byte[2048])).failsWithin(Duration.ofSeconds(30));
                    context.getBean(RaftHost.class).destroy(7).get();
                });

        assertThat(calls).containsExactly("open 7", "delete 7");
    }

    @Test
    @DisplayName("accepts a prototype bean as each group's state machine")
    void acceptsPrototypes() {
        AtomicInteger made = new AtomicInteger();

        base().withBean(
                        StateMachine.class,
                        () -> {
                            byte[] serial = {(byte) made.incrementAndGet()};
                            return command -> serial;
                        },
                        definition -> definition.setScope(BeanDefinition.SCOPE_PROTOTYPE))
                .withInitializer(context -> context.getBeanFactory().registerSingleton("shards", (GroupSetup)
                        (group, replica) -> replica.stateMachine(context.getBean(StateMachine.class))))
                .run(context -> {
                    assertThat(create(context, 5).propose(new byte[1]).get().result())
                            .containsExactly(1);
                    assertThat(create(context, 6).propose(new byte[1]).get().result())
                            .containsExactly(2);
                });
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "balsa.cluster=, balsa.cluster is not set",
        "balsa.node.id=one, balsa.node.id",
        "balsa.node.data=, balsa.node.data is not set",
        "balsa.node.data=target/${UNSET_RAFT_DATA}, ${UNSET_RAFT_DATA}] has an unresolved variable",
        "balsa.peers.listen=, balsa.peers.listen is not set",
        "balsa.node.members.1=127.0.0.1:7001, balsa.node.members: set balsa.peers.listen",
        "balsa.node.learners.2=127.0.0.1:7002, balsa.node.learners: add",
        "balsa.node.priorities.1=5, balsa.node.priorities: set",
        "balsa.node.join=true, balsa.node.join: use",
        "balsa.node.address-overrides.2=127.0.0.1:7002, balsa.node.address-overrides: change",
        "balsa.node.rebuild-state=true, balsa.node.rebuild-state: call",
        "balsa.node.self-managed.voters=3, balsa.node.self-managed: a host",
        "balsa.sharding.threads=1, [balsa.sharding.threads] were left unbound",
        "balsa.sharding.consensus-threads=0, consensusThreads",
        "balsa.sharding.apply-threads=0, applyThreads",
        "balsa.sharding.max-snapshots=0, maxSnapshots",
        "balsa.sharding.max-elections=0, maxElections",
        "balsa.storage.max-live-bytes=0, balsa.storage.max-live-bytes is invalid",
        "balsa.endpoint.admin=true, balsa.endpoint.listen is not set"
    })
    @DisplayName("names a property that is wrong or that a host would ignore, and stores nothing")
    void refusesBadProperties(String property, String message) {
        host(property)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageNotContaining("No qualifying bean")
                        .hasStackTraceContaining(message));

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @DisplayName("refuses a membership policy bean")
    void refusesAPolicy() {
        host().withBean("policy", MembershipPolicy.class, () -> MembershipPolicy.voters(3))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("the MembershipPolicy bean 'policy': a host's groups have no"));
    }

    @Test
    @DisplayName("names every bean that a host would ignore, and stores nothing")
    void refusesBeansOfANode() {
        host().withBean("book", StateMachine.class, () -> ECHO)
                .withBean("memory", Storage.class, MemoryStorage::new)
                .withBean("levels", RaftNodeCustomizer.class, () -> builder -> {})
                .withBean("job", LeadershipListener.class, () -> term -> {})
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll(
                                "StateMachine bean 'book'",
                                "Storage bean 'memory'",
                                "RaftNodeCustomizer bean 'levels'",
                                "LeadershipListener bean 'job'"));

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @DisplayName("still starts the node of an application that has members and a state machine")
    void keepsANode() {
        node().withBean("shards", GroupSetup.class, () -> ECHOES)
                .run(context ->
                        assertThat(context).hasSingleBean(RaftNode.class).doesNotHaveBean(RaftHost.class));
    }

    @Test
    @DisplayName("is named in the startup error if host properties or customizers are given without it")
    void refusesSettingsOfAHost() {
        empty.withPropertyValues("balsa.sharding.apply-threads=2")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("GroupSetup", "balsa.sharding"));
        node().withBean("cleanup", RaftHostCustomizer.class, () -> builder -> {})
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("GroupSetup", "RaftHostCustomizer bean 'cleanup'"));
    }

    @Test
    @DisplayName("refuses a node's directory, which the node can still use")
    void refusesTheDirectoryOfANode() {
        node().run(context -> write(context.getBean(RaftNode.class)));

        host().run(context -> assertThat(context).getFailure().hasStackTraceContaining("holds the single group"));

        node().run(context ->
                assertThat(context.getBean(RaftNode.class).status().lastIndex()).isGreaterThan(1));
    }

    @Test
    @DisplayName("does not let a node use the host's directory")
    void keepsItsDirectory() {
        host().run(context -> create(context, 7));

        node().run(context ->
                assertThat(context).getFailure().hasStackTraceContaining("holds the groups of a RaftHost"));

        host().run(context ->
                assertThat(context.getBean(RaftHost.class).groups()).containsExactly(7));
    }

    @Test
    @DisplayName("leaves a node beside the application's own host as it is")
    void keepsANodeBesideAnOwnHost() {
        try (Nodes nodes = new Nodes("own")) {
            node("balsa.endpoint.listen=127.0.0.1:0")
                    .withBean(GroupSetup.class, () -> ECHOES)
                    .withBean("raftHost", RaftHost.class, () -> ownHost(nodes))
                    .withInitializer(context -> context.getEnvironment()
                            .getPropertySources()
                            .addFirst(new SystemEnvironmentPropertySource(
                                    "systemEnvironment", Map.of("BALSA_HOST", "a variable of the application"))))
                    .run(context -> {
                        URI uri = context.getBean(RaftEndpoint.class).uri();
                        write(context.getBean(RaftNode.class));

                        assertThat(context)
                                .hasSingleBean(RaftMeterBinder.class)
                                .doesNotHaveBean(RaftHostMeterBinder.class);
                        assertThat(health(context).getDetails()).containsKey("role");
                        assertThat(admin(uri).status(uri).toString()).contains("\"shop\"");
                        assertThat(context.getBean(RaftHost.class).health().live())
                                .isFalse();
                    });
        }
    }

    @Test
    @DisplayName("serves the application's own host at the endpoint if there is no node, and adds nothing else")
    void servesAnOwnHost() {
        try (Nodes nodes = new Nodes("own")) {
            empty.withBean(RaftHost.class, () -> ownHost(nodes), host -> host.setInitMethodName("start"))
                    .withPropertyValues("balsa.endpoint.listen=127.0.0.1:0")
                    .run(context -> {
                        URI uri = context.getBean(RaftEndpoint.class).uri();

                        assertThat(admin(uri).host(uri).status().path("cluster").asString())
                                .isEqualTo("own");
                        assertThat(context)
                                .doesNotHaveBean(HealthIndicator.class)
                                .doesNotHaveBean(RaftHostMeterBinder.class);
                    });
        }
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"balsa.endpoint.listen=127.0.0.1:0", "balsa.endpoint.listen=", "balsa.cluster="})
    @DisplayName("closes a storage bean once, also if the start fails before or after the host is built")
    void closesStorageOnce(String property) {
        AtomicInteger closes = new AtomicInteger();
        HostStorage memory = new MemoryHostStorage();
        HostStorage counting = (HostStorage) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {HostStorage.class}, (proxy, method, arguments) -> {
                    closes.addAndGet(method.getName().equals("close") ? 1 : 0);
                    return method.invoke(memory, arguments);
                });

        host(property).withBean(HostStorage.class, () -> counting).run(context -> {});

        assertThat(closes).hasValue(1);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @DisplayName("reports to the Actuator of Spring Boot 3")
    void supportsBoot3Health() {
        host().withClassLoader(new FilteredClassLoader("org.springframework.boot.health"))
                .run(context -> assertThat(
                                context.getBean(org.springframework.boot.actuate.health.HealthIndicator.class)
                                        .health()
                                        .getDetails())
                        .containsEntry("groups", 0));
    }

    @Test
    @DisplayName("reports a stopped group, and is out of service only when no group is ready")
    void reportsStoppedGroups() {
        host().run(context -> {
            RaftNode first = create(context, 1);
            RaftNode second = create(context, 2);

            first.close();
            await().untilAsserted(() -> {
                assertThat(health(context).getStatus()).isEqualTo(Status.UP);
                assertThat(health(context).getDetails()).containsEntry("stopped", 1);
                assertThat(health(context).getDetails().get("problems"))
                        .asString()
                        .contains("STOPPED: group 1");
            });

            second.close();
            await().until(() -> health(context).getStatus().equals(Status.OUT_OF_SERVICE));
        });
    }

    private static RaftHost ownHost(Nodes nodes) {
        return nodes.hostBuilder(1).groups(ECHOES).build();
    }

    private static AdminClient admin(URI uri) {
        return AdminClient.builder().servers(List.of(uri)).build();
    }

    private static RaftNode create(ApplicationContext context, int group) throws Exception {
        RaftNode replica = context.getBean(RaftHost.class).create(group, ALONE).get();
        write(replica);
        return replica;
    }

    private static void write(RaftNode node) throws Exception {
        node.awaitLeader().get();
        node.propose(new byte[1]).get();
    }

    private static Health health(ApplicationContext context) {
        return context.getBean("raftHealthIndicator", HealthIndicator.class).health();
    }

    private ApplicationContextRunner host(String... properties) {
        return base().withBean("shards", GroupSetup.class, () -> ECHOES).withPropertyValues(properties);
    }

    private ApplicationContextRunner node(String... properties) {
        return base().withBean(StateMachine.class, () -> ECHO)
                .withPropertyValues("balsa.node.members.1=127.0.0.1:7001")
                .withPropertyValues(properties);
    }

    private ApplicationContextRunner base() {
        return empty.withPropertyValues(
                "balsa.cluster=shop",
                "balsa.node.id=1",
                "balsa.node.data=" + directory.resolve("data"),
                "balsa.peers.listen=127.0.0.1:0");
    }
}
