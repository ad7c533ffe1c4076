package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.RaftHost;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.internal.shared.version.Release;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.admin.AdminClient;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@DisplayName("HostClusterTest: Spring Boot applications that run hosts")
@Tag("long")
@Timeout(120)
class HostClusterTest {

    private static final String TOKEN = "a-token-for-this-test";
    private static final List<Integer> GROUPS = List.of(0, 1, 7);
    private static final ConditionFactory PATIENTLY = await();

    private final Map<Integer, ConfigurableApplicationContext> applications = new TreeMap<>();
    private final List<Member> members = new ArrayList<>();

    @TempDir
    private Path directory;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static final class Application {
        @Bean
        static RaftHost.GroupSetup shards() {
            return (group, replica) -> replica.stateMachine(new Shard(group));
        }

        @Bean
        static Server server(RaftHost host) {
            return new Server(host);
        }
    }

    /** Returns its group and the number of commands so far. */
    private static final class Shard implements StateMachine {
        private final int group;
        private int count;

        Shard(int group) {
            this.group = group;
        }

        @Override
        public byte[] apply(Command command) {
            count++;
            return new byte[] {(byte) group, (byte) count};
        }
    }

    /** Has the phase of an ordinary bean, below a web server's, and records whether the host runs at each step. */
    static final class Server implements SmartLifecycle, DisposableBean {
        final List<String> steps = new CopyOnWriteArrayList<>();
        private final RaftHost host;

        Server(RaftHost host) {
            this.host = host;
            note("created");
        }

        @Override
        public void start() {
            note("started");
        }

        @Override
        public void stop() {
            note("stopped");
        }

        @Override
        public void destroy() {
            note("destroyed");
        }

        @Override
        public boolean isRunning() {
            return steps.size() == 2;
        }

        @Override
        public int getPhase() {
            return 0;
        }

        private void note(String step) {
            steps.add(step + (host.health().live() ? " with" : " without") + " the host");
        }
    }

    @BeforeEach
    void prepare() throws IOException {
        Files.writeString(directory.resolve("secret"), "5f0c9be1d7a24368b1e09c47f3ad8265e4b7019c");
        Files.writeString(directory.resolve("access"), "token read,write,admin operator " + TOKEN);
        for (int port : Ports.free(3)) {
            members.add(Member.of(members.size() + 1L, "https://127.0.0.1:" + port));
        }
    }

    @AfterEach
    void closeApplications() {
        applications.values().forEach(ConfigurableApplicationContext::close);
    }

    @Test
    @DisplayName("replicate the groups that an operator creates, and keep them through restarts")
    void replicatesGroups() throws Exception {
        List.of(1, 2, 3).forEach(this::start);
        for (int id : applications.keySet()) {
            GROUPS.forEach(group -> admin(id).token(TOKEN).build().host(uri(id)).create(group, members));
        }
        assertCounts(1);

        applications.remove(1).close();
        assertCounts(2);

        applications.remove(2).close();
        PATIENTLY.until(() -> health(3).getStatus().equals(Status.OUT_OF_SERVICE));
        assertThat(liveness(3)).isEqualTo(LivenessState.CORRECT);

        applications.remove(3).close();
        List.of(1, 2, 3).forEach(this::start);
        assertCounts(3);
        for (int id : applications.keySet()) {
            PATIENTLY.untilAsserted(() -> {
                assertThat(health(id).getStatus()).isEqualTo(Status.UP);
                assertThat(health(id).getDetails())
                        .containsEntry("release", Release.number())
                        .containsEntry("groups", 3)
                        .containsEntry("leaderless", 0);
                assertThat(bean(id, MeterRegistry.class)
                                .get("raft_host_groups")
                                .gauge()
                                .value())
                        .isEqualTo(3);
            });
        }
    }

    @Test
    @DisplayName("create no group for a caller without the token")
    void protectsTheAdminApi() {
        start(1);

        assertThatThrownBy(() -> admin(1).build().host(uri(1)).create(7, members))
                .hasMessageMatching("(?s).*(401|403).*");

        assertThat(bean(1, RaftHost.class).groups()).isEmpty();
    }

    @Test
    @DisplayName("start the host before their servers, and close it after those and before any bean is destroyed")
    void ordersTheLifecycle() {
        start(1);
        Server server = bean(1, Server.class);

        applications.remove(1).close();

        assertThat(server.steps)
                .containsExactly(
                        "created without the host",
                        "started with the host",
                        "stopped with the host",
                        "destroyed without the host");
    }

    @Test
    @DisplayName("break their liveness when the host loses its directory")
    void reportsAFailedHost() throws Exception {
        start(1);
        bean(1, RaftHost.class).create(7, members.subList(0, 1)).get();

        Files.move(directory.resolve("data1"), directory.resolve("moved"));

        PATIENTLY.until(() -> liveness(1) == LivenessState.BROKEN);
        assertThat(health(1).getStatus()).isEqualTo(Status.DOWN);
    }

    private void assertCounts(int expected) throws Exception {
        try (RaftClient client = RaftClient.builder()
                .cluster("shop")
                .seeds(applications.keySet().stream()
                        .map(id -> uri(id).toString())
                        .toList())
                .token(TOKEN)
                .build()) {
            for (int group : GROUPS) {
                assertThat(client.group(group).propose(new byte[1]).get().result())
                        .containsExactly(group, expected);
            }
        }
    }

    private void start(int id) {
        applications.put(
                id,
                new SpringApplicationBuilder(Application.class)
                        .properties(
                                "balsa.cluster=shop",
                                "balsa.node.id=" + id,
                                "balsa.node.data=" + directory.resolve("data" + id),
                                "balsa.peers.listen=" + members.get(id - 1).address(),
                                "balsa.peers.secret-file=" + directory.resolve("secret"),
                                "balsa.endpoint.listen=127.0.0.1:0",
                                "balsa.endpoint.admin=true",
                                "balsa.endpoint.access-file=" + directory.resolve("access"),
                                "balsa.config.election-timeout=5s",
                                "balsa.sharding.apply-threads=2")
                        .run("--spring.main.banner-mode=off", "--spring.main.lazy-initialization=true"));
    }

    private AdminClient.Builder admin(int id) {
        return AdminClient.builder().servers(List.of(uri(id)));
    }

    private URI uri(int id) {
        return bean(id, RaftEndpoint.class).uri();
    }

    private Health health(int id) {
        return applications
                .get(id)
                .getBean("raftHealthIndicator", HealthIndicator.class)
                .health();
    }

    private LivenessState liveness(int id) {
        return bean(id, ApplicationAvailability.class).getLivenessState();
    }

    private <T> T bean(int id, Class<T> type) {
        return applications.get(id).getBean(type);
    }
}
