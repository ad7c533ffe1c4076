package io.balsa.raft.internal.runtime.pacing;

/**
 * An estimate of what commands cost, from two means. The <em>quick</em> mean follows a slowdown at once, and one window of commands
 * erases a pause from it. The <em>steady</em> mean remembers the few expensive commands among many cheap ones. It leaves out its longest
 * sample, so a single pause does not count. After an idle time the estimate stands, but the next sample replaces it.
 *
 * <p>The apply thread adds the samples. Another thread may read the results without a lock, and may get them from successive
 * samples. They have 32 bits, so that each read is atomic.
 */
final class ApplyCost {

    // The steady mean covers about this many commands, or this many windows if that is less.
    private static final double STEADY_COMMANDS = 256;
    private static final double STEADY_WINDOWS = 16;

    /** The mean of the fixed cost covers about this many calls. */
    private static final float FIXED_CALLS = 4;

    private final long targetNanos;
    private final long maxCallNanos;
    private final boolean batches;

    private double quickNanos;
    private double steadyNanos; // the decayed sum of the samples' times, without peakNanos
    private double peakNanos;
    private double steadyCommands;
    private double steadyCalls;
    private int lastCommands; // 0 if there is no recent sample
    private long lastNanos;

    private boolean isCallFull;
    private int probeCommands;
    private float callNanos;
    private float commandNanos;
    private float marginalNanos;

    /**
     * @param maxCallNanos the most that counts as fixed, because a cost that grows more slowly than its call looks partly fixed at every size
     * @param batches whether the state machine shares work between commands in {@code applyAll}
     */
    ApplyCost(long targetNanos, long maxCallNanos, boolean batches) {
        this.maxCallNanos = maxCallNanos;
        this.targetNanos = targetNanos;
        this.batches = batches;
    }

    /** Notes whether the current call has reached its size limit. A wider window would keep such calls equal, and so prove nothing. */
    void setCallFull(boolean full) {
        isCallFull = full;
    }

    /**
     * Adds the time of commands that followed an idle time.
     *
     * @param windowNanos the target, or less on a crowded host
     */
    void add(int commands, long nanos, long idleNanos, double windowNanos) {
        boolean afresh = lastCommands == 0 || idleNanos >= targetNanos;
        if (batches) {
            addCall(commands, nanos, windowNanos);
        }

        // Large and small calls of applyAll often alternate, so such a sample is averaged with the previous one.
        double sampleNanos = batches && !afresh
                ? (withoutCall(nanos) + withoutCall(lastNanos)) / (commands + lastCommands)
                : withoutCall(nanos) / commands;
        // A sample's weight is its share of the window, by the old or the new cost.
        double weight = afresh ? 1 : Math.min(1, Math.max((double) nanos, commands * quickNanos) / windowNanos);
        quickNanos = (1 - weight) * quickNanos + weight * sampleNanos;
        lastCommands = commands;
        lastNanos = nanos;

        double kept = afresh ? 0 : 1 / (1 + commands / STEADY_COMMANDS + nanos / (STEADY_WINDOWS * windowNanos));
        steadyNanos = kept * steadyNanos + Math.min(kept * peakNanos, (double) nanos);
        peakNanos = Math.max(kept * peakNanos, (double) nanos);
        steadyCommands = kept * steadyCommands + commands;
        steadyCalls = kept * steadyCalls + 1;

        marginalNanos = (float) (Math.max(0, steadyNanos - (steadyCalls - 1) * callNanos) / steadyCommands);
        commandNanos = (float) Math.max(quickNanos, marginalNanos);
    }

    /**
     * Estimates what {@code applyAll} would take without any command. Only two calls of different sizes show that, so a call that is long
     * enough to narrow the window asks for a larger one. Two calls share the window, which holds whole commands, so each may take as little
     * as a third of its time.
     */
    private void addCall(int commands, long nanos, double windowNanos) {
        boolean differs =
                lastCommands > 0 && 2 * Math.max(commands, lastCommands) >= 3 * Math.min(commands, lastCommands);
        probeCommands = !differs && !isCallFull && 3.0 * nanos >= windowNanos ? 3 * commands : 0;
        if (differs) {
            float slope = (float) (nanos - lastNanos) / (commands - lastCommands);
            float fixedNanos = Math.max(0, Math.min(nanos - slope * commands, (nanos + lastNanos) / 2f));
            callNanos += (fixedNanos - callNanos) / (callNanos == 0 ? 2 : FIXED_CALLS);
            callNanos = Math.min(callNanos, (float) maxCallNanos);
        }
    }

    /** At least half of a call counts for its commands, so that a wrong fixed cost cannot open the window wide. */
    private double withoutCall(long nanos) {
        return Math.max(nanos - callNanos, nanos / 2.0);
    }

    /** The cost of a call of {@code applyAll} that does not depend on its size. */
    double callNanos() {
        return callNanos;
    }

    /** The window that the next calls need to show their fixed cost; 0 if they need none. */
    int probeCommands() {
        return probeCommands;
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
