package io.balsa.raft.examples.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.fixtures.nodes.Nodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("PerformanceAnalysisTest: The performance analysis")
@Timeout(60)
@Tag("long")
class PerformanceAnalysisTest {

    @TempDir
    private Path directory;

    @Test
    @DisplayName("reports how many entries were committed since its last report")
    void reportsCommitsPerInterval() throws Exception {
        Path log = directory.resolve("monitor.log");
        try (Nodes nodes = new Nodes("test")) {
            RaftNode node = nodes.start(nodes.builder(1, 1)
                    .events(EventLogConfig.json(EventLevel.DEBUG, log).create()));
            // The leader appends a membership entry by itself, which must not fall into the measured interval.
            await().until(() -> node.status().membershipIndex() > 0);
            long first = node.propose(new byte[1]).get(30, TimeUnit.SECONDS).index();
            await().until(() -> node.status().commitIndex() >= first);
            PerformanceAnalysis analysis = new PerformanceAnalysis(node);
            for (int i = 0; i < 5; i++) {
                node.propose(new byte[1]).get(30, TimeUnit.SECONDS);
            }
            analysis.tell();
            analysis.tell();
        }

        assertThat(Files.readAllLines(log).stream().filter(line -> line.contains("\"performance_analysis\"")))
                .hasSize(2)
                .first()
                .asString()
                .contains("\"operation\":\"commit\"", "\"entries_count\":5", "\"duration_ms\":")
                .containsPattern("\"throughput\":[1-9]");
    }
}
