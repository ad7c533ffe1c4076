package io.balsa.raft.examples.scores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.Page;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.InProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("StateMachineGuideTest: The guide to writing a state machine")
class StateMachineGuideTest {

    private static final Page PAGE = Page.read("guides/state-machine.md");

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
        List<String> programs = List.of(source("test", "Scores"), Page.words(PAGE.program("RaftClient.of")));
        String fragments = source("test", "ScoresTest");

        assertThat(PAGE.code())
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
        String server = Page.read("start/tutorial.md").program("new RaftServer");
        Files.writeString(
                folder.resolve("ScoreServer.java"),
                server.replace("Stock", "Scores").replace("stock", "scores"));
        Files.writeString(folder.resolve("Scores.java"), PAGE.program("final class Scores "));
        Files.writeString(folder.resolve("ScoreClient.java"), PAGE.program("RaftClient.of"));
        List<String> addresses = Examples.writeSettings(
                folder, "scores.properties", PAGE.blocks("properties").getFirst());
        String cluster = "http://" + String.join(",http://", addresses);
        for (int id = 1; id <= 3; id++) {
            Path own = folder.resolve("server-" + id);
            Files.writeString(own.resolve("raft.secret"), "0123456789abcdef".repeat(4));
            servers.add(Examples.start(own, "../ScoreServer.java", Integer.toString(id)));
        }
        servers.forEach(each ->
                await().atMost(Duration.ofMinutes(2)).until(() -> each.log().contains("this server is empty")));

        assertSucceeds("bootstrap", "--cluster", cluster);
        try (ChildProcess client = Examples.start(folder, "ScoreClient.java", addresses.get(0), "ada")) {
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
