package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.cli.doctor.Doctor;
import io.balsa.raft.examples.kvstore.KvStoreMain;
import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.examples.kvstore.demo.WriteLoad;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.Timeouts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs only where small file systems can be mounted, as in most build containers. The full-disk tests of the core and
 * the file storage cover the same behaviour without mounts.
 */
@Tag("long")
@DisplayName("KvFullDiskIT: Three server processes on small file systems")
class KvFullDiskIT extends ProcessClusterFixture {

    private static final List<Long> ALL = List.of(1L, 2L, 3L);
    private static final int FILLED_AT_A_TIME = 64 * 1024;

    private final List<Path> mounted = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        create(LocalCluster.Options.of(3, Timeouts.ABOVE_PAUSES));
        for (long id : ALL) {
            Path data = Files.createDirectories(cluster.dataOf(id));
            boolean mounts = run("mount", "-t", "tmpfs", "-o", "size=32m", "tmpfs", data.toString());
            assumeTrue(mounts, "no file system can be mounted here, so real full disks are not tried");
            mounted.add(data);
        }
        cluster.startAll();
        operator.awaitLeader();
    }

    @AfterEach
    void unmount() throws Exception {
        cluster.close(); // a file system that is in use cannot be unmounted
        for (Path data : mounted) {
            assertThat(run("umount", data.toString())).isTrue();
        }
    }

    private boolean run(String program, String... arguments) {
        try {
            return Launcher.program(program, arguments).run(directory).exitCode() == 0;
        } catch (IOException e) {
            return false; // the program is not installed
        }
    }

    private Path filler(long id) {
        return cluster.dataOf(id).resolve("filler");
    }

    /** Fills the server's file system with another file. */
    private void fill(long id) throws IOException {
        byte[] some = new byte[FILLED_AT_A_TIME];
        boolean full = false;
        try (OutputStream out = Files.newOutputStream(filler(id))) {
            while (!full) {
                full = !writes(out, some);
            }
        }
    }

    private static boolean writes(OutputStream out, byte[] some) {
        try {
            out.write(some);
            return true;
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("No space left on device");
            return false;
        }
    }

    @Tag("soak")
    @Test
    @DisplayName("transfer leadership away from a full disk, keep committing, and recover when space is freed")
    void oneDiskIsFull() throws Exception {
        Map<String, String> acknowledged;
        try (WriteLoad load = WriteLoad.start(cluster.clients(), 4)) {
            awaitMore(load);
            long full = operator.awaitLeader();

            fill(full);
            awaitLog(full, "the disk is full");
            operator.awaitLeaderOtherThan(full);
            awaitMore(load);
            assertThat(local(full).getLocal("nothing")).as("a read is answered").isEmpty();

            Files.delete(filler(full));
            awaitLog(full, "disk space is available again");
            operator.awaitCaughtUp(full);
            acknowledged = load.finish();
            assertThat(load.unforeseen()).isEmpty();
        }
        operator.assertNothingMissing(ALL, acknowledged);
    }

    @Test
    @DisplayName("refuse writes with the reason while all disks are full, serve reads, and recover when space is freed")
    void allDisksAreFull() throws Exception {
        KvClient client = new KvClient(cluster.clients(), PATIENCE, KvClient.UnknownOutcome.RETRY);
        client.put("before", new byte[] {1});
        for (long id : ALL) {
            fill(id);
        }
        assertThat(LocalCluster.await(PATIENCE, this::isRefusedForTheDisk))
                .as("a command is refused because the disk is full")
                .isTrue();
        String servers =
                String.join(",", cluster.clients().stream().map(URI::toString).toList());
        assertThat(KvStoreMain.commandLine().execute("doctor", "--cluster", servers))
                .isEqualTo(Doctor.Finding.DISK_FULL.exitCode());
        assertThat(client.get("before")).as("a linearizable read").hasValue(new byte[] {1});

        for (long id : ALL) {
            Files.delete(filler(id));
        }
        assertThat(LocalCluster.await(PATIENCE, () -> put().startsWith("200")))
                .as("a command is accepted again")
                .isTrue();
        client.put("after", new byte[] {2});
        for (long id : ALL) {
            operator.awaitCaughtUp(id);
            assertThat(local(id).getLocal("before")).hasValue(new byte[] {1});
            assertThat(local(id).getLocal("after")).hasValue(new byte[] {2});
        }
    }

    private KvClient local(long id) {
        return new KvClient(List.of(cluster.client(id)), PATIENCE, KvClient.UnknownOutcome.FAIL);
    }

    private boolean isRefusedForTheDisk() {
        String answer = put();
        return answer.startsWith("503") && answer.contains("disk");
    }

    /** Returns the leader's response to a put of 16 KiB. */
    private String put() {
        URI leader = cluster.client(operator.awaitLeader());
        HttpRequest request = HttpRequest.newBuilder(URI.create(leader + "/kv/large"))
                .timeout(Duration.ofSeconds(10))
                .PUT(BodyPublishers.ofByteArray(new byte[16 * 1024]))
                .build();
        try {
            HttpResponse<String> response = HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        } catch (IOException e) {
            return e.toString();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "interrupted";
        }
    }
}
