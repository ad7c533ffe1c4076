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
                        block -> assertThat(block).isEqualTo(source("main", "StockServer")),
                        block -> assertThat(block).isEqualTo(source("main", "StockClient")),
                        block ->
                                assertThat(source("test", "StockFragmentsTest")).contains(block),
                        block ->
                                assertThat(source("test", "StockFragmentsTest")).contains(block),
                        block -> assertThat(block).isEqualTo(source("test", "StockTest")),
                        block -> assertThat(block).isEqualTo(source("test", "StockSimulation")));
    }

    /** The source without the members that read old snapshots, and without their imports. */
    private static String stockOfANewService() {
        return Page.words(Page.source("main", "tutorial/Stock.java")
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
        List<String> ports = Examples.freePorts(3);
        start(1, ports).awaitLines(1, "Server 1 started");
        start(2, ports);
        String url = urlOf(start(3, ports));
        assertClientPrints("Done: 5 left", url, "5");

        servers.get(0).kill();
        assertClientPrints("Done: 2 left", url, "-3");

        assertClientPrints("Not enough: 2 left", urlOf(start(1, ports)), "-3");
    }

    private ChildProcess start(int id, List<String> ports) throws IOException {
        ChildProcess server = Examples.start(
                folder, StockServer.class.getName(), Integer.toString(id), ports.get(0), ports.get(1), ports.get(2));
        servers.add(server);
        return server;
    }

    private static String urlOf(ChildProcess server) {
        server.awaitLines(1, "Ready");
        return server.output().split("Serving ", 2)[1].strip();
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
