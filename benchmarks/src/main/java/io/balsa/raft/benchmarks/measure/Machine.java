package io.balsa.raft.benchmarks.measure;

import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Machine-wide CPU time since boot; NaN where the system does not report it.
 *
 * @param seconds the reading of a monotonic clock
 * @param busySeconds spent on any process
 * @param stolenSeconds during which the hypervisor did not run a virtual CPU that had work
 * @param throttledSeconds during which a CPU quota stopped this process's control group
 */
public record Machine(double seconds, double busySeconds, double stolenSeconds, double throttledSeconds) {

    /** What a report calls the processor time that other processes took. */
    public static final String CORES_OF_OTHERS = "cores used by others";

    /** What it calls the time for which the host withheld processors. */
    public static final String CORES_WITHHELD = "cores withheld by the host";

    /** The report's name for the time that a CPU quota withheld. */
    public static final String CORES_THROTTLED = "cores throttled";

    private static final double TICKS_PER_SECOND = 100; // what Linux shows to programs, on all its platforms of today
    private static final int IDLE = 3;
    private static final int WAITS_FOR_DISK = 4;
    private static final int STOLEN = 7; // what follows is part of the others

    public static Machine look() throws IOException {
        return look(Path.of("/"), System.nanoTime() / 1e9);
    }

    /** Reads {@code proc} and {@code sys} below this root. */
    static Machine look(Path root, double seconds) throws IOException {
        Path statistics = root.resolve("proc/stat");
        if (!Files.isReadable(statistics)) {
            return new Machine(seconds, Double.NaN, Double.NaN, Double.NaN);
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
        return new Machine(seconds, busy / TICKS_PER_SECOND, stolen / TICKS_PER_SECOND, Cgroups.throttledSeconds(root));
    }

    /** What has happened since that. */
    public Machine since(Machine before) {
        return new Machine(
                seconds - before.seconds,
                busySeconds - before.busySeconds,
                stolenSeconds - before.stolenSeconds,
                throttledSeconds - before.throttledSeconds);
    }

    /** The cores that were stolen and throttled, on average, in an interval that {@link #since} returned. */
    public Map<String, Double> withheld() {
        return new TreeMap<>(
                Map.of(CORES_WITHHELD, stolenSeconds / seconds, CORES_THROTTLED, throttledSeconds / seconds));
    }

    /** The cores that other processes used in such an interval, given the CPU time of those under test. */
    public double coresOfOthers(double ownCpuSeconds) {
        return Math.max(0, busySeconds - ownCpuSeconds) / seconds;
    }

    /** The CPU time of this process and its children, including those that have ended; NaN except on Linux. */
    public static double familyCpuSeconds() throws IOException {
        Path statistics = Path.of("/proc/self/stat");
        if (!Files.isReadable(statistics)) {
            return Double.NaN;
        }
        String line = Files.readString(statistics);
        // After the name come the state, ten other fields, then utime, stime, cutime and cstime.
        double ticks = Stream.of(line.substring(line.lastIndexOf(')') + 2).split(" ", -1))
                .skip(11)
                .limit(4)
                .mapToDouble(Double::parseDouble)
                .sum();
        return ticks / TICKS_PER_SECOND
                + ProcessHandle.current()
                        .children()
                        .flatMap(child -> child.info().totalCpuDuration().stream())
                        .mapToDouble(time -> time.toNanos() / 1e9)
                        .sum();
    }

    static int cores() {
        return Runtime.getRuntime().availableProcessors();
    }

    /** This machine and this JVM, for a report. */
    public static String facts() {
        return cores() + " cores, "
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
}
