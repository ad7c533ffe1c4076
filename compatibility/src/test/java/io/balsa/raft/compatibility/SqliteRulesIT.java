package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.Build.CURRENT;

import io.balsa.raft.compatibility.driver.SqlServer;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that the second release has run must never become strict: its nodes would refuse SQL that the release accepted. */
@Tag("soak")
@DisplayName("With SQL that a strict database refuses")
class SqliteRulesIT {

    private static final String STATE = "SELECT (SELECT group_concat(hex(name), ' ' ORDER BY name) FROM users)"
            + " || ' orders=' || (SELECT count(DISTINCT user) FROM orders) || ' failed=' || (SELECT count(*) FROM failed)";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final Map<Integer, Program> servers = new TreeMap<>();
    private List<URI> peers;

    @AfterEach
    void stopServers() {
        servers.values().forEach(Program::close);
    }

    @Test
    @DisplayName("old, new and wiped nodes agree, before and after library level 3")
    void mixedNodesAgree() throws IOException {
        Build release = Build.secondRelease();
        peers = LocalCluster.freeAddresses(3);
        start(1, CURRENT);
        start(2, CURRENT);
        addUser("a");
        start(3, release);
        expect("61 orders=1 failed=0");

        servers.get(1).run("activate", "2", "2");
        addUser("b");
        expect("61 62 orders=1 failed=0"); // the rebuild deleted an order everywhere

        restartWithoutDatabase(3, CURRENT);
        lead();
        servers.get(1).run("activate", "3", "2");
        addUser("c");
        restartWithoutDatabase(2, CURRENT);
        expect("61 62 63 orders=2 failed=0");
    }

    @Test
    @DisplayName("this build replays a release's log, and the release restores this build's snapshot")
    void replayAndRollback() throws IOException {
        Build release = Build.secondRelease();
        peers = LocalCluster.freeAddresses(1);
        start(1, release);
        addUser("a");
        servers.get(1).run("activate", "2", "2");
        addUser("b");

        restartWithoutDatabase(1, CURRENT);
        expect("61 62 orders=1 failed=0");
        servers.get(1).run("snapshot");

        restartWithoutDatabase(1, release);
        addUser("c");
        expect("61 62 63 orders=2 failed=0");
    }

    /** Can be repeated, because a proposal is retried after an unknown outcome. */
    private void addUser(String name) throws IOException {
        lead();
        servers.get(1)
                .run(
                        "propose",
                        "INSERT OR IGNORE INTO users (name) VALUES ('" + name + "');" + " INSERT INTO orders SELECT '"
                                + name + "' WHERE date('now') > '2000'");
    }

    private void lead() throws IOException {
        for (Program server : servers.values()) {
            server.run("offer", "1");
        }
    }

    private void expect(String state) throws IOException {
        for (Program server : servers.values()) {
            server.run("expect", STATE, state);
        }
    }

    private void restartWithoutDatabase(int id, Build build) throws IOException {
        servers.remove(id).close();
        for (String suffix : List.of("", "-wal", "-shm")) {
            Files.deleteIfExists(directory.resolve(id + "/state.db" + suffix));
        }
        start(id, build);
    }

    private void start(int id, Build build) throws IOException {
        Path home = directory.resolve(Integer.toString(id));
        List<String> arguments = new ArrayList<>(List.of(Integer.toString(id), home.toString()));
        peers.forEach(peer -> arguments.add(peer.toString()));
        servers.put(id, new Program(build, home, SqlServer.class, arguments));
        servers.get(id).awaitOk();
    }
}
