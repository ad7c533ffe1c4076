package io.balsa.raft.async;

/** The levels that the runtime and an application's code exchange on one thread (ADR 179). */
public final class ThreadLevels {

    public static final int NONE = 0;

    private static final int CURRENT = 0;
    private static final int REQUIRED = 1;
    private static final int LIBRARY = 2;

    // The value is a primitive array, so that a pooled thread keeps no class of this library loaded.
    private static final ThreadLocal<int[]> LEVELS = ThreadLocal.withInitial(() -> new int[3]);

    private ThreadLevels() {}

    /** The application level of the state that this thread is working on, or {@link #NONE}. */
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

    /** The library level of the state that this thread is working on or validating a command for, or {@link #NONE}. */
    public static int library() {
        return LEVELS.get()[LIBRARY];
    }

    /** Like {@link #set}, for the library level. */
    public static int setLibrary(int level) {
        return swap(LIBRARY, level);
    }

    private static int swap(int slot, int level) {
        int[] levels = LEVELS.get();
        int previous = levels[slot];
        levels[slot] = level;
        return previous;
    }
}
