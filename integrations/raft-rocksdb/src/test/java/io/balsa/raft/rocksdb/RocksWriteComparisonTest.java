package io.balsa.raft.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

@Tag("long")
final class RocksWriteComparisonTest {

    private static final Protocol<String, String, String, String> PROTOCOL =
            new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8());

    @TempDir
    private Path directory;

    @RegisterExtension
    final RaftCluster<RocksStateMachine> cluster = RaftCluster.byId(
                    3,
                    id -> RocksService.of(
                                    PROTOCOL, (batch, command) -> execute(id, batch, command), (view, query) -> "")
                            .stateMachine(directory.resolve("node-" + id)))
            .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));

    /** Of a command {@code X | Y}, node 3 runs the steps {@code Y}, and the others run {@code X}. */
    private static String execute(long id, RocksBatch batch, String command) throws RocksDBException {
        for (String step : command.split(" \\| ", -1)[id == 3 ? 1 : 0].split(" ", -1)) {
            if (step.equals("fail")) {
                throw new CommandFailedException(1, "refused", null);
            } else if (step.startsWith("-")) {
                batch.delete(step.substring(1).getBytes(UTF_8));
            } else {
                batch.put(
                        step.substring(0, 1).getBytes(UTF_8), step.substring(2).getBytes(UTF_8));
            }
        }
        return "";
    }

    @ParameterizedTest
    @ValueSource(strings = {"c=1 | c=2", "-a | -b"})
    void theFirstWriteThatDiffersIsReportedAcrossARestart(String differing) {
        cluster.propose("a=1 b=1 a=2 | b=1 a=3 a=2".getBytes(UTF_8)).join();
        assertThat(cluster.propose("a=4 fail | -b fail".getBytes(UTF_8)).handle((result, failure) -> failure != null))
                .succeedsWithin(Duration.ofSeconds(30))
                .isEqualTo(true);
        cluster.restart(3);
        var _ = cluster.inspect(3, machine -> true);

        long index = cluster.propose(differing.getBytes(UTF_8)).join().index();

        await().until(() ->
                cluster.nodes().stream().allMatch(node -> node.health().has(RaftHealth.Kind.REPLICAS_DIFFER)));
        assertThat(cluster.nodes()).allSatisfy(node -> {
            assertThat(node.metrics().firstDifferingIndex()).isEqualTo(index);
            assertThat(node.divergences()).isEmpty();
        });
    }
}
