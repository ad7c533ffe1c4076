package io.balsa.raft.examples.simple;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.examples.Examples;
import io.balsa.raft.fixtures.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("SimpleTest: The simple example")
class SimpleTest {

    @TempDir
    private Path folder;

    private final List<ChildProcess> started = new ArrayList<>();

    @AfterEach
    void killAll() {
        started.forEach(ChildProcess::close);
    }

    @Test
    @DisplayName("assigns the remaining ids to the peers' ports, in order")
    void assignsPeerIds() {
        assertThat(Simple.portsById("1", "8001", "8002", "8003")).isEqualTo(Map.of(1L, "8001", 2L, "8002", 3L, "8003"));
        assertThat(Simple.portsById("2", "8002", "8001", "8003"))
                .isEqualTo(Simple.portsById("1", "8001", "8002", "8003"));
        assertThat(Simple.portsById("3", "8003", "8001", "8002"))
                .isEqualTo(Simple.portsById("1", "8001", "8002", "8003"));
    }

    @Test
    @DisplayName("becomes the leader if it has no peers, and applies ten keys")
    @Tag("long")
    void runsAlone() throws Exception {
        ChildProcess single = start("1", Examples.freePorts(1).get(0));

        single.awaitLines(10, "applied");

        assertThat(single.output()).contains("node 1 leads", "applied key0=value0", "applied key9=value9");
    }

    @Tag("long")
    @Test
    @DisplayName("elects a new leader after a kill, and the killed server catches up after its restart")
    void survivesALeaderKill() throws Exception {
        List<String> ports = Examples.freePorts(3);
        List<ChildProcess> servers = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            servers.add(start(argumentsOf(id, ports)));
        }
        servers.forEach(server -> server.awaitLines(10, "applied"));
        int leader = leaderAccordingTo(servers.get(0));

        servers.remove(leader - 1).kill();
        servers.forEach(server -> server.awaitLines(20, "applied"));

        await().until(() -> leaderAccordingTo(servers.get(0)) != leader);
        start(argumentsOf(leader, ports)).awaitLines(20, "applied");
    }

    @Test
    @DisplayName("prints its usage if the arguments are invalid")
    @Tag("long")
    void printsUsage() throws Exception {
        ChildProcess wrong = start("3", "8003", "8001");

        assertThat(wrong.exitCode()).isEqualTo(2);
        assertThat(wrong.log()).contains("ID PORT PEER_PORT...");
    }

    private ChildProcess start(String... arguments) throws IOException {
        ChildProcess process = Examples.start(folder, Simple.class.getName(), arguments);
        started.add(process);
        return process;
    }

    private static String[] argumentsOf(int id, List<String> ports) {
        List<String> arguments = new ArrayList<>(ports);
        String own = arguments.remove(id - 1);
        arguments.addAll(0, List.of(Integer.toString(id), own));
        return arguments.toArray(String[]::new);
    }

    private static int leaderAccordingTo(ChildProcess server) {
        String last = server.output()
                .lines()
                .filter(line -> line.contains(" leads in term "))
                .reduce("", (before, line) -> line);
        return Integer.parseInt(last.split(" ", -1)[1]);
    }
}
