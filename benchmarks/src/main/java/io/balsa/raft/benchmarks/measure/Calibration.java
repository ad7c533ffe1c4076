package io.balsa.raft.benchmarks.measure;

/**
 * The time that the machine took for a fixed task.
 *
 * @param cpuMillis CPU time of a computation, averaged over the cores
 * @param syncMicros latency of a small write and its sync
 */
public record Calibration(double cpuMillis, double syncMicros) {

    /** The smaller of each time. */
    public Calibration best(Calibration other) {
        return new Calibration(Math.min(cpuMillis, other.cpuMillis), Math.min(syncMicros, other.syncMicros));
    }

    /** The larger of each time. */
    public Calibration worst(Calibration other) {
        return new Calibration(Math.max(cpuMillis, other.cpuMillis), Math.max(syncMicros, other.syncMicros));
    }
}
