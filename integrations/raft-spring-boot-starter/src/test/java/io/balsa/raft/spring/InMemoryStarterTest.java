package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import billing.Billing;
import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RemoteGroup;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.transport.Transport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;

@DisplayName("InMemoryStarterTest: The starter's in-memory node")
@Timeout(60)
@Tag("long")
class InMemoryStarterTest {

    private final ApplicationContextRunner empty = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(RaftNodeAutoConfiguration.class, RaftRemoteAutoConfiguration.class))
            .withPropertyValues("balsa.cluster=test", "balsa.test.in-memory=true");
    private final ApplicationContextRunner node =
            empty.withBean(StateMachine.class, () -> command -> new byte[] {7}).withPropertyValues("balsa.node.id=2");

    @Test
    @DisplayName("runs the guide's self-managed service without the variables of its deployment")
    void runsTheRecipe() {
        try (ConfigurableApplicationContext context = SpringApplication.run(
                Billing.class,
                "--spring.config.location=classpath:billing/",
                "--spring.main.banner-mode=off",
                "--balsa.test.in-memory=true")) {
            Coordinator coordinator = context.getBean(Coordinator.class);

            await().until(() -> coordinator.health().ready());

            assertThat(coordinator.list("services/").join()).hasSize(1);
            assertThat(coordinator.holder("invoices").join()).isPresent();

            context.getBean(Billing.class).stop();

            await().until(() -> coordinator.list("services/").join().isEmpty());
        }
    }

    @Test
    @DisplayName("takes a large command, up to the limits that the properties set")
    void takesALargeCommand() {
        node.withPropertyValues(
                        "balsa.config.max-command-bytes=8MiB",
                        "balsa.endpoint.listen=127.0.0.1:0",
                        "balsa.client.max-pending-bytes=6MiB")
                .run(context -> {
                    RemoteGroup group = context.getBean(RaftClient.class).group(0);

                    assertThat(group.propose(new byte[6 << 20]).join().result()).containsExactly(7);
                    assertThatThrownBy(group.propose(new byte[7 << 20])::join).hasMessageContaining("maxPending");
                });
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"join=false", "join=true", "explicit-bootstrap=true", "self-managed.voters=3"})
    @DisplayName("serves its own client, and uses no address or file of the deployment")
    void leavesTheDeploymentAlone(String membership, @TempDir Path directory) throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + taken.getLocalPort();
            ApplicationContextRunner production = node.withPropertyValues(
                    "balsa.node." + membership,
                    "balsa.node.data=" + directory.resolve("data"),
                    "balsa.node.members.1=" + address,
                    "balsa.node.members.2=" + address,
                    "balsa.node.members.3=" + address,
                    "balsa.node.learners.4=" + address,
                    "balsa.peers.secret-file=" + directory.resolve("secret"),
                    "balsa.endpoint.listen=" + address,
                    "balsa.endpoint.advertise=https://" + address,
                    "balsa.endpoint.admin=true",
                    "balsa.endpoint.ssl-bundle=absent",
                    "balsa.endpoint.access-file=" + directory.resolve("access"),
                    "balsa.endpoint.backup-directory=" + directory.resolve("backups"),
                    "balsa.client.seeds=https://" + address,
                    "balsa.client.ssl-bundle=absent");

            production.run(context -> assertThat(context.getBean(RaftClient.class)
                            .group(0)
                            .propose(new byte[1])
                            .join()
                            .result())
                    .containsExactly(7));

            taken.setSoTimeout(1);
            assertThatThrownBy(taken::accept).isInstanceOf(SocketTimeoutException.class);
            assertThat(directory).isEmptyDirectory();
        }
    }

    @Test
    @DisplayName("removes only its own unreadable SSL bundles, which Actuator would read")
    void removesUnreadableBundles() {
        node.withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class))
                .withPropertyValues(
                        "balsa.peers.ssl-bundle=pem",
                        "balsa.endpoint.ssl-bundle=jks",
                        "balsa.client.ssl-bundle=readable",
                        "spring.ssl.bundle.pem.pem.truststore.certificate=classpath:absent.crt",
                        "spring.ssl.bundle.jks.jks.keystore.location=classpath:absent.p12",
                        "spring.ssl.bundle.pem.readable.protocol=TLS",
                        "spring.ssl.bundle.pem.other.truststore.certificate=classpath:absent.crt")
                .run(context -> assertThat(context.getBean(SslBundles.class).getBundleNames())
                        .containsExactlyInAnyOrder("readable", "other"));
    }

    @Test
    @DisplayName("keeps its id, and ignores a membership policy")
    void ignoresAPolicy() {
        node.withBean(MembershipPolicy.class, () -> MembershipPolicy.voters(3))
                .run(context -> assertThat(context.getBean(RaftNode.class)
                                .awaitLeader()
                                .join()
                                .id()
                                .value())
                        .isEqualTo(2));
    }

    @Test
    @DisplayName("refuses what it cannot keep from files and peers")
    void refusesTheRest() {
        RaftHost.GroupSetup setup = (group, replica) -> {};

        assertFails(node.withBean("own", Storage.class, () -> null), "the Storage bean 'own'");
        assertFails(node.withBean("own", Transport.class, () -> null), "the Transport bean 'own'");
        assertFails(node.withBean("own", RaftNode.class, () -> null), "the RaftNode bean 'own'");
        assertFails(node.withBean(RaftHost.GroupSetup.class, () -> setup), "test a host with");
        assertFails(empty.withPropertyValues("balsa.client.timeout=1s"), "cannot replace the remote cluster");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"balsa.node.idd", "balsa.node.id", "balsa.test.in-memry", "balsa.locks.ttl", "balsa.tests.in-memory"})
    @DisplayName("still refuses an unknown or invalid property")
    void refusesMistakes(String name) {
        assertFails(node.withPropertyValues(name + "=true"), name);
    }

    private static void assertFails(ApplicationContextRunner runner, String message) {
        runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }
}
