package io.balsa.raft.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.testkit.junit.RaftCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

final class SqliteClusterTest {

    private static final Script APPLICATION =
            new Script("", "CREATE TABLE t (a, id DEFAULT (hex(randomblob(8)))); INSERT INTO t (a) VALUES (0)") {
                @Override
                public Map<Integer, SqliteMigration> migrations() {
                    return Map.of(2, db -> update(db, "UPDATE t SET a = random(); VACUUM"));
                }
            };

    @TempDir
    private static Path directory;

    private static final AtomicInteger FILES = new AtomicInteger();

    @RegisterExtension
    private final RaftCluster<SqliteStateMachine> cluster = RaftCluster.of(
                    3, () -> new SqliteStateMachine(directory.resolve(FILES.incrementAndGet() + ".db"), APPLICATION))
            .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES))
            .customize(node -> node.applicationLevels(1, 2));

    @Test
    void aNewClusterIsStrictAndAWipedReplicaDrawsTheSameRandomValues() {
        await().until(() -> propose("SELECT current_date").contains("refused: CURRENT_DATE"));
        propose("INSERT INTO t (a) VALUES (1), (2)");
        cluster.node(cluster.leader()).features().activate(new Levels(3, 2)).join();
        propose("INSERT INTO t (a) SELECT random()");
        long wiped = cluster.followers().get(0);

        cluster.kill(wiped);
        cluster.restart(wiped);

        assertThat(contents(cluster.leader()).split(",", -1)).hasSize(8).doesNotHaveDuplicates();
        assertThat(cluster.followers()).map(this::contents).containsOnly(contents(cluster.leader()));
    }

    @Test
    @Tag("long")
    void aClusterThatRestartsBeforeItsFirstCommandIsStrict() {
        List<Long> ids = List.of(1L, 2L, 3L);

        ids.forEach(cluster::kill);
        ids.forEach(cluster::restart);

        assertThat(propose("SELECT current_date")).contains("refused: CURRENT_DATE");
    }

    @Tag("long")
    @Test
    void aCommandThatIsProposedAtTheFirstElectionIsAlreadyStrict() {
        try (Nodes nodes = new Nodes("first")) {
            for (int id = 1; id <= 3; id++) {
                nodes.add(nodes.builder(id, 3)
                        .stateMachine(new SqliteStateMachine(directory.resolve("first-" + id + ".db"), APPLICATION)));
            }
            nodes.all().forEach(RaftNode::start);

            CompletableFuture<Applied> first = nodes.get(1)
                    .awaitLeader()
                    .thenCompose(
                            leader -> nodes.get(leader.id().value()).propose("SELECT current_date".getBytes(UTF_8)));

            assertThat(first.join().result()).asString(UTF_8).contains("refused: CURRENT_DATE");
        }
    }

    private String propose(String sql) {
        return new String(cluster.propose(sql.getBytes(UTF_8)).join().result(), UTF_8);
    }

    private String contents(long id) {
        RaftNode node = cluster.node(id);
        node.awaitLeader().join();
        node.read(ReadPolicy.LINEARIZABLE, () -> 0).join();
        return cluster.inspect(id, machine -> Script.query(machine, "SELECT * FROM t"));
    }
}
