package io.balsa.raft.micrometer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.fixtures.GeneratedTable;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.micrometer.Sample.Series;
import io.balsa.raft.storage.ForwardingStorage;
import io.balsa.raft.storage.MemoryStorage;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Derives the page's tables from the series that running nodes and hosts publish. */
@DisplayName("MetricsPageTest: docs/reference/metrics.md")
@Timeout(60)
class MetricsPageTest {

    private static final Path PAGE = Path.of("..", "..", "docs", "reference", "metrics.md");

    @AutoClose
    private final Nodes nodes = new Nodes("test");

    @Test
    @DisplayName("lists every metric of a node, including those of a leader")
    void listsNodeMetrics() throws IOException {
        for (int id = 1; id <= 3; id++) {
            nodes.add(nodes.builder(id, 3).stateMachine(command -> new byte[0]));
        }
        nodes.all().forEach(RaftNode::start);

        List<String> rows = awaitRows(
                () -> nodes.all().stream().map(Sample::new), "raft_peer_lag_entries", "raft_peer_round_trip_seconds");

        new GeneratedTable(PAGE, "## Nodes").assertRows(rows);
    }

    @Test
    @DisplayName("lists every metric of a host")
    void listsHostMetrics() throws IOException {
        RaftHost host = startCoordination();

        List<String> rows = awaitRows(() -> Stream.of(new Sample(host, 0)), "raft_host_coordination_keys");

        new GeneratedTable(PAGE, "## Hosts").assertRows(rows);
    }

    @Test
    @DisplayName("lists every metric of the coordination state machine")
    void listsCoordinationMetrics() throws IOException {
        RaftNode node = startCoordination().group(1);

        List<String> rows = awaitRows(() -> Stream.of(new Sample(node)), "raft_coordination_keys").stream()
                .filter(row -> row.contains("raft_coordination_"))
                .toList();

        new GeneratedTable(PAGE, "## Coordination").assertRows(rows);
    }

    @Test
    @DisplayName("lists every metric of a table, which a host adds up over its groups")
    void listsTableMetrics() throws IOException {
        RaftHost host = nodes.start(nodes.hostBuilder(8).stateMachines(group -> new Words()));
        for (int group = 1; group <= 2; group++) {
            host.create(group, List.of(Member.of(8, "eight"))).join();
            host.group(group).awaitLeader().join();
            host.group(group).propose("abc".getBytes(UTF_8)).join();
        }

        List<Sample> samples = List.of(new Sample(host, 0), new Sample(host.group(1)));

        new GeneratedTable(PAGE, "## Tables")
                .assertRows(rowsOf(samples.stream()).stream()
                        .filter(row -> row.contains("_table_"))
                        .toList());
        assertThat(samples.stream()
                        .flatMap(sample -> sample.series().stream()
                                .filter(series -> series.name().contains("_table_"))
                                .map(series ->
                                        series.name() + new TreeMap<>(series.labels()) + sample.valueOr(series, -1))))
                .containsExactlyInAnyOrder(
                        "raft_table_rows{table=words}1.0",
                        "raft_table_index_rows{index=by-letter, table=words}3.0",
                        "raft_host_table_rows{table=words}2.0",
                        "raft_host_table_index_rows{index=by-letter, table=words}6.0");
    }

    @Test
    @DisplayName("lists every metric of a witness, whose free space is its storage's")
    void listsWitnessMetrics() throws IOException {
        RaftNode node = nodes.start(RaftNode.builder()
                .cluster("test")
                .id(2)
                .member(1, "local:1")
                .join()
                .witness()
                .transport(nodes.network.transport())
                .storage(new ForwardingStorage(new MemoryStorage()) {
                    @Override
                    public long usableBytes() {
                        return 777;
                    }
                }));

        Sample sample = new Sample(node);

        new GeneratedTable(PAGE, "## Witnesses")
                .assertRows(rowsOf(Stream.of(sample)).stream()
                        .filter(row -> row.contains("raft_witness_"))
                        .toList());
        assertThat(sample.series())
                .filteredOn(series -> series.name().startsWith("raft_witness_"))
                .map(series -> series.name() + " " + sample.valueOr(series, -1))
                .containsExactlyInAnyOrder("raft_witness_free_bytes 777.0", "raft_witness_held_entries 0.0");
    }

    @Test
    @DisplayName("lists every histogram of a node and a host")
    void listsHistograms() throws IOException {
        RaftHost host = startCoordination();
        MeterRegistry registry = new SimpleMeterRegistry();

        new RaftHostMeterBinder(host).bindTo(registry);
        new RaftMeterBinder(host.group(1)).bindTo(registry);

        List<String> rows = registry.getMeters().stream()
                .filter(Timer.class::isInstance)
                .map(Meter::getId)
                .map(id -> GeneratedTable.row("`" + id.getName() + "_seconds`", String.valueOf(id.getDescription())))
                .sorted()
                .toList();
        new GeneratedTable(PAGE, "## Latency histograms").assertRows(rows);
    }

    @Test
    @DisplayName("is right that only a replica that waits to be added counts as joining")
    @Tag("long")
    void countsJoiningGroups() {
        RaftHost host = startCoordination();
        host.group(1).awaitLeader().join();
        host.create(2, List.of(Member.of(8, "eight"), Member.of(9, "nine"))).join();
        host.join(3, List.of(Member.of(9, "nine"))).join();

        Sample sample = new Sample(host, 0);

        assertThat(sample.series())
                .filteredOn(series -> series.name().matches("raft_host_(joining|leaderless)_groups"))
                .map(series -> series.name() + " " + sample.valueOr(series, -1))
                .containsExactlyInAnyOrder("raft_host_joining_groups 1.0", "raft_host_leaderless_groups 2.0");
    }

    private RaftHost startCoordination() {
        RaftHost host = nodes.start(nodes.hostBuilder(8).stateMachines(group -> new CoordinationStateMachine()));
        host.create(1, List.of(Member.of(8, "eight"))).join();
        return host;
    }

    /** Waits for the metrics that appear only some time after the start. */
    private static List<String> awaitRows(Supplier<Stream<Sample>> samples, String... lateNames) {
        return await().until(
                        () -> rowsOf(samples.get()),
                        rows -> Stream.of(lateNames).allMatch(String.join("\n", rows)::contains));
    }

    private static List<String> rowsOf(Stream<Sample> samples) {
        return samples.flatMap(sample -> sample.series().stream())
                .map(MetricsPageTest::rowOf)
                .distinct()
                .sorted()
                .toList();
    }

    private static String rowOf(Series series) {
        String labels = String.join(",", new TreeSet<>(series.labels().keySet()));
        String name = labels.isEmpty() ? series.name() : series.name() + "{" + labels + "}";
        return GeneratedTable.row("`" + name + "`", series.kind().name().toLowerCase(Locale.ROOT), series.help());
    }
}
