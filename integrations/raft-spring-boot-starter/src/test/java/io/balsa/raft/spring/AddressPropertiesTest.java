package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.fixtures.Spellings;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.remote.RaftClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@DisplayName("AddressPropertiesTest: The starter's addresses")
@Timeout(60)
class AddressPropertiesTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @MethodSource("io.balsa.raft.fixtures.Spellings#valid")
    @DisplayName("take the spellings of the builders")
    void accept(String spelling) throws IOException {
        application(spelling)
                .run(context -> assertThat(context.getBean(RaftClient.class)
                                .group(0)
                                .propose(new byte[1])
                                .join()
                                .result())
                        .asString()
                        .isEqualTo("1"));
    }

    @ParameterizedTest
    @MethodSource("io.balsa.raft.fixtures.Spellings#invalid")
    @DisplayName("refuse what the builders refuse")
    @Tag("long")
    void refuse(String spelling) throws IOException {
        application(spelling)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("is not an address"));
    }

    private ApplicationContextRunner application(String spelling) throws IOException {
        List<String> addresses =
                Ports.free(2).stream().map(port -> Spellings.of(spelling, port)).toList();
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(RaftNodeAutoConfiguration.class, RaftRemoteAutoConfiguration.class))
                .withBean(StateMachine.class, Counter::new)
                .withPropertyValues("balsa.cluster=test", "balsa.node.id=1", "balsa.node.data=" + directory)
                .withPropertyValues(
                        "balsa.node.members.1=" + addresses.get(0),
                        "balsa.endpoint.listen=" + addresses.get(1),
                        "balsa.client.seeds=" + addresses.get(1));
    }
}
