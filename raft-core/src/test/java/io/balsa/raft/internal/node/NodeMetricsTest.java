package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.LocalCluster.applied;
import static io.balsa.raft.internal.node.LocalCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.metrics.Latencies;
import io.balsa.raft.metrics.MetricVisitor;
import io.balsa.raft.metrics.RaftMetrics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("NodeMetricsTest: A node's metrics")
@Timeout(120)
class NodeMetricsTest {

    private static final RaftConfig CONFIG = RaftConfig.builder()
            .electionTimeout(Timeouts.ABOVE_PAUSES)
            .heartbeatInterval(Duration.ofMillis(50))
            .maxCommandBytes(1000)
            .snapshots(
                    SnapshotConfig.builder().everyEntries(50).trailingEntries(0).build())
            .build();

    @TempDir
    private Path directory;

    @Test
    @DisplayName("match the work that the node has done")
    @Tag("long")
    void isTrue() throws Exception {
        try (LocalCluster cluster = new LocalCluster(3).config(CONFIG).startAll()) {
            RaftNode leader = cluster.node(cluster.awaitServingLeader());
            await().until(() -> leader.levels().orElseThrow().library() == Levels.LATEST_LIBRARY);
            applied(leader, "after the new cluster's own entries");
            RaftMetrics before = leader.metrics();
            for (int i = 0; i < 100; i++) {
                applied(leader, "c" + i);
            }
            get(leader.read(ReadPolicy.LINEARIZABLE, () -> 1));
            get(leader.read(ReadPolicy.LOCAL, () -> 1));
            assertThat(leader.propose(new byte[1001])).isCompletedExceptionally();
            await().until(() -> leader.metrics().peers().stream()
                            .allMatch(peer -> peer.roundTrip().isPresent()
                                    && peer.lagEntries().orElseThrow() == 0)
                    && leader.metrics().snapshots().taken() > 0);

            RaftMetrics now = leader.metrics();

            assertThat(now.commands().appliedEntries() - before.commands().appliedEntries())
                    .isEqualTo(100);
            assertThat(now.commands().committedEntries() - before.commands().committedEntries())
                    .isEqualTo(100);
            assertThat(now.commands().commitRatio()).isEqualTo(1);
            assertThat(now.commands().refused()).containsEntry("TOO_LARGE", 1L).containsEntry("OVERLOADED", 0L);
            assertThat(now.reads().linearizable() - before.reads().linearizable())
                    .isEqualTo(1);
            assertThat(now.reads().local() - before.reads().local()).isEqualTo(1);
            assertThat(now.log().writtenEntries() - before.log().writtenEntries())
                    .isEqualTo(100);
            assertThat(now.log().meanBatch()).isGreaterThanOrEqualTo(1);
            assertThat(now.elections().won()).isEqualTo(1);
            assertThat(now.elections().leaderChanges()).isPositive();
            assertThat(now.queues().commandBytes()).isZero();
            assertThat(now.peers())
                    .hasSize(2)
                    .allSatisfy(peer -> assertThat(peer.lagEntries()).hasValue(0));
            for (Latencies times : List.of(
                    now.commands().commitLatency(),
                    now.commands().applyLatency(),
                    now.log().writeTime())) {
                assertThat(times.count()).isPositive();
                assertThat(times.p50()).isPositive().isLessThanOrEqualTo(times.p99());
                assertThat(times.p99()).isLessThanOrEqualTo(times.max());
            }
        }
    }

    @Test
    @DisplayName("can be visited one by one, under names that end in their unit")
    void hasNames() throws ExecutionException {
        Set<String> counters = new TreeSet<>();
        Set<String> gauges = new TreeSet<>();
        try (LocalCluster cluster = new LocalCluster(1).config(CONFIG).startAll()) {
            cluster.node(cluster.awaitServingLeader()).metrics().accept(new MetricVisitor() {
                @Override
                public void counter(String name, String help, Map<String, String> labels, double value) {
                    counters.add(name);
                }

                @Override
                public void gauge(String name, String help, Map<String, String> labels, double value) {
                    gauges.add(name);
                }
            });
        }

        assertThat(counters).contains("raft_committed_entries_total").allMatch(name -> name.endsWith("_total"));
        assertThat(gauges)
                .contains("raft_commit_seconds")
                .allMatch(name -> name.equals("raft_first_differing_index") // a position has no unit
                        || name.matches("raft_[a-z_]+(_seconds|_bytes|_entries|_ratio|_per_second|_reads|_apply)"));
    }

    @Test
    @DisplayName("are also recorded by JDK Flight Recorder")
    @Tag("long")
    void isRecorded() throws Exception {
        Path file = directory.resolve("node.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("io.balsa.raft.LogWrite").withThreshold(Duration.ZERO);
            recording.enable("io.balsa.raft.Commit").withThreshold(Duration.ZERO);
            recording.start();
            try (LocalCluster cluster = new LocalCluster(1).config(CONFIG).startAll()) {
                RaftNode node = cluster.node(cluster.awaitServingLeader());
                for (int i = 0; i < 60; i++) {
                    applied(node, "c" + i);
                }
                await().until(() -> node.metrics().snapshots().taken() > 0);
            }
            recording.stop();
            recording.dump(file);
        }

        Map<String, List<RecordedEvent>> events = read(file);

        assertThat(events)
                .containsKeys(
                        "io.balsa.raft.Election",
                        "io.balsa.raft.TermChange",
                        "io.balsa.raft.LogWrite",
                        "io.balsa.raft.Commit",
                        "io.balsa.raft.Snapshot");
        assertThat(events.get("io.balsa.raft.Election"))
                .singleElement()
                .satisfies(election -> assertThat(election.getBoolean("won")).isTrue());
        assertThat(events.get("io.balsa.raft.LogWrite")).hasSizeGreaterThan(50);
    }

    @Test
    @DisplayName("carry the current term in a flight recording that starts late")
    void isRecordedLater() throws Exception {
        Path file = directory.resolve("late.jfr");
        try (LocalCluster cluster = new LocalCluster(1).config(CONFIG).startAll();
                Recording recording = new Recording()) {
            RaftNode node = cluster.node(cluster.awaitServingLeader());
            recording.enable("io.balsa.raft.Commit").withThreshold(Duration.ZERO);
            recording.start();
            applied(node, "first");
            applied(node, "second"); // by now, the first command's events are recorded
            recording.stop();
            recording.dump(file);

            assertThat(read(file).get("io.balsa.raft.Commit"))
                    .isNotEmpty()
                    .allMatch(event -> event.getLong("term") == node.status().term());
        }
    }

    private static Map<String, List<RecordedEvent>> read(Path file) throws IOException {
        return new ArrayList<>(RecordingFile.readAllEvents(file))
                .stream()
                        .filter(event -> event.getEventType().getName().startsWith("io.balsa"))
                        .collect(Collectors.groupingBy(
                                event -> event.getEventType().getName()));
    }
}
