package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@DisplayName("LossyValueTest: The commands, when a codec changes a value below library level 7")
@Timeout(60)
class LossyValueTest {

    private static final Codec<String> TEXT = Codec.utf8();
    private static final Protocol<String, String, String, String> PROTOCOL = new Protocol<>(TEXT, TEXT, TEXT, TEXT);

    /** Stores each command's first character. Its keys come back in lower case. */
    private static final class Initials extends TypedStateMachine<String, String, String, String> {
        private final StateTable<String, String> rows = declareTable(
                "initials", Codec.of(key -> key.toLowerCase(Locale.ROOT).getBytes(UTF_8), TEXT::decode), TEXT);

        Initials() {
            super(PROTOCOL);
        }

        @Override
        protected String execute(String name) {
            rows.put(name, name.substring(0, 1));
            return "";
        }

        @Override
        protected String read(String name) {
            return rows.get(name).orElse("");
        }
    }

    private final Nodes nodes = new Nodes("shop");
    private RaftEndpoint endpoint;

    @BeforeEach
    void start() {
        RaftNode node = nodes.start(nodes.builderAtLevelOne(1, 1).stateMachine(new Initials()));
        endpoint = RaftEndpoint.builder(node).listen("127.0.0.1:0").admin().start();
    }

    @AfterEach
    void close() {
        endpoint.close();
        nodes.close();
    }

    @Test
    @DisplayName("report the loss without holding up a rolling restart, until the upgrade ends it")
    @Tag("long")
    void doctor() {
        PROTOCOL.client(nodes.leader()).propose("\uD83D\uDE00").join();
        await().until(() -> !nodes.leader().health().has(RaftHealth.Kind.BOOTSTRAP_INCOMPLETE));

        assertThat(online("doctor").exitedWith(36).out()).startsWith("LOSSY_VALUE: ");
        assertThat(online("doctor", "--wait", "10s").succeeded().out()).contains("surrogate");

        online("upgrade").succeeded();

        assertThat(online("doctor").out()).doesNotContain("LOSSY_VALUE");
    }

    @Test
    @DisplayName("refuse the upgrade, and name the row that no snapshot can hold")
    void upgrade() {
        PROTOCOL.client(nodes.leader()).propose("Ann").join();

        assertThat(online("upgrade").exitedWith(ExitCode.FAILED).err())
                .contains("nothing was activated", "row Ann of table initials");
    }

    private Result online(String... arguments) {
        return InProcess.run(
                BalsaMain.commandLine(),
                Stream.concat(Stream.of(arguments), Stream.of("--cluster=" + endpoint.uri()))
                        .toList());
    }
}
