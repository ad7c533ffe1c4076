package io.balsa.raft.drills.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.drills.monitoring.MonitoredServer.Load;
import io.balsa.raft.drills.monitoring.Prometheus.Sample;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoublePredicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the shipped alert rules and dashboard in a real Prometheus. Throughout, commands fail and a foreign target in both jobs is down.
 * An alert is written as {@code NAME JOB SERVER}. On a slow machine, raise {@code -Dmonitoring.minute}, which is in seconds.
 */
@Tag("soak")
@Tag("alone")
@Timeout(3600)
@DisplayName("MonitoringIT: A Prometheus that watches three processes")
class MonitoringIT {

    static final Duration PATIENCE = Prometheus.MINUTE.multipliedBy(24);

    private static final Path SHIPPED = Path.of("..", "..", "integrations", "raft-micrometer");
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final List<String> JOBS = List.of("nodes", "hosts");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final Map<Integer, ChildProcess> servers = new TreeMap<>();
    private List<Integer> ports;
    private HttpServer foreign;
    private Prometheus prometheus;
    private Dashboard dashboard;
    private long phaseSinceNanos = System.nanoTime();

    @BeforeEach
    void startAll() throws IOException {
        ports = Ports.free(10);
        foreign = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0); // replies with 404
        foreign.start();
        List<String> targets = new ArrayList<>(ALL.stream().map(this::instance).toList());
        targets.add("127.0.0.1:" + foreign.getAddress().getPort());
        prometheus = new Prometheus(directory, ports.get(9), SHIPPED.resolve("prometheus/alerts.yml"), targets);
        dashboard = new Dashboard(SHIPPED.resolve("grafana/dashboard.json"), prometheus);
        for (int id : ALL) {
            start(id);
        }
        Awaitility.await().atMost(PATIENCE).until(prometheus::isReady);
    }

    @AfterEach
    void stopAll() {
        servers.values().forEach(ChildProcess::close);
        foreign.stop(0);
        if (prometheus != null) {
            prometheus.close();
        }
    }

    @Test
    @DisplayName("fills every panel, raises no alert in a healthy cluster, and the right ones for faults")
    void showsWhatHappens() throws IOException {
        awaitHealthy();
        assertThat(dashboard.choices("job", "")).containsExactlyInAnyOrderElementsOf(JOBS);
        assertThat(dashboard.choices("instance", "nodes")).hasSameSizeAs(ALL);
        endPhase("start");

        slowDown();
        runBatchJob();
        restartInTurn();
        stallDisk();
        killInTurn();
        diverge();
    }

    private void slowDown() throws IOException {
        awaitPanel("Apply latency", seconds -> seconds < 0.1);

        send(Load.SLOW);

        await(() -> JOBS.forEach(job -> assertThat(dashboard.panel("Apply latency", job))
                .isNotEmpty()
                .allMatch(sample -> sample.value() > 0.1)));
        endPhase("slowdown");
    }

    private void runBatchJob() throws IOException {
        send(Load.BATCH);

        for (String delay : List.of("raft_queue_delay_seconds", "raft_host_queue_delay_seconds")) {
            awaitResult("count_over_time((max(" + delay + ") > 2)[1h:1s]) >= " + seconds(3));
        }
        awaitPanel("Queue delay", seconds -> seconds > 2);
        send(Load.STEADY);
        awaitHealthy();
        // Failed commands would have raised RaftRefuses by the time that they have gone on for longer than it waits.
        awaitResult("count_over_time((sum(rate(raft_refused_total{reason=\"INVALID\"}[" + seconds(5)
                + "s])) > 0)[1h:1s]) > " + seconds(21));
        endPhase("batch job");
    }

    private void restartInTurn() throws IOException {
        for (int id : ALL) {
            servers.get(id).closeInput();
            servers.get(id).result(PATIENCE).succeeded();
            awaitPanel("Down", count -> count == 1);
            start(id);
            awaitHealthy();
        }
        endPhase("rolling restart");
    }

    private void stallDisk() throws IOException {
        int leader = dashboard.panel("Leadership", "nodes").stream()
                .filter(sample -> sample.value() == 1)
                .map(sample -> Integer.parseInt(serverAt(sample.label("instance"))))
                .findFirst()
                .orElseThrow();

        Path stall = Files.createFile(MonitoredServer.stallSwitch(data(leader)));

        awaitAlerts("RaftDiskStalls nodes " + leader, "RaftDiskStalls hosts " + leader);
        awaitPanel("Oldest pending write", seconds -> seconds > 1);
        await(() -> JOBS.forEach(job -> assertThat(dashboard.panel("Problems by kind", job))
                .anyMatch(sample -> sample.label("kind").equals("disk_stalled"))));
        awaitFullPanels();
        Files.delete(stall);
        awaitHealthy();
        endPhase("stalled disk", "RaftDiskStalls \\w+ " + leader);
    }

    private void killInTurn() throws IOException {
        servers.get(1).kill();
        awaitAlerts("RaftServerDown nodes 1", "RaftHostDown hosts 1");
        awaitFullPanels();
        endPhase("one server down", "RaftServerDown nodes 1", "RaftHostDown hosts 1");

        servers.get(2).kill();
        awaitAlerts("RaftNoLeader nodes 3", "RaftNoLeader hosts 3");
        awaitPanel("Without a leader", count -> count > 0);
        endPhase("no quorum", "RaftServerDown nodes [12]", "RaftHostDown hosts [12]", "RaftNoLeader \\w+ 3");

        servers.get(3).kill();
        awaitAlerts("RaftClusterDown nodes all", "RaftClusterDown hosts all");
        awaitPanel("Down", count -> count == 3);
        for (int id : ALL) {
            start(id);
        }
        awaitHealthy();
        endPhase("all down", "Raft(ClusterDown|ServerDown|HostDown|NoLeader) .*");
    }

    private void diverge() throws IOException {
        servers.get(3).send(Load.DIVERGING.name());

        awaitAlerts("RaftQuarantined nodes 3", "RaftQuarantined hosts 3");
        awaitFullPanels();
        endPhase("divergence", "RaftQuarantined \\w+ 3");
    }

    /** Fails if a rule could not be evaluated, if a series was NaN, or if an alert fired in this phase that matches no pattern. */
    private void endPhase(String name, String... allowed) {
        long now = System.nanoTime();
        String window = "[" + (Duration.ofNanos(now - phaseSinceNanos).toMillis() + 1) + "ms]";
        phaseSinceNanos = now;
        List<String> fired = alerts("last_over_time(ALERTS{alertstate=\"firing\"}" + window + ")");
        System.out.println(name + " " + window + ": " + fired);

        assertThat(fired)
                .as("the alerts in the phase '%s'; logs in %s", name, directory)
                .allMatch(alert -> Stream.of(allowed).anyMatch(alert::matches));
        assertThat(prometheus.rules())
                .isNotEmpty()
                .allSatisfy(rule -> assertThat(rule.path("health").asString())
                        .as(rule::toString)
                        .isEqualTo("ok"));
        assertThat(prometheus.query("{__name__=~\"raft_.*\"}")).noneMatch(sample -> Double.isNaN(sample.value()));
    }

    private void awaitHealthy() {
        await(() -> {
            for (String job : JOBS) {
                assertThat(dashboard.choices("instance", job)).hasSameSizeAs(ALL);
                for (String panel : List.of("Down", "Without a leader", "Problems")) {
                    assertThat(values(panel, job)).as("%s of %s", panel, job).containsExactly(0.0);
                }
            }
            assertThat(values("Leaders", "nodes")).containsExactly(1.0);
            assertThat(values("Leaders", "hosts")).containsExactly((double) MonitoredServer.GROUPS);
            assertThat(alerts("ALERTS")).isEmpty();
        });
        awaitFullPanels();
    }

    private void awaitFullPanels() {
        await(() -> assertThat(dashboard.emptyQueries()).isEmpty());
    }

    private void awaitPanel(String title, DoublePredicate shown) {
        for (String job : JOBS) {
            await(() ->
                    assertThat(values(title, job)).as("%s of %s", title, job).anyMatch(shown::test));
        }
    }

    private void awaitAlerts(String... expected) {
        await(() -> assertThat(alerts("ALERTS{alertstate=\"firing\"}")).contains(expected));
    }

    private void awaitResult(String query) {
        await(() -> assertThat(prometheus.query(query)).as(query).isNotEmpty());
    }

    private static void await(ThrowingRunnable assertion) {
        Awaitility.await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).untilAsserted(assertion);
    }

    private List<Double> values(String panel, String job) {
        return dashboard.panel(panel, job).stream().map(Sample::value).toList();
    }

    private List<String> alerts(String query) {
        return prometheus.query(query).stream()
                .map(alert ->
                        alert.label("alertname") + " " + alert.label("job") + " " + serverAt(alert.label("instance")))
                .distinct()
                .toList();
    }

    private String serverAt(String instance) {
        return ALL.stream()
                .filter(id -> instance(id).equals(instance))
                .map(String::valueOf)
                .findFirst()
                .orElse(instance.isEmpty() ? "all" : "foreign");
    }

    private static long seconds(int ruleMinutes) {
        return Prometheus.MINUTE.toSeconds() * ruleMinutes;
    }

    private void send(Load load) throws IOException {
        for (ChildProcess server : servers.values()) {
            server.send(load.name());
        }
    }

    private void start(int id) throws IOException {
        Launcher launcher = Launcher.java("-ea", "-Xmx192m", "-Dlogback.configurationFile=logback.xml")
                .mainClass(MonitoredServer.class, Integer.toString(id), data(id).toString())
                .with(ports.subList(0, 9).stream().map(String::valueOf).toList());
        servers.put(id, launcher.start(directory, "server-" + id));
    }

    private Path data(int id) {
        return directory.resolve("data-" + id);
    }

    private String instance(int id) {
        return "127.0.0.1:" + ports.get(id - 1);
    }
}
