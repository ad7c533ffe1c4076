package io.balsa.raft.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.storage.MemoryHostStorage;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@DisplayName("The Micrometer binder")
@Timeout(30)
class RaftMeterBinderTest {

    private static final Pattern NAME = Pattern.compile("\\braft_[a-z_]+\\b");

    private final LocalNetwork network = new LocalNetwork(1);
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final List<RaftNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(RaftNode::close);
        network.close();
    }

    @Test
    @DisplayName("follows a node from before its start until it closes, without being referenced or refreshed")
    void followsTheNode() {
        RaftNode node = node(1, 1);
        new RaftMeterBinder(node).bindTo(registry);
        awaitLines("raft_has_leader 0.0", "raft_term 0.0");
        System.gc();

        node.start();
        node.awaitLeader().join();
        node.propose(new byte[1]).join();

        awaitLines(
                "raft_has_leader 1.0",
                "raft_role{role=\"leader\"} 1.0",
                "raft_role{role=\"follower\"} 0.0",
                "raft_term 1.0",
                "raft_elections_won_total 1.0",
                "raft_problem{kind=\"stopped\"} 0.0",
                "raft_problem{kind=\"awaits_bootstrap\"} 0.0",
                "raft_problem{kind=\"bootstrap_incomplete\"} 0.0",
                "raft_quarantined 0.0");
        node.close();
        awaitLines("raft_commit_index " + node.status().commitIndex() + ".0");
        awaitLines("raft_has_leader 0.0", "raft_role{role=\"leader\"} 0.0", "raft_problem{kind=\"stopped\"} 1.0");
    }

    @Test
    @DisplayName("reports a peer's lag only while the node leads")
    void reportsPeersOfALeader() {
        startCluster();

        nodes.forEach(RaftNode::close);

        await().untilAsserted(
                        () -> assertThat(registry.get("raft_peer_lag_entries").gauges())
                                .allMatch(gauge -> Double.isNaN(gauge.value())));
    }

    @Test
    @DisplayName("reports quarantine only for the node that diverged")
    void reportsQuarantine() {
        startCluster();

        await().until(() -> {
            nodes.forEach(node ->
                    node.propose(new byte[1]).exceptionally(notLeader -> null).join());
            return !nodes.get(2).divergences().isEmpty();
        });

        awaitLines(
                "raft_quarantined{node=\"1\"} 0.0",
                "raft_quarantined{node=\"2\"} 0.0",
                "raft_quarantined{node=\"3\"} 1.0");
    }

    @Test
    @DisplayName("removes its meters when closed")
    void removesMeters() {
        RaftMeterBinder binder = new RaftMeterBinder(node(1, 1));
        binder.bindTo(registry);
        assertThat(registry.getMeters()).isNotEmpty();

        binder.close();
        binder.refresh();

        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    @DisplayName("publishes every metric that the documentation and the alert rules name")
    void publishesDocumentedMetrics() throws IOException {
        Set<String> named = names(Files.readString(Path.of("prometheus", "alerts.yml")));
        try (Stream<Path> files = Files.walk(Path.of("..", "..", "docs"))) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                named.addAll(names(Files.readString(page)));
            }
        }

        startCluster();

        assertThat(named).contains("raft_peer_lag_entries", "raft_waiting_command_bytes");
        assertThat(names(registry.scrape())).containsAll(named);
    }

    @Test
    @Tag("long")
    @DisplayName("passes promtool's lint, except for the released latency gauges")
    void metricsPassLint() throws Exception {
        startCluster();

        String findings = promtool(3, registry.scrape(), "check", "metrics");

        assertThat(findings.lines().distinct())
                .containsExactlyInAnyOrderElementsOf(Stream.of(
                                "apply", "commit", "log_write", "snapshot_restore", "snapshot_take")
                        .map(name -> "raft_" + name + "_seconds non-summary metrics should not have \"quantile\" label")
                        .toList());
    }

    @Test
    @Tag("long")
    @DisplayName("comes with alert rules that pass promtool's lint and their tests")
    void alertRulesPass() throws Exception {
        assertThat(promtool(0, "", "check", "rules", "--lint-fatal", "prometheus/alerts.yml"))
                .contains("SUCCESS");
        assertThat(promtool(0, "", "test", "rules", "prometheus/alerts-test.yml"))
                .contains("SUCCESS");
    }

    @Test
    @DisplayName("publishes the same series for a host with any number of groups")
    void hostSeriesAreBounded() {
        try (RaftHost host = host();
                RaftHostMeterBinder binder = new RaftHostMeterBinder(host)) {
            binder.bindTo(registry);
            int series = registry.getMeters().size();

            host.start();
            for (int group = 0; group < 20; group++) {
                host.create(group, List.of(Member.of(9, "nine"))).join();
            }
            host.group(3).close();

            await().untilAsserted(() -> {
                binder.refresh();
                assertThat(registry.scrape().lines())
                        .contains(
                                "raft_host_groups 20.0",
                                "raft_host_leaders 19.0",
                                "raft_host_stopped_groups 1.0",
                                "raft_host_problem{kind=\"stopped\"} 1.0",
                                "raft_host_problem{kind=\"no_leader\"} 0.0");
            });
            assertThat(registry.getMeters()).hasSize(series);
        }
        assertThat(registry.getMeters()).isEmpty();
    }

    private static String promtool(int exitCode, String input, String... arguments) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("promtool").redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        Process process = builder.start();
        try (OutputStream stdin = process.getOutputStream()) {
            stdin.write(input.getBytes(StandardCharsets.UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }

    private RaftHost host() {
        return RaftHost.builder()
                .cluster("metrics")
                .id(9)
                .storage(new MemoryHostStorage())
                .transport(network.transport())
                .stateMachines(group -> command -> new byte[0])
                .build();
    }

    private void startCluster() {
        try (RaftHost host = host()) {
            new RaftHostMeterBinder(host).bindTo(registry);
        }
        for (int id = 1; id <= 3; id++) {
            new RaftMeterBinder(node(id, 3), Tags.of("node", "" + id)).bindTo(registry);
        }
        nodes.forEach(RaftNode::start);
        await().untilAsserted(() -> assertThat(registry.scrape())
                .containsPattern("raft_peer_lag_entries\\{.*} 0.0")
                .contains("raft_peer_round_trip_seconds"));
    }

    /** Node 3 returns different results from the others. */
    private RaftNode node(int id, int voters) {
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("test")
                .id(id)
                .stateMachine(command -> new byte[id / 3])
                .storage(new MemoryStorage())
                .transport(network.transport())
                .config(RaftConfig.builder()
                        .electionTimeout(Duration.ofMillis(200))
                        .heartbeatInterval(Duration.ofMillis(20))
                        .divergenceInterval(2)
                        .build());
        for (int member = 1; member <= voters; member++) {
            builder.member(member, "node" + member);
        }
        RaftNode node = builder.build();
        nodes.add(node);
        return node;
    }

    private void awaitLines(String... lines) {
        await().untilAsserted(() -> assertThat(registry.scrape().lines()).contains(lines));
    }

    private static ConditionFactory await() {
        return Awaitility.await().pollInterval(Duration.ofMillis(20));
    }

    private static Set<String> names(String text) {
        Set<String> names = new TreeSet<>();
        NAME.matcher(text).results().forEach(name -> names.add(name.group()));
        return names;
    }
}
