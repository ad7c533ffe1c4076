package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs only where a user can create a network namespace. Every port is free in it. */
@Tag("long")
@DisplayName("KvOfflineIT: kvstore.jar on a machine without a network")
final class KvOfflineIT {

    private static final List<String> ONLY_LOOPBACK = List.of(
            "sh", "-c", "exec unshare --map-root-user --net sh -c 'ip link set lo up && exec \"$@\"' sh \"$@\"", "sh");

    @Test
    @DisplayName("starts a server without a warning")
    void startsWithoutWarnings(@TempDir Path directory) throws IOException {
        int probe =
                Launcher.program("true").wrappedIn(ONLY_LOOPBACK).run(directory).exitCode();
        assumeTrue(probe == 0, "no network namespace can be created here");
        Launcher launcher = Jar.launcher("server", "--id", "1", "--peers", "1=http://127.0.0.1:7001")
                .with("--listen", "127.0.0.1:7001", "--http", "127.0.0.1:8001")
                .with("--data", directory.resolve("data").toString());

        try (ChildProcess server = launcher.wrappedIn(ONLY_LOOPBACK).start(directory)) {
            server.awaitLines(1, "node 1 of cluster 'balsa' answers clients");

            assertThat(server.log().lines().filter(line -> line.contains("WARN")))
                    .allMatch(line -> line.contains("] raft: "), "a warning of Balsa's node");
        }
    }
}
