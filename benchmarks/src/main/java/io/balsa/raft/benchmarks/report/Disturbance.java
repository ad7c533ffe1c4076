package io.balsa.raft.benchmarks.report;

import io.balsa.raft.benchmarks.measure.Machine;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The readings that disqualify a round, each with a limit that a quiet two-core virtual machine meets. */
enum Disturbance {
    /** Never zero, because the kernel samples busy time at each tick but measures a process's time exactly. */
    OTHERS(Machine.CORES_OF_OTHERS, 0.2, "other processes used %.2f cores"),
    /** Other processes, the kernel's I/O threads and the idle subjects, whose timers take up to 0.25 cores. */
    BACKGROUND("cores used in the background", 0.35, "background work used %.2f cores"),
    /** More than their timers' constant share means that a compiler, collector or compaction is at work. */
    IDLE_BURST("idle subjects above least", 0.15, "the idle subjects used %.2f cores more than their least"),
    /** Steal time is never zero, because it includes the delay in waking an idle virtual CPU. */
    STEAL(Machine.CORES_WITHHELD, 0.15, "the hypervisor withheld %.2f cores"),
    THROTTLING(Machine.CORES_THROTTLED, 0.02, "a CPU quota withheld %.2f cores"),
    /** The task takes up to 1.5 times as long on a core that another guest shares, which is the usual state. */
    SLOW_CPU("CPU calibration / best", 1.6, "the CPU calibration took %.2f times the run's best"),
    /** Syncs on an idle virtual disk vary by a factor of two. */
    SLOW_SYNC("sync calibration / best", 4, "the sync calibration took %.2f times the run's best");

    private final String reading;
    private final double limit;
    private final String message;

    Disturbance(String reading, double limit, String message) {
        this.reading = reading;
        this.limit = limit;
        this.message = message;
    }

    /** The name of the value that this limits. */
    String reading() {
        return reading;
    }

    /** A sentence for each limit that these values exceed. */
    static List<String> in(Map<String, Double> values) {
        return Stream.of(values())
                .filter(kind -> kind.shareOfLimit(values) > 1)
                .map(kind -> String.format(Locale.ROOT, kind.message, values.get(kind.reading)))
                .toList();
    }

    /** The largest ratio of a reading to its limit; above 1, the round is disturbed. */
    static double severity(Map<String, Double> values) {
        return Stream.of(values())
                .mapToDouble(kind -> kind.shareOfLimit(values))
                .max()
                .orElseThrow();
    }

    /** Zero if the system does not report the reading. */
    private double shareOfLimit(Map<String, Double> values) {
        double value = values.getOrDefault(reading, Double.NaN);
        return Double.isNaN(value) ? 0 : value / limit;
    }
}
