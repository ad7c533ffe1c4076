package io.balsa.raft.benchmarks.measure;

import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;
import java.util.stream.Collectors;

/** Machine-wide CPU time since boot, or in an interval; NaN where the system does not report it. Immutable. */
public final class Machine {

    /** The report's name for the CPU time of processes that are no part of the benchmark. */
    public static final String CORES_OF_OTHERS = "cores used by others";

    /** The report's name for the CPU time of the harness and of the subjects that wait for their turn. */
    public static final String CORES_OF_IDLE_SUBJECTS = "cores used by idle subjects";

    /** The report's name for the CPU time of the kernel threads that write files and carry packets. */
    public static final String CORES_OF_KERNEL = "cores used by kernel I/O";

    /** The report's name for the CPU time that the host withheld (steal time). */
    public static final String CORES_WITHHELD = "cores withheld by the host";

    /** The report's name for the time that a CPU quota withheld. */
    public static final String CORES_THROTTLED = "cores throttled";

    private static final int IDLE = 3;
    private static final int WAITS_FOR_DISK = 4;
    private static final int STOLEN = 7; // what follows is part of the others

    private final double seconds;
    private final double busySeconds;
    private final double stolenSeconds; // the hypervisor did not run a virtual CPU that had work
    private final double throttledSeconds; // a CPU quota stopped this process's control group
    private final CpuShares own;

    private Machine(double seconds, double busySeconds, double stolenSeconds, double throttledSeconds, CpuShares own) {
        this.seconds = seconds;
        this.busySeconds = busySeconds;
        this.stolenSeconds = stolenSeconds;
        this.throttledSeconds = throttledSeconds;
        this.own = own;
    }

    public static Machine sample() throws IOException {
        return sample(Path.of("/"), () -> System.nanoTime() / 1e9);
    }

    /** Reads {@code proc} and {@code sys} below this root. */
    static Machine sample(Path root, DoubleSupplier clockSeconds) throws IOException {
        CpuShares own = CpuShares.sample(root.resolve("proc"));
        double seconds = clockSeconds.getAsDouble();
        Path statistics = root.resolve("proc/stat");
        if (!Files.isReadable(statistics)) {
            return new Machine(seconds, Double.NaN, Double.NaN, Double.NaN, own);
        }
        List<String> ticks = List.of(Files.readAllLines(statistics)
                .get(0)
                .substring("cpu".length())
                .strip()
                .split(" +", -1));
        double busy = 0;
        for (int i = 0; i < STOLEN && i < ticks.size(); i++) {
            if (i != IDLE && i != WAITS_FOR_DISK) {
                busy += Double.parseDouble(ticks.get(i));
            }
        }
        double stolen = STOLEN < ticks.size() ? Double.parseDouble(ticks.get(STOLEN)) : Double.NaN;
        return new Machine(
                seconds,
                busy / Task.TICKS_PER_SECOND,
                stolen / Task.TICKS_PER_SECOND,
                Cgroups.throttledSeconds(root),
                own);
    }

    /** The difference between this reading and an earlier one. */
    public Machine since(Machine before) {
        return new Machine(
                seconds - before.seconds,
                busySeconds - before.busySeconds,
                stolenSeconds - before.stolenSeconds,
                throttledSeconds - before.throttledSeconds,
                own.since(before.own));
    }

    /** The average cores that were withheld, or used outside the benchmark's processes, in an interval from {@link #since}. */
    public Map<String, Double> readings() {
        return new TreeMap<>(Map.of(
                CORES_OF_OTHERS, Math.max(0, busySeconds - own.familySeconds() - own.ioSeconds()) / seconds,
                CORES_OF_KERNEL, Double.isNaN(busySeconds) ? Double.NaN : own.ioSeconds() / seconds,
                CORES_WITHHELD, stolenSeconds / seconds,
                CORES_THROTTLED, throttledSeconds / seconds));
    }

    /** The CPU time of these child processes in such an interval. */
    public double cpuSecondsOf(List<Long> pids) {
        return pids.stream()
                .mapToDouble(pid -> own.secondsByProcess().getOrDefault(pid, Double.NaN))
                .sum();
    }

    /** The cores that the benchmark's processes used in such an interval, apart from these. */
    public double coresOfIdleSubjects(List<Long> measuredPids) {
        return Math.max(0, own.familySeconds() - cpuSecondsOf(measuredPids)) / seconds;
    }

    /** The total CPU time of this process's children that have ended; NaN without {@code /proc}. */
    public static double cpuSecondsOfEndedChildren() {
        return Task.read(Path.of("/proc/self")).map(Task::reapedSeconds).orElse(Double.NaN);
    }

    static int cores() {
        return Runtime.getRuntime().availableProcessors();
    }

    /** This machine and this JVM, for a report. */
    public static String facts() {
        return cores() + " cores" + cpuModel() + ", "
                + System.getProperty("os.name") + " " + System.getProperty("os.version") + " "
                + System.getProperty("os.arch") + ", "
                + System.getProperty("java.vm.name") + " " + System.getProperty("java.vm.version")
                + ", "
                + ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .map(GarbageCollectorMXBean::getName)
                        .collect(Collectors.joining(" and "))
                + ", heap of at most "
                + (Runtime.getRuntime().maxMemory() >> 20) + " MiB per process";
    }

    private static String cpuModel() {
        try {
            return Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                    .filter(line -> line.startsWith("model name"))
                    .map(line -> " of " + line.substring(line.indexOf(':') + 1).strip())
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            return ""; // only Linux has this file
        }
    }
}
