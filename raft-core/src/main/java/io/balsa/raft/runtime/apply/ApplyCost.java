package io.balsa.raft.runtime.apply;

/**
 * An estimate of what commands cost, from two means. The <em>quick</em> mean follows a slowdown at once, and one window of commands
 * erases a pause from it. The <em>steady</em> mean remembers the few expensive commands among many cheap ones. It leaves out its longest
 * sample, so a single pause does not count.
 *
 * @param callNanos the fixed cost of a batch or transaction
 * @param steadyNanos the decayed sum of the samples' times, without {@code peakNanos}
 * @param steadyCalls the decayed number of samples
 */
record ApplyCost(
        double quickNanos,
        long callNanos,
        double steadyNanos,
        double peakNanos,
        double steadyCommands,
        double steadyCalls,
        int lastCommands,
        long lastNanos) {
    static final ApplyCost UNKNOWN = new ApplyCost(0, 0, 0, 0, 0, 0, 0, 0);

    // The steady mean covers about this many commands, or this many times the target if that is less.
    private static final double STEADY_COMMANDS = 256;
    private static final double STEADY_TARGETS = 16;

    /** The estimate after a further sample. */
    ApplyCost after(int commands, long nanos, long nextCallNanos, long targetNanos) {
        // Large and small batches often alternate, so a sample is averaged with the previous one. Its weight is its
        // share of
        // the window, by the old or the new cost.
        double weight =
                lastCommands == 0 ? 1 : Math.min(1, Math.max((double) nanos, commands * quickNanos) / targetNanos);
        double kept = 1 / (1 + commands / STEADY_COMMANDS + nanos / (STEADY_TARGETS * targetNanos));
        return new ApplyCost(
                (1 - weight) * quickNanos + weight * (nanos + lastNanos) / (commands + lastCommands),
                nextCallNanos,
                kept * steadyNanos + Math.min(kept * peakNanos, (double) nanos),
                Math.max(kept * peakNanos, (double) nanos),
                kept * steadyCommands + commands,
                kept * steadyCalls + 1,
                commands,
                nanos);
    }

    /** The time per command, erring on the high side. */
    double commandNanos() {
        return Math.max(quickNanos, steadyNanos / Math.max(1, steadyCommands));
    }

    /** What one more command adds, erring on the low side. */
    double marginalNanos() {
        return Math.max(0, steadyNanos - (steadyCalls - 1) * callNanos) / Math.max(1, steadyCommands);
    }
}
