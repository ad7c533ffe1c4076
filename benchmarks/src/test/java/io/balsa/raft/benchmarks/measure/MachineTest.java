package io.balsa.raft.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("The machine's readings")
final class MachineTest {

    @TempDir
    private Path root;

    @ParameterizedTest(name = "{0}")
    @DisplayName("include steal time, and throttling by an ancestor's quota")
    @CsvSource(delimiter = '|', textBlock = """
            0::/jobs/one             | jobs/cpu.stat             | throttled_usec 500000
            0::/                     | cpu.stat                  | throttled_usec 500000
            3:cpu,cpuacct:/jobs/one  | cpu,cpuacct/jobs/cpu.stat | throttled_time 500000000
            3:cpu:/outside/container | cpu/cpu.stat              | throttled_time 500000000
            """)
    void withheld(String membership, String statistics, String throttled) throws IOException {
        write("proc/self/cgroup", "4:cpuset:/\n" + membership);
        write("proc/stat", "cpu  100 0 100 500 50 0 0 10 0 0");
        Machine before = Machine.look(root, 7);
        write("proc/stat", "cpu  300 0 200 600 90 0 0 110 0 0");
        write("sys/fs/cgroup/" + statistics, "nr_throttled 9\n" + throttled);

        Machine used = Machine.look(root, 9).since(before);

        assertThat(used).isEqualTo(new Machine(2, 3, 1, 0.5));
        assertThat(used.withheld())
                .containsEntry(Machine.CORES_WITHHELD, 0.5)
                .containsEntry(Machine.CORES_THROTTLED, 0.25);
    }

    @Test
    @DisplayName("are unknown without /proc")
    void otherSystem() throws IOException {
        Machine used = Machine.look(root, 2).since(Machine.look(root, 1));

        assertThat(used.withheld().values()).hasSize(2).allMatch(cores -> cores.isNaN());
    }

    @Test
    @DisplayName("include a calibration that leaves no file")
    void calibration() throws IOException {
        Calibration calibration = new MachineCalibrator(root).calibrate();

        assertThat(calibration.cpuMillis()).isPositive();
        assertThat(calibration.syncMicros()).isPositive();
        assertThat(root).isEmptyDirectory();
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text + "\n");
    }
}
