package io.balsa.raft.examples.scores;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.Page;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.InProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("StateMachineGuideTest: The guide to writing a state machine")
class StateMachineGuideTest {

    @TempDir
    private Path folder;

    private final List<ChildProcess> servers = new ArrayList<>();

    @AfterEach
    void killAll() {
        servers.forEach(ChildProcess::close);
    }

    @Test
    @DisplayName("shows whole programs, and fragments that a test runs")
    void matchesTheSources() {
        List<String> programs =
                List.of(source("main", "Scores"), source("main", "ScoreServer"), source("main", "ScoreClient"));
        String fragments = source("test", "ScoresTest");

        assertThat(Page.read("guides/state-machine.md").code())
                .containsAll(programs)
                .allMatch(block -> programs.contains(block) || fragments.contains(block));
    }

    private static String source(String tree, String name) {
        return Page.words(Page.source(tree, "scores/" + name + ".java"));
    }

    @Tag("long")
    @Test
    @DisplayName("runs three servers with TLS, which the operator's tool bootstraps and verifies")
    void runsThreeServers() throws IOException {
        Files.writeString(folder.resolve("raft.secret"), "0123456789abcdef".repeat(4));
        List<String> addresses =
                Examples.freePorts(6).stream().map(port -> "127.0.0.1:" + port).toList();
        String cluster = "http://" + String.join(",http://", addresses.subList(0, 3));
        String peers = String.join(",", addresses.subList(3, 6));
        for (int id = 1; id <= 3; id++) {
            servers.add(Examples.start(
                    folder, ScoreServer.class.getName(), Integer.toString(id), addresses.get(id - 1), peers));
        }
        servers.forEach(server -> server.awaitLines(1, "Serving"));

        assertSucceeds("bootstrap", "--cluster", cluster);
        try (ChildProcess client = Examples.start(folder, ScoreClient.class.getName(), addresses.get(0), "ada")) {
            assertThat(client.exitCode()).as(client::log).isZero();
            assertThat(client.output().lines()).containsExactly("1");
        }
        assertSucceeds("verify", "--cluster", cluster);
    }

    private static void assertSucceeds(String... arguments) {
        ChildProcess.Result result = InProcess.run(BalsaMain.commandLine(), List.of(arguments));
        assertThat(result.exitCode()).as(result::toString).isZero();
    }
}
