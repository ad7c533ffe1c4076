package io.balsa.raft.internal.runtime.pacing;

/**
 * Keeps room in the window for the commands that arrive while an erratic database pauses (ADR 173). A <em>pause</em> is a commit that
 * begins while no command waits for the window, and takes far longer than its commands would at the recent rate. The window has not caused
 * such a commit. Threads use this class as they use {@link ApplyCost}.
 */
final class CommitPauses {

    /** A pause lasts at least as long as this many transactions of its size would. */
    private static final int MIN_TRANSACTIONS = 3;

    /** The room holds the arrivals of this many pauses, but at most two transactions of the largest size. */
    private static final int PAUSES = 5;

    private static final int MAX_COMMANDS = 8192;
    private static final float MAX_PAUSE_NANOS = 2e9f;
    private static final float MEMORY_NANOS = 10e9f;

    private float commands;
    private float pauseNanos;

    /**
     * Adds a commit that took this long.
     *
     * @param size the commands of its transaction, or of the previous transaction if those are more
     * @param arrivals how many commands the recent rate brings during the commit; 0 if commands already waited before it
     * @param elapsedNanos the time since the previous commit
     */
    void add(long nanos, int size, double arrivals, long elapsedNanos) {
        boolean isNeeded = arrivals > 0 && PAUSES * size >= commands; // the room is in use, and serves the whole load
        float kept = isNeeded ? 1 : MEMORY_NANOS / (MEMORY_NANOS + elapsedNanos);
        commands *= kept;
        pauseNanos *= kept;
        if (arrivals >= MIN_TRANSACTIONS * size) {
            commands = (float) Math.max(commands, Math.min(MAX_COMMANDS, PAUSES * arrivals));
            pauseNanos = Math.max(pauseNanos, Math.min(MAX_PAUSE_NANOS, (float) nanos));
        }
        if (nanos > 2 * pauseNanos) {
            commands /= PAUSES; // the room itself may have made this commit so long
        }
    }

    /** The room, in commands. */
    long commands() {
        return (long) commands;
    }
}
