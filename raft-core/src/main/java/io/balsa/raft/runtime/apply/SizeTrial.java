package io.balsa.raft.runtime.apply;

/**
 * Lets a database's transactions grow until one overruns (ADR 173). Small transactions make each command look dear if the disk is erratic,
 * or if commits level off because commands share pages. Only a larger transaction shows that. A node that has refused commands for long
 * risks more in a <em>long trial</em>, whose limit stands until a transaction overruns that too. Threads use this class as they use
 * {@link ApplyCost}.
 */
final class SizeTrial {

    // A read may wait this many targets if the cost grows in proportion.
    private static final int RISKED_TARGETS = 3;
    private static final int LONG_RISKED_TARGETS = 8;

    /** A transaction overruns if it takes this share of the risked time. */
    private static final double OVERRUN_SHARE = 0.85;

    private static final int MAX_GROWTH = 4;

    // The trial rests for a multiple of an overrun's length. The disk may have caused the first one, so the multiple
    // starts small.
    private static final int FIRST_REST_FACTOR = 2;
    private static final int MAX_REST_FACTOR = 32;

    // A long trial follows an overload of this many targets. Each one that overruns multiplies the number.
    private static final int FIRST_PATIENCE_TARGETS = 80;
    private static final int PATIENCE_GROWTH = 64;

    private final long targetNanos;
    private final int firstCommands;

    private int commands;
    private int lastCommands;
    private long lastNanos;
    private boolean keepsFirstWindow = true;
    private long restNanos;
    private int restFactor = FIRST_REST_FACTOR;
    private long overloadNanos; // the time of the rests since the last idle time
    private double patienceTargets;
    private boolean isLong;

    /** @param refusesLate whether the node refuses commands that wait for the window. A bulk load that only waits gets no long trial */
    SizeTrial(long targetNanos, int firstCommands, boolean refusesLate) {
        this.targetNanos = targetNanos;
        this.firstCommands = firstCommands;
        commands = firstCommands;
        patienceTargets = refusesLate ? FIRST_PATIENCE_TARGETS : Double.POSITIVE_INFINITY;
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
            overloadNanos = 0;
        }
        keepsFirstWindow &= nanos <= windowNanos;
        restNanos = Math.max(0, restNanos - nanos);
        overloadNanos += restNanos > 0 ? nanos : 0;
        if (restNanos == 0 && nanos > OVERRUN_SHARE * riskedNanos()) {
            onOverrun(nanos);
        }
        // Two transactions share the window, and a read may wait for both.
        double growth = Math.min(MAX_GROWTH, riskedNanos() / Math.max(1, nanos + lastNanos));
        int tried = restNanos > 0 ? 0 : (int) (growth * (size + lastCommands));
        commands = Math.max(tried, keepsFirstWindow ? firstCommands : 0);
        lastCommands = size;
        lastNanos = nanos;
    }

    private void onOverrun(long nanos) {
        if (!isLong && overloadNanos >= patienceTargets * targetNanos) {
            isLong = true;
            return;
        }
        patienceTargets *= isLong ? PATIENCE_GROWTH : 1;
        isLong = false;
        restNanos = restFactor * nanos;
        restFactor = Math.min(MAX_REST_FACTOR, 2 * restFactor);
    }

    private double riskedNanos() {
        return (double) targetNanos * (isLong ? LONG_RISKED_TARGETS : RISKED_TARGETS);
    }

    /** The window that the trial needs; 0 if it needs none. */
    int commands() {
        return commands;
    }
}
