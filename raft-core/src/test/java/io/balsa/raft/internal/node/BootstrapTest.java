package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.balsa.raft.Command;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.storage.MemoryStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("BootstrapTest: A node that bootstraps a cluster")
class BootstrapTest {

    private static final String CLUSTER = "founding-test";

    @AutoClose
    private final CapturedLog log = new CapturedLog(Level.WARN);

    private static List<Member> members(long first, int count) {
        return LongStream.range(first, first + count)
                .mapToObj(id -> Member.of(id, "local:" + id))
                .toList();
    }

    @ParameterizedTest(name = "{0}, and {1} learners")
    @CsvSource({
        "1, 0, ''",
        "2, 0, '2 voters tolerates 0 failure(s), the same as 1'",
        "3, 0, ''",
        "3, 1, ''",
        "4, 0, '4 voters tolerates 1 failure(s), the same as 3'",
        "4, 1, '4 voters tolerates 1 failure(s), the same as 3'"
    })
    @DisplayName("logs a warning only for an even number of voters")
    void warnsOfEvenNumbers(int voters, int learners, String warning) {
        Membership founding = Membership.of(members(1, voters), members(voters + 1, learners));
        MemoryStorage storage = new MemoryStorage();
        NodeParts parts = new NodeParts(
                CLUSTER,
                NodeId.of(1),
                founding,
                Command::data,
                storage,
                new TracedTransport(new ArrayList<>()),
                RaftConfig.defaults(),
                Runnable::run,
                new EventEmitter(NodeId.of(1)),
                NodeParts.Options.DEFAULT);

        Bootstrap.of(
                storage.open(new NodeIdentity(CLUSTER, parts.self(), 7), founding), parts, SupportedLevels.DEFAULT);

        List<String> said = log.containing(CLUSTER);
        assertThat(said).hasSize(warning.isEmpty() ? 0 : 1).allMatch(line -> line.contains(warning));
    }
}
