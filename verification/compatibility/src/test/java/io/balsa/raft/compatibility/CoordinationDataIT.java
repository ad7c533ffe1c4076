package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.Build.CURRENT;

import io.balsa.raft.compatibility.driver.CoordinationClient;
import io.balsa.raft.compatibility.driver.CoordinationServer;
import io.balsa.raft.compatibility.driver.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A client of each version keeps its lease, its watch and its place at a lock while a single server changes its version. */
@Tag("compatibility")
@DisplayName("Given the coordination service of a release, this build")
class CoordinationDataIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AutoClose
    private MixedCluster cluster;

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.balsa.raft.compatibility.Build#sinceThirdRelease")
    @DisplayName("continues with the keys, leases and locks of its snapshot and log, and can be rolled back")
    void continuesWithStoredData(Build release) throws IOException {
        cluster = new MixedCluster(Server.Kind.MEMORY_NODE, CoordinationServer.class, 1, directory);
        cluster.bootstrap(release, List.of());

        try (Program oldClient = cluster.program(release, CoordinationClient.class, "old");
                Program newClient = cluster.program(CURRENT, CoordinationClient.class, "new")) {
            oldClient.run("request-lock");
            oldClient.run("expect-lock");

            restartAndPassLock(CURRENT, oldClient, newClient, "upgraded");
            restartAndPassLock(release, newClient, oldClient, "rolled back");
        }
    }

    private void restartAndPassLock(Build server, Program holder, Program waiter, String value) throws IOException {
        waiter.run("request-lock");
        waiter.run("set", value);
        holder.run("put", "unleased", value);
        holder.run("abandon", "expires");
        Map<Integer, Long> snapshots = cluster.snapshot();
        holder.run("set", value); // this write is in no snapshot

        cluster.kill(1);
        cluster.start(1, server);
        cluster.awaitSnapshots(1, snapshots);

        for (Program client : List.of(holder, waiter)) {
            client.run("expect", "old=" + value, "new=" + value, "unleased=" + value);
            client.run("set", value);
        }
        holder.run("expect-lock");
        waiter.run("expect-waiting");
        holder.run("release");
        waiter.run("expect-lock");
    }
}
