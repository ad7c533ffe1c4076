package io.balsa.raft.examples.tutorial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.examples.tutorial.FileSizes.Change;
import io.balsa.raft.examples.tutorial.FileSizes.Move;
import io.balsa.raft.examples.tutorial.FileSizes.Store;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.TypedClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the recipes of the tables guide on a cluster. */
@Tag("long")
class FileSizesTest {

    @RegisterExtension
    final RaftCluster<FileSizes> cluster =
            RaftCluster.of(3, FileSizes::new).config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));

    private final TypedClient<Change, Boolean, String, Long> client = FileSizes.PROTOCOL.client(cluster);

    @Test
    void moveIsWholeOrNotAtAllAndCanBeScannedElsewhere() {
        List.of("a/1", "a/2", "b/2")
                .forEach(name -> client.propose(new Store(name, 5)).join());

        assertThatThrownBy(client.propose(new Move("a/", "b/"))::join).hasMessageContaining("b/2 exists");
        client.propose(new Move("a/", "a/old/")).join();

        assertThat(cluster.<List<String>>inspect(
                        2, sizes -> sizes.files.range().keys().toList()))
                .containsExactly("a/old/1", "a/old/2", "b/2");
        assertThat(client.read("a/").join()).isEqualTo(2);
        RaftNode node = cluster.node(2);
        FileSizes sizes = cluster.inspect(2, same -> same);
        Executor executor = ForkJoinPool.commonPool();
        CompletableFuture<Long> total = node.read(ReadPolicy.LINEARIZABLE, () -> sizes.files.range().stream())
                .thenApplyAsync(rows -> rows.mapToLong(Map.Entry::getValue).sum(), executor);
        assertThat(total.join()).isEqualTo(15);
    }

    @Test
    void failedMovesPassTheSimulator() {
        Simulation.of(FileSizes::new)
                .commands(random -> FileSizes.PROTOCOL
                        .commands()
                        .encode(List.<Change>of(
                                        new Store(random.nextInt(4) + "/" + random.nextInt(5) + ".txt", 1),
                                        new Move(random.nextInt(4) + "/", random.nextInt(4) + "/"))
                                .get(random.nextInt(2))))
                .seeds(1, 1)
                .run()
                .assertPassed();
    }
}
