package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.Build.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.compatibility.driver.Alarms;
import io.balsa.raft.compatibility.driver.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The host has a group of each kind of database, with log time. */
@Tag("compatibility")
@DisplayName("GroupBackupIT: Given a backup of all groups by one version, the other version")
class GroupBackupIT {

    private static final String COUNTER = "backed-up";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    @DisplayName("restores each group with its data, level, time and deadlines")
    void restoresAllGroups() throws IOException {
        restoresAllGroups(Build.latestRelease(), CURRENT);
    }

    @Test
    @Tag("soak")
    @DisplayName("does so in the other direction too")
    void releaseRestoresAllGroups() throws IOException {
        restoresAllGroups(CURRENT, Build.latestRelease());
    }

    private void restoresAllGroups(Build taking, Build restoring) throws IOException {
        String backup = directory.resolve("backup").toString();
        try (MixedCluster lost = host("lost");
                MixedCluster restored = host("restored")) {
            // A release cannot restore a level that it does not know, so the older version chooses the level.
            Build older = taking.libraryLevel() <= restoring.libraryLevel() ? taking : restoring;
            lost.bootstrap(older, List.of(taking));
            if (!older.equals(taking)) {
                lost.terminate(1);
                lost.start(1, taking);
            }
            restored.startClients(List.of(restoring));
            lost.check(); // leaves sessions with results
            for (int group : lost.groups()) {
                lost.propose(group, COUNTER + group);
            }
            AlarmCheck alarms = AlarmCheck.set(lost);
            String source = "--cluster=" + lost.endpoint(1);
            lost.tellClients("balsa", "backup", backup, "--all-groups", "--timeout=60s", source);
            lost.kill(1);

            String data = "--data=" + restored.data(1).resolve("raft");
            String address = "--address=" + restored.members().get(0).address();
            restored.tellClients("balsa", "restore", backup, "--all-groups", data, "--id=1", address);
            restored.start(1, restoring);

            for (int group : lost.groups()) {
                restored.useGroup(group);
                assertThat(restored.read(group, COUNTER + group)).isOne();
                assertThat(restored.libraryLevel(group)).isEqualTo(older.libraryLevel());
            }
            alarms.assertRing(restored);
            restored.check();
        }
    }

    private MixedCluster host(String name) throws IOException {
        return new MixedCluster(Server.Kind.HOST, Alarms.class, 1, directory.resolve(name));
    }
}
