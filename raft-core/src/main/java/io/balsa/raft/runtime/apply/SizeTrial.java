package io.balsa.raft.runtime.apply;

/**
 * Lets a database's transactions grow until one overruns (ADR 173). Small transactions make each command look dear if the disk is erratic,
 * or if commits level off because commands share pages. Only a larger transaction shows that. Threads use this class as they use
 * {@link ApplyCost}.
 */
final class SizeTrial {

    /** A transaction overruns if it takes this many targets. */
    private static final int OVERRUN_TARGETS = 2;

    /** The next two transactions would each take this many targets if their cost grew in proportion. */
    private static final int RISKED_TARGETS = 3;

    private static final int MAX_GROWTH = 2;

    /** The disk may have caused the overrun, so the trial resumes after this many times its length. */
    private static final int REST_FACTOR = 16;

    private final long targetNanos;
    private final int firstCommands;

    private int commands;
    private int lastCommands;
    private long lastNanos;
    private int passedCommands; // up to about this size, an overrun is due to the disk
    private boolean keepsFirstWindow = true;
    private long restNanos;

    SizeTrial(long targetNanos, int firstCommands) {
        this.targetNanos = targetNanos;
        this.firstCommands = firstCommands;
        commands = firstCommands;
    }

    /**
     * Adds a transaction of this size and length, which followed an idle time.
     *
     * @param windowNanos how long a whole window should take
     */
    void add(int size, long nanos, long idleNanos, double windowNanos) {
        boolean afresh = idleNanos >= targetNanos;
        keepsFirstWindow = (keepsFirstWindow || afresh) && nanos <= windowNanos;
        restNanos = afresh ? 0 : Math.max(0, restNanos - nanos);
        // Two transactions share the window, and a commit may wait for the writes of the previous transaction.
        long longerNanos = Math.max(nanos, lastNanos);
        if (nanos > OVERRUN_TARGETS * targetNanos) {
            restNanos = Math.max(size, lastCommands) > passedCommands ? REST_FACTOR * nanos : restNanos;
            passedCommands /= 2;
        } else if (longerNanos <= OVERRUN_TARGETS * targetNanos) {
            passedCommands = Math.max(passedCommands, lastCommands + lastCommands / 4);
        }
        double growth = Math.min(MAX_GROWTH, (double) RISKED_TARGETS * targetNanos / Math.max(1, longerNanos));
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
