package io.balsa.raft.runtime.state;

import io.balsa.raft.Levels;
import io.balsa.raft.async.ThreadLevels;
import java.util.function.Supplier;

/**
 * Reports to the library's codecs whether the current thread is applying an entry, and at which library level, or restoring a snapshot.
 * Applications call codecs from their own {@code apply} and {@code restore}, so this cannot be passed as an argument.
 */
public final class ApplyScope {

    /** The level of a thread that is not applying an entry. */
    public static final int OUTSIDE = 0;

    /** A marker in place of a library level: the thread is capturing a snapshot. */
    public static final int SNAPSHOT = -1;

    /** A marker in place of a library level: the thread is running the writer of a captured snapshot. */
    public static final int SNAPSHOT_WRITER = -2;

    private static final ValueFormat NO_STATE = ValueFormat.STABLE.withLevel(ThreadLevels.NONE);

    // The values are primitive arrays, so that a pooled thread keeps no class of this library loaded.
    private static final ThreadLocal<int[]> LEVEL = ThreadLocal.withInitial(() -> new int[] {OUTSIDE, 0, 0});
    private static final ThreadLocal<long[]> TIME_INDEX = ThreadLocal.withInitial(() -> new long[1]);
    private static final ThreadLocal<int[]> OPEN_RESTORES = ThreadLocal.withInitial(() -> new int[1]);
    private static final ThreadLocal<long[]> IGNORED_FIELDS = ThreadLocal.withInitial(() -> new long[1]);

    private ApplyScope() {}

    /** A scope with its application level, for work that runs later or on another thread. */
    public record Saved(int libraryLevel, ValueFormat format, int applicationLevel) {

        /** Makes this the thread's scope. Returns the previous scope, which the caller must enter again afterwards. */
        public Saved enter() {
            // With the thread's own level, which may be none.
            Saved outer = new Saved(
                    ApplyScope.libraryLevel(), valueFormat().withLevel(ThreadLevels.library()), ThreadLevels.current());
            ApplyScope.enter(libraryLevel, format);
            ThreadLevels.set(applicationLevel);
            return outer;
        }
    }

    /** This thread's scope. */
    public static Saved save() {
        return saveAs(libraryLevel());
    }

    /** This thread's scope, with another library level or one of this class's constants. */
    public static Saved saveAs(int libraryLevel) {
        return new Saved(libraryLevel, valueFormat(), ThreadLevels.current());
    }

    /** The library level at the entry that this thread is applying, or one of this class's constants. */
    public static int libraryLevel() {
        return LEVEL.get()[0];
    }

    /**
     * The value format of the group whose entry, query, snapshot or restore this thread is running. Any other thread
     * gets {@link ValueFormat#STABLE}.
     */
    public static ValueFormat valueFormat() {
        return (LEVEL.get()[1] == 0 ? ValueFormat.STABLE : ValueFormat.ORIGINAL).withLevel(stateLevel());
    }

    /**
     * The library level of the state whose entry, query, snapshot or restore this thread is running, or for which it validates a command.
     * Any other thread gets the latest level.
     */
    public static int stateLevel() {
        int level = ThreadLevels.library();
        return level == ThreadLevels.NONE ? Levels.LATEST_LIBRARY : level;
    }

    /** Runs the call with this {@link #stateLevel}. */
    public static <T> T callAtStateLevel(int level, Supplier<T> call) {
        int outer = ThreadLevels.setLibrary(level);
        try {
            return call.get();
        } finally {
            ThreadLevels.setLibrary(outer);
        }
    }

    /** Whether this thread runs no entry, snapshot or restore. It may run a query. */
    public static boolean isBesideState() {
        return libraryLevel() == OUTSIDE && !isRestoring();
    }

    /**
     * Sets this thread's scope before a call of the state machine. Threads are shared between groups, so {@link #leave}
     * must follow.
     *
     * @param libraryLevel {@link #OUTSIDE} for a query or a restore
     */
    public static void enter(int libraryLevel, ValueFormat format) {
        int[] scope = LEVEL.get();
        scope[0] = libraryLevel;
        scope[1] = format.isStable() ? 0 : 1;
        scope[2] = 0;
        ThreadLevels.setLibrary(libraryLevel > OUTSIDE ? libraryLevel : format.libraryLevel());
    }

    /** Adds to the bytes that codecs have encoded since {@link #enter(int, ValueFormat)}, and returns the previous sum, modulo 2³². */
    public static int countEncoded(int bytes) {
        int[] scope = LEVEL.get();
        scope[2] += bytes;
        return scope[2] - bytes;
    }

    /** Like {@link #enter(int, ValueFormat)}, with the default value format of this library level. */
    public static void enter(int libraryLevel) {
        enter(libraryLevel, libraryLevel > OUTSIDE ? ValueFormat.at(libraryLevel) : ValueFormat.STABLE);
    }

    /**
     * The index of the time entry that this thread is applying. The index distinguishes two calls of {@code advance}
     * with the same log time.
     */
    public static long timeIndex() {
        return TIME_INDEX.get()[0];
    }

    /** Like {@link #enter(int)}, for a time entry. */
    public static void enterTimeEntry(int libraryLevel, long index) {
        TIME_INDEX.get()[0] = index;
        enter(libraryLevel);
    }

    public static void leave() {
        enter(OUTSIDE, NO_STATE);
    }

    /** This thread is about to restore a snapshot. Calls may nest, and {@link #endRestore} must follow each. */
    public static void beginRestore() {
        OPEN_RESTORES.get()[0]++;
    }

    public static void endRestore() {
        OPEN_RESTORES.get()[0]--;
    }

    /** Whether this thread is restoring a snapshot. A command that calls {@code restore} itself is still a command. */
    public static boolean isRestoring() {
        return OPEN_RESTORES.get()[0] > 0 && libraryLevel() == OUTSIDE;
    }

    /** A codec has ignored a field that it would refuse outside a restore (ADR 180). */
    public static void countIgnoredField() {
        IGNORED_FIELDS.get()[0]++;
    }

    /** How often this thread has called {@link #countIgnoredField}. */
    public static long ignoredFields() {
        return IGNORED_FIELDS.get()[0];
    }
}
