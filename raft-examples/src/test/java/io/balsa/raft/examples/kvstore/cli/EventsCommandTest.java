package io.balsa.raft.examples.kvstore.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.examples.kvstore.KvStoreMain;
import io.balsa.raft.examples.kvstore.state.KvCodec;
import io.balsa.raft.examples.kvstore.state.KvCommand;
import io.balsa.raft.examples.kvstore.state.KvStateMachine;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@DisplayName("EventsCommandTest: kvstore events")
@Tag("long")
class EventsCommandTest {

    private final StringWriter out = new StringWriter();

    @TempDir
    private Path directory;

    private int execute(String... arguments) {
        out.getBuffer().setLength(0);
        return KvStoreMain.commandLine().setOut(new PrintWriter(out, true)).execute(arguments);
    }

    /**
     * Returns the event logs of two real single-node clusters. One log is truncated, and the other has been rotated.
     */
    private List<Path> logs() throws Exception {
        for (long id = 1; id <= 2; id++) {
            try (Nodes nodes = new Nodes("test")) {
                RaftNode node = nodes.start(nodes.builder(id)
                        .member(id, "local:" + id)
                        .stateMachine(new KvStateMachine())
                        .events(EventLogConfig.json(EventLevel.DEBUG, directory.resolve("n" + id))
                                .create()));
                node.awaitLeader().get(30, TimeUnit.SECONDS);
                node.propose(KvCodec.encode(new KvCommand.Delete("key"))).get(30, TimeUnit.SECONDS);
            }
        }
        Files.writeString(directory.resolve("n1"), "{\"timestamp\":\"2026-05-01T10:0", StandardOpenOption.APPEND);
        Path compressed = directory.resolve("n2.gz");
        try (OutputStream zipped = new GZIPOutputStream(Files.newOutputStream(compressed))) {
            Files.copy(directory.resolve("n2"), zipped);
        }
        return List.of(directory.resolve("n1"), compressed);
    }

    @Test
    @DisplayName("counts events, merges the timelines of several servers, and skips lines that are not events")
    void summarizesLogs() throws Exception {
        List<Path> logs = logs();

        assertThat(execute("events", logs.get(0).toString(), logs.get(1).toString()))
                .isZero();

        assertThat(out.toString())
                .startsWith("event statistics")
                .containsPattern("leader_changed +4\\R")
                .containsPattern("timeline\\R.* node=1 node_starting")
                .containsPattern("node=2 election_won term=1 vote_count=1 duration=")
                .containsPattern("slowest\\R.*duration=")
                .endsWith("1 lines were skipped: not events" + System.lineSeparator());
    }

    @Test
    @DisplayName("prints the same summary as JSON")
    void writesJson() throws Exception {
        assertThat(execute("events", "--json", logs().get(0).toString())).isZero();

        JsonNode json = StrictJson.readObject(out.toString().getBytes(StandardCharsets.UTF_8));
        assertThat(json.path("counts").path("node_started").asInt()).isEqualTo(1);
        assertThat(json.path("skippedLines").asInt()).isEqualTo(1);
        assertThat(json.path("timeline").get(0).path("event_type").asString()).isEqualTo("node_starting");
    }

    @Test
    @DisplayName("reports a missing file in one sentence")
    void reportsAMissingFile() throws IOException {
        assertThat(execute("events", directory.resolve("none").toString())).isEqualTo(1);
    }
}
