package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.Build.CURRENT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.compatibility.driver.Client;
import io.balsa.raft.compatibility.driver.LateFailures;
import io.balsa.raft.compatibility.driver.Server;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.remote.RaftClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** After each step, {@code balsa verify} must pass, and every server must hold the rows that {@link FailingLoad} expects. */
@Tag("compatibility")
@Tag("soak")
@DisplayName("UndoUpgradeIT: Given a cluster of the latest release, a command that writes and then fails")
class UndoUpgradeIT {

    private static final List<Integer> SERVERS = List.of(1, 2, 3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AutoClose
    private MixedCluster cluster;

    private Server.Kind kind;
    private FailingLoad load;
    private long failuresInSnapshot;

    @ParameterizedTest(name = "{0}")
    @EnumSource(names = {"MEMORY_NODE", "ROCKSDB_NODE"})
    @DisplayName("changes nothing during an upgrade and a rollback, or in a replay")
    void isUndoneByBothVersions(Server.Kind kind) throws IOException {
        Build release = Build.latestRelease();
        bootstrap(kind, release);

        replaceAll(CURRENT);
        snapshot();
        replaceAll(release);
        replaceAll(CURRENT);

        replayAll();
        load.during(() -> cluster.lead(1));
        verify();
    }

    private void bootstrap(Server.Kind kind, Build release) throws IOException {
        this.kind = kind;
        cluster = new MixedCluster(kind, LateFailures.class, SERVERS.size(), directory);
        cluster.bootstrap(release, List.of());
        load = new FailingLoad(cluster.group(0));
        load.during(() -> cluster.lead(1));
        verify();
    }

    /** Each server leads when it stops, and again on its new build. The second one is killed. */
    private void replaceAll(Build build) throws IOException {
        for (int id : SERVERS) {
            cluster.lead(id);
            load.during(() -> {
                if (id == 2) {
                    cluster.kill(id);
                } else {
                    cluster.terminate(id);
                }
            });
            load.during(() -> {
                cluster.start(id, build);
                cluster.lead(id);
            });
            verify();
        }
    }

    /** The only snapshot, from which every later replay starts. This build applies more commands after it, for the release to replay. */
    private void snapshot() throws IOException {
        cluster.snapshot();
        failuresInSnapshot = load.failures();
        load.during(() -> cluster.lead(1));
    }

    /** Restarts all servers without their databases, so that none can get the rows from another. */
    private void replayAll() throws IOException {
        cluster.killAll();
        if (kind == Server.Kind.ROCKSDB_NODE) {
            for (int id : SERVERS) {
                Path aside = Files.createTempDirectory(directory, "database");
                Files.move(cluster.data(id).resolve("database-0"), aside.resolve("server-" + id));
            }
        }
        cluster.start(Map.of(1, CURRENT, 2, CURRENT, 3, CURRENT));
        verify();
        for (int id : SERVERS) {
            assertThat(query(id, LateFailures.FAILURES))
                    .as("the failed commands that server %d has replayed", id)
                    .isEqualTo(Long.toString(load.failures() - failuresInSnapshot));
        }
    }

    private void verify() throws IOException {
        for (int id : SERVERS) {
            assertThat(query(id, LateFailures.ROWS).lines().toList())
                    .as("the rows of server %d", id)
                    .isEqualTo(load.rows());
        }
        Result result =
                InProcess.run(BalsaMain.commandLine(), List.of("verify", "--json", "--cluster=" + cluster.endpoint(1)));
        assertThat(result.exitCode()).as("%s%s", result.out(), result.err()).isZero();
        JsonNode replicas = JsonMapper.shared().readTree(result.out()).at("/groups/0/replicas");
        assertThat(replicas.valueStream().map(replica -> replica.path("state").asString()))
                .containsExactly("agrees", "agrees", "agrees");
    }

    /** Uses a new client, because a client keeps reading from the server that has answered before. */
    private String query(int id, String query) throws IOException {
        cluster.lead(id);
        long queried = cluster.count(id, 0, "queried");
        try (RaftClient client = Client.connect(cluster.endpoint(id).toString())) {
            byte[] answer = client.group(0)
                    .read(ReadPolicy.LINEARIZABLE, query.getBytes(UTF_8))
                    .join();
            assertThat(cluster.count(id, 0, "queried"))
                    .as("the queries of server %d", id)
                    .isGreaterThan(queried);
            return new String(answer, UTF_8);
        }
    }
}
