package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.Build.CURRENT;
import static io.balsa.raft.compatibility.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.compatibility.driver.Alarms;
import io.balsa.raft.compatibility.driver.Server;
import io.balsa.raft.fixtures.InProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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

/** Upgrades the library and the application together, from the second release, which is the last without log time. */
@Tag("soak")
@DisplayName("TimeUpgradeIT: Given a cluster without log time, this build")
class TimeUpgradeIT {

    private static final int TIME_LEVEL = 3;
    private static final String INACTIVE = "TIME_INACTIVE";
    private static final List<Integer> SERVERS = List.of(1, 2, 3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private Server.Kind kind;

    @AutoClose
    private MixedCluster cluster;

    @ParameterizedTest
    @EnumSource
    @DisplayName("replaces it server by server under load, and starts the time at the activation")
    void upgradesAndUsesTime(Server.Kind servers) throws IOException {
        Build release = Build.secondRelease();
        bootstrap(servers, release);
        cluster.groups().forEach(group -> cluster.propose(group, Alarms.SET));

        cluster.tolerate(INACTIVE);
        upgradeUnderLoad(1);
        cluster.kill(1);
        cluster.start(1, release); // rollback
        cluster.lead(1);
        for (int id : SERVERS) {
            upgradeUnderLoad(id);
        }
        cluster.groups().forEach(this::assertTimeStandsStill);

        cluster.tellClients("start-load");
        cluster.groups().forEach(group -> cluster.activate(group, TIME_LEVEL));
        cluster.tellClients("stop-load");
        cluster.groups().forEach(this::assertTimeRuns);

        cluster.tolerate();
        ringAcrossACrashAndASnapshot();
    }

    private void bootstrap(Server.Kind servers, Build release) throws IOException {
        kind = servers;
        cluster = new MixedCluster(kind, SERVERS.size(), directory);
        cluster.bootstrap(release, List.of(release));
    }

    /** The upgraded server then leads with a pending deadline. A time entry would stop its released followers. */
    private void upgradeUnderLoad(int id) throws IOException {
        cluster.tellClients("start-load");
        cluster.terminate(id);
        cluster.start(id, CURRENT, Alarms.class);
        cluster.tellClients("stop-load");
        cluster.lead(id);
        for (int group : cluster.groups()) {
            eventually(() -> assertThat(cluster.problems(id, group)).containsExactly(INACTIVE));
        }
    }

    private void assertTimeStandsStill(int group) {
        assertThat(cluster.libraryLevel(group)).isLessThan(TIME_LEVEL);
        assertThat(cluster.propose(group, Alarms.TIME)).isZero();
        assertThat(cluster.read(group, Alarms.RUNG)).isZero();
        for (int id : SERVERS) {
            List<JsonNode> entries = log(id, group);
            assertThat(entries.get(0).path("index").asLong()).isOne();
            assertThat(entries).noneMatch(entry -> entry.has("elapsedMillis"));
            assertThat(cluster.problems(id, group)).containsExactly(INACTIVE);
        }
    }

    private void assertTimeRuns(int group) {
        eventually(() -> assertThat(cluster.read(group, Alarms.RUNG)).isOne());
        assertThat(cluster.propose(group, Alarms.TIME)).isGreaterThanOrEqualTo(Alarms.INTERVAL_MILLIS);
        for (int id : SERVERS) {
            eventually(() -> {
                assertThat(log(id, group)).anyMatch(entry -> entry.has("elapsedMillis"));
                assertThat(cluster.problems(id, group)).isEmpty();
            });
        }
    }

    /** Server 3 leads until it is killed, misses the alarms, and gets them and the time from a snapshot. */
    private void ringAcrossACrashAndASnapshot() throws IOException {
        AlarmCheck alarms = AlarmCheck.set(cluster);
        cluster.kill(3);
        alarms.assertRing(cluster);
        cluster.check();
        Map<Integer, Long> snapshots = cluster.snapshot();

        cluster.start(3, CURRENT, Alarms.class);
        cluster.lead(3);

        cluster.awaitSnapshots(3, snapshots);
        alarms.assertRing(cluster);
        cluster.lead(1); // more commands, so that the servers compare their result hashes
    }

    private List<JsonNode> log(int id, int group) {
        String data = cluster.data(id).resolve("raft").toString();
        List<String> arguments = new ArrayList<>(List.of("log", "dump", "--json", "--data", data));
        if (kind == Server.Kind.HOST) {
            arguments.add("--group=" + group);
        }
        String out =
                InProcess.run(BalsaMain.commandLine(), arguments).succeeded().out();
        return out.lines().map(JsonMapper.shared()::readTree).toList();
    }
}
