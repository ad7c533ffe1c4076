package io.balsa.raft.runtime.apply;

/**
 * Lets a database's transactions grow until one overruns (ADR 173). Small transactions make each command look dear if the disk is erratic,
 * or if commits level off because commands share pages. Only a larger transaction shows that. Threads use this class as they use
 * {@link ApplyCost}.
 */
final class SizeTrial {

    /** A read may wait this many targets if the cost grows in proportion. */
    private static final int RISKED_TARGETS = 3;

    /** The same if the node refuses the commands that wait for the window, so that a narrow window costs more than time. */
    private static final int RISKED_TARGETS_WITH_REFUSALS = 8;

    /** A transaction overruns if it takes this share of the risked time. */
    private static final double OVERRUN_SHARE = 2.0 / 3;

    private static final int MAX_GROWTH = 4;

    // The trial rests for a multiple of an overrun's length. The disk may have caused the first one, so the multiple
    // starts small.
    private static final int FIRST_REST_FACTOR = 2;
    private static final int MAX_REST_FACTOR = 32;

    private final long targetNanos;
    private final double riskedNanos;
    private final int firstCommands;

    private int commands;
    private int lastCommands;
    private long lastNanos;
    private boolean keepsFirstWindow = true;
    private long restNanos;
    private int restFactor = FIRST_REST_FACTOR;

    SizeTrial(long targetNanos, int firstCommands, boolean refusesLate) {
        this.targetNanos = targetNanos;
        this.firstCommands = firstCommands;
        riskedNanos = (double) targetNanos * (refusesLate ? RISKED_TARGETS_WITH_REFUSALS : RISKED_TARGETS);
        commands = firstCommands;
    }

    /**
     * Adds a transaction of this size and length, which followed an idle time.
     *
     * @param windowNanos how long a whole window should take
     */
    void add(int size, long nanos, long idleNanos, double windowNanos) {
        if (idleNanos >= targetNanos) {
            keepsFirstWindow = true;
            restNanos = 0;
            restFactor = FIRST_REST_FACTOR;
        }
        keepsFirstWindow &= nanos <= windowNanos;
        restNanos = Math.max(0, restNanos - nanos);
        if (restNanos == 0 && nanos > OVERRUN_SHARE * riskedNanos) {
            restNanos = restFactor * nanos;
            restFactor = Math.min(MAX_REST_FACTOR, 2 * restFactor);
        }
        // Two transactions share the window. A read waits for the longer one, and on average for half of the other.
        double readNanos = Math.max(nanos, lastNanos) + Math.min(nanos, lastNanos) / 2.0;
        double growth = Math.min(MAX_GROWTH, riskedNanos / Math.max(1, readNanos));
        int tried = restNanos > 0 ? 0 : (int) (growth * (size + lastCommands));
        commands = Math.max(tried, keepsFirstWindow ? firstCommands : 0);
        lastCommands = size;
        lastNanos = nanos;
    }

    /** The window that the trial needs; 0 if it needs none. */
    int commands() {
        return commands;
    }
}
