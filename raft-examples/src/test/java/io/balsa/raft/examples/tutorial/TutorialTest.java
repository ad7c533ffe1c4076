package io.balsa.raft.examples.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.Page;
import io.balsa.raft.fixtures.ChildProcess;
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

@DisplayName("TutorialTest: The tutorial")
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
                        block -> assertThat(block).isEqualTo(stockOfANewService()),
                        block -> assertThat(block).contains("RaftServer"),
                        block -> assertThat(block).contains("RaftClient"),
                        block ->
                                assertThat(source("test", "StockFragmentsTest")).contains(block),
                        block ->
                                assertThat(source("test", "StockFragmentsTest")).contains(block),
                        block -> assertThat(block).isEqualTo(source("test", "StockTest")),
                        block -> assertThat(block).contains("Simulation"));
    }

    /** The source without the members that read old snapshots, and without their imports. */
    private static String stockOfANewService() {
        return Page.words(Page.source("test", "tutorial/Stock.java")
                .replaceAll("(?s)// A new service needs nothing below.*", "}")
                .replaceAll("import .*[.](IOException|InputStream|TreeMap|TypeReference);", ""));
    }

    private static String source(String tree, String name) {
        return Page.words(Page.source(tree, "tutorial/" + name + ".java"));
    }

    @Tag("long")
    @Test
    @DisplayName("runs three servers that serve a remote client, and keep the count through a kill and a restart")
    void servesARemoteClient() throws Exception {
        save("StockServer", "new RaftServer");
        save("StockClient", "RaftClient.of");
        List<String> addresses = Examples.writeSettings(
                folder, "stock.properties", PAGE.blocks("properties").getFirst());
        for (int id = 1; id <= 3; id++) {
            start(id);
        }
        assertClientPrints("Done: 5 left", addresses.get(2), "5");

        servers.get(0).kill();
        assertClientPrints("Done: 2 left", addresses.get(2), "-3");

        start(1);
        assertClientPrints("Not enough: 2 left", addresses.get(0), "-3");
    }

    private void save(String name, String text) throws IOException {
        Files.writeString(folder.resolve("Stock.java"), PAGE.program("final class Stock "));
        Files.writeString(folder.resolve(name + ".java"), PAGE.program(text));
    }

    private void start(int id) throws IOException {
        servers.add(Examples.start(folder.resolve("server-" + id), "../StockServer.java", Integer.toString(id)));
    }

    private void assertClientPrints(String line, String address, String amount) throws IOException {
        try (ChildProcess client = Examples.start(folder, "StockClient.java", address, "apples", amount)) {
            assertThat(client.exitCode()).as(client::log).isZero();
            assertThat(client.output().lines()).containsExactly(line);
        }
    }

    @Tag("long")
    @Test
    @DisplayName("has a simulation that passes")
    void simulationPasses() throws IOException {
        save("StockSimulation", "Simulation.of");

        try (ChildProcess simulation = Examples.start(folder, "StockSimulation.java")) {
            assertThat(simulation.exitCode()).as(simulation::log).isZero();
            assertThat(simulation.output()).contains("10 runs passed.");
        }
    }
}
