package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import billing.Billing;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.remote.RaftClient;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("BillingOutageTest: Three Spring Boot processes from one application.yml")
@Tag("soak")
@Timeout(600)
class BillingOutageTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration OUTAGE = Duration.ofMinutes(1);
    private static final List<Integer> IDS = List.of(1, 2, 3);

    private record Run(int id, long token) {}

    private final Map<Integer, ChildProcess> processes = new ConcurrentHashMap<>();
    private final Map<Integer, String> instances = new ConcurrentHashMap<>();
    private final Map<Integer, String> flags = new ConcurrentHashMap<>();
    private final List<Run> runs = new CopyOnWriteArrayList<>();
    private final List<Integer> ports = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void killAll() {
        processes.values().forEach(ChildProcess::close);
    }

    @Test
    @DisplayName("are all listed, and run the job on one, after its process and another were killed for a minute")
    void recover() throws IOException {
        ports.addAll(Ports.free(6));
        start(IDS);
        await().atMost(PATIENCE).until(() -> allShow(instances, "[1, 2, 3]") && !runs.isEmpty());
        Run before = runs.get(runs.size() - 1);
        int survivor = before.id() % 3 + 1;
        List<Integer> victims = IDS.stream().filter(id -> id != survivor).toList();
        try (RaftClient client = RaftClient.of("billing", "http://" + address(3 + survivor));
                Coordinator observer = Coordinator.of(client.group(0))) {
            shareFlag(observer, "blue");

            victims.forEach(id -> processes.get(id).kill());
            victims.forEach(instances::remove);
            runs.clear();
            await().during(OUTAGE).atMost(PATIENCE).until(runs::isEmpty);
            start(victims);
            await().atMost(PATIENCE).until(() -> isReady(survivor));
            long leaderNanos = System.nanoTime();
            shareFlag(observer, "green");

            // The old keys outlast the outage, so the lists count only once the dead holder's lease has expired.
            await().atMost(PATIENCE).until(() -> !runs.isEmpty() && allShow(instances, "[1, 2, 3]"));
            System.out.println("Recovered " + (System.nanoTime() - leaderNanos) / 1_000_000 + " ms after a new leader");
            await().during(Duration.ofSeconds(12)).atMost(PATIENCE).until(() -> allShow(instances, "[1, 2, 3]"));
            assertThat(Set.copyOf(runs)).hasSize(1).allMatch(run -> run.token() > before.token());
            assertThat(processes.values()).allMatch(ChildProcess::isAlive);
        }
    }

    private void shareFlag(Coordinator observer, String value) {
        observer.put("flags/colour", value).join();
        await().atMost(PATIENCE).until(() -> allShow(flags, "[" + value + "]"));
    }

    private static boolean allShow(Map<Integer, String> views, String expected) {
        return IDS.stream().map(views::get).allMatch(expected::equals);
    }

    private boolean isReady(int id) throws IOException {
        URI uri = URI.create("http://" + address(3 + id) + "/health/ready");
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
        try {
            return connection.getResponseCode() == 200;
        } finally {
            connection.disconnect();
        }
    }

    private void start(List<Integer> ids) throws IOException {
        for (int id : ids) {
            Launcher launcher = Launcher.java("-Xmx256m")
                    .mainClass(Billing.class, "--spring.config.location=classpath:billing/")
                    .environment(Map.of("PEER_1", address(1), "PEER_2", address(2), "PEER_3", address(3)))
                    .environment(Map.of("NODE_ID", "" + id, "URL", "" + id, "ENDPOINT", address(3 + id)))
                    .environment(Map.of("DATA", directory.toString()));
            processes.put(id, launcher.start(directory, "billing-" + id, (process, line) -> onLine(id, line)));
        }
    }

    private void onLine(int id, String line) {
        String[] words = line.split(" ", 2);
        switch (words[0]) {
            case "instances" -> instances.put(id, words[1]);
            case "flags" -> flags.put(id, words[1]);
            case "job" -> runs.add(new Run(id, Long.parseLong(words[1])));
            default -> {}
        }
    }

    private String address(int number) {
        return "127.0.0.1:" + ports.get(number - 1);
    }
}
