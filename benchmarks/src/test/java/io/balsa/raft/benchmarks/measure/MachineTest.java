package io.balsa.raft.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("MachineTest: The machine's readings")
final class MachineTest {

    private static final int KERNEL_THREAD = 0x0020_8040;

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
        Machine before = Machine.sample(root, () -> 7);
        write("proc/stat", "cpu  300 0 200 600 90 0 0 110 0 0");
        write("sys/fs/cgroup/" + statistics, "nr_throttled 9\n" + throttled);

        Machine used = Machine.sample(root, () -> 9).since(before);

        assertThat(used.readings())
                .containsEntry(Machine.CORES_OF_OTHERS, 1.5)
                .containsEntry(Machine.CORES_WITHHELD, 0.5)
                .containsEntry(Machine.CORES_THROTTLED, 0.25);
    }

    @Test
    @DisplayName("distinguish other processes from idle subjects and from the kernel's I/O threads")
    void attribution() throws IOException {
        write("proc/stat", "cpu  0 0 0 0 0 0 0 0 0 0");
        writeTask("proc/self", 10, "java", 1, 0, 0);
        writeTask("proc/3", 3, "kworker/0:1", 2, KERNEL_THREAD, 9000);
        Machine before = Machine.sample(root, () -> 0);
        Files.delete(root.resolve("proc/3/stat"));
        write("proc/stat", "cpu  300 0 100 0 0 0 0 0 0 0");
        writeTask("proc/4", 4, "ksoftirqd/0", 2, KERNEL_THREAD, 50);
        writeTask("proc/10", 10, "java", 1, 0, 25);
        writeTask("proc/11", 11, "java", 10, 0, 200);
        writeTask("proc/12", 12, "java", 10, 0, 25);
        writeTask("proc/13", 13, "kworker/ (user)", 1, 0, 100);

        Machine used = Machine.sample(root, () -> 2).since(before);

        assertThat(used.readings())
                .containsEntry(Machine.CORES_OF_OTHERS, 0.5)
                .containsEntry(Machine.CORES_OF_KERNEL, 0.25);
        assertThat(used.coresOfIdleSubjects(List.of(11L))).isEqualTo(0.25);
    }

    @Test
    @DisplayName("include the CPU time of JIT compiler threads, also after one has ended")
    void compilerThreads() throws IOException {
        writeTask("7/task/7", 7, "java", 1, 0, 900);
        writeTask("7/task/8", 8, "C1 CompilerThre", 1, 0, 100);
        writeTask("7/task/9", 9, "C2 CompilerThre", 1, 0, 200);
        CompilerThreads compiler = new CompilerThreads(root.resolve("7"));
        double first = compiler.cpuSeconds();

        Files.delete(root.resolve("7/task/8/stat"));
        writeTask("7/task/9", 9, "C2 CompilerThre", 1, 0, 250);

        assertThat(first).isEqualTo(3);
        assertThat(compiler.cpuSeconds()).isEqualTo(3.5);
        assertThat(new CompilerThreads(root.resolve("8")).cpuSeconds()).isNaN();
    }

    @Test
    @DisplayName("are unknown without /proc")
    void otherSystem() throws IOException {
        Machine used = Machine.sample(root, () -> 2).since(Machine.sample(root, () -> 1));

        assertThat(used.readings().values()).hasSize(4).allMatch(cores -> cores.isNaN());
    }

    @Test
    @DisplayName("include a calibration that leaves no file")
    void calibration() throws IOException {
        Calibration calibration = new MachineCalibrator(root).calibrate();

        assertThat(calibration.cpuMillis()).isPositive();
        assertThat(calibration.syncMicros()).isPositive();
        assertThat(root).isEmptyDirectory();
    }

    private void writeTask(String dir, int id, String name, int parent, int flags, int ticks) throws IOException {
        write(
                dir + "/stat",
                id + " (" + name + ") S " + parent + " 0 0 0 -1 " + flags + " 0 0 0 0 " + ticks + " 0 0 0 20 0");
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text + "\n");
    }
}
