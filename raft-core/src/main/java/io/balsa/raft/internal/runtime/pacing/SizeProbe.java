package io.balsa.raft.internal.runtime.pacing;

/**
 * Lets a database's transactions grow until one overruns (ADR 173). Small transactions make each command look dear if the disk is erratic,
 * or if commits level off because commands share pages. Only a larger transaction shows that. A node whose load has outrun it for long
 * risks more in a <em>long size probe</em>, whose limit stands until a transaction overruns that too. Threads use this class as they
 * use {@link ApplyCost}.
 */
final class SizeProbe {

    // A read may wait this many targets if the cost grows in proportion.
    private static final int RISKED_TARGETS = 3;
    private static final int LONG_RISKED_TARGETS = 8;

    /** A transaction overruns if it takes this share of the risked time. */
    private static final double OVERRUN_SHARE = 0.85;

    private static final int MAX_GROWTH = 4;

    /** The first size probe may hold this many first windows. A read can already meet a larger burst after an idle time. */
    private static final int BURST_WINDOWS = 3;

    // The size probe rests for a multiple of an overrun's length. The disk may have caused the first one, so the
    // multiple starts small.
    private static final int FIRST_REST_FACTOR = 2;
    private static final int MAX_REST_FACTOR = 32;

    // A long size probe follows an overload of this many targets. Each one that overruns multiplies the number.
    private static final int FIRST_PATIENCE_TARGETS = 80;
    private static final int PATIENCE_GROWTH = 64;

    private final long targetNanos;
    private final int firstCommands;
    private final LoadTrend load;

    private int commands;
    private int lastCommands;
    private long lastNanos;
    private boolean keepsFirstWindow = true;
    private long restNanos;
    private int restFactor = FIRST_REST_FACTOR;
    private long overloadNanos; // the time of the rests since the last idle time
    private double patienceTargets = FIRST_PATIENCE_TARGETS;
    private boolean isLong;
    private boolean resting;
    private int burstCommands; // 0 after the first overrun
    private double smallCostNanos; // the lowest cost per command in a transaction that needed no size probe

    SizeProbe(long targetNanos, int firstCommands, LoadTrend load) {
        this.targetNanos = targetNanos;
        this.firstCommands = firstCommands;
        this.load = load;
        commands = firstCommands;
        burstCommands = BURST_WINDOWS * firstCommands;
    }

    /**
     * Adds a transaction of this size and length, which followed an idle time.
     *
     * @param windowNanos how long a whole window should take
     */
    void add(int size, long nanos, long idleNanos, double windowNanos) {
        double costNanos = costOf(size, nanos);
        if (idleNanos >= targetNanos || lastCommands == 0) {
            keepsFirstWindow = true;
            restNanos = 0;
            restFactor = FIRST_REST_FACTOR;
            overloadNanos = 0;
            load.reset();
            smallCostNanos = costNanos;
        } else if (size <= firstCommands || nanos <= windowNanos) {
            smallCostNanos = Math.min(smallCostNanos, costNanos);
        }
        keepsFirstWindow &= nanos <= windowNanos;
        restNanos = Math.max(0, restNanos - nanos);
        overloadNanos += restNanos > 0 ? nanos : 0;
        if (restNanos == 0 && nanos > OVERRUN_SHARE * riskedNanos(costNanos)) {
            burstCommands = 0;
            smallCostNanos = Math.max(smallCostNanos, costNanos); // the commands may have become dearer
            onOverrun(nanos);
        }
        resting = restNanos > 0;
        commands = Math.max(resting ? 0 : nextWindow(size, nanos), keepsFirstWindow ? firstCommands : 0);
        lastCommands = size;
        lastNanos = nanos;
    }

    /** Two transactions share the window, and a read may wait for both. Once size pays off, only the larger transaction shows the cost. */
    private int nextWindow(int size, long nanos) {
        int both = size + lastCommands;
        double largerCostNanos = size >= lastCommands ? costOf(size, nanos) : costOf(lastCommands, lastNanos);
        double costNanos = largerCostNanos < smallCostNanos ? largerCostNanos : costOf(both, nanos + lastNanos);
        return Math.min(Math.max(burstCommands, MAX_GROWTH * both), (int) (riskedNanos(costNanos) / costNanos));
    }

    private static double costOf(int size, long nanos) {
        return Math.max(1, (double) nanos / size);
    }

    private void onOverrun(long nanos) {
        boolean isOutrun = load.sample();
        if (!isLong && isOutrun && overloadNanos >= patienceTargets * targetNanos) {
            isLong = true;
            return;
        }
        patienceTargets *= isLong ? PATIENCE_GROWTH : 1;
        isLong = false;
        restNanos = restFactor * nanos;
        restFactor = Math.min(MAX_REST_FACTOR, 2 * restFactor);
    }

    /** How long the window may take at this cost per command. Transactions that halve the cost may take twice as long. */
    private double riskedNanos(double costNanos) {
        double earnedNanos = Math.max(1, smallCostNanos / costNanos) * RISKED_TARGETS * targetNanos;
        double maxNanos = (double) LONG_RISKED_TARGETS * targetNanos;
        return isLong ? maxNanos : Math.min(maxNanos, Math.max(earnedNanos, burstCommands * smallCostNanos));
    }

    /** Whether a transaction has recently overrun. Otherwise larger transactions may yet make the commands cheaper. */
    boolean isResting() {
        return resting;
    }

    /** The window that the size probe needs; 0 if it needs none. */
    int commands() {
        return commands;
    }
}
