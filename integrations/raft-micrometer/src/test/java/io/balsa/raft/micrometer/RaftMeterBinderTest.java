package io.balsa.raft.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.Lease;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.MemoryStorage;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("RaftMeterBinderTest: The Micrometer binder")
@Timeout(60)
class RaftMeterBinderTest {

    private static final Pattern NAME = Pattern.compile("\\braft_[a-z_]+\\b");
    private static final Pattern ROUTING = Pattern.compile(
            "^(\\w+).*severity: (critical|warning).*runbook: (docs/\\S+|CHANGELOG\\.md)#(\\S+)", Pattern.DOTALL);

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    @AutoClose
    private final Nodes nodes = new Nodes("test").config(config -> config.divergenceInterval(2));

    @TempDir
    private Path directory;

    @Test
    @DisplayName("follows a node from before its start until it closes, without being referenced or refreshed")
    @Tag("long")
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

        nodes.all().forEach(RaftNode::close);

        await().until(registry::scrape, text -> {
            assertThat(text).doesNotContain("NaN");
            return !text.contains("raft_peer_");
        });
    }

    @Test
    @DisplayName("gives the last value to a scrape that still holds the meter of an ended series")
    void endsWithoutNaN() {
        RaftNode leader = nodes.start(nodes.builder(1, 1).learner(2, "local:2"));
        RaftMeterBinder binder = new RaftMeterBinder(leader);
        binder.bindTo(registry);
        await().until(() -> registry.scrape().contains("raft_peer_lag_entries"));
        Gauge lag = registry.get("raft_peer_lag_entries").gauge();
        double last = lag.value();

        leader.close();
        binder.refresh();

        assertThat(lag.value()).isEqualTo(last);
    }

    @Test
    @DisplayName("removes the meters of a peer that has left the membership")
    @Tag("long")
    void forgetsRemovedPeers() {
        RaftNode leader = nodes.start(nodes.builder(1, 1).learner(2, "local:2"));
        RaftMeterBinder binder = new RaftMeterBinder(leader);
        binder.bindTo(registry);
        await().until(() -> registry.scrape().contains("peer=\"2\""));

        leader.membership().remove(2).join();

        await().untilAsserted(() -> assertThat(registry.scrape()).doesNotContain("peer=\"2\""));
    }

    @Test
    @DisplayName("reports quarantine only for the node that diverged")
    void reportsQuarantine() {
        startCluster();

        await().until(() -> {
            nodes.all()
                    .forEach(node -> node.propose(new byte[1])
                            .exceptionally(notLeader -> null)
                            .join());
            return !nodes.get(3).divergences().isEmpty();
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
    @DisplayName("publishes every metric that the documentation, the alert rules and the dashboard name")
    void publishesDocumentedMetrics() throws IOException {
        Set<String> named = names(Files.readString(Path.of("prometheus", "alerts.yml")));
        named.addAll(names(Files.readString(Path.of("grafana", "dashboard.json"))));
        try (Stream<Path> files = Files.walk(Path.of("..", "..", "docs"))) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                named.addAll(names(Files.readString(page)));
            }
        }
        // The Spring Boot starter publishes this metric, and CoordinationStarterTest checks it.
        assertThat(named.remove("raft_coordinator_lost_leases_total")).isTrue();

        startCluster();
        RaftHost host = startCoordination();
        host.create(3, List.of(Member.of(8, "eight"))).join();
        new RaftMeterBinder(host.group(3), Tags.of("node", "words")).bindTo(registry);
        startWitness();

        assertThat(named).contains("raft_peer_lag_entries", "raft_waiting_command_bytes");
        await().untilAsserted(() -> assertThat(names(registry.scrape())).containsAll(named)); // needs a leader
    }

    @Test
    @Tag("long")
    @DisplayName("passes promtool's lint, except for the released latency gauges")
    void metricsPassLint() throws Exception {
        startCluster();
        startCoordination();
        startWitness();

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
    @DisplayName("comes with alerts that each have a severity, and name a section of the manual that lists them all")
    void alertsCanBeRouted() throws IOException {
        Path root = Path.of("..", "..");
        String manual = Files.readString(root.resolve("docs/operating/observability.md"));
        List<String> rules =
                List.of(Files.readString(Path.of("prometheus", "alerts.yml")).split("- alert: ", -1));

        assertThat(rules.subList(1, rules.size())).isNotEmpty().allSatisfy(rule -> {
            Matcher fields = ROUTING.matcher(rule);
            assertThat(fields.find()).as(rule).isTrue();
            assertThat(manual).contains("| `" + fields.group(1) + "` | " + fields.group(2) + " |");
            assertThat(Files.readAllLines(root.resolve(fields.group(3))).stream()
                            .filter(line -> line.startsWith("#"))
                            .map(heading -> heading.replaceAll("^#+ |[^\\w -]", "")
                                    .replace(' ', '-')
                                    .toLowerCase(Locale.ROOT)))
                    .contains(fields.group(4));
        });
    }

    @Test
    @DisplayName("publishes the same series for a host with any number of groups")
    @Tag("long")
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

    @Test
    @DisplayName("publishes the apply lag of a group, and the longest of its host")
    @Tag("long")
    void publishesLag() {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        RaftHost host = nodes.start(nodes.hostBuilder(8).stateMachines(group -> command -> result.join()));
        for (int group = 1; group <= 2; group++) {
            host.create(group, List.of(Member.of(8, "eight"))).join();
        }
        host.group(1).awaitLeader().join();
        new RaftHostMeterBinder(host).bindTo(registry);
        new RaftMeterBinder(host.group(1)).bindTo(registry);

        var _ = host.group(1).propose(new byte[1]);

        try {
            await().until(() -> Stream.of("raft_apply_lag_seconds", "raft_host_apply_lag_seconds")
                    .allMatch(name -> registry.get(name).gauge().value() > 0.1));
        } finally {
            result.complete(new byte[0]);
        }
    }

    @Test
    @DisplayName("publishes the state of a coordination group, and the sums of its host")
    @Tag("long")
    void publishesCoordination() {
        RaftHost host = startCoordination();
        try (Coordinator first = Coordinator.of(host.group(1));
                Coordinator second = Coordinator.of(host.group(2))) {
            Lease lease = first.lease(Duration.ofMinutes(1)).join();
            first.put("a", "", lease).join();
            second.put("b", "").join();
            for (int i = 0; i < 3; i++) {
                var _ = first.lock("lock", lease, "");
            }
            first.lease(Duration.ofMinutes(1)).join().revoke().join();
            byte[] grantWithoutOwner = HexFormat.of().parseHex("0101000000000000000700000000000001f4");
            host.group(1).propose(grantWithoutOwner).join();

            awaitLines(
                    "raft_coordination_keys{node=\"8\"} 1.0",
                    "raft_coordination_leases{node=\"8\"} 1.0",
                    "raft_coordination_locks{node=\"8\"} 1.0",
                    "raft_coordination_waiters{node=\"8\"} 2.0",
                    "raft_coordination_expired_leases_total{node=\"8\"} 1.0",
                    "raft_host_coordination_keys 2.0");
        }
    }

    @Test
    @DisplayName("publishes the state machine's metrics through a container's proxy of the node")
    void seesThroughAProxy() {
        RaftNode node = nodes.start(nodes.builder(1, 1).stateMachine(new CoordinationStateMachine()));
        RaftNode proxy = (RaftNode) Proxy.newProxyInstance(
                RaftNode.class.getClassLoader(),
                new Class<?>[] {RaftNode.class},
                (self, method, arguments) -> method.invoke(node, arguments));

        new RaftMeterBinder(proxy).bindTo(registry);

        awaitLines("raft_coordination_keys 0.0");
    }

    private RaftHost startCoordination() {
        RaftHost host = nodes.start(
                nodes.hostBuilder(8).stateMachines(group -> group == 3 ? new Words() : new CoordinationStateMachine()));
        for (int group = 1; group <= 2; group++) {
            host.create(group, List.of(Member.of(8, "eight"))).join();
        }
        new RaftHostMeterBinder(host).bindTo(registry);
        new RaftMeterBinder(host.group(1), Tags.of("node", "8")).bindTo(registry);
        return host;
    }

    private String promtool(int exitCode, String input, String... arguments) throws Exception {
        try (ChildProcess process = Launcher.program("promtool", arguments).start(directory)) {
            if (!input.isEmpty()) {
                process.send(input);
            }
            process.closeInput();
            return process.result(Duration.ofMinutes(3)).exitedWith(exitCode).both();
        }
    }

    private RaftHost host() {
        return nodes.hostBuilder(9)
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
        nodes.all().forEach(RaftNode::start);
        await().untilAsserted(() -> assertThat(registry.scrape())
                .containsPattern("raft_peer_lag_entries\\{.*} 0.0")
                .contains("raft_peer_round_trip_seconds"));
    }

    /** The witness waits to be added. Like a real one, it is bound before it starts. */
    private void startWitness() {
        RaftNode witness = nodes.add(RaftNode.builder()
                .cluster("test")
                .id(20)
                .member(21, "local:21")
                .join()
                .witness()
                .storage(new MemoryStorage())
                .transport(nodes.network.transport()));
        RaftMeterBinder binder = new RaftMeterBinder(witness, Tags.of("node", "20"));
        binder.bindTo(registry);
        witness.start();
        binder.refresh();
    }

    /** Node 3 returns different results from the others. */
    private RaftNode node(int id, int voters) {
        return nodes.add(nodes.builder(id, voters).stateMachine(command -> new byte[id / 3]));
    }

    private void awaitLines(String... lines) {
        await().untilAsserted(() -> assertThat(registry.scrape().lines()).contains(lines));
    }

    private static Set<String> names(String text) {
        Set<String> names = new TreeSet<>();
        NAME.matcher(text).results().forEach(name -> names.add(name.group()));
        return names;
    }
}
