package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.Build.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.balsa.raft.Levels;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.compatibility.driver.Alarms;
import io.balsa.raft.compatibility.driver.Server;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HttpCallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * One client of each version keeps its sessions from the first step to the last, so each meets both endpoints. The
 * application uses log time.
 */
@Tag("compatibility")
@DisplayName("RollingUpgradeIT: Given a cluster of a release, this build")
class RollingUpgradeIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AutoClose
    private MixedCluster cluster;

    private Build upgraded;

    @Test
    @DisplayName("replaces it host by host, and applies each command of old and new clients once")
    void upgradesHosts() throws IOException {
        upgradesUnderClients(Server.Kind.HOST);
    }

    @Test
    @Tag("soak")
    @DisplayName("replaces standalone nodes too")
    void upgradesNodes() throws IOException {
        upgradesUnderClients(Server.Kind.ROCKSDB_NODE);
    }

    private void upgradesUnderClients(Server.Kind kind) throws IOException {
        Build release = Build.latestRelease();
        upgraded = CURRENT.withSqliteDriverOf(release);
        cluster = new MixedCluster(kind, Alarms.class, 3, directory);
        cluster.bootstrap(release, List.of(release, CURRENT));
        cluster.lead(3);
        runTools();

        leadFromSnapshot(1, upgraded); // old leader, new follower
        assertNewLevelRefused();
        leadFromSnapshot(2, release); // new leader, old follower

        cluster.lead(1);
        underLoad(() -> cluster.kill(1));
        cluster.start(1, release); // rollback
        cluster.lead(1);

        upgrade(1);
        upgrade(2);
        assertThat(verify()).containsExactly("agrees", "agrees", "agrees");
        if (kind == Server.Kind.HOST) {
            cluster.addGroup(4); // bootstrapped by both versions
        }
        cluster.lead(3);
        upgrade(3);

        cluster.tellClients("start-load");
        cluster.groups().forEach(group -> cluster.activate(group, Levels.LATEST_LIBRARY));
        cluster.tellClients("stop-load");
        leadFromSnapshot(1, upgraded);
        runTools();
        assertThat(verify()).containsExactly("agrees", "agrees", "agrees");
    }

    /** Stops the leader. While server 2 is down, every commit needs both versions. */
    private void upgrade(int id) throws IOException {
        cluster.lead(id);
        underLoad(() -> cluster.terminate(id));
        cluster.start(id, upgraded);
        cluster.lead(id);
    }

    private void underLoad(Runnable stop) throws IOException {
        cluster.tellClients("start-load");
        stop.run();
        cluster.tellClients("stop-load");
        cluster.check();
    }

    /** Restarts a server so far behind that it installs snapshots, and then makes it the leader. */
    private void leadFromSnapshot(int id, Build build) throws IOException {
        cluster.terminate(id);
        cluster.check();
        AlarmCheck alarms = AlarmCheck.set(cluster);
        Map<Integer, Long> snapshots = cluster.snapshot();
        cluster.start(id, build);
        cluster.awaitSnapshots(id, snapshots);
        cluster.lead(id);
        alarms.assertRing(cluster);
    }

    /** Asks the new leader itself, because a released follower rejects a level that it does not know as a bad request. */
    private void assertNewLevelRefused() {
        if (cluster.libraryLevel(0) < Levels.LATEST_LIBRARY) {
            AdminClient leader = AdminClient.builder()
                    .servers(List.of(cluster.endpoint(1)))
                    .build()
                    .group(0);
            assertThatExceptionOfType(HttpCallException.class)
                    .isThrownBy(() -> leader.activate(OptionalInt.of(Levels.LATEST_LIBRARY), OptionalInt.empty()))
                    .satisfies(refused -> assertThat(refused.status()).isEqualTo(409));
        }
    }

    /** The states that this build's {@code balsa verify} reports for a group that has a database. */
    private List<String> verify() {
        int group = cluster.groups().get(cluster.groups().size() > 1 ? 1 : 0);
        Result result = InProcess.run(
                BalsaMain.commandLine(),
                List.of("verify", "--json", "--group=" + group, "--cluster=" + cluster.endpoint(1)));
        return JsonMapper.shared().readTree(result.out()).findValuesAsString("state");
    }

    /** Runs both versions of {@code balsa.jar}. */
    private void runTools() throws IOException {
        String endpoint = cluster.endpoint(1).toString();
        for (String command : List.of("status", "doctor", "members", "features")) {
            cluster.tellClients("balsa", command, "--cluster", endpoint);
        }
        for (Program client : cluster.clients()) {
            Path backups = Files.createTempDirectory(directory, "backup");
            String file = backups.resolve("backup").toString();
            client.run("balsa", "backup", file, "--group", "0", "--cluster", endpoint);
            // This build restores the backups of both versions.
            String data = backups.resolve("restored").toString();
            String address = cluster.members().get(0).address();
            cluster.clients().get(1).run("balsa", "restore", file, "--data", data, "--id", "1", "--address", address);
        }
    }
}
