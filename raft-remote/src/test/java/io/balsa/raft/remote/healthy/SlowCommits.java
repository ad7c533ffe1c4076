package io.balsa.raft.remote.healthy;

import static io.balsa.raft.remote.healthy.Workload.MILLI;
import static io.balsa.raft.remote.healthy.Workload.SECOND;

import io.balsa.raft.testkit.draws.Draws;

/**
 * A database whose commands cost nearly nothing and whose commits take long, and what its callers may suffer. A plain queue would serve
 * each steady load here in large transactions. A leader must find that size by probing, and must not risk it for an import.
 * The bounds leave a margin above the worst that release 7 did in over a thousand seeds.
 *
 * @param commandNanos what each command adds to a commit, unless commits are erratic
 * @param longestNanos the level of the commits, or the time of a slow commit
 * @param gapNanos the mean time between two commands of a steady load
 * @param refusesLate whether the nodes have a {@code maxQueueDelay} of one second
 * @param isWide whether the nodes have an {@code applyWindow} of one second
 */
record SlowCommits(
        Shape shape, long commandNanos, long longestNanos, long gapNanos, boolean refusesLate, boolean isWide) {

    /** A command of a steady load is late after this time. */
    static final long LATE_NANOS = 6 * SECOND;

    private static final long QUICK_NANOS = 20 * MILLI;
    private static final long WARM_NANOS = 3 * SECOND;

    /** A longer run is a slower disk, which the leader must learn anew. Without this limit, no bound on refusals holds for every seed. */
    private static final int MAX_SLOW_IN_A_ROW = 4;

    enum Shape {
        /** Commits level off within the first size probe's limit. */
        LEVELS_OFF,
        /** Commits level off only within the long size probe's limit, or a wide window's. */
        LEVELS_OFF_LATE,
        /** From the first command, every other commit is slow, at random. */
        ERRATIC,
        /** The same after three seconds of quick commits. */
        TURNS_ERRATIC,
        /** An import that outlasts the wait for a long size probe. Its commits grow in proportion, so no size probe helps. */
        IMPORT
    }

    static SlowCommits of(Draws draws) {
        Shape shape = Shape.values()[draws.nextInt(Shape.values().length)];
        long gapNanos = draws.between(MILLI, 5 * MILLI / 4);
        boolean isWide = draws.chance(0.25);
        return switch (shape) {
            case LEVELS_OFF ->
                new SlowCommits(
                        shape,
                        draws.between(5 * MILLI, 15 * MILLI),
                        draws.between(300 * MILLI, 500 * MILLI),
                        gapNanos,
                        true,
                        isWide);
            case LEVELS_OFF_LATE ->
                new SlowCommits(
                        shape,
                        draws.between(2 * MILLI, 5 * MILLI / 2),
                        draws.between(750 * MILLI, 1000 * MILLI),
                        gapNanos,
                        draws.nextBoolean(),
                        isWide);
            case ERRATIC, TURNS_ERRATIC ->
                new SlowCommits(shape, 0, draws.between(400 * MILLI, 800 * MILLI), gapNanos, true, isWide);
            case IMPORT -> new SlowCommits(shape, draws.between(2 * MILLI, 4 * MILLI), 0, 0, false, isWide);
        };
    }

    /**
     * The time of a commit of this many commands that begins this long after the callers.
     *
     * @param slowInARow how many commits right before it took {@code longestNanos}
     */
    long nanosOf(int commands, long seed, long nanos, int slowInARow) {
        return switch (shape) {
            case LEVELS_OFF, LEVELS_OFF_LATE -> Math.min(longestNanos, QUICK_NANOS + commands * commandNanos);
            case ERRATIC, TURNS_ERRATIC -> {
                boolean isErratic = (shape == Shape.ERRATIC || nanos >= WARM_NANOS) && slowInARow < MAX_SLOW_IN_A_ROW;
                yield isErratic && Draws.of(seed, 2, 0, nanos / QUICK_NANOS).nextBoolean() ? longestNanos : QUICK_NANOS;
            }
            case IMPORT -> MILLI + commands * commandNanos;
        };
    }

    long durationNanos() {
        return shape == Shape.IMPORT || (shape == Shape.LEVELS_OFF_LATE && !isWide) ? 55 * SECOND : 20 * SECOND;
    }

    /** How many commands of a steady load may be refused or late. */
    long maxHarmed() {
        long nanos = switch (shape) {
            case LEVELS_OFF -> isWide ? 2 * SECOND : 8 * SECOND;
            case LEVELS_OFF_LATE -> isWide ? 0 : recoveryNanos();
            case ERRATIC -> 14 * SECOND; // the median is 0.3 s, but the tail is long
            case TURNS_ERRATIC -> SECOND / 4;
            case IMPORT -> 0;
        };
        return nanos == 0 ? 0 : nanos / gapNanos;
    }

    /** No command that is sent after this time may be refused or late. */
    long recoveryNanos() {
        return shape == Shape.LEVELS_OFF_LATE ? 45 * SECOND : durationNanos();
    }

    /**
     * An import's reads must not meet the long size probe of eight targets. They may meet the first size probe, of 192 commands, and the
     * next commit.
     */
    long maxReadNanos() {
        long targetNanos = isWide ? SECOND : SECOND / 4;
        return switch (shape) {
            case IMPORT -> Math.max(6 * targetNanos, 2 * 192 * commandNanos);
            case LEVELS_OFF_LATE -> 6 * SECOND; // the long size probe, and the backlog after it
            case LEVELS_OFF, ERRATIC, TURNS_ERRATIC -> 3 * longestNanos + SECOND;
        };
    }

    int importedCommands() {
        return (int) (durationNanos() / commandNanos);
    }
}
