package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.transport.Transport;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@DisplayName("WitnessStarterTest: With balsa.node.witness, the starter")
@Timeout(60)
class WitnessStarterTest {

    @AutoClose
    private final Nodes nodes = new Nodes("test");

    @TempDir
    private Path directory;

    @Test
    @DisplayName("runs a witness without a state machine bean")
    void needsNoStateMachine() {
        member().run(context -> assertThat(
                        context.getBean("raftNode", RaftNode.class).identity().witness())
                .isTrue());
    }

    @Test
    @DisplayName("ignores the application's state machine, while the witness gives its peer a quorum")
    void ignoresTheStateMachine() {
        Counter ignored = new Counter();
        RaftNode first = nodes.start(nodes.builder(1, 3));
        nodes.start(nodes.builder(2, 3));

        member().withBean(StateMachine.class, () -> ignored).run(context -> {
            RaftNode witness = context.getBean(RaftNode.class);
            await().until(() -> witness.status().commitIndex() > 0);
            nodes.stop(2);
            long index = await().ignoreExceptions()
                    .until(() -> first.propose(new byte[1]).join().index(), committed -> committed > 0);
            await().until(() -> witness.status().appliedIndex() >= index);
        });

        assertThat(ignored.count).hasValue(0);
    }

    @Test
    @DisplayName("runs a full replica in an in-memory test")
    void isIgnoredInMemory() {
        witness()
                .withBean(StateMachine.class, Counter::new)
                .withPropertyValues("balsa.test.in-memory=true")
                .run(context -> assertThat(
                                context.getBean(RaftNode.class).identity().witness())
                        .isFalse());
    }

    @Test
    @DisplayName("refuses a host, self-managed membership and coordination")
    void refuses() {
        assertRefused(
                witness().withBean(RaftHost.GroupSetup.class, () -> (group, builder) -> {}),
                "balsa.node.witness: a host treats all voters alike");
        assertRefused(
                member().withPropertyValues("balsa.node.self-managed.voters=3"),
                "witness and selfManaged exclude each other");
        assertRefused(
                member().withPropertyValues("balsa.node.coordination=true"),
                "balsa.node.witness cannot be combined with balsa.node.coordination");
    }

    @Test
    @DisplayName("describes the property to IDEs")
    void hasMetadata() {
        assertThat(Path.of("target/classes/META-INF/spring-configuration-metadata.json"))
                .content()
                .contains("\"balsa.node.witness\"", "Whether this node is a witness");
    }

    private static void assertRefused(ApplicationContextRunner runner, String message) {
        runner.run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining(message));
    }

    private ApplicationContextRunner member() {
        return witness()
                .withBean(Transport.class, nodes.network::transport)
                .withPropertyValues(
                        "balsa.node.members.1=local:1", "balsa.node.members.2=local:2", "balsa.node.members.3=local:3");
    }

    private ApplicationContextRunner witness() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftNodeAutoConfiguration.class))
                .withPropertyValues("balsa.cluster=test", "balsa.node.id=3", "balsa.node.witness=true")
                .withPropertyValues("balsa.node.data=" + directory.resolve("data"));
    }
}
