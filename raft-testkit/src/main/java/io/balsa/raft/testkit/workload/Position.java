package io.balsa.raft.testkit.workload;

import io.balsa.raft.ApplicationLevel;
import java.util.Comparator;
import java.util.function.Supplier;

/**
 * How far a state machine has come.
 *
 * @param index the index of its last command
 * @param level its application level, as {@code levelChanged} and its own snapshots have reported it
 * @param advance the number of its last call of {@code advance(now)} after that command and at that level; 0 if there is none
 */
record Position(long index, int level, long advance) implements Comparable<Position> {

    static final Position START = new Position(0, 1, 0);

    private static final Comparator<Position> ORDER = Comparator.comparingLong(Position::index)
            .thenComparingInt(Position::level)
            .thenComparingLong(Position::advance);

    Position afterCommand(long commandIndex) {
        return new Position(commandIndex, level, 0);
    }

    Position afterAdvance(long number) {
        return new Position(index, level, number);
    }

    Position afterLevelChange(int to) {
        return new Position(index, to, 0);
    }

    /** Reads a state machine that is at this position, with the level that a node would provide. */
    <T> T read(Supplier<T> code) {
        return ApplicationLevel.callAt(level, code);
    }

    @Override
    public int compareTo(Position other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return "index " + index + (advance == 0 ? "" : " and a later call of advance")
                + (level == 1 ? "" : " at application level " + level);
    }
}
