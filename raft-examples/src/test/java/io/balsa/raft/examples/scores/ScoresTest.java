package io.balsa.raft.examples.scores;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.testkit.junit.RaftCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@DisplayName("ScoresTest: The state machine of the guide")
class ScoresTest {

    @RegisterExtension
    final RaftCluster<Scores> cluster = RaftCluster.of(1, Scores::new);

    private final byte[] command = "ada".getBytes(UTF_8);

    @Test
    @DisplayName("answers reads on the apply thread and outside it")
    void answersReads() {
        RaftNode node = cluster.node(cluster.leader());
        Scores scores = cluster.inspect(1, machine -> machine);
        Executor executor = task -> new Thread(task).start();

        node.propose("ada".getBytes(UTF_8)).join();
        int players =
                node.read(ReadPolicy.LINEARIZABLE, () -> scores.points.size()).join();
        CompletableFuture<Long> total = node.readIndex()
                .thenApplyAsync(index -> scores.points.values().stream().reduce(0L, Long::sum), executor);

        assertThat(players).isOne();
        assertThat(total.join()).isOne();
    }

    @Test
    @DisplayName("counts chained commands and those of a session")
    void countsCommands() {
        RaftNode node = cluster.node(cluster.leader());

        CompletableFuture<Applied> second = node.propose(command).thenCompose(first -> node.propose(command));
        second.join();
        RaftSession session = RaftSession.open(node.sessions()).join();
        Applied applied =
                session.propose(command).orTimeout(5, TimeUnit.SECONDS).join();

        assertThat(applied.result()).asString(UTF_8).isEqualTo("3");
    }

    @Test
    @DisplayName("refuses a name that is too long")
    void refusesALongName() {
        RaftNode node = cluster.node(cluster.leader());

        assertThatThrownBy(() -> node.propose(new byte[101]).join()).hasCauseInstanceOf(ProposalRefusedException.class);
    }

    @Test
    @DisplayName("restores exactly the captured state, although commands ran before it was written")
    void capturesBeforeItWrites() throws IOException {
        Scores scores = new Scores();
        scores.apply(new Command(1, 1, ByteBuffer.wrap(command)));
        var out = new ByteArrayOutputStream();

        try (SnapshotWriter writer = scores.snapshot().orElseThrow()) {
            scores.apply(new Command(2, 1, UTF_8.encode("bob")));
            writer.writeTo(out);
        }
        scores.restore(new ByteArrayInputStream(out.toByteArray()));

        assertThat(scores.query(command)).asString(UTF_8).isEqualTo("1");
        assertThat(scores.points).containsOnlyKeys("ada");
    }
}
