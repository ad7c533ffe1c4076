package io.balsa.raft.examples.tutorial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.Page;
import io.balsa.raft.fixtures.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("The tutorial")
class TutorialTest {

    private static final Page PAGE = Page.read("start/tutorial.md");

    @TempDir
    private Path folder;

    private final List<ChildProcess> servers = new ArrayList<>();

    @AfterEach
    void killAll() {
        servers.forEach(ChildProcess::close);
    }

    @Test
    @DisplayName("shows the sources of the programs and the test")
    void matchesTheSources() {
        assertThat(PAGE.code())
                .satisfiesExactly(
                        block -> assertThat(block).isEqualTo(source("main", "Stock")),
                        block -> assertThat(block).isEqualTo(source("main", "StockServer")),
                        block -> assertThat(block).isEqualTo(source("main", "StockClient")),
                        block -> assertThat(source("test", "StockTest")).contains(block),
                        block -> assertThat(source("test", "StockTest")).contains(block),
                        block -> assertThat(block).isEqualTo(source("test", "StockSimulation")));
    }

    private static String source(String tree, String name) {
        return Page.words(Page.source(tree, "tutorial/" + name + ".java"));
    }

    @Tag("long")
    @Test
    @DisplayName("runs three servers that serve a remote client, even after one is killed")
    void servesARemoteClient() throws Exception {
        List<String> ports = Examples.freePorts(3);
        for (int id = 1; id <= 3; id++) {
            servers.add(Examples.start(
                    folder,
                    StockServer.class.getName(),
                    Integer.toString(id),
                    ports.get(0),
                    ports.get(1),
                    ports.get(2)));
        }
        servers.forEach(server -> server.awaitLines(1, "Added"));
        String url = servers.get(2).output().split("Serving ", 2)[1].strip();
        assertClientPrints("Done: 12 left", url, "-3");

        servers.get(0).kill();

        assertClientPrints("Not enough: 12 left", url, "-13");
    }

    private void assertClientPrints(String line, String url, String amount) throws IOException {
        try (ChildProcess client = Examples.start(folder, StockClient.class.getName(), url, "apples", amount)) {
            assertThat(client.exitCode()).as(client::log).isZero();
            assertThat(client.output().lines()).containsExactly(line);
        }
    }

    @Tag("long")
    @Test
    @DisplayName("has a simulation that passes")
    void simulationPasses() {
        assertThatCode(() -> StockSimulation.main(new String[0])).doesNotThrowAnyException();
    }
}
