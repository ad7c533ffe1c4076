package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.SystemEnvironmentPropertySource;

@DisplayName("SelfManagedStarterTest: The Spring Boot starter with self-managed membership")
@Timeout(180)
class SelfManagedStarterTest {

    private static final String PREFIX = "balsa.node.self-managed.";

    private final List<String> addresses = new ArrayList<>();
    private final List<ConfigurableApplicationContext> running = new ArrayList<>();

    @TempDir
    private Path directory;

    @Configuration(proxyBeanMethods = false)
    static final class Restricted {
        @Bean
        static MembershipPolicy policy() {
            return MembershipPolicy.voters(3).eligible(member -> member.id().value() < 100);
        }
    }

    /** The members' addresses must be known before any of them listens. */
    @BeforeEach
    void chooseAddresses() throws IOException {
        Ports.free(4).forEach(port -> addresses.add("127.0.0.1:" + port));
    }

    @AfterEach
    void stop() {
        running.forEach(ConfigurableApplicationContext::close);
    }

    @Test
    @Tag("long")
    @DisplayName(
            "forms a cluster from one set of properties, in which an additional node joins and replaces a lost voter")
    void joinsAndReplaces() {
        ConfigurableApplicationContext first = start(1);
        RaftNode additional = start(4).getBean(RaftNode.class);
        await().until(() -> problems(first).contains("AWAITS_MEMBERS"));
        assertThat(health(first).getStatus()).isEqualTo(Status.OUT_OF_SERVICE);

        ConfigurableApplicationContext second = start(2);
        start(3);
        await().until(() -> additional.health().ready());
        assertThat(additional.status().membership().isVoter(NodeId.of(4))).isFalse();
        first.close();

        await().untilAsserted(() -> assertThat(additional.status().membership().voters())
                .containsExactlyInAnyOrder(NodeId.of(2), NodeId.of(3), NodeId.of(4)));
        await().until(() -> health(second).getStatus().equals(Status.UP));
    }

    @Test
    @DisplayName("leaves a node without the properties as it is")
    void staysOff() {
        node(1).run(context -> assertThat(policy(context)).isEmpty());
    }

    @Test
    @DisplayName("builds the policy from the properties, and takes an initial member's address from its entry")
    void readsProperties() {
        node(1).withPropertyValues(PREFIX + "voters=5", PREFIX + "replace-after=90s", PREFIX + "remove-after=2h")
                .run(context -> {
                    MembershipPolicy policy = policy(context).orElseThrow();
                    assertThat(policy.voters()).isEqualTo(5);
                    assertThat(policy.replaceAfter()).hasSeconds(90);
                    assertThat(policy.removeAfter()).hasHours(2);
                });
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"BALSA_NODE_SELFMANAGED_", "BALSA_NODE_SELF_MANAGED_"})
    @DisplayName("reads the environment")
    void readsTheEnvironment(String prefix) {
        var variables = new SystemEnvironmentPropertySource(
                "systemEnvironment", Map.of(prefix + "VOTERS", "5", prefix + "ADDRESS", addresses.get(3)));

        node(4).withInitializer(
                        context -> context.getEnvironment().getPropertySources().addFirst(variables))
                .run(context ->
                        assertThat(policy(context).orElseThrow().voters()).isEqualTo(5));
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"BALSA_NODE_SELFMANAGED_REPLACE_AFTER", "BALSA_NODE_SELF_MANAGED_REPLACEAFTER"})
    @DisplayName("reads a variable that joins only some words, with the precedence of the environment")
    void readsMixedSpellings(String variable) {
        var variables = new SystemEnvironmentPropertySource("systemEnvironment", Map.of(variable, "90s"));
        ApplicationContextRunner runner = node(1).withPropertyValues(PREFIX + "voters=3", PREFIX + "replace-after=2m");

        runner.withInitializer(
                        context -> context.getEnvironment().getPropertySources().addFirst(variables))
                .run(context ->
                        assertThat(policy(context).orElseThrow().replaceAfter()).hasSeconds(90));
        runner.withInitializer(
                        context -> context.getEnvironment().getPropertySources().addLast(variables))
                .run(context ->
                        assertThat(policy(context).orElseThrow().replaceAfter()).hasMinutes(2));
    }

    @Test
    @DisplayName("uses a policy bean, unless properties describe a policy too")
    void usesABean() {
        ApplicationContextRunner runner = node(1).withUserConfiguration(Restricted.class);

        runner.run(context -> assertThat(policy(context)).containsSame(context.getBean(MembershipPolicy.class)));
        runner.withPropertyValues(PREFIX + "replace-after=1m")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("either the bean or those properties"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "balsa.node.join=true, balsa.node.join cannot be combined with balsa.node.self-managed",
        "balsa.node.self-managed.address=, balsa.node.self-managed.address is not set",
        "balsa.node.self-managed.voters=4, balsa.node.self-managed.voters is invalid",
        "balsa.node.self-managed.replace-after=soon, balsa.node.self-managed.replace-after is invalid",
        "balsa.node.self-managed.replace-after=1ms, replaceAfter",
        "balsa.node.self-managed.remove-after=1m, removeAfter",
        "balsa.node.self-managed.spares=1, [balsa.node.self-managed.spares] were left unbound"
    })
    @DisplayName("names a property that is wrong or conflicts")
    void refusesBadProperties(String property, String message) {
        node(1).withPropertyValues(PREFIX + "address=" + addresses.get(0), PREFIX + "voters=3", property)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    @Test
    @DisplayName("asks for the number of voters instead of ignoring the other properties")
    void needsVoters() {
        node(1).withPropertyValues(PREFIX + "replace-after=1m")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(PREFIX + "voters is not set"));
    }

    @Test
    @DisplayName("asks an additional node for its address")
    void needsAnAddress() {
        ApplicationContextRunner runner = node(4).withPropertyValues(PREFIX + "voters=3");

        for (ApplicationContextRunner each :
                List.of(runner, runner.withPropertyValues("balsa.peers.listen=127.0.0.1:0"))) {
            each.run(context -> assertThat(context).getFailure().hasStackTraceContaining(PREFIX + "address"));
        }
    }

    @Test
    @DisplayName("describes the properties for IDEs")
    void hasMetadata() throws IOException {
        Path classes = Path.of(URI.create(RaftProperties.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));

        assertThat(Files.readString(classes.resolve("META-INF/spring-configuration-metadata.json")))
                .contains(PREFIX + "address", PREFIX + "voters", PREFIX + "replace-after", PREFIX + "remove-after")
                .contains("Number of voters to keep");
    }

    private ConfigurableApplicationContext start(int id) {
        ConfigurableApplicationContext context = new SpringApplicationBuilder(StarterTest.Application.class)
                .properties(common(id))
                .properties(
                        PREFIX + "address=" + addresses.get(id - 1),
                        PREFIX + "voters=3",
                        PREFIX + "replace-after=10s",
                        "balsa.config.election-timeout=5s",
                        "balsa.config.heartbeat-interval=50ms")
                .run("--spring.main.banner-mode=off");
        running.add(context);
        return context;
    }

    private ApplicationContextRunner node(int id) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftNodeAutoConfiguration.class))
                .withBean(StateMachine.class, StarterTest.Application::counter)
                .withPropertyValues(common(id));
    }

    private String[] common(int id) {
        return new String[] {
            "balsa.cluster=test",
            "balsa.node.id=" + id,
            "balsa.node.data=" + directory.resolve("data" + id),
            "balsa.node.members.1=" + addresses.get(0),
            "balsa.node.members.2=" + addresses.get(1),
            "balsa.node.members.3=" + addresses.get(2)
        };
    }

    private static Optional<MembershipPolicy> policy(ApplicationContext context) {
        return context.getBean(RaftNode.class).membership().policy();
    }

    private static String problems(ApplicationContext context) {
        return String.valueOf(health(context).getDetails().get("problems"));
    }

    private static Health health(ApplicationContext context) {
        return context.getBean("raftHealthIndicator", HealthIndicator.class).health();
    }
}
