package io.balsa.raft.examples.sharded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs backups and restores of many groups in processes with a small heap. It prints their times. */
@Tag("soak")
class BackupScaleTest {

    private static final int ROUNDS = Integer.getInteger("backup.rounds", 3);
    private static final String HEAP = "-Xmx16m";
    private static final String PADDING = "x".repeat(16 * 1024);
    private static final RaftConfig.Builder CONFIG = RaftConfig.builder().transferOnClose(false);

    @TempDir
    private Path root;

    @Test
    void aSmallHeapSufficesForAHundredGroups() throws Exception {
        backUpAndRestore(100);
    }

    @Test
    void theSameHeapSufficesForAThousand() throws Exception {
        backUpAndRestore(1000);
    }

    private void backUpAndRestore(int groups) throws Exception {
        try (ShardCluster hosts = startHosts(groups)) {
            for (int round = 1; round <= ROUNDS; round++) {
                writeAll(hosts, groups, round);
                measure(groups + " groups, backup", backup(round) + hosts.cluster(1, 2, 3));
            }
        }
        for (int round = 1; round <= ROUNDS; round++) {
            measure(groups + " groups, restore", restore(round));
        }

        assertRestored(groups, ROUNDS);
    }

    @Test
    void killedCommandsAreFinishedByRepeatingThem() throws Exception {
        int groups = 200;
        try (ShardCluster hosts = startHosts(groups)) {
            writeAll(hosts, groups, 1);
            for (int group : List.of(10, 100)) {
                killOnceThereIs(root.resolve("backup-1/group-" + group + ".snap"), backup(1) + hosts.cluster(1, 2, 3));
                ShardCluster.run(1, restore(1));
            }
            ShardCluster.run(0, backup(1) + hosts.cluster(1, 2, 3));
        }
        for (int group : List.of(10, 100)) {
            killOnceThereIs(root.resolve("restored-1/host-1/group-" + group), restore(1));
            try (ShardCluster early = new ShardCluster(root.resolve("restored-1"), CONFIG)) {
                assertThatThrownBy(() -> early.start(1)).hasMessageContaining("partly restored");
            }
        }
        ShardCluster.run(0, restore(1));

        assertRestored(groups, 1);
    }

    private ShardCluster startHosts(int groups) {
        ShardCluster hosts = new ShardCluster(root, CONFIG);
        hosts.start(1, 2, 3);
        hosts.createRange(0, groups - 1, 1, 2, 3);
        return hosts;
    }

    /** Makes every group take a new snapshot for the next backup. */
    private static void writeAll(ShardCluster hosts, int groups, int round) {
        IntStream.range(0, groups).parallel().forEach(group -> hosts.write(group, group + "/" + round + PADDING));
        await().until(() -> hosts.host(1).status().quiescent() == groups);
    }

    private void assertRestored(int groups, int round) {
        try (ShardCluster restored = new ShardCluster(root.resolve("restored-" + round), CONFIG)) {
            restored.start(1);
            assertThat(restored.host(1).groups()).hasSize(groups);
            for (int group = 0; group < groups; group++) {
                assertThat(restored.read(group)).isEqualTo(group + "/" + round + PADDING);
            }
        }
    }

    private String backup(int round) {
        return "backup --all-groups " + root.resolve("backup-" + round);
    }

    private String restore(int round) {
        return "restore --all-groups --id 1 --address http://127.0.0.1:1 " + root.resolve("backup-" + round)
                + " --data " + root.resolve("restored-" + round + "/host-1");
    }

    private void measure(String label, String command) throws IOException {
        List<String> time =
                List.of("bash", "-c", "TIMEFORMAT='%R s, CPU %U s user + %S s system'; time \"$@\"", "bash");
        Duration before = ownCpuTime();
        List<String> output;
        try (ChildProcess process = balsa(command).wrappedIn(time).start(root)) {
            output = process.result(Duration.ofHours(1))
                    .succeeded()
                    .err()
                    .lines()
                    .toList();
        }
        System.out.println(label + ": " + output.get(output.size() - 1) + "; CPU of the test's process "
                + ownCpuTime().minus(before).toMillis() + " ms");
    }

    private static Duration ownCpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    private void killOnceThereIs(Path file, String command) throws IOException {
        ChildProcess process = balsa(command).start(root);
        try (process) {
            await().pollInterval(Duration.ofMillis(1)).until(() -> Files.exists(file));
        }
        assertThat(process.exitCode()).as("the exit code of a killed process").isEqualTo(ChildProcess.KILLED);
    }

    private static Launcher balsa(String command) {
        return Launcher.jdkTool("java", HEAP).mainClass(BalsaMain.class, command.split(" ", -1));
    }
}
