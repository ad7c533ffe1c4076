package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Restarts each of three forwarding servers in turn with SIGTERM, {@code -Drestarts.rounds} times. The clients never retry. */
@Tag("soak")
@Tag("alone")
@DisplayName("KvRollingRestartIT: A rolling restart of real processes")
class KvRollingRestartIT {

    private static final int ROUNDS = Integer.getInteger("restarts.rounds", 10);
    private static final List<Long> ALL = List.of(1L, 2L, 3L);
    private static final int WRITERS_PER_NODE = 4;
    private static final int WRITES_PER_STEP = 100;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicLong written = new AtomicLong();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    @Test
    @DisplayName("fails no write of a client that talks to a running node")
    void failsNoWrite() throws Exception {
        LocalCluster.Options options =
                LocalCluster.Options.of(3, Duration.ofSeconds(1)).withExtras("--forward");
        try (LocalCluster processes = new LocalCluster(directory, Jar.path().toString(), options)) {
            OperatedCluster cluster = new OperatedCluster(processes);
            cluster.start(ALL);
            int leaders = 0;

            for (int round = 0; round < ROUNDS; round++) {
                for (long id : ALL) {
                    leaders += cluster.leader() == id ? 1 : 0;
                    restartUnderLoad(id, cluster, processes);
                }
            }

            System.out.println(written + " writes during " + 3 * ROUNDS + " restarts, " + leaders + " of a leader");
            assertThat(failures).as("logs in %s", directory).isEmpty();
            assertThat(leaders).isPositive();
        }
    }

    private void restartUnderLoad(long id, OperatedCluster cluster, LocalCluster processes) throws Exception {
        ALL.forEach(each -> awaitReady(cluster, processes.client(each)));
        List<Writer> writers = new ArrayList<>();
        try {
            ALL.stream()
                    .filter(other -> other != id)
                    .flatMap(other -> Stream.generate(() -> new Writer(processes.client(other)))
                            .limit(WRITERS_PER_NODE))
                    .forEach(writers::add);
            writers.forEach(Thread::start);
            awaitWrites(cluster);
            cluster.terminate(id);
            awaitWrites(cluster);
        } finally {
            writers.forEach(writer -> writer.stopped = true);
            for (Writer writer : writers) {
                writer.join();
            }
        }
        cluster.start(List.of(id)); // without load, which would starve a starting JVM on a small machine
    }

    private void awaitWrites(OperatedCluster cluster) {
        long goal = written.get() + WRITES_PER_STEP;
        cluster.await("writes", () -> written.get() >= goal ? "" : "the first failure: " + failures.peek());
    }

    private void awaitReady(OperatedCluster cluster, URI server) {
        cluster.await(
                server + " to be ready", () -> failureOf(HttpRequest.newBuilder(server.resolve("/health/ready"))));
    }

    /** Empty if the server replies with 200. */
    private String failureOf(HttpRequest.Builder request) {
        try {
            HttpResponse<String> response =
                    http.send(request.timeout(OperatedCluster.PATIENCE).build(), HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 200 ? "" : response.statusCode() + " " + response.body();
        } catch (IOException e) {
            return e.toString();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return e.toString();
        }
    }

    private final class Writer extends Thread {
        private final URI key;
        private volatile boolean stopped;

        Writer(URI server) {
            key = server.resolve("/kv/key");
        }

        @Override
        public void run() {
            while (!stopped) {
                String failure = failureOf(HttpRequest.newBuilder(key).PUT(HttpRequest.BodyPublishers.ofString("v")));
                if (failure.isEmpty()) {
                    written.incrementAndGet();
                } else {
                    failures.add(key + ": " + failure);
                    return;
                }
            }
        }
    }
}
