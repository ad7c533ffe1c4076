package io.balsa.raft.async;

/** The application levels that the runtime and an application's code exchange on one thread (ADR 179). */
public final class ThreadLevels {

    public static final int NONE = 0;

    private static final int CURRENT = 0;
    private static final int REQUIRED = 1;

    // The value is a primitive array, so that a pooled thread keeps no class of this library loaded.
    private static final ThreadLocal<int[]> LEVELS = ThreadLocal.withInitial(() -> new int[2]);

    private ThreadLevels() {}

    /** The level of the state that this thread is working on, or {@link #NONE}. */
    public static int current() {
        return LEVELS.get()[CURRENT];
    }

    /** Returns the previous level. Threads are shared between groups, so whoever begins the work must restore that level. */
    public static int set(int level) {
        return swap(CURRENT, level);
    }

    /** Raises the level that the command being validated needs. */
    public static void require(int level) {
        int[] levels = LEVELS.get();
        levels[REQUIRED] = Math.max(levels[REQUIRED], level);
    }

    /** The highest level that was required since the previous call, or {@link #NONE}. */
    public static int takeRequired() {
        return swap(REQUIRED, NONE);
    }

    private static int swap(int slot, int level) {
        int[] levels = LEVELS.get();
        int previous = levels[slot];
        levels[slot] = level;
        return previous;
    }
}
