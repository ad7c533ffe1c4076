package io.balsa.raft.runtime.apply;

/**
 * An estimate of what commands cost, from two means. The <em>quick</em> mean follows a slowdown at once, and one window of commands
 * erases a pause from it. The <em>steady</em> mean remembers the few expensive commands among many cheap ones. It leaves out its longest
 * sample, so a single pause does not count.
 *
 * <p>The apply thread adds the samples. Another thread may read the three results without a lock, and may get them from successive
 * samples. They are floats, because reading a float is atomic.
 */
final class ApplyCost {

    // The steady mean covers about this many commands, or this many times the target if that is less.
    private static final double STEADY_COMMANDS = 256;
    private static final double STEADY_TARGETS = 16;

    private double quickNanos;
    private double steadyNanos; // the decayed sum of the samples' times, without peakNanos
    private double peakNanos;
    private double steadyCommands;
    private double steadyCalls;
    private int lastCommands;
    private long lastNanos;

    private float callNanos;
    private float commandNanos;
    private float marginalNanos;

    void add(int commands, long nanos, long nextCallNanos, long targetNanos) {
        // Large and small batches often alternate, so a sample is averaged with the previous one.
        // Its weight is its share of the window, by the old or the new cost.
        double weight =
                lastCommands == 0 ? 1 : Math.min(1, Math.max((double) nanos, commands * quickNanos) / targetNanos);
        quickNanos = (1 - weight) * quickNanos + weight * (nanos + lastNanos) / (commands + lastCommands);
        lastCommands = commands;
        lastNanos = nanos;

        double kept = 1 / (1 + commands / STEADY_COMMANDS + nanos / (STEADY_TARGETS * targetNanos));
        steadyNanos = kept * steadyNanos + Math.min(kept * peakNanos, (double) nanos);
        peakNanos = Math.max(kept * peakNanos, (double) nanos);
        steadyCommands = kept * steadyCommands + commands;
        steadyCalls = kept * steadyCalls + 1;

        callNanos = (float) nextCallNanos;
        commandNanos = (float) Math.max(quickNanos, steadyNanos / steadyCommands);
        marginalNanos = (float) (Math.max(0, steadyNanos - (steadyCalls - 1) * nextCallNanos) / steadyCommands);
    }

    /** The fixed cost of a batch or transaction. */
    long callNanos() {
        return (long) callNanos;
    }

    /** The time per command, erring on the high side. */
    double commandNanos() {
        return commandNanos;
    }

    /** What one more command adds, erring on the low side. */
    double marginalNanos() {
        return marginalNanos;
    }
}
