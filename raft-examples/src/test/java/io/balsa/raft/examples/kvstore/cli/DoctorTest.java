package io.balsa.raft.examples.kvstore.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.cli.doctor.Doctor.Finding;
import io.balsa.raft.examples.kvstore.KvStoreMain;
import io.balsa.raft.examples.kvstore.StallingDisk;
import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.examples.kvstore.demo.WriteLoad;
import io.balsa.raft.examples.kvstore.server.InProcessCluster;
import io.balsa.raft.examples.kvstore.state.KvEntry;
import io.balsa.raft.examples.kvstore.state.KvState;
import io.balsa.raft.examples.kvstore.state.KvStateMachine;
import io.balsa.raft.examples.kvstore.state.KvSummary;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Each test breaks a real cluster in one way and runs {@code kvstore doctor}. {@code KvFullDiskIT} covers a full disk.
 */
@DisplayName("DoctorTest: kvstore doctor")
@Timeout(180)
@Tag("long")
class DoctorTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final StringWriter out = new StringWriter();

    @TempDir
    private Path directory;

    @AutoClose
    private InProcessCluster cluster;

    @BeforeEach
    void prepare() throws IOException {
        cluster = new InProcessCluster(directory);
    }

    private int ask(String... more) {
        out.getBuffer().setLength(0);
        List<String> arguments = new ArrayList<>(List.of("doctor", "--cluster", cluster.addresses()));
        arguments.addAll(List.of(more));
        return KvStoreMain.commandLine().setOut(new PrintWriter(out, true)).execute(arguments.toArray(String[]::new));
    }

    /** Repeats the command until it reports this finding, because the cluster needs a moment to notice a fault. */
    private void awaitFinding(Finding finding, String words) {
        await().untilAsserted(() -> {
            assertThat(ask()).as(out::toString).isEqualTo(finding.exitCode());
            assertThat(out.toString()).contains(finding.name()).contains(words);
        });
    }

    @Test
    @DisplayName("reports a healthy cluster, as text and as JSON")
    void reportsAHealthyCluster() throws Exception {
        cluster.startAll();
        awaitFinding(Finding.HEALTHY, "all 3 servers are healthy");

        assertThat(ask("--json")).isZero();
        JsonNode json = StrictJson.readObject(out.toString().getBytes(StandardCharsets.UTF_8));
        assertThat(json.path("finding").asString()).isEqualTo("HEALTHY");
        assertThat(json.path("servers").size()).isEqualTo(3);
    }

    @Test
    @DisplayName("names the missing servers when one is down, when the quorum is lost, and when all are down")
    void reportsServersThatAreDown() throws Exception {
        cluster.startAll();
        awaitFinding(Finding.HEALTHY, "");

        cluster.stop(2);
        awaitFinding(Finding.SERVER_DOWN, "[2] of the voters [1, 2, 3] do not answer: start them, or wait if");
        cluster.stop(3);
        awaitFinding(Finding.NO_QUORUM, "no quorum: of the voters [1, 2, 3] only [1] answer; start [2, 3]");
        cluster.stop(1);
        awaitFinding(Finding.NOBODY_ANSWERS, "no server answers");
    }

    @Test
    @DisplayName("reports a one-way link and a partition")
    void reportsBrokenLinks() throws Exception {
        cluster.startAll();
        awaitFinding(Finding.HEALTHY, "");

        cluster.relay(2).cut();
        awaitFinding(Finding.ONE_WAY_LINK, "cannot reach node 2: ");
        cluster.relay(1).cut();
        cluster.relay(3).cut();
        awaitFinding(Finding.PARTITION, "are running but cannot reach each other");

        for (long id = 1; id <= InProcessCluster.SIZE; id++) {
            cluster.relay(id).heal();
        }
        awaitFinding(Finding.HEALTHY, "");
    }

    @Test
    @DisplayName("reports servers that belong to different clusters")
    void reportsMixedClusters() throws Exception {
        for (long id = 1; id <= InProcessCluster.SIZE; id++) {
            cluster.start(id, id == 3 ? "other" : "balsa", new KvStateMachine(), disk -> disk);
        }

        awaitFinding(Finding.WRONG_CLUSTER, "{balsa=[1, 2], other=[3]}");
    }

    @Test
    @DisplayName("names the server whose disk has stalled")
    void reportsAStalledDisk() throws Exception {
        Path stall = directory.resolve("stall");
        for (long id = 1; id <= InProcessCluster.SIZE; id++) {
            boolean stalls = id == 3;
            cluster.start(id, "balsa", new KvStateMachine(), disk -> stalls ? new StallingDisk(disk, stall) : disk);
        }
        awaitFinding(Finding.HEALTHY, "");

        Files.createFile(stall);
        KvClient client = new KvClient(cluster.clients(), PATIENCE, KvClient.UnknownOutcome.RETRY);
        client.put("key", new byte[] {1});
        awaitFinding(Finding.DISK_STALLED, "node 3: the disk has been stalled for");

        Files.delete(stall);
        awaitFinding(Finding.HEALTHY, "");
    }

    /** A state machine that blocks until the test releases it. */
    private static final class SlowState implements KvState {

        private final KvStateMachine state = new KvStateMachine();
        private final CountDownLatch mayGoOn = new CountDownLatch(1);

        @Override
        public byte[] apply(Command command) {
            try {
                mayGoOn.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return state.apply(command);
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            return state.snapshot();
        }

        @Override
        public void restore(InputStream in) throws IOException {
            state.restore(in);
        }

        @Override
        public Optional<KvEntry> entry(String key) {
            return state.entry(key);
        }

        @Override
        public Iterator<Map.Entry<String, KvEntry>> from(String key) {
            return state.from(key);
        }

        @Override
        public KvSummary summary() {
            return state.summary();
        }

        @Override
        public long now() {
            return state.now();
        }

        @Override
        public long nextDue() {
            return state.nextDue();
        }

        @Override
        public Optional<String> clientAddress(long nodeId) {
            return state.clientAddress(nodeId);
        }
    }

    @Test
    @DisplayName("names a lagging server")
    void reportsALaggingServer() throws Exception {
        SlowState slow = new SlowState();
        cluster.startAll();
        awaitFinding(Finding.HEALTHY, "");
        cluster.stop(3);
        awaitFinding(Finding.SERVER_DOWN, "");
        cluster.start(3, "balsa", slow, disk -> disk);

        List<URI> quick = cluster.clients().subList(0, 2);
        try (WriteLoad load = WriteLoad.start(quick, 48)) {
            awaitFinding(Finding.LAGGING, "node 3");
            assertThat(load.unforeseen()).isEmpty();
        }

        slow.mayGoOn.countDown();
        awaitFinding(Finding.HEALTHY, "");
    }

    private static HttpResponse<String> get(String address) {
        try {
            return HTTP.send(HttpRequest.newBuilder(URI.create(address)).build(), BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Test
    @DisplayName("is complemented by each server's health and metrics routes")
    void serversExposeHealthAndMetrics() throws Exception {
        cluster.startAll();
        awaitFinding(Finding.HEALTHY, "");
        KvClient client = new KvClient(cluster.clients(), PATIENCE, KvClient.UnknownOutcome.RETRY);
        client.put("key", new byte[] {1});

        URI server = cluster.clients().get(0);
        assertThat(client.admin().health(server).path("ready").asBoolean()).isTrue();
        String metrics = get(server + "/metrics").body();
        assertThat(metrics)
                .contains("# TYPE raft_committed_entries_total counter")
                .containsPattern("raft_commit_seconds\\{quantile=\"0.99\"[^}]*} [0-9.E-]+");
        assertThat(get(server + "/health/live").statusCode()).isEqualTo(200);
        assertThat(get(server + "/health/ready").statusCode()).isEqualTo(200);

        cluster.stop(2);
        cluster.stop(3);
        assertThat(LocalCluster.await(
                        PATIENCE, () -> get(server + "/health/ready").statusCode() == 503))
                .isTrue();
        assertThat(get(server + "/health/live").statusCode()).isEqualTo(200);
    }
}
